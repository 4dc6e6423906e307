// This file runs Go so that all workspaces share their compiled packages.
//
// Go's cache identifies a package by its contents, its flags, its dependencies and its folder. So
// that the folder is always the same, Go inherits the workspace and the runtime as open files, and
// reaches them through /proc/self/fd. Equal packages are then compiled once, wherever the project
// and our cache are. Packages that differ still get their own entries.
//
// The flag -trimpath would also hide the folder. But it would compile the standard library a second
// time, beside the copy that the user's own builds and the debugger need.

package workspace

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"scrutineer/rewriter/try"
)

const (
	openFiles      = "/proc/self/fd"
	fixedWorkspace = openFiles + "/3"
	fixedRuntime   = openFiles + "/4"
)

// gopath returns the paths under which Go sees the workspace and the runtime. A debugger needs the
// real paths to show the sources. So does cgo, since Go's cache does not notice if two projects
// differ in a C header outside the package.
func (w *Workspace) gopath() (workspace, runtime string) {
	if _, err := os.Stat(openFiles); err != nil || w.IsForDebugger || w.HasCgo {
		return w.Dir, w.RuntimeGopath
	}
	return fixedWorkspace, fixedRuntime
}

// CompiledPath returns the path under which Go sees a file of the runtime. It returns any other
// path unchanged.
func (w *Workspace) CompiledPath(file string) string {
	if !strings.HasPrefix(file, w.RuntimeGopath+"/src/scrutineer/") {
		return file
	}
	_, runtime := w.gopath()
	return runtime + strings.TrimPrefix(file, w.RuntimeGopath)
}

type compilerFlags struct{ pattern, flags string }

// ForgetCompilerFlags prepares a further build. A repeated flag would make Go compile all
// dependencies anew.
func (w *Workspace) ForgetCompilerFlags() { w.compilerFlags = nil }

// AddCompilerFlags passes flags to the packages that match a pattern. If a package matches several
// different patterns, only the last one counts.
func (w *Workspace) AddCompilerFlags(pattern, flags string) {
	earlier := ""
	for _, one := range w.compilerFlags {
		if one.pattern == pattern {
			earlier = one.flags + " "
		}
	}
	w.compilerFlags = append(w.compilerFlags, compilerFlags{pattern, earlier + flags})
}

// buildFlags omits debugging information unless a debugger needs it. The standard library gets no
// flags, so one compiled copy serves every kind of build.
func (w *Workspace) buildFlags() []string {
	all, common := []string{"-tags", w.Tags}, ""
	if !w.IsForDebugger {
		common = "-dwarf=false "
		all = append(all, "-ldflags=-s -w", "-gcflags=all="+common, "-gcflags=std=")
	}
	for _, one := range w.compilerFlags {
		all = append(all, "-gcflags="+one.pattern+"="+common+one.flags)
	}
	if len(w.overlay) > 0 {
		file := filepath.Join(w.TempDir, "overlay.json")
		content := try.Must(json.Marshal(map[string]any{"Replace": w.overlay}))
		try.Check(os.WriteFile(file, content, 0o666))
		all = append(all, "-overlay="+file)
	}
	return all
}

// Build compiles and links a main package of the workspace.
func (w *Workspace) Build(mainPath, program string) error {
	_, err := w.compile("build", "-o", program, mainPath)
	return err
}

// ExportFiles compiles these packages, and maps each import path to the file with its types. Go
// needs a while even to find that nothing has changed, so workspaces with the same contents share
// the answer.
func (w *Workspace) ExportFiles(importPaths []string) map[string]string {
	files, digest := map[string]string{}, Digest("exports", w.Env.Digest, string(w.written))
	if text, isStored := w.ReadShared(digest); isStored && !w.HasCgo {
		_ = json.Unmarshal([]byte(text), &files) // A damaged entry counts as empty.
	}
	isComplete := true
	for _, importPath := range importPaths {
		_, err := os.Stat(files[importPath]) // Go may have cleaned its cache.
		isComplete = isComplete && (err == nil || importPath == "unsafe")
	}
	if isComplete {
		return files
	}
	words := append([]string{"-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}"}, importPaths...)
	for _, line := range strings.Split(string(try.Must(w.compile("list", words...))), "\n") {
		importPath, file, _ := strings.Cut(line, " ")
		files[importPath] = file
	}
	w.WriteShared(digest, string(try.Must(json.Marshal(files))))
	Prune(w.sharedFile(digest), 7*Day)
	return files
}

// compile runs a command of Go on the packages in the workspace. Its errors show real paths.
func (w *Workspace) compile(verb string, words ...string) ([]byte, error) {
	// Go refuses to overlay a file in the module cache, where a downloaded toolchain has its standard
	// library. A GOPATH needs no module cache, so we name a folder that stays unused.
	environment := append(InGopath(w.gopath()), "GOMODCACHE="+filepath.Join(w.TempDir, "modules"))
	command := w.command(w.Dir, environment,
		append(append([]string{verb}, w.buildFlags()...), words...))
	for _, folder := range []string{w.Dir, w.RuntimeGopath} {
		open := try.Must(os.Open(folder))
		defer open.Close()
		command.ExtraFiles = append(command.ExtraFiles, open)
	}
	output, err := outputOf(command)
	if err != nil {
		realPaths := strings.NewReplacer(fixedWorkspace+"/", "", fixedRuntime, w.RuntimeGopath)
		err = errors.New(realPaths.Replace(err.Error()))
	}
	return output, err
}

// InGopath returns the environment variables that turn modules off and search these folders.
func InGopath(folders ...string) []string {
	return []string{"GO111MODULE=off", "GOFLAGS=", "GOPATH=" + strings.Join(folders, ":")}
}

// Run runs Go in any folder and returns its output. If Go fails, the error holds Go's message.
func (w *Workspace) Run(folder string, environment []string, words ...string) ([]byte, error) {
	return outputOf(w.command(folder, environment, words))
}

func (w *Workspace) command(folder string, environment, words []string) *exec.Cmd {
	command := exec.Command(w.goCommand, words...)
	command.Dir, command.Env = folder, append(os.Environ(), "PWD="+folder, "GOOS=", "GOARCH=",
		"GOTMPDIR="+w.TempDir, "TMPDIR="+w.TempDir)
	if os.Getenv("CGO_ENABLED") == "" {
		command.Env = append(command.Env, "CGO_ENABLED=0")
	}
	if os.Getenv("GOGC") == "" {
		command.Env = append(command.Env, "GOGC=400") // Fewer collections speed up the compiler.
	}
	command.Env = append(command.Env, environment...)
	return command
}

func outputOf(command *exec.Cmd) ([]byte, error) {
	var stderr bytes.Buffer
	command.Stderr = &stderr
	output, err := command.Output()
	if err != nil && stderr.Len() > 0 {
		if strings.Contains(stderr.String(), "parsing go.mod") {
			stderr.WriteString("if it needs a newer Go, install that, and set GO to its path")
		}
		err = errors.New(strings.TrimSpace(stderr.String()))
	}
	return output, err
}
