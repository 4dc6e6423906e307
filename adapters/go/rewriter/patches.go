// A patch is a file of ours that joins a package of a client library. Each function or method that
// it declares takes the place of the library's, which stays callable as real_NAME. So the user's
// own call of a constructor reaches our store, and so does a call from any dependency.

package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"strings"
)

// With `//scrutineer:if TEXT`, a patch applies only to versions whose package has that text. With
// `unless`, it applies to the others.
var patchCondition = regexp.MustCompile(`(?m)^//scrutineer:(if|unless) (.+)$`)

func (f sourceFile) fits(library []sourceFile) bool {
	for _, match := range patchCondition.FindAllStringSubmatch(f.text, -1) {
		isThere := false
		for _, one := range library {
			isThere = isThere || strings.Contains(one.text, match[2])
		}
		if isThere != (match[1] == "if") {
			return false
		}
	}
	return true
}

// The offset of a position in the text is one less.
func (f sourceFile) parsed(mode parser.Mode) *ast.File {
	mode |= parser.SkipObjectResolution
	return must(parser.ParseFile(token.NewFileSet(), f.origin, f.text, mode))
}

func functionsIn(parsed *ast.File) (all []*ast.FuncDecl) {
	for _, declaration := range parsed.Decls {
		if f, ok := declaration.(*ast.FuncDecl); ok && f.Name.Name != "init" && f.Body != nil {
			all = append(all, f)
		}
	}
	return all
}

// patched returns the library's files and the patches of this folder.
func (p *project) patched(library []sourceFile, folder string) []sourceFile {
	var patches []sourceFile
	isReplaced := map[string]bool{}
	for _, patch := range readFiles(p.runtimeFolder(path.Join(clientsPath, folder))) {
		if patch.text = p.client.moved(patch.text); !patch.fits(library) {
			continue
		}
		for _, f := range functionsIn(patch.parsed(0)) {
			isReplaced[declaredName(f)] = true
		}
		patch.name = "zz_scrutineer_" + patch.name
		patches = append(patches, patch)
	}
	for i, one := range library {
		names := map[ast.Node]string{}
		for _, f := range functionsIn(one.parsed(0)) {
			if isReplaced[declaredName(f)] {
				names[f.Name] = "real_" + f.Name.Name
			}
		}
		library[i].text = edited(one.text, names)
	}
	return append(library, patches...)
}
