// This file reads which names the runtime's stand-ins provide. A stand-in is a package below
// scrutineer/standin that replaces some names of the real package with the same path.

package load

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"

	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/try"
)

// StandIns maps each name that a package's stand-in exports to the file that declares it. Methods
// appear as ".Name", and an init function as "init".
func (p *Project) StandIns(importPath string) map[string]string {
	names, isKnown := p.standInNames[importPath]
	if isKnown {
		return names
	}
	names = map[string]string{}
	listed := p.runtimeFolder(importpath.StandIns + importPath)
	for _, name := range listed.GoFiles {
		if importPath == importpath.GRPC && p.isTooNewForGRPC(name) {
			continue
		}
		file := try.Must(parser.ParseFile(token.NewFileSet(), filepath.Join(listed.Dir, name), nil, 0))
		for declared := range file.Scope.Objects {
			if ast.IsExported(declared) {
				names[declared] = name
			}
		}
		for _, declaration := range file.Decls {
			if f, ok := declaration.(*ast.FuncDecl); ok && f.Recv != nil && f.Name.IsExported() {
				names["."+f.Name.Name] = name
			} else if ok && f.Name.Name == "init" {
				names["init"] = name
			}
		}
	}
	p.standInNames[importPath] = names
	return names
}

// HasStandIn reports whether rewritten code should use our version of this name. After a
// FileConflict, the names in a stand-in's file.go do not count, since they involve os.File.
func (p *Project) HasStandIn(path, name string) bool {
	file := p.StandIns(path)[name]
	return file != "" && !(p.FileConflict != "" && file == "file.go") &&
		(p.HasWholeClients || !p.NeedsWholeClients(path, name))
}

// NeedsWholeClients reports whether only that build has the stand-in of this name.
func (p *Project) NeedsWholeClients(path, name string) bool {
	return p.StandIns(path)[name] == "whole.go"
}

// IsWrapped reports whether the stand-in replaces this method of a real type T, by a wrapper OfT.
func (p *Project) IsWrapped(path, typeName, method string) bool {
	return p.HasStandIn(path, "Of"+typeName) && p.HasStandIn(path, "."+method)
}

// Each file of the stand-in needs this type of gRPC. The server's came with version 1.21.
var neededOfGRPC = map[string]string{"client.go": "EmptyDialOption", "whole.go": "EmptyDialOption",
	"peer_links.go": "EmptyDialOption", "server.go": "EmptyServerOption",
	"store_channel.go": "EmptyDialOption", "store_streams.go": "EmptyDialOption",
	"store_codec.go": "ForceCodecV2CallOption", "store_balancer.go": "Balancer"}

// isTooNewForGRPC reports whether a file of the stand-in does not compile against the project's
// gRPC. A vendored copy has no version, so a name decides.
func (p *Project) isTooNewForGRPC(file string) bool {
	one := p.Listed[importpath.GRPC]
	for i := 0; one != nil && i < len(one.Sources); i++ {
		if strings.Contains(one.Sources[i].Text, "type "+neededOfGRPC[file]+" ") {
			return false
		}
	}
	return one != nil
}

// fitOldGRPC empties those files, so that the others compile. An old client of etcd needs them.
func (p *Project) fitOldGRPC() {
	standIn := p.runtimeFolder(importpath.StandIns + importpath.GRPC)
	for _, name := range standIn.GoFiles {
		if p.isTooNewForGRPC(name) {
			p.Overlays = append(p.Overlays,
				patch.File{Origin: filepath.Join(standIn.Dir, name), Text: "package grpc"})
		}
	}
}
