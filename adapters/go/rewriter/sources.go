// The texts from which the packages are built.

package main

import (
	"go/parser"
	"os"
	"path/filepath"
	"sort"
	"strconv"
)

type sourceFile struct{ name, origin, text string }

func readFiles(one *listedPackage) (all []sourceFile) {
	for _, name := range append(one.GoFiles[:len(one.GoFiles):len(one.GoFiles)], one.CgoFiles...) {
		origin := filepath.Join(one.Dir, name)
		all = append(all, sourceFile{name, origin, string(must(os.ReadFile(origin)))})
	}
	return all
}

// read gives the package its texts, with the changes that the client asks for.
func (p *project) read(one *listedPackage, staysWhole bool) {
	isChanged := false
	if one.sources = readFiles(one); !staysWhole {
		isChanged = p.trim(one)
	}
	if folder := p.client.patches[one.path]; folder != "" {
		one.sources, isChanged = p.patched(one.sources, folder), true
	}
	if p.refuseDials(one); isChanged {
		imports := map[string]bool{}
		for _, f := range one.sources {
			for _, spec := range f.parsed(parser.ImportsOnly).Imports {
				imports[p.resolve(one, must(strconv.Unquote(spec.Path.Value)))] = true
			}
		}
		one.Imports = sortedKeys(imports)
	}
}

// trim drops and hollows files, and says whether there were any.
func (p *project) trim(one *listedPackage) (isChanged bool) {
	c, all := p.client, one.sources
	one.sources = nil
	isUnseen := c.spare != nil && !p.isSeen(one)
	for _, f := range all {
		if matchesAny(one.path+"/"+f.name, c.dropped) {
			isChanged = true
			continue
		} else if c.hollow != nil && c.hollow(one.path, f.name) != "" {
			why := c.hollow(one.path, f.name)
			if isUnseen && c.spare(one.path, f.name) {
				why = unseen
			}
			f.text, isChanged = p.hollowText(one, f, why), true
		}
		one.sources = append(one.sources, f)
	}
	return isChanged
}

// isSeen says whether a package has an importer beside the library's generated code.
func (p *project) isSeen(one *listedPackage) bool {
	for _, other := range p.listed {
		for _, imported := range other.Imports {
			if imported == one.ImportPath && !matchesAny(other.path, p.client.generated) {
				return true
			}
		}
	}
	return false
}

// needed reads the packages beyond Go's library that the root still imports, and forgets the
// others. Each comes after its imports.
func (p *project) needed(root *listedPackage, named []string) (all []*listedPackage) {
	isMet := map[*listedPackage]bool{nil: true}
	var visit func(importPath string)
	visit = func(importPath string) {
		if p.listed[importPath] == nil && isBelow(importPath, clientsPath) {
			p.listed[importPath] = p.runtimeFolder(importPath)
		}
		if one := p.listed[importPath]; !isMet[one] && !one.Standard {
			isMet[one] = true
			p.read(one, isOwn(one, root) || isBelowAny(one.path, named))
			for _, imported := range one.Imports {
				visit(imported)
			}
			all = append(all, one)
		}
	}
	visit(root.ImportPath)
	for importPath, one := range p.listed {
		if !isMet[one] && !one.Standard {
			delete(p.listed, importPath)
		}
	}
	if p.client.name == "" { // stored traces depend on this order
		return all
	}
	// The rewriter numbers the places of all packages in a row. With the user's packages last, an
	// edit changes no text of the library.
	isLate := map[*listedPackage]bool{}
	for _, one := range all {
		isLate[one] = isOwn(one, root) ||
			p.importsAny(one, func(other *listedPackage) bool { return isLate[other] })
	}
	sort.SliceStable(all, func(i, j int) bool { return !isLate[all[i]] && isLate[all[j]] })
	return all
}
