package load

import (
	"fmt"
	"strings"

	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
)

// chooseClient reads the adapter as a text, since the choice decides what gets type-checked.
func (p *Project) chooseClient(stores map[string]bool) {
	for _, c := range patch.Clients {
		isImplied := p.Listed[c.ElectionPackage] != nil && p.Client.Name == "" && len(stores) == 0
		if !stores[c.Name] && !isImplied {
			continue
		}
		p.noteVersions(c)
		isImported := false
		for importPath := range c.Patches {
			isImported = isImported || p.Listed[importPath] != nil
		}
		if p.Client.Name != "" {
			try.Fail("%s: the adapter calls sim.Use%s and sim.Use%s, but the nodes have only one store",
				p.TypedDir, p.Client.Name, c.Name)
		} else if !isImported {
			try.Fail("%s: the adapter calls sim.Use%s, but the code imports none of %s", p.TypedDir,
				c.Name, strings.Join(query.SortedKeys(c.Patches), ", "))
		}
		p.Client = *c
	}
	for _, pattern := range p.Client.NotRewritten { // they hardly run, so they should compile quickly
		p.AddCompilerFlags(pattern, "-l -dwarf=false")
	}
	if p.Client.NeedsMiniredis {
		for _, one := range p.listMiniredis() {
			if p.Listed[one.ImportPath] == nil {
				one.Path, p.Listed[one.ImportPath] = one.ImportPath, one
			}
		}
	}
}

// noteVersions finds the client's modules that are newer than the tested ones.
func (p *Project) noteVersions(c *patch.Client) {
	for _, t := range c.Tested {
		for _, importPath := range query.SortedKeys(p.Listed) {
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
