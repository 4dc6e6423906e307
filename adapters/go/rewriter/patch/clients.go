package patch

import (
	"scrutineer/lists"
	"scrutineer/rewriter/importpath"
)

// Clients lists the supported client libraries. Each is described in a file client_NAME.go.
var Clients = []*Client{etcdClient(), kubernetesClient(), postgresClient(), redisClient(),
	zooKeeperClient()}

// HasStore reports whether the nodes share a store through this client, which may be zero.
func (c *Client) HasStore() bool { return c.Name != "" && c.Name != Raft.Name }

// EntryPaths returns the Entries, or their default.
func (c *Client) EntryPaths() []string {
	if c.Entries == nil {
		return lists.SortedKeys(c.Patches)
	}
	return c.Entries
}

// Rewrites reports whether Rewritten has the package, and NotRewritten no longer pattern for it.
func (c *Client) Rewrites(importPath string) bool {
	longest := func(patterns []string) (length int) {
		for _, one := range patterns {
			if len(one) > length && importpath.MatchesAny(importPath, []string{one}) {
				length = len(one)
			}
		}
		return length
	}
	return longest(c.Rewritten) > longest(c.NotRewritten)
}

// A Client describes how to build the client library of a store. In its lists, an import path
// matches one package, and a path that ends in /... also matches the packages below it.
type Client struct {
	Name string // An adapter selects the client with sim.UseNAME.
	// ElectionPackage is imported only by code that elects a leader. If the adapter names no store,
	// that import selects this client, so the user gets the refusal without minutes of compiling.
	ElectionPackage string
	// Entries lists the packages of which the code must import one. By default, these are all that
	// have patches.
	Entries []string
	// LeaderTest is the expression by which a drafted adapter asks whether the node leads. It is ""
	// if only the user's code knows.
	LeaderTest string
	Tested     []testedRange
	// NoSearch, if set, says why the library has only the build with whole clients.
	NoSearch string

	// OfferedBy is the package of the runtime that offers the store, unless a patch imports it.
	OfferedBy string

	// Rewritten lists the packages whose goroutines and timers must run on our scheduler.
	Rewritten []string
	// RewritesImporters lists packages whose importers are rewritten, since a lock library that is
	// built on them has timers.
	RewritesImporters []string
	// Patches maps an import path to its patches.
	Patches map[string][]Patch
	// Relocated names the packages whose paths differ between the library's versions. A patch
	// imports each from where the patched package does.
	Relocated string
	// Refused maps "import/path.Name" to the reason why only the library itself may use that name.
	Refused map[string]string

	// The next fields keep the build small. The adapter's //scrutineer:rewrite overrules them.

	// NotRewritten lists packages that stay unchanged even if they import a rewritten package.
	NotRewritten []string
	// StubReason returns the Stub.Reason for a file, or "" if the file keeps its function bodies.
	StubReason func(importPath, file string) string
	// KeptMethods names the methods that keep their bodies in a stubbed file.
	KeptMethods string
	// IsRemovable reports whether a stubbed file may lose its functions altogether. It loses them
	// only if all importers of its package are in Generated.
	IsRemovable func(importPath, file string) bool
	Generated   []string
	// Dropped lists files that the build leaves out, as "import/path/file.go".
	Dropped []string

	moves []string // Move adds pairs of a tested module's path and the path in use.
}
