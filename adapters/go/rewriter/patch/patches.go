// Package patch changes the source text of a store's client library, so that the library talks to
// the simulated store and compiles quickly. It runs before type checking, and works on syntax only.
//
// A patch is a file in clients/ that is added to a package of the library. Its entry in
// client_NAME.go lists the functions that it replaces, and each original stays callable as
// real_NAME. The build fails if a listed function is missing, or if an unlisted one collides. An
// edit changes a few words inside a long function, and fails the build if it has no match.
package patch

import (
	"fmt"
	"go/ast"
	"path"
	"regexp"
	"strings"

	"scrutineer/lists"
	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
)

// A Patch is one of our files that joins a package of a client library. Its functions replace the
// library's functions of the same name, so every caller reaches the simulated store, even a
// dependency. The library's own function stays callable as real_NAME.
type Patch struct {
	// File is relative to the folder of importpath.Clients. It is "" if the patch has only edits.
	File string

	// Replaces lists the replaced functions, as in "NewClient (*Client).Close". The build fails if
	// the library lacks one of them, or if the file collides with a function that is not listed.
	Replaces string
	// ReplacesIfPresent lists more such functions, which old versions of the library lack.
	ReplacesIfPresent string
	// Edits change a few words inside functions that are too long to replace.
	Edits []Edit
	// AppliesIf limits the patch to some versions of the library. If it is nil, the patch always
	// applies.
	AppliesIf func(Declarations) bool
	// RequiredFrom is a version such as "0.37", or "". From this version on, AppliesIf must hold and
	// all of ReplacesIfPresent must exist, so a later renaming cannot silently disable the patch.
	RequiredFrom string
}

// An Edit replaces the matches of a regular expression in some declarations, and keeps their lines.
// The build fails unless each of these declarations has a match.
type Edit struct{ In, Old, New string }

// Anywhere, as Edit.In, stands for the whole package. One match is then enough.
const Anywhere = "(package)"

// The name of each patch's file in the library begins like this.
const patchPrefix = "zz_scrutineer_"

// Declarations maps the names of a package's functions, methods and struct fields to their syntax.
// The names have the forms "New", "(*Client).Close" and "Client.timeout".
type Declarations map[string]ast.Node

func declarationsIn(files ...*ast.File) Declarations {
	all := Declarations{}
	for _, file := range files {
		for _, f := range query.FunctionsIn(file) {
			all[query.DeclaredName(f)] = f
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if spec, ok := n.(*ast.TypeSpec); ok {
				all.addFields(spec)
			}
			_, isFunction := n.(*ast.FuncDecl)
			return !isFunction
		})
	}
	return all
}

func (d Declarations) addFields(spec *ast.TypeSpec) {
	if structure, ok := spec.Type.(*ast.StructType); ok {
		for _, field := range structure.Fields.List {
			for _, name := range field.Names {
				d[spec.Name.Name+"."+name.Name] = field
			}
		}
	}
}

func declares(name string) func(Declarations) bool {
	return func(d Declarations) bool { return d[name] != nil }
}

func lacks(name string) func(Declarations) bool {
	return func(d Declarations) bool { return d[name] == nil }
}

// A Package is one package of a client library.
type Package struct {
	ImportPath string
	Module     *Module // A package in a GOPATH has no module.
	Files      []File
}

// Apply returns the package's files with the replaced functions renamed, followed by the patches
// that fit this version. It calls read with the File of each such patch.
func (c *Client) Apply(library Package, read func(name string) File) (all []File) {
	var parsed []*ast.File
	for _, f := range library.Files {
		parsed = append(parsed, f.Parsed(0))
	}
	declared, isReplaced := declarationsIn(parsed...), map[string]bool{}
	var added []File
	var applied []Patch
	for _, one := range c.Patches[library.ImportPath] {
		if one.AppliesIf != nil && !one.AppliesIf(declared) {
			if one.isRequiredBy(library) {
				one.fail(library, "the library lacks a declaration that the patch needs")
			}
			continue
		} else if applied = append(applied, one); one.File == "" {
			continue
		}
		f := read(one.File)
		f.Name, f.Text = patchPrefix+path.Base(one.File), c.Moved(f.Text)
		f.Text = c.relocate(f, parsed)
		for name := range one.checkTargets(library, declared, declarationsIn(f.Parsed(0))) {
			isReplaced[name] = true
		}
		added = append(added, f)
	}
	for i, f := range library.Files {
		newNames := map[ast.Node]string{}
		for _, function := range query.FunctionsIn(parsed[i]) {
			if isReplaced[query.DeclaredName(function)] {
				newNames[function.Name] = "real_" + function.Name.Name
			}
		}
		f.Text = edited(f.Text, newNames)
		all = append(all, f)
	}
	for _, one := range applied {
		for _, edit := range one.Edits {
			for _, name := range strings.Fields(edit.In) {
				if !edit.apply(name, all) {
					one.fail(library, fmt.Sprintf("%s has no match of %s", name, edit.Old))
				}
			}
		}
	}
	return append(all, added...)
}

// apply edits one declaration in the files, and reports whether it has a match.
func (e Edit) apply(name string, files []File) (has bool) {
	old, lastWord := regexp.MustCompile(e.Old), name[strings.LastIndex(name, ".")+1:]
	for i, f := range files {
		if name == Anywhere {
			has = has || old.MatchString(f.Text)
			files[i].Text = old.ReplaceAllString(f.Text, e.New)
		} else if !strings.Contains(f.Text, lastWord) {
			continue
		} else if n := declarationsIn(f.Parsed(0))[name]; n != nil {
			text := f.Text[n.Pos()-1 : n.End()-1]
			files[i].Text = edited(f.Text, map[ast.Node]string{n: old.ReplaceAllString(text, e.New)})
			return old.MatchString(text)
		}
	}
	return has
}

// relocate returns the text of a patch with the library's own paths for c.Relocated.
func (c *Client) relocate(f File, library []*ast.File) string {
	nameOf := func(spec *ast.ImportSpec) string {
		return path.Base(strings.Trim(spec.Path.Value, `"`))
	}
	paths, edits := map[string]string{}, map[ast.Node]string{}
	for _, file := range library {
		for _, spec := range file.Imports {
			paths[nameOf(spec)] = spec.Path.Value
		}
	}
	for _, spec := range f.Parsed(0).Imports {
		if name := nameOf(spec); query.HasName(c.Relocated, name) && paths[name] != "" {
			edits[spec.Path] = paths[name]
		}
	}
	return edited(f.Text, edits)
}

// checkTargets returns the functions that the patch lists. It fails unless the patch's file
// replaces exactly those.
func (p Patch) checkTargets(library Package, inLibrary, inPatch Declarations) map[string]bool {
	isTarget := map[string]bool{}
	for _, name := range strings.Fields(p.Replaces + " " + p.ReplacesIfPresent) {
		isTarget[name] = true
		isOptional := query.HasName(p.ReplacesIfPresent, name) && !p.isRequiredBy(library)
		if inPatch[name] == nil {
			p.fail(library, "the patch lists "+name+", but does not define it")
		} else if inLibrary[name] == nil && !isOptional {
			p.fail(library, "the library has no function "+name+" to replace")
		}
	}
	for _, name := range lists.SortedKeys(inPatch) {
		if inLibrary[name] != nil && !isTarget[name] {
			p.fail(library, "the library already declares "+name+", which the patch means to add")
		}
	}
	return isTarget
}

func (p Patch) isRequiredBy(library Package) bool {
	version := library.Module.release()
	return p.RequiredFrom != "" && version != "" && compareVersions(version, p.RequiredFrom) >= 0
}

func (p Patch) fail(library Package, cause string) {
	page := "docs/stores.md#clients"
	if strings.HasPrefix(library.ImportPath, RaftPath) {
		page = "docs/adapters.md#hashicorpraft"
	} else if strings.HasPrefix(p.File, "grpc/") {
		page = "docs/supported.md#go"
	}
	try.Fail("Scrutineer's %s does not fit %s: %s; %s lists the tested versions",
		strings.TrimSpace("patch "+p.File),
		strings.TrimSpace(library.ImportPath+" "+library.Module.release()), cause, page)
}
