// Lets gopls resolve the adapter's import, through a go.work in our cache that only gopls reads.
//
// Rejected: a go.work in the user's tree, or a `replace` in go.mod. Both change the user's own
// builds, and break them on a machine without that path. And gopls needs a setting anyway, for the
// build tag.

package main

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// copyRuntime makes a module of the runtime. Its path stays the same with each version of ours.
func (w *workspace) copyRuntime(to string) {
	from := must(filepath.EvalSymlinks(filepath.Join(w.sources, "src", "scrutineer")))
	fresh := filepath.Join(w.temporary, "runtime")
	check(filepath.WalkDir(from, func(name string, entry fs.DirEntry, err error) error {
		copied := filepath.Join(fresh, strings.TrimPrefix(name, from))
		switch {
		case err != nil:
			return err
		case !entry.IsDir():
			return os.WriteFile(copied, must(os.ReadFile(name)), 0o666)
		case entry.Name() == "rewriter" || name != from && strings.Contains(entry.Name(), "."):
			return filepath.SkipDir // the stand-ins of libraries import what the user may not have
		}
		return os.Mkdir(copied, 0o777)
	}))
	check(os.WriteFile(filepath.Join(fresh, "go.mod"),
		[]byte("module scrutineer\n\ngo 1.19\n"), 0o666))
	check(os.MkdirAll(filepath.Dir(to), 0o777))
	_ = os.Rename(to, fresh+"-old")                    // there may be none
	if err := os.Rename(fresh, to); !os.IsExist(err) { // or else another command was faster
		check(err)
	}
}

// ownModules returns the user's modules and replacements, as options of `go work edit`.
func (w *workspace) ownModules() (top string, options []string) {
	if w.env.GOWORK == "" || w.env.GOWORK == "off" {
		return w.env.GOMOD, []string{"-use=" + filepath.Dir(w.env.GOMOD)}
	}
	type version struct{ Path, Version string }
	var file struct {
		Use     []struct{ DiskPath string }
		Replace []struct{ Old, New version }
	}
	check(json.Unmarshal(must(w.run(w.folder, nil, "work", "edit", "-json")), &file))
	whole := func(v version) string {
		if v.Version != "" {
			return v.Path + "@" + v.Version
		} else if filepath.IsAbs(v.Path) {
			return v.Path
		}
		return filepath.Join(filepath.Dir(w.env.GOWORK), v.Path)
	}
	for _, one := range file.Use {
		options = append(options, "-use="+whole(version{Path: one.DiskPath}))
	}
	for _, one := range file.Replace {
		old := strings.TrimSuffix(one.Old.Path+"@"+one.Old.Version, "@")
		options = append(options, "-replace="+old+"="+whole(one.New))
	}
	return w.env.GOWORK, options
}

// editorSettings returns the setting `env` of gopls, as JSON.
func (w *workspace) editorSettings() string {
	gopath := filepath.Join(filepath.Dir(w.sources), "editor")
	runtime := filepath.Join(gopath, "src", "scrutineer")
	w.copyRuntime(runtime)
	variables := map[string]string{"GOFLAGS": "-tags=" + w.tags}
	if w.env.GOMOD == "" || w.env.GOMOD == os.DevNull {
		variables["GO111MODULE"], variables["GOPATH"] = "off", w.env.GOPATH+":"+gopath
	} else {
		top, options := w.ownModules()
		fresh := filepath.Join(w.temporary, "go.work")
		environment := []string{"GOWORK=" + fresh, "GOFLAGS="}
		must(w.run(w.temporary, environment, "work", "init"))
		must(w.run(w.temporary, environment,
			append(append([]string{"work", "edit"}, options...), "-use="+runtime)...))
		variables["GOWORK"] = filepath.Join(gopath, digest([]byte(top))[:8], "go.work")
		check(os.MkdirAll(filepath.Dir(variables["GOWORK"]), 0o777))
		check(os.Rename(fresh, variables["GOWORK"]))
	}
	return fmt.Sprintf(`"env": %s`, must(json.MarshalIndent(variables, "  ", "  ")))
}
