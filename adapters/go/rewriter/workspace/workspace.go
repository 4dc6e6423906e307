// Package workspace manages the folder in which one of the user's packages is built, and runs Go
// there. The folder is a GOPATH. That gives modules, vendor folders and relative imports the same
// layout, and the user's go.mod does not have to require the runtime.
//
// Each version of the runtime has one folder in Scrutineer's cache:
//
//	src/scrutineer/          the runtime's sources, which never change
//	rewriter-VERSION         the rewriter, built by that version of Go
//	shared/                  results that all workspaces may use; see cache.go
//	packages/DIGEST/         the workspace for one of the user's folders
//	    src/                 the rewritten packages, and copies of their dependencies
//	    programs/            the finished programs
//	    temporary/           unfinished files
package workspace

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"scrutineer/rewriter/try"
)

// A Kind distinguishes the builds of one folder. Each has its own workspace.
type Kind struct {
	IsForDebugger   bool
	HasWholeClients bool // The store's client is rewritten instead of patched.
}

// A Workspace belongs to one process at a time. Different workspaces build in parallel.
type Workspace struct {
	Dir           string
	TempDir       string
	RuntimeGopath string // This folder contains src/scrutineer.
	TypedDir      string // TypedDir is the user's folder, as the command line spells it.
	UserDir       string // UserDir is that folder's absolute path, without symbolic links.
	Env           Environment
	Tags          string // Commas separate the build tags.

	Kind
	HasCgo bool // A dependency outside the standard library uses cgo.

	goCommand     string
	lock          *os.File // Closing this file would release the workspace.
	compilerFlags []compilerFlags
	overlay       map[string]string // Each file outside the workspace maps to its replacement.
	written       Fingerprint       // This fingerprint covers all files written since Clear.
}

// Open locks the workspace for the package in typedDir until the process ends. It waits if another
// process is building the same folder.
func Open(goCommand, runtimeGopath, typedDir string, kind Kind) *Workspace {
	w := &Workspace{goCommand: goCommand, RuntimeGopath: runtimeGopath, TypedDir: typedDir, Kind: kind}
	w.UserDir = try.Must(filepath.EvalSymlinks(try.Must(filepath.Abs(typedDir))))
	w.Dir = filepath.Join(runtimeGopath, "packages", Digest(w.UserDir, goCommand, fmt.Sprint(kind)))
	Prune(runtimeGopath, 30*Day)
	Prune(w.Dir, 7*Day)
	try.Check(os.MkdirAll(filepath.Join(w.Dir, "programs"), 0o777))
	w.lock = try.Must(os.Open(w.Dir))
	try.Check(syscall.Flock(int(w.lock.Fd()), syscall.LOCK_EX))
	// The previous build may have been killed before it could remove its unfinished files.
	w.TempDir = filepath.Join(w.Dir, "temporary")
	try.Check(os.RemoveAll(w.TempDir))
	try.Check(os.Mkdir(w.TempDir, 0o777))
	w.readEnvironment()
	return w
}

// Clear removes the sources of the previous build.
func (w *Workspace) Clear() {
	try.Check(os.RemoveAll(filepath.Join(w.Dir, "src")))
	w.overlay, w.written = map[string]string{}, ""
}

// Write adds a file to a package in the workspace.
func (w *Workspace) Write(importPath, name, text string) {
	w.written.Add(importPath, name, text)
	file := filepath.Join(w.Dir, "src", importPath, name)
	try.Check(os.MkdirAll(filepath.Dir(file), 0o777))
	try.Check(os.WriteFile(file, []byte(text), 0o666))
}

// Overlay makes Go compile this text instead of a file of the standard library or of the runtime.
// The file itself does not change, and need not exist.
func (w *Workspace) Overlay(file, text string) {
	w.written.Add(file, text)
	replacement := filepath.Join(w.TempDir, Digest(file)+".go")
	try.Check(os.WriteFile(replacement, []byte(text), 0o666))
	w.overlay[w.CompiledPath(file)] = replacement
}

// DisplayPath returns a file's name as the user would type it.
func (w *Workspace) DisplayPath(file string) string {
	relative, err := filepath.Rel(w.UserDir, file)
	if err != nil || strings.HasPrefix(relative, "../../../") {
		return file
	}
	return filepath.Join(w.TypedDir, relative)
}
