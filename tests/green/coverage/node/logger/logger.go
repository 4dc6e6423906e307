// Package logger decides nothing, so no report names it.
package logger

import "log"

func Complain(err error) { log.Print(err) }
