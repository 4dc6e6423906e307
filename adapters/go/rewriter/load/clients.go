// This file decides which store's client library the build patches.

package load

import (
	"fmt"
	"strings"

	"scrutineer/lists"
	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/try"
)

// chooseClient sets p.Client from the stores that the adapter asks for.
func (p *Project) chooseClient(stores map[string]bool) {
	for _, c := range patch.Clients {
		isImplied := p.Listed[c.ElectionPackage] != nil && p.Client.Name == "" && len(stores) == 0 &&
			p.fits(c)
		// The draft will select this client, so its unpatched code need never be compiled.
		if p.IsForDraft && p.imports(c) && c.Name == "Redis" && p.Client.Name == "" && len(stores) == 0 {
			isImplied = true
		}
		if !stores[c.Name] && !isImplied {
			continue
		}
		p.NamesClient = p.NamesClient || stores[c.Name] && len(stores) == 1
		p.noteVersions(c) // This comes first, since a newer major version has another import path.
		if p.Client.Name != "" {
			try.Fail("%s: the adapter calls sim.Use%s and sim.Use%s, but the nodes have only one store",
				p.TypedDir, p.Client.Name, c.Name)
		} else if c.NoSearch != "" {
			try.Fail("%s", c.NoSearch)
		} else if !p.imports(c) {
			try.Fail("%s: the adapter calls sim.Use%s, but the code imports none of %s", p.TypedDir,
				c.Name, strings.Join(c.EntryPaths(), ", "))
		}
		p.Client = *c
	}
	p.prepareClient()
}

func (p *Project) prepareClient() {
	if lists.Has(p.Client.Rewritten, patch.CopyOfSQL) {
		p.copySQL()
	}
	// Little of this code ever runs, so a quick compilation matters more than optimisation.
	for _, pattern := range p.Client.NotRewritten {
		p.AddCompilerFlags(pattern, "-N -l -dwarf=false")
	}
}

func (p *Project) imports(c *patch.Client) bool {
	for _, importPath := range c.EntryPaths() {
		if p.Listed[importPath] != nil {
			return true
		}
	}
	return false
}

// chooseRaft sets p.Client for an adapter that mentions sim.RaftView.
func (p *Project) chooseRaft(stores map[string]bool) {
	if len(stores) > 0 {
		try.Fail("%s: the adapter calls sim.RaftView and sim.Use%s, but nodes elect either among "+
			"peers or through a store", p.TypedDir, lists.SortedKeys(stores)[0])
	} else if p.Listed[patch.RaftPath] == nil {
		try.Fail("%s: the adapter calls sim.RaftView, but the code does not import %s", p.TypedDir,
			patch.RaftPath)
	}
	p.noteVersions(patch.Raft)
	p.Client = *patch.Raft
}

// fits reports whether the client's patches apply to the versions in use. If not, the library stays
// as it is, since the code may never call it.
func (p *Project) fits(c *patch.Client) bool {
	return nil == try.Catch(func() {
		for importPath := range c.Patches {
			if one := p.Listed[importPath]; one != nil {
				c.Apply(patch.Package{ImportPath: importPath, Module: one.Module,
					Files: one.readGoFiles()}, p.readPatch)
			}
		}
	})
}

// noteVersions finds the client's modules that are newer than the tested ones.
func (p *Project) noteVersions(c *patch.Client) {
	for _, t := range c.Tested {
		for _, importPath := range lists.SortedKeys(p.Listed) {
			if m := p.Listed[importPath].Module; t.Newer(m) != "" {
				p.Untested = append(p.Untested, fmt.Sprintf(
					"%s %s is newer than the tested versions, %s to %s.x", m.Path, t.Newer(m), t.Oldest,
					t.Newest))
				c.Move(t.Module, m.Path)
				break
			}
		}
	}
}
