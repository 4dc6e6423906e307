// Package expvar publishes nothing: the real one would refuse a name at the second start.
package expvar

import "expvar"

func Publish(string, expvar.Var)      {}
func NewInt(string) *expvar.Int       { return new(expvar.Int) }
func NewFloat(string) *expvar.Float   { return new(expvar.Float) }
func NewString(string) *expvar.String { return new(expvar.String) }
func NewMap(string) *expvar.Map       { return new(expvar.Map) }
