// The folder in which a package is built. It is a GOPATH, so modules, vendor folders and relative
// imports all come out alike, and the runtime needs no line in the user's go.mod.

package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"go/build"
	"hash"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"
)

type workspace struct {
	goCommand string
	sources   string // the GOPATH of the runtime
	typed     string // the user's folder, as they have named it
	folder    string // the same in full
	path      string
	temporary string // a folder for all that is not whole yet
	env       environment
	tags      string
	flags     []string // that choose each package's version of the language
	lock      *os.File
	inputs    hash.Hash // see note

	isForDebugger    bool
	hasOtherVersions bool                         // see listModule
	standInNames     map[string]map[string]string // see standIns
}

// The rewriter is built by the user's Go, so this is the user's version too: 19 for Go 1.19.
var toolchain = len(build.Default.ReleaseTags)

const day = 24 * time.Hour

func digest(content []byte) string { return fmt.Sprintf("%x", sha256.Sum256(content))[:16] }

func openWorkspace(goCommand, sources, typed string, isForDebugger bool) *workspace {
	w := &workspace{goCommand: goCommand, sources: sources, typed: typed,
		isForDebugger: isForDebugger, inputs: sha256.New(),
		standInNames: map[string]map[string]string{}}
	w.folder = must(filepath.EvalSymlinks(must(filepath.Abs(typed))))
	prune(filepath.Dir(sources), 30*day, sources)
	w.path = filepath.Join(sources, "packages",
		digest([]byte(fmt.Sprint(w.folder, goCommand, isForDebugger))))
	prune(filepath.Dir(w.path), 7*day, w.path)
	check(os.MkdirAll(filepath.Join(w.path, "programs"), 0o777))
	w.lock = must(os.Open(w.path))
	check(syscall.Flock(int(w.lock.Fd()), syscall.LOCK_EX))
	// A build may be killed at any moment. The next one removes what it has left.
	w.temporary = filepath.Join(w.path, "temporary")
	check(os.RemoveAll(w.temporary))
	check(os.Mkdir(w.temporary, 0o777))
	check(os.RemoveAll(filepath.Join(w.path, "src")))
	variables, all := must(w.run(w.folder, nil, "env", "-json")), map[string]string{}
	check(json.Unmarshal(variables, &w.env))
	check(json.Unmarshal(variables, &all))
	delete(all, "GOGCCFLAGS") // it names a new temporary folder each time
	w.note(all)
	w.tags = w.env.tags()
	return w
}

var isDigest = regexp.MustCompile(`^[0-9a-f]{16}$`)

// prune removes the entries of a folder in our cache that nobody has used for so long.
func prune(folder string, age time.Duration, inUse string) {
	_ = os.Chtimes(inUse, time.Now(), time.Now()) // it may not exist yet
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		info, err := entry.Info()
		if err == nil && isDigest.MatchString(entry.Name()) && time.Since(info.ModTime()) > age {
			// Half a folder must not keep its name. After an error, a later run tries again.
			doomed := filepath.Join(folder, digest([]byte(entry.Name())))
			_ = os.RemoveAll(doomed)
			_ = os.Rename(filepath.Join(folder, entry.Name()), doomed)
			_ = os.RemoveAll(doomed)
		}
	}
}

// run returns the output of Go, or its complaint as an error.
func (w *workspace) run(folder string, environment []string, words ...string) ([]byte, error) {
	command := exec.Command(w.goCommand, words...)
	command.Dir, command.Env = folder, append(os.Environ(), "PWD="+folder, "GOOS=", "GOARCH=",
		"GOTMPDIR="+w.temporary, "TMPDIR="+w.temporary)
	if os.Getenv("CGO_ENABLED") == "" {
		command.Env = append(command.Env, "CGO_ENABLED=0")
	}
	if os.Getenv("GOGC") == "" {
		command.Env = append(command.Env, "GOGC=400") // the compiler makes much garbage
	}
	command.Env = append(command.Env, environment...)
	var complaint bytes.Buffer
	command.Stderr = &complaint
	output, err := command.Output()
	if err != nil && complaint.Len() > 0 {
		if strings.Contains(complaint.String(), "parsing go.mod") {
			complaint.WriteString("if it needs a newer Go, install that, and set GO to its path")
		}
		err = fmt.Errorf("%s", strings.TrimSpace(complaint.String()))
	}
	return output, err
}

func (w *workspace) runInside(verb string, words ...string) ([]byte, error) {
	return w.run(w.path, inGopath(w.path, w.sources),
		append(append([]string{verb, "-tags", w.tags}, w.flags...), words...)...)
}

func (w *workspace) write(importPath, name string, content []byte) {
	w.note(importPath, name, digest(content))
	file := filepath.Join(w.path, "src", importPath, name)
	check(os.MkdirAll(filepath.Dir(file), 0o777))
	check(os.WriteFile(file, content, 0o666))
}

// writeWhole is for a file that a later build trusts, even if this one is killed.
func (w *workspace) writeWhole(file, text string) {
	part := filepath.Join(w.temporary, "part")
	check(os.WriteFile(part, []byte(text), 0o666))
	check(os.Rename(part, file))
}

func (w *workspace) copyFiles(p *listedPackage, lists ...[]string) {
	for _, list := range lists {
		for _, name := range list {
			w.write(p.path, name, must(os.ReadFile(filepath.Join(p.Dir, name))))
		}
	}
}

// shown returns a file's name as the user would type it.
func (w *workspace) shown(file string) string {
	relative, err := filepath.Rel(w.folder, file)
	if err != nil || strings.HasPrefix(relative, "../../../") {
		return file
	}
	return filepath.Join(w.typed, relative)
}

var conflictingLine = regexp.MustCompile(`([^/\s]+\.go:\d+):.*/standin/os"\.File`)

// buildFlags keeps the variables of the rewritten packages for a debugger. To do so for all
// packages would compile Go's library again.
func (p *project) buildFlags() (flags []string) {
	if !p.isForDebugger {
		return []string{"-ldflags=-w"}
	}
	for _, one := range p.packages {
		flag := "-gcflags=" + one.path + "="
		for _, earlier := range p.flags { // only the last flag for a package counts
			if strings.HasPrefix(earlier, flag) {
				flag = earlier + " "
			}
		}
		flags = append(flags, flag+"-N -l")
	}
	return flags
}

// build returns the program. Its name is its digest, since a running check may still start copies
// of the one before.
func (p *project) build(isProgram bool) string {
	// Go links nothing if the last program is up to date. It would also take half a program for that.
	last, next := filepath.Join(p.path, "last"), filepath.Join(p.temporary, "next")
	_ = os.Rename(last, next) // there may be none
	rewrite(p, isProgram)
	_, err := p.runInside("build", append(p.buildFlags(), "-o", next, p.mainPath)...)
	line := conflictingLine.FindStringSubmatch(fmt.Sprint(err))
	if line != nil && p.fileConflict == "" {
		p.fileConflict = line[1]
		return p.build(isProgram)
	} else if err != nil {
		fail("%s does not compile on Scrutineer's runtime. If a lock or a timer goes to a package "+
			"that runs as it is, add %s PACKAGE to the adapter:\n%v", p.typed, rewriteDirective, err)
	}
	check(os.Rename(next, last))
	program := filepath.Join(p.path, "programs", digest(must(os.ReadFile(last))))
	if err := os.Link(last, program); !os.IsExist(err) {
		check(err)
	}
	return program
}
