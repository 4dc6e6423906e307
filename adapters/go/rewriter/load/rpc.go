// Package net/rpc imports net/http and html/template, and through them TLS and most of crypto. That
// doubles the number of packages to compile and link. Rewritten code never runs those parts of
// net/rpc, because it calls the stand-in. So the build leaves them out if nothing else needs HTTP.

package load

import (
	"go/ast"

	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/query"
)

const rpcPath, httpPath = "net/rpc", "net/http"

func (p *Project) dropUnusedHTTP() {
	if p.Listed[rpcPath] == nil || p.needsHTTP() {
		return
	}
	delete(p.Listed, httpPath)
	standIn := p.runtimeFolder(importpath.StandIns + rpcPath)
	for _, f := range append(p.Listed[rpcPath].readGoFiles(), standIn.readGoFiles()...) {
		f.Text = patch.WithoutPackages(f, "http template",
			"net/rpc was built without HTTP; import net/http in the adapter")
		p.Overlays = append(p.Overlays, f)
	}
}

// needsHTTP reports whether any code could notice that net/rpc lacks HTTP.
func (p *Project) needsHTTP() bool {
	for _, one := range p.Listed {
		callsRealFunctions := !one.Standard && !one.IsRewritten
		for _, imported := range one.Imports {
			if imported == httpPath && one.Path != rpcPath || imported == rpcPath && callsRealFunctions {
				return true
			}
		}
	}
	// ServeHTTP is the only exported name that net/rpc loses.
	for _, one := range p.Packages {
		for _, file := range one.Files {
			if query.Contains(file, func(name *ast.Ident) bool { return name.Name == "ServeHTTP" }) {
				return true
			}
		}
	}
	return false
}
