// Package metrics is the user's own.
package metrics

// Ticks only grows.
var Ticks int

// Counter too.
type Counter struct{ Value int }
