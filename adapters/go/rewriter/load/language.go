// This file finds each file's language version, and the GODEBUG settings of the user's build. The
// workspace is a GOPATH, where Go would use the newest language and the settings of an old release.
// So the rewriter has to pass both on explicitly.

package load

import (
	"fmt"
	"go/ast"
	"go/build/constraint"
	"go/token"
	"os"
	"regexp"
	"strconv"
	"strings"

	"scrutineer/lists"
	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
	"scrutineer/rewriter/workspace"
)

// These are minor versions of Go.
const (
	withoutGoLine  = 16 // Go assumes this version if go.mod has no go line.
	FirstRenewing  = 22 // From here on, each iteration of a loop has its own variables.
	firstNewTimers = 23
	lastOldTimers  = 26 // Later versions have only the new timers, whatever go.mod says.
)

var (
	goDirective = regexp.MustCompile(`(?m)^\s*go\s+1\.(\d+)`)
	goTag       = regexp.MustCompile(`^go1\.(\d+)`)
)

func minorIn(pattern *regexp.Regexp, text string, otherwise int) int {
	if match := pattern.FindStringSubmatch(text); match != nil {
		return try.Must(strconv.Atoi(match[1]))
	}
	return otherwise
}

// versionOf returns the language version from the package's go.mod, or 0 if none applies. An empty
// GOMOD means that modules are turned off.
func (p *Project) versionOf(one *ListedPackage) int {
	if one.Module != nil {
		return minorIn(goDirective, "go "+one.Module.GoVersion, withoutGoLine)
	} else if goMod := nearestGoMod(one.Dir); goMod != "" && p.Env.GOMOD != "" {
		return minorIn(goDirective, string(try.Must(os.ReadFile(goMod))), withoutGoLine)
	}
	return 0
}

// chooseLanguage passes a package's language version to the compiler, but only if it changes the
// code's meaning. Each extra flag slows every command of Go.
func (p *Project) chooseLanguage(one *ListedPackage) {
	// Go 1.22 obeys the version in a file's //go:build only if the package has a version too.
	if workspace.Toolchain < FirstRenewing || one.Version == 0 ||
		one.Version >= FirstRenewing && workspace.Toolchain > 22 {
		return
	}
	// Version 1.20 gives older code the same meaning, and has the generics that rewritten code needs.
	version := one.Version
	if version < 20 {
		version = 20
	}
	p.AddCompilerFlags(one.Path, fmt.Sprint("-lang=go1.", version))
}

// leastVersion returns the oldest Go for which a build constraint can have this value. It returns 0
// if the constraint sets no lower limit.
func leastVersion(e constraint.Expr, value bool) int {
	var x, y constraint.Expr
	needsBoth := value
	switch e := e.(type) {
	case *constraint.NotExpr:
		return leastVersion(e.X, !value)
	case *constraint.TagExpr:
		if !value {
			return 0
		}
		return minorIn(goTag, e.Tag, 0)
	case *constraint.AndExpr:
		x, y = e.X, e.Y
	case *constraint.OrExpr:
		x, y, needsBoth = e.X, e.Y, !value
	}
	first, second := leastVersion(x, value), leastVersion(y, value)
	if (first > second) == needsBoth {
		return first
	}
	return second
}

// A Language describes how the loops of one file treat their variables.
type Language struct {
	RenewsVariables bool
	LineDirective   token.Pos // The original file has its first line directive here, if any.
}

// LanguageOf combines the versions of the toolchain, the package and the file's //go:build line.
func (p *Project) LanguageOf(one *SourcePackage, parsed *ast.File) (l Language) {
	version := one.Version
	if version == 0 {
		version = workspace.Toolchain
	}
	// The method chooseLanguage explains this condition.
	obeysFile := one.Version > 0 || workspace.Toolchain > 22
	for _, group := range parsed.Comments {
		for _, comment := range group.List {
			if strings.HasPrefix(comment.Text[2:], "line ") && !l.LineDirective.IsValid() {
				l.LineDirective = comment.Pos()
			} else if obeysFile && comment.Pos() < parsed.Package && constraint.IsGoBuild(comment.Text) {
				if own := leastVersion(try.Must(constraint.Parse(comment.Text)), true); own > 0 {
					version = own
				}
			}
		}
	}
	l.RenewsVariables = version >= FirstRenewing || query.HasName(
		strings.ReplaceAll(p.Env.GOEXPERIMENT, ",", " "), "loopvar")
	return l
}

var (
	lineComment  = regexp.MustCompile(`//.*`)
	godebugLines = regexp.MustCompile(`(?m)^\s*godebug\s*(?:\(([^)]*)\)|(.*))`)
)

// debugSettings returns the GODEBUG settings of the user's build. The key "default" names the
// version of Go that supplies all other settings. Code in a GOPATH needs no such key, since the
// workspace gets the same default. inRoot holds the keys that the root package sets with
// //go:debug.
func (p *Project) debugSettings() (settings map[string]string, inRoot map[string]bool) {
	settings, inRoot = map[string]string{}, map[string]bool{}
	set := func(text string) (key string) {
		key, value, _ := strings.Cut(strings.TrimSpace(text), "=")
		settings[key] = value
		return key
	}
	file := p.Env.GOWORK
	if file == "" || file == "off" {
		file = p.Env.GOMOD
	}
	if file != "" {
		text := lineComment.ReplaceAllString(string(try.Must(os.ReadFile(file))), "")
		if version := minorIn(goDirective, text, withoutGoLine); file != os.DevNull {
			settings["default"] = fmt.Sprint("go1.", version)
		}
		for _, match := range godebugLines.FindAllStringSubmatch(text, -1) {
			for _, one := range strings.Fields(match[1] + match[2]) {
				set(one)
			}
		}
	}
	for _, parsed := range p.Root.Files {
		for _, group := range parsed.Comments {
			for _, comment := range group.List {
				words := strings.Fields(comment.Text)
				if len(words) == 2 && words[0] == "//go:debug" && comment.Pos() < parsed.Package &&
					p.Root.Name == "main" {
					inRoot[set(words[1])] = true
				}
			}
		}
	}
	return settings, inRoot
}

// Go understands the key "default" only from 1.23 on, so older versions need each setting spelled
// out. earlySettings maps those settings to the version that changed them. It omits a setting for
// DNS, which no node can use.
var earlySettings = map[string]int{"panicnil": 21, "httplaxcontentlength": 22, "httpmuxgo121": 22,
	"tls10server": 22, "tlsrsakex": 22, "tlsunsafeekm": 22}

// DebugDirectives returns the //go:debug lines for the program's main file. It also reports whether
// timers behave as in Go 1.23, because the simulated timers must do the same.
func (p *Project) DebugDirectives() (text string, hasNewTimers bool) {
	settings, inRoot := p.debugSettings()
	version := minorIn(goTag, settings["default"], 0)
	if hasNewTimers = version >= firstNewTimers; settings["asynctimerchan"] != "" {
		hasNewTimers = settings["asynctimerchan"] == "0"
	}
	if workspace.Toolchain < 23 {
		delete(settings, "default")
		for key, since := range earlySettings {
			if workspace.Toolchain >= since && version >= since && settings[key] == "" {
				settings[key] = "0"
			}
		}
	}
	for _, key := range lists.SortedKeys(settings) {
		if !inRoot[key] {
			text += fmt.Sprintf("//go:debug %s=%s\n", key, settings[key])
		}
	}
	return text, hasNewTimers || workspace.Toolchain > lastOldTimers
}
