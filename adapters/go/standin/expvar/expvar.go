// Package expvar publishes nothing, because the real package would reject a name as a duplicate
// when the node starts again.
package expvar

import "expvar"

func Publish(string, expvar.Var)      {}
func NewInt(string) *expvar.Int       { return new(expvar.Int) }
func NewFloat(string) *expvar.Float   { return new(expvar.Float) }
func NewString(string) *expvar.String { return new(expvar.String) }
func NewMap(string) *expvar.Map       { return new(expvar.Map) }
