// This file lets gopls resolve the adapter's import, through a go.work file in our cache.
//
// A go.work in the user's tree, or a `replace` in go.mod, would change the user's own builds, and
// break them on other machines. It would not even save the setting, since gopls needs the build
// tag.

package draft

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
	"scrutineer/rewriter/workspace"
)

// copyRuntime copies the runtime into a module whose path stays the same when Scrutineer is
// updated.
func copyRuntime(w *workspace.Workspace, to string) {
	from := try.Must(filepath.EvalSymlinks(filepath.Join(w.RuntimeGopath, "src", "scrutineer")))
	fresh := filepath.Join(w.TempDir, "runtime")
	try.Check(filepath.WalkDir(from, func(name string, entry fs.DirEntry, err error) error {
		copied := filepath.Join(fresh, strings.TrimPrefix(name, from))
		switch {
		case err != nil:
			return err
		case !entry.IsDir():
			return os.WriteFile(copied, try.Must(os.ReadFile(name)), 0o666)
		case query.HasName("rewriter draft", entry.Name()),
			name != from && strings.Contains(entry.Name(), "."):
			// An adapter needs neither the tools nor the stand-ins of libraries that the user may lack.
			return filepath.SkipDir
		}
		return os.Mkdir(copied, 0o777)
	}))
	try.Check(os.WriteFile(filepath.Join(fresh, "go.mod"),
		[]byte("module scrutineer\n\ngo 1.19\n"), 0o666))
	try.Check(os.MkdirAll(filepath.Dir(to), 0o777))
	_ = os.Rename(to, fresh+"-old")                    // The first run has no old copy.
	if err := os.Rename(fresh, to); !os.IsExist(err) { // A parallel command may have been faster.
		try.Check(err)
	}
}

// ownModules returns the user's modules and replacements, as options of `go work edit`.
func ownModules(w *workspace.Workspace) (top string, options []string) {
	if w.Env.GOWORK == "" || w.Env.GOWORK == "off" {
		return w.Env.GOMOD, []string{"-use=" + filepath.Dir(w.Env.GOMOD)}
	}
	type version struct{ Path, Version string }
	var file struct {
		Use     []struct{ DiskPath string }
		Replace []struct{ Old, New version }
	}
	try.Check(json.Unmarshal(try.Must(w.Run(w.UserDir, nil, "work", "edit", "-json")), &file))
	whole := func(v version) string {
		if v.Version != "" {
			return v.Path + "@" + v.Version
		} else if filepath.IsAbs(v.Path) {
			return v.Path
		}
		return filepath.Join(filepath.Dir(w.Env.GOWORK), v.Path)
	}
	for _, one := range file.Use {
		options = append(options, "-use="+whole(version{Path: one.DiskPath}))
	}
	for _, one := range file.Replace {
		old := strings.TrimSuffix(one.Old.Path+"@"+one.Old.Version, "@")
		options = append(options, "-replace="+old+"="+whole(one.New))
	}
	return w.Env.GOWORK, options
}

// editorSettings returns the setting `env` of gopls, as JSON.
func editorSettings(w *workspace.Workspace) string {
	gopath := filepath.Join(filepath.Dir(w.RuntimeGopath), "editor")
	runtime := filepath.Join(gopath, "src", "scrutineer")
	copyRuntime(w, runtime)
	variables := map[string]string{"GOFLAGS": "-tags=" + w.Tags}
	if w.Env.GOMOD == "" || w.Env.GOMOD == os.DevNull {
		variables["GO111MODULE"], variables["GOPATH"] = "off", w.Env.GOPATH+":"+gopath
	} else {
		top, options := ownModules(w)
		fresh := filepath.Join(w.TempDir, "go.work")
		environment := []string{"GOWORK=" + fresh, "GOFLAGS="}
		try.Must(w.Run(w.TempDir, environment, "work", "init"))
		try.Must(w.Run(w.TempDir, environment,
			append(append([]string{"work", "edit"}, options...), "-use="+runtime)...))
		// Users have this path in the settings of their editors, so it must not change.
		name := fmt.Sprintf("%x", sha256.Sum256([]byte(top)))[:8]
		variables["GOWORK"] = filepath.Join(gopath, name, "go.work")
		try.Check(os.MkdirAll(filepath.Dir(variables["GOWORK"]), 0o777))
		try.Check(os.Rename(fresh, variables["GOWORK"]))
	}
	return fmt.Sprintf(`"env": %s`, try.Must(json.MarshalIndent(variables, "  ", "  ")))
}
