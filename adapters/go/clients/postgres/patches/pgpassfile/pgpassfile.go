//go:build scrutineer

// This patch keeps pgx from reading the user's file of passwords.

package pgpassfile

import "os"

func ReadPassfile(string) (*Passfile, error) { return nil, os.ErrNotExist }
