// Package loggers knows the packages of loggers and metrics. What they keep or write decides
// nothing in an election, and it grows without end.
package loggers

import "regexp"

var (
	dependency = regexp.MustCompile(`(^|[/.-])([gks]?log|log15|hclog|logr|logrus|logger|logging|` +
		`zerolog|zap|lumberjack|metrics|prometheus|expvar|statsd|tally|opencensus|opentelemetry|` +
		`opentracing)($|[/.])`)
	own = regexp.MustCompile(`(^|/)(logger|logging|metrics|telemetry)$`)
)

// Has says whether this package is one. A rewritten package needs a plainer name, since the user's
// package log may well be the log of Raft.
func Has(importPath string, isRewritten bool) bool {
	if isRewritten {
		return own.MatchString(importPath)
	}
	return dependency.MatchString(importPath)
}
