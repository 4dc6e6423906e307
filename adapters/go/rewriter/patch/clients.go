// The client libraries of stores. Each file client_NAME.go says how one of them is built.

package patch

// A Client describes a library. An import path stands for that package alone, and with /... for the
// ones below it too.
type Client struct {
	Name string // as in sim.UseNAME
	// sign is a package that only an election imports. It chooses the client if the adapter has no
	// store, so that the refusal does not come after minutes of building.
	ElectionPackage string
	// leads is the role in a draft; "" if only the user's code knows who leads.
	LeaderTest string

	Tested []testedRange
	moves  []string // pairs of a tested module's path and of the one in use

	// These keep the build small. The adapter's //scrutineer:rewrite overrules them.
	NotRewritten []string // even if it imports a rewritten package
	// hollow says why the functions of a file are refused; "" if they are not. See hollow.go.
	StubReason func(importPath, file string) string
	// A spare file loses its functions altogether if only `generated` packages import its package.
	Generated   []string
	IsRemovable func(importPath, file string) bool
	// dropped has files that only cost time, as "import/path/file.go".
	Dropped []string

	Rewritten         []string
	RewritesImporters []string          // whoever imports one of these is rewritten: locks have timers
	Patches           map[string]string // by import path: a folder below clientsPath; see patches.go
	// refused has the reason for each "import/path.Name" that only the library itself may use.
	Refused        map[string]string
	NeedsMiniredis bool // the simulated store runs on that library
}

var Clients []*Client
