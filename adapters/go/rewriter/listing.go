// Finds the user's package and all that it imports, without a network.

package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

const debianGopath = "/usr/share/gocode"

// A listedPackage has what `go list` says of a package.
type listedPackage struct {
	Dir, ImportPath, Name, Root               string
	Standard                                  bool
	GoFiles, CgoFiles, CFiles, HFiles, SFiles []string
	EmbedFiles, Imports                       []string
	ImportMap                                 map[string]string
	Module                                    *module
	Error                                     *struct{ Pos, Err string }

	path              string // in the workspace
	version           int    // of the language; see versionOf
	sources           []sourceFile
	startsGoroutines  bool
	isRewritten       bool
	isRewrittenForIDs bool            // see ids.go
	hasID             map[string]bool // by the name of a global: its value may differ in each process
	// It is rewritten, or imports such a package. What the compiler exports of it would bring a
	// second copy of the rewritten types.
	needsSource bool
}

// Asked for all fields, Go would read every file to tell which packages are stale.
const listedFields = "Dir,ImportPath,Name,Root,Standard,GoFiles,CgoFiles,CFiles,HFiles,SFiles," +
	"EmbedFiles,Imports,ImportMap,Module,Error"

type module struct {
	Path, Version, GoVersion string
	Replace                  *module
}

// list returns the first problem too. `target` is an import path, or "." for the user's folder.
func (w *workspace) list(target string, environment ...string,
) (all []*listedPackage, problem string) {
	output, err := w.run(w.folder, environment, "list", "-e", "-json="+listedFields, "-deps",
		"-tags", w.tags, target)
	if err != nil {
		return nil, err.Error()
	}
	w.note(digest(output))
	for reader := json.NewDecoder(bytes.NewReader(output)); reader.More(); {
		p := &listedPackage{}
		check(reader.Decode(p))
		if p.Error != nil && isSim(p.ImportPath) {
			continue
		}
		// We build package main as any other, so an adapter may import it.
		if all = append(all, p); p.Error != nil && problem == "" &&
			!strings.HasSuffix(p.Error.Err, "is a program, not an importable package") {
			problem = p.Error.Err
			if p.Error.Pos != "" {
				problem = filepath.Join(w.typed, p.Error.Pos) + ": " + problem
			}
		}
		if folder, err := filepath.EvalSymlinks(p.Dir); err == nil && !p.Standard {
			p.Dir = folder
			p.version = w.versionOf(p)
		}
	}
	return all, problem
}

// nearestGoMod returns "" if the folder is in no module. Go drops the go.mod of a vendored one.
func nearestGoMod(folder string) string {
	for ; len(folder) > 1 && filepath.Base(folder) != "vendor"; folder = filepath.Dir(folder) {
		if _, err := os.Stat(filepath.Join(folder, "go.mod")); err == nil {
			return filepath.Join(folder, "go.mod")
		}
	}
	return ""
}

func inGopath(folders ...string) []string {
	return []string{"GO111MODULE=off", "GOFLAGS=", "GOPATH=" + strings.Join(folders, ":")}
}

func (w *workspace) listPackages() []*listedPackage {
	goMod, gopath := w.env.GOMOD, w.env.GOPATH+":"+debianGopath
	if goMod != "" && goMod != os.DevNull {
		return w.listModule(goMod, gopath)
	}
	all, problem := w.list(".", inGopath(gopath)...)
	// A folder named src above the package may be its GOPATH. That is only the second guess, since a
	// GOPATH forbids relative imports.
	if place := strings.LastIndex(w.folder, "/src/"); problem != "" && place > 0 {
		all, problem = w.list(".", inGopath(w.folder[:place], gopath)...)
	}
	if problem != "" {
		fail("%s", problem)
	}
	return all
}

var lacksModule = regexp.MustCompile(`GOPROXY=off|missing go\.sum entry|no required module|` +
	`updates to go\.mod needed`)

// If the modules that go.mod requires are not on this machine, a GOPATH may have their packages.
func (w *workspace) listModule(goMod, gopath string) []*listedPackage {
	all, problem := w.list(".")
	if problem == "" {
		return all
	} else if !lacksModule.MatchString(problem) {
		fail("%s", problem)
	}
	name, links := w.linkModule(goMod)
	all, other := w.list(path.Join(name, must(filepath.Rel(filepath.Dir(goMod), w.folder))),
		inGopath(links, gopath)...)
	if other != "" {
		other, _, _ = strings.Cut(other, " in any of")
		fail("%s\nrun 'go mod download', or install the package in a GOPATH (there: %s)", problem,
			other)
	}
	for _, one := range all {
		if nearestGoMod(one.Dir) == goMod {
			one.Module = &module{Path: name}
		}
	}
	w.hasOtherVersions = true
	return all
}

// linkModule makes a GOPATH with the module and the folders that replace others in it.
func (w *workspace) linkModule(goMod string) (name, gopath string) {
	type version struct{ Path, Version string }
	var file struct {
		Module  version
		Replace []struct{ Old, New version }
	}
	check(json.Unmarshal(must(w.run(w.folder, nil, "mod", "edit", "-json")), &file))
	folders := map[string]string{file.Module.Path: filepath.Dir(goMod)}
	for _, one := range file.Replace {
		if filepath.IsAbs(one.New.Path) {
			folders[one.Old.Path] = one.New.Path
		} else if one.New.Version == "" {
			folders[one.Old.Path] = filepath.Join(filepath.Dir(goMod), one.New.Path)
		}
	}
	gopath = filepath.Join(w.path, "links")
	check(os.RemoveAll(gopath))
	var linked []string
	for _, importPath := range sortedKeys(folders) {
		// A link below another link would be written into the user's tree.
		if link := filepath.Join(gopath, "src", importPath); !isBelowAny(importPath, linked) {
			linked = append(linked, importPath)
			check(os.MkdirAll(filepath.Dir(link), 0o777))
			check(os.Symlink(folders[importPath], link))
		}
	}
	return file.Module.Path, gopath
}
