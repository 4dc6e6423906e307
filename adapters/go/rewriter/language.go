// What a build chooses beside the sources: the version of the language for each file, and the
// GODEBUG settings of the library. The workspace is a GOPATH, which would have the newest language
// and the library's ways of an old Go, so the rewriter restores what the user's own build has.

package main

import (
	"fmt"
	"go/ast"
	"go/build/constraint"
	"go/token"
	"os"
	"regexp"
	"strconv"
	"strings"
)

// Versions are minor ones.
const (
	withoutGoLine  = 16 // of a go.mod
	firstRenewing  = 22 // from here on, each turn of a loop has its own variables
	firstNewTimers = 23
	lastOldTimers  = 26 // a later Go has only the new ones, whatever go.mod says
)

var (
	goDirective = regexp.MustCompile(`(?m)^\s*go\s+1\.(\d+)`)
	goTag       = regexp.MustCompile(`^go1\.(\d+)`)
)

func minorIn(pattern *regexp.Regexp, text string, otherwise int) int {
	if match := pattern.FindStringSubmatch(text); match != nil {
		return must(strconv.Atoi(match[1]))
	}
	return otherwise
}

// An environment has what `go env` says in the user's folder.
type environment struct{ GOMOD, GOWORK, GOPATH, GOFLAGS, GOEXPERIMENT string }

var changesProgram = regexp.MustCompile(`^--?(overlay=|gcflags=.*(-lang|loopvar)|ldflags=.*-X)`)

// tags returns those of the build. It refuses a flag that the rewritten program would not follow.
func (e environment) tags() string {
	tags := buildTag
	for _, flag := range regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`).FindAllString(e.GOFLAGS, -1) {
		flag = strings.Trim(flag, `'"`)
		name, value, _ := strings.Cut(strings.TrimLeft(flag, "-"), "=")
		if changesProgram.MatchString(flag) {
			fail("GOFLAGS has %s, which the rewritten program cannot follow; run without it", flag)
		} else if name == "tags" {
			tags = buildTag + "," + strings.ReplaceAll(value, " ", ",")
		}
	}
	return tags
}

// versionOf returns 0 if no go.mod counts for the package.
func (w *workspace) versionOf(p *listedPackage) int {
	if p.Module != nil {
		return minorIn(goDirective, "go "+p.Module.GoVersion, withoutGoLine)
	} else if goMod := nearestGoMod(p.Dir); goMod != "" && w.env.GOMOD != "" { // modules are not off
		return minorIn(goDirective, string(must(os.ReadFile(goMod))), withoutGoLine)
	}
	return 0
}

// chooseLanguage tells the compiler the version of a package where that matters. Each flag slows
// every command of Go.
func (w *workspace) chooseLanguage(p *listedPackage) {
	// Go 1.22 heeds the version in a file's //go:build only if the package has one.
	if toolchain < firstRenewing || p.version == 0 || p.version >= firstRenewing && toolchain > 22 {
		return
	}
	// Go 1.20 runs all older code as it is, and has the generics that our own text needs.
	version := p.version
	if version < 20 {
		version = 20
	}
	w.flags = append(w.flags, fmt.Sprintf("-gcflags=%s=-lang=go1.%d", p.path, version))
}

// leastVersion returns the oldest Go for which a build constraint can have this value; 0 if any.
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

// A language is what one file means by a loop.
type language struct {
	renewsVariables bool
	lineDirective   token.Pos // the first of the file's own; NoPos if it has none
}

func (p *project) languageOf(one *sourcePackage, parsed *ast.File) (l language) {
	version := one.version
	if version == 0 {
		version = toolchain
	}
	heedsFile := one.version > 0 || toolchain > 22 // see chooseLanguage
	for _, group := range parsed.Comments {
		for _, comment := range group.List {
			if strings.HasPrefix(comment.Text[2:], "line ") && !l.lineDirective.IsValid() {
				l.lineDirective = comment.Pos()
			} else if heedsFile && comment.Pos() < parsed.Package && constraint.IsGoBuild(comment.Text) {
				if own := leastVersion(must(constraint.Parse(comment.Text)), true); own > 0 {
					version = own
				}
			}
		}
	}
	l.renewsVariables = version >= firstRenewing || hasName(
		strings.ReplaceAll(p.env.GOEXPERIMENT, ",", " "), "loopvar")
	return l
}

var (
	lineComment  = regexp.MustCompile(`//.*`)
	godebugLines = regexp.MustCompile(`(?m)^\s*godebug\s*(?:\(([^)]*)\)|(.*))`)
)

// debugSettings returns the GODEBUG settings of the user's build. The key "default" has the version
// whose ways hold otherwise; a build in a GOPATH lacks it, since Go chooses as it does for ours.
// `inRoot` has the keys that the root's own text sets.
func (p *project) debugSettings() (settings map[string]string, inRoot map[string]bool) {
	settings, inRoot = map[string]string{}, map[string]bool{}
	set := func(text string) (key string) {
		key, value, _ := strings.Cut(strings.TrimSpace(text), "=")
		settings[key] = value
		return key
	}
	file := p.env.GOWORK
	if file == "" || file == "off" {
		file = p.env.GOMOD
	}
	if file != "" {
		text := lineComment.ReplaceAllString(string(must(os.ReadFile(file))), "")
		if version := minorIn(goDirective, text, withoutGoLine); file != os.DevNull {
			settings["default"] = fmt.Sprint("go1.", version)
		}
		for _, match := range godebugLines.FindAllStringSubmatch(text, -1) {
			for _, one := range strings.Fields(match[1] + match[2]) {
				set(one)
			}
		}
	}
	for _, parsed := range p.root.files {
		for _, group := range parsed.Comments {
			for _, comment := range group.List {
				words := strings.Fields(comment.Text)
				if len(words) == 2 && words[0] == "//go:debug" && comment.Pos() < parsed.Package &&
					p.root.Name == "main" {
					inRoot[set(words[1])] = true
				}
			}
		}
	}
	return settings, inRoot
}

// Go knows the key "default" from 1.23 on. These settings changed before, and so did one of DNS,
// which no node can reach.
var earlySettings = map[string]int{"panicnil": 21, "httplaxcontentlength": 22, "httpmuxgo121": 22,
	"tls10server": 22, "tlsrsakex": 22, "tlsunsafeekm": 22}

// debugDirectives returns the head of the program's main file. The timers are our own, so the
// runtime has to be told of theirs.
func (p *project) debugDirectives() (text string, hasNewTimers bool) {
	settings, inRoot := p.debugSettings()
	version := minorIn(goTag, settings["default"], 0)
	if hasNewTimers = version >= firstNewTimers; settings["asynctimerchan"] != "" {
		hasNewTimers = settings["asynctimerchan"] == "0"
	}
	if toolchain < 23 {
		delete(settings, "default")
		for key, since := range earlySettings {
			if toolchain >= since && version >= since && settings[key] == "" {
				settings[key] = "0"
			}
		}
	}
	for _, key := range sortedKeys(settings) {
		if !inRoot[key] {
			text += fmt.Sprintf("//go:debug %s=%s\n", key, settings[key])
		}
	}
	return text, hasNewTimers || toolchain > lastOldTimers
}
