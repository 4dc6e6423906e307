// This file reads the source files of the packages, and applies the client's patches and stubs.

package load

import (
	"fmt"
	"go/parser"
	"os"
	"path/filepath"
	"regexp"
	"sort"
	"strconv"
	"strings"

	"scrutineer/lists"
	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/try"
	"scrutineer/rewriter/workspace"
)

var goStatement = regexp.MustCompile(`(^|[{;])\s*go [\w.]+\(`)

func readFiles(folder string, groups ...[]string) (all []patch.File) {
	for _, names := range groups {
		for _, name := range names {
			origin := filepath.Join(folder, name)
			text := string(try.Must(os.ReadFile(origin)))
			all = append(all, patch.File{Name: name, Origin: origin, Text: text})
		}
	}
	return all
}

func (p *ListedPackage) readGoFiles() []patch.File {
	return readFiles(p.Dir, p.GoFiles, p.CgoFiles)
}

// read sets the package's Sources, and updates its Imports if patches or stubs have changed them.
func (p *Project) read(one *ListedPackage, staysWhole bool) {
	isChanged := false
	if one.Sources = one.readGoFiles(); !staysWhole {
		isChanged = p.trim(one)
	}
	if one.Path == patch.CopyOfSQL {
		withoutLinknames(one.Sources)
	}
	for _, c := range []*patch.Client{&p.Client, patch.GRPC} {
		if c.Patches[one.Path] != nil {
			library := patch.Package{ImportPath: one.Path, Module: one.Module, Files: one.Sources}
			one.Sources, isChanged = c.Apply(library, p.readPatch), true
		}
	}
	if !p.HasWholeClients {
		p.Client.RefuseDials(one.Path, one.Sources)
	}
	if isChanged {
		imports := map[string]bool{}
		for _, f := range one.Sources {
			for _, spec := range f.Parsed(parser.ImportsOnly).Imports {
				imports[p.Resolve(one, try.Must(strconv.Unquote(spec.Path.Value)))] = true
			}
		}
		one.Imports = lists.SortedKeys(imports)
	}
}

// trim drops or stubs the files that no election needs, and reports whether there were any.
func (p *Project) trim(one *ListedPackage) (isChanged bool) {
	c, all := p.Client, one.Sources
	one.Sources = nil
	isUnused := c.IsRemovable != nil && !p.hasHandwrittenImporter(one)
	for _, f := range all {
		if importpath.MatchesAny(one.Path+"/"+f.Name, c.Dropped) {
			isChanged = true
			continue
		} else if c.StubReason != nil && c.StubReason(one.Path, f.Name) != "" {
			stub := patch.Stub{Reason: c.StubReason(one.Path, f.Name), KeptMethods: c.KeptMethods,
				KeepsOnlyTypes: isUnused && c.IsRemovable(one.Path, f.Name)}
			f.Text, isChanged = p.stubbedText(one, f, stub), true
		}
		one.Sources = append(one.Sources, f)
	}
	return isChanged
}

// hasHandwrittenImporter reports whether any package outside the client's generated code imports
// this one.
func (p *Project) hasHandwrittenImporter(one *ListedPackage) bool {
	for _, other := range p.Listed {
		for _, imported := range other.Imports {
			if imported == one.ImportPath && !importpath.MatchesAny(other.Path, p.Client.Generated) {
				return true
			}
		}
	}
	return false
}

// readNeeded reads the packages outside the standard library that the root still imports after
// trimming, and forgets the others. In the result, each package follows its imports.
func (p *Project) readNeeded(root *ListedPackage, named []string) (all []*ListedPackage) {
	isMet := map[*ListedPackage]bool{nil: true}
	var visit func(importPath string)
	visit = func(importPath string) {
		if p.Listed[importPath] == nil && importpath.IsBelow(importPath, importpath.Clients) {
			p.Listed[importPath] = p.runtimeFolder(importPath)
		}
		if one := p.Listed[importPath]; !isMet[one] && !one.Standard {
			isMet[one] = true
			p.read(one, isOwn(one, root) || importpath.IsBelowAny(one.Path, named))
			for _, imported := range one.Imports {
				visit(imported)
			}
			all = append(all, one)
		}
	}
	if p.Client.OfferedBy != "" {
		visit(p.Client.OfferedBy)
	}
	visit(root.ImportPath)
	for importPath, one := range p.Listed {
		if !isMet[one] && !one.Standard {
			delete(p.Listed, importPath)
		}
	}
	// The rewriter numbers the sites of all packages consecutively. If the user's packages come last,
	// editing them does not change the rewritten library, so Go need not compile it again.
	isLate := map[*ListedPackage]bool{}
	for _, one := range all {
		isLate[one] = isOwn(one, root) ||
			p.importsAny(one, func(other *ListedPackage) bool { return isLate[other] })
	}
	sort.SliceStable(all, func(i, j int) bool { return !isLate[all[i]] && isLate[all[j]] })
	return all
}

// startsGoroutine reports whether a file seems to start a goroutine. It filters the lines first,
// since the regular expression would take seconds on a large library.
func startsGoroutine(text string) bool {
	for _, line := range strings.Split(text, "\n") {
		if strings.Contains(line, "go ") && goStatement.MatchString(line) {
			return true
		}
	}
	return strings.Contains(text, ".AfterFunc(")
}

// MakesContext reports whether a function of this name seems to make a context that can end.
func (one *ListedPackage) MakesContext(function string) bool {
	making := regexp.MustCompile(`(?m)^func (\([^)]*\) )?` + function +
		`[(\[](.*\{\n(([^}\n].*)?\n)*)?.*context\.With(Cancel|Deadline|Timeout)`)
	for _, f := range one.Sources {
		if strings.Contains(f.Text, "context.With") && making.MatchString(f.Text) {
			return true
		}
	}
	return false
}

// stubbedText applies a stub and caches the result. Parsing the stubbed files again would be most
// of the work after an edit.
func (p *Project) stubbedText(one *ListedPackage, f patch.File, stub patch.Stub) string {
	digest := workspace.Digest("stub", fmt.Sprint(stub), f.Text)
	text, isStored := p.ReadShared(digest)
	if !isStored {
		text = stub.Apply(f, func(path string) string { return p.Listed[p.Resolve(one, path)].Name })
		p.WriteShared(digest, text)
	}
	return text
}

func (p *Project) readPatch(name string) patch.File {
	return readFiles(filepath.Join(p.RuntimeGopath, "src", importpath.Clients), []string{name})[0]
}
