// The client libraries of stores. Each file client_NAME.go says how one of them is built.

package main

import (
	"go/build"
	"path/filepath"
	"regexp"
	"strings"
)

// clientsPath has our side of each library. Its packages run as they are, unless `rewritten`.
const clientsPath = "scrutineer/clients"

// A client describes a library. An import path stands for that package alone, and with /... for the
// ones below it too.
type client struct {
	name string // as in sim.UseNAME
	// sign is a package that only an election imports. It chooses the client if the adapter has no
	// store, so that the refusal does not come after minutes of building.
	sign string
	// leads is the role in a draft; "" if only the user's code knows who leads.
	leads string

	tested []testedRange
	moves  []string // pairs of a tested module's path and of the one in use

	// These keep the build small. The adapter's //scrutineer:rewrite overrules them.
	asItIs []string // even if it imports a rewritten package
	// hollow says why the functions of a file are refused; "" if they are not. See hollow.go.
	hollow func(importPath, file string) string
	// A spare file loses its functions altogether if only `generated` packages import its package.
	generated []string
	spare     func(importPath, file string) bool
	// dropped has files that only cost time, as "import/path/file.go".
	dropped []string

	rewritten []string
	spreads   []string          // whoever imports one of these is rewritten: locks have timers
	patches   map[string]string // by import path: a folder below clientsPath; see patches.go
	// refused has the reason for each "import/path.Name" that only the library itself may use.
	refused map[string]string
	// needs lists further packages that our side imports, each after its own imports. It may be nil.
	needs func(*project) []*listedPackage
}

var clients []*client

func matchesAny(importPath string, patterns []string) bool {
	for _, pattern := range patterns {
		top := strings.TrimSuffix(pattern, "/...")
		if importPath == pattern || top != pattern && isBelow(importPath, top) {
			return true
		}
	}
	return false
}

// chooseClient reads the adapter as a text, since the choice decides what gets type-checked.
func (p *project) chooseClient(adapters string) {
	uses := func(name string) bool {
		return regexp.MustCompile(`(?m)^[^/\n]*\bsim\.Use` + name + `\(`).MatchString(adapters)
	}
	for _, c := range clients {
		isImplied := p.listed[c.sign] != nil && p.client.name == "" && !uses(`\w+`)
		if !uses(c.name) && !isImplied {
			continue
		}
		p.noteVersions(c)
		isImported := false
		for importPath := range c.patches {
			isImported = isImported || p.listed[importPath] != nil
		}
		if p.client.name != "" {
			fail("%s: the adapter calls sim.Use%s and sim.Use%s, but the nodes have only one store",
				p.typed, p.client.name, c.name)
		} else if !isImported {
			fail("%s: the adapter calls sim.Use%s, but the code imports none of %s", p.typed, c.name,
				strings.Join(sortedKeys(c.patches), ", "))
		}
		p.client = *c
	}
	for _, pattern := range p.client.asItIs { // they hardly run, so they should compile quickly
		p.flags = append(p.flags, "-gcflags="+pattern+"=-l -dwarf=false")
	}
	if p.client.needs != nil {
		for _, one := range p.client.needs(p) {
			if p.listed[one.ImportPath] == nil {
				one.path, p.listed[one.ImportPath] = one.ImportPath, one
			}
		}
	}
}

// runtimeFolder lists a folder of the runtime. It has no files if there is no such folder.
func (w *workspace) runtimeFolder(importPath string) *listedPackage {
	context := build.Default
	context.BuildTags = []string{buildTag}
	folder := filepath.Join(w.sources, "src", importPath)
	found, _ := context.ImportDir(folder, 0)
	return &listedPackage{Dir: folder, ImportPath: importPath, path: importPath, Name: found.Name,
		GoFiles: found.GoFiles, Imports: found.Imports}
}
