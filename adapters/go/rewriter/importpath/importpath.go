// Package importpath names the packages that the rewriter treats specially, and matches import
// paths against patterns.
package importpath

import "strings"

// Clients contains the simulated stores, and the patches for their client libraries.
const Clients = "scrutineer/clients"

// StandIns, followed by the path of a real package, is the path of that package's stand-in.
const StandIns = "scrutineer/standin/"

// GRPC is the main package of gRPC.
const GRPC = "google.golang.org/grpc"

// Sim is the package that adapters import.
const Sim = "scrutineer/sim"

// Datastore is the part of the runtime that the patches of client libraries call.
const Datastore = "scrutineer/datastore"

// Gap is the package with which a stubbed function refuses to run.
const Gap = "scrutineer/gap"

// MatchesAny reports whether the path equals a pattern, or lies below one that ends in "/...".
func MatchesAny(importPath string, patterns []string) bool {
	for _, pattern := range patterns {
		top := strings.TrimSuffix(pattern, "/...")
		if importPath == pattern || top != pattern && IsBelow(importPath, top) {
			return true
		}
	}
	return false
}

// IsSim reports whether an import refers to package sim, which adapters may also import as "sim".
func IsSim(importPath string) bool { return importPath == Sim || importPath == "sim" }

// WithoutVendor turns "app/vendor/a.test/lib" into "a.test/lib".
func WithoutVendor(importPath string) string {
	parts := strings.Split("/"+importPath, "/vendor/")
	return strings.TrimPrefix(parts[len(parts)-1], "/")
}

// IsBelow reports whether a package is top or lies below it. It ignores vendor folders.
func IsBelow(importPath, top string) bool {
	return strings.HasPrefix(WithoutVendor(importPath)+"/", top+"/")
}

// IsBelowAny reports whether IsBelow holds for one of the tops.
func IsBelowAny(importPath string, tops []string) bool {
	for _, top := range tops {
		if IsBelow(importPath, top) {
			return true
		}
	}
	return false
}
