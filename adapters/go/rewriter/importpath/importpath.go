package importpath

import "strings"

// Clients has our side of each library. Its packages run as they are, unless `rewritten`.
const Clients = "scrutineer/clients"

const (
	StandIns = "scrutineer/standin/"
	GRPC     = "google.golang.org/grpc"
)

const Sim = "scrutineer/sim"

func MatchesAny(importPath string, patterns []string) bool {
	for _, pattern := range patterns {
		top := strings.TrimSuffix(pattern, "/...")
		if importPath == pattern || top != pattern && IsBelow(importPath, top) {
			return true
		}
	}
	return false
}

func IsSim(importPath string) bool { return importPath == Sim || importPath == "sim" }

func WithoutVendor(importPath string) string {
	parts := strings.Split("/"+importPath, "/vendor/")
	return strings.TrimPrefix(parts[len(parts)-1], "/")
}

func IsBelow(importPath, top string) bool {
	return strings.HasPrefix(WithoutVendor(importPath)+"/", top+"/")
}

func IsBelowAny(importPath string, tops []string) bool {
	for _, top := range tops {
		if IsBelow(importPath, top) {
			return true
		}
	}
	return false
}
