// The folder in which a package is built. It is a GOPATH, so modules, vendor folders and relative
// imports all come out alike, and the runtime needs no line in the user's go.mod.

package workspace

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

	"scrutineer/rewriter/try"
)

// An environment has what `go env` says in the user's folder.
type environment struct{ GOMOD, GOWORK, GOPATH, GOFLAGS, GOEXPERIMENT string }

var changesProgram = regexp.MustCompile(`^--?(overlay=|gcflags=.*(-lang|loopvar)|ldflags=.*-X)`)

const BuildTag = "scrutineer"

type Workspace struct {
	goCommand     string
	RuntimeGopath string // the GOPATH of the runtime
	TypedDir      string // the user's folder, as they have named it
	UserDir       string // the same in full
	Dir           string
	TempDir       string // a folder for all that is not whole yet
	Env           environment
	Tags          string
	Flags         []string // that choose each package's version of the language
	lock          *os.File
	Inputs        hash.Hash // see note

	IsForDebugger bool
}

// The rewriter is built by the user's Go, so this is the user's version too: 19 for Go 1.19.
var Toolchain = len(build.Default.ReleaseTags)

const Day = 24 * time.Hour

func Digest(content []byte) string { return fmt.Sprintf("%x", sha256.Sum256(content))[:16] }

func Open(goCommand, sources, typed string, isForDebugger bool) *Workspace {
	w := &Workspace{goCommand: goCommand, RuntimeGopath: sources, TypedDir: typed,
		IsForDebugger: isForDebugger, Inputs: sha256.New()}
	w.UserDir = try.Must(filepath.EvalSymlinks(try.Must(filepath.Abs(typed))))
	Prune(filepath.Dir(sources), 30*Day, sources)
	w.Dir = filepath.Join(sources, "packages",
		Digest([]byte(fmt.Sprint(w.UserDir, goCommand, isForDebugger))))
	Prune(filepath.Dir(w.Dir), 7*Day, w.Dir)
	try.Check(os.MkdirAll(filepath.Join(w.Dir, "programs"), 0o777))
	w.lock = try.Must(os.Open(w.Dir))
	try.Check(syscall.Flock(int(w.lock.Fd()), syscall.LOCK_EX))
	// A build may be killed at any moment. The next one removes what it has left.
	w.TempDir = filepath.Join(w.Dir, "temporary")
	try.Check(os.RemoveAll(w.TempDir))
	try.Check(os.Mkdir(w.TempDir, 0o777))
	try.Check(os.RemoveAll(filepath.Join(w.Dir, "src")))
	variables, all := try.Must(w.Run(w.UserDir, nil, "env", "-json")), map[string]string{}
	try.Check(json.Unmarshal(variables, &w.Env))
	try.Check(json.Unmarshal(variables, &all))
	delete(all, "GOGCCFLAGS") // it names a new temporary folder each time
	w.Note(all)
	w.Tags = w.Env.tags()
	return w
}

var isDigest = regexp.MustCompile(`^[0-9a-f]{16}$`)

// Prune removes the entries of a folder in our cache that nobody has used for so long.
func Prune(folder string, age time.Duration, inUse string) {
	_ = os.Chtimes(inUse, time.Now(), time.Now()) // it may not exist yet
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		info, err := entry.Info()
		if err == nil && isDigest.MatchString(entry.Name()) && time.Since(info.ModTime()) > age {
			// Half a folder must not keep its name. After an error, a later run tries again.
			doomed := filepath.Join(folder, Digest([]byte(entry.Name())))
			_ = os.RemoveAll(doomed)
			_ = os.Rename(filepath.Join(folder, entry.Name()), doomed)
			_ = os.RemoveAll(doomed)
		}
	}
}

// Run returns the output of Go, or its complaint as an error.
func (w *Workspace) Run(folder string, environment []string, words ...string) ([]byte, error) {
	command := exec.Command(w.goCommand, words...)
	command.Dir, command.Env = folder, append(os.Environ(), "PWD="+folder, "GOOS=", "GOARCH=",
		"GOTMPDIR="+w.TempDir, "TMPDIR="+w.TempDir)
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

func (w *Workspace) RunInside(verb string, words ...string) ([]byte, error) {
	return w.Run(w.Dir, InGopath(w.Dir, w.RuntimeGopath),
		append(append([]string{verb, "-tags", w.Tags}, w.Flags...), words...)...)
}

func (w *Workspace) Write(importPath, name string, content []byte) {
	w.Note(importPath, name, Digest(content))
	file := filepath.Join(w.Dir, "src", importPath, name)
	try.Check(os.MkdirAll(filepath.Dir(file), 0o777))
	try.Check(os.WriteFile(file, content, 0o666))
}

// WriteAtomically is for a file that a later build trusts, even if this one is killed.
func (w *Workspace) WriteAtomically(file, text string) {
	part := filepath.Join(w.TempDir, "part")
	try.Check(os.WriteFile(part, []byte(text), 0o666))
	try.Check(os.Rename(part, file))
}

// DisplayPath returns a file's name as the user would type it.
func (w *Workspace) DisplayPath(file string) string {
	relative, err := filepath.Rel(w.UserDir, file)
	if err != nil || strings.HasPrefix(relative, "../../../") {
		return file
	}
	return filepath.Join(w.TypedDir, relative)
}

// tags returns those of the build. It refuses a flag that the rewritten program would not follow.
func (e environment) tags() string {
	tags := BuildTag
	for _, flag := range regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`).FindAllString(e.GOFLAGS, -1) {
		flag = strings.Trim(flag, `'"`)
		name, value, _ := strings.Cut(strings.TrimLeft(flag, "-"), "=")
		if changesProgram.MatchString(flag) {
			try.Fail("GOFLAGS has %s, which the rewritten program cannot follow; run without it", flag)
		} else if name == "tags" {
			tags = BuildTag + "," + strings.ReplaceAll(value, " ", ",")
		}
	}
	return tags
}

func InGopath(folders ...string) []string {
	return []string{"GO111MODULE=off", "GOFLAGS=", "GOPATH=" + strings.Join(folders, ":")}
}

// Note adds to what the program is made from. The rewriter and the runtime need no note, since
// each version of them has its own workspaces.
func (w *Workspace) Note(values ...any) { fmt.Fprintf(w.Inputs, "%q\n", values) }
