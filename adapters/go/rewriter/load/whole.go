// This file decides which packages the build with whole clients rewrites as the store's client.

package load

import (
	"path"
	"regexp"
	"strings"

	"scrutineer/lists"
	"scrutineer/loggers"
	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/try"
)

// chooseWholeClient sets p.Client. If the code imports none of the store's known libraries, each
// module that dials counts as its client.
func (p *Project) chooseWholeClient(stores map[string]bool, root *ListedPackage) {
	for _, name := range lists.SortedKeys(stores) {
		if c := patch.Whole(name, p.ownCode(root), p.IsOperator); c != nil {
			p.Client = *c
		}
	}
	isKnown := false
	for _, one := range p.Listed {
		isKnown = isKnown || !one.Standard && p.IsWholeClient(one) && !patch.IsRedisLock(one.Path)
	}
	for _, importPath := range lists.SortedKeys(p.Listed) {
		if one := p.Listed[importPath]; !isKnown && !isOwn(one, root) && one.dials() {
			p.Client.Rewritten = lists.WithLast(p.Client.Rewritten, one.modulePath()+"/...")
		}
	}
	if p.Client.OfferedBy == "" {
		try.Fail("%s: the adapter chooses no store whose client could run whole", p.TypedDir)
	}
	// Most of a client never runs, and the time of a step goes elsewhere.
	for _, pattern := range p.Client.Rewritten {
		p.AddCompilerFlags(pattern, "-N -l")
	}
	p.prepareClient()
}

var (
	makesManager = regexp.MustCompile(`\.NewManager\(|manager\.New\(`)
	namesObjects = regexp.MustCompile(`(?s)scrutineer/sim".*\bObjects(:| =)`)
)

// noteOperator sets p.IsOperator, and then fails unless the build has whole clients. A service may
// have a manager beside an elector of its own, which a search can run.
func (p *Project) noteOperator(root *ListedPackage) {
	if p.Listed[patch.Manager] == nil {
		return
	}
	own, hasObjects := p.ownCode(root), false
	for _, f := range root.readGoFiles() {
		hasObjects = hasObjects || namesObjects.MatchString(f.Text)
	}
	if !hasObjects &&
		(!makesManager.MatchString(own) || strings.Contains(own, `/tools/leaderelection"`)) {
		return
	}
	p.IsOperator, p.NamesClient = true, true
	if p.NoSearch = "no search runs the caches of controller-runtime's manager"; !p.HasWholeClients {
		try.Fail("%s", p.NoSearch)
	}
}

func (p *Project) ownCode(root *ListedPackage) string {
	var own strings.Builder
	for _, one := range p.Listed {
		if !one.Standard && isOwn(one, root) {
			for _, f := range one.readGoFiles() {
				own.WriteString(f.Text)
			}
		}
	}
	return own.String()
}

// IsWholeClient reports whether the package is rewritten as a part of a whole client.
func (p *Project) IsWholeClient(one *ListedPackage) bool {
	return p.HasWholeClients && p.Client.Rewrites(one.Path)
}

var dialInText = regexp.MustCompile(`\bnet\.Dial`)

// dials leaves out the libraries that the runtime treats in another way.
func (p *ListedPackage) dials() bool {
	if p.Standard || !lists.Has(p.Imports, "net") || loggers.Has(p.Path, false) ||
		importpath.IsBelowAny(p.Path, []string{importpath.GRPC, "golang.org/x"}) {
		return false
	}
	for _, f := range p.readGoFiles() {
		if dialInText.MatchString(f.Text) {
			return true
		}
	}
	return false
}

// modulePath takes the repository for the module if the package lies in a GOPATH.
func (p *ListedPackage) modulePath() string {
	if p.Module != nil {
		return p.Module.Path
	}
	return path.Join(strings.Split(p.Path+"//", "/")[:3]...)
}
