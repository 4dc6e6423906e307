// Package names keeps nothing, so it can run as it is.
package names

import "github.com/google/uuid"

func Random() string { return uuid.NewString() }

func Prefixed(id string) string { return "node-" + id }
