// This file reads the settings of the user's Go.

package workspace

import (
	"encoding/json"
	"fmt"
	"go/build"
	"regexp"
	"strings"

	"scrutineer/rewriter/try"
)

// BuildTag is set in every rewritten build. Adapters use it to stay out of the user's own builds.
const BuildTag = "scrutineer"

// Toolchain is the minor version of the user's Go, such as 19 for Go 1.19. That same Go has built
// the rewriter.
var Toolchain = len(build.Default.ReleaseTags)

// An Environment holds the output of `go env` in the user's folder.
type Environment struct {
	GOMOD, GOWORK, GOPATH, GOFLAGS, GOEXPERIMENT string

	// Digest covers the variables that can change how a given source file is compiled.
	Digest string
}

func (w *Workspace) readEnvironment() {
	output, all := try.Must(w.Run(w.UserDir, nil, "env", "-json")), map[string]string{}
	try.Check(json.Unmarshal(output, &w.Env))
	try.Check(json.Unmarshal(output, &all))
	// These variables only say where the sources and the temporary files are.
	for _, name := range []string{"GOMOD", "GOWORK", "GOPATH", "GOTMPDIR", "GOGCCFLAGS"} {
		delete(all, name)
	}
	w.Env.Digest, w.Tags = Digest(fmt.Sprintf("%q", all)), w.Env.tags()
}

var changesProgram = regexp.MustCompile(`^--?(overlay=|gcflags=.*(-lang|loopvar)|ldflags=.*-X)`)

// tags returns the build tags. It refuses any flag that the rewritten program would ignore.
func (e Environment) tags() string {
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
