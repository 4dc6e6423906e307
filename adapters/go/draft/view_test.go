package draft

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"scrutineer/draft/survey"
	"scrutineer/rewriter/load"
	"scrutineer/rewriter/try"
	"scrutineer/rewriter/workspace"
)

// draftFor returns the draft for a package of one file without imports.
func draftFor(t *testing.T, code string) string {
	folder := t.TempDir()
	try.Check(os.WriteFile(filepath.Join(folder, "node.go"), []byte("package p\n"+code), 0o666))
	p := load.NewProject(&workspace.Workspace{UserDir: folder})
	p.ReadPackages([]*load.ListedPackage{
		{Dir: folder, ImportPath: "p", Name: "p", GoFiles: []string{"node.go"}}})
	p.TypeCheckWith(nil)
	o := newOutline(p, survey.Read(folder), "")
	return o.newDrafter(o.subjects()[0], noDoubt, nil).text()
}

func TestTheViewCallsGetStateOnlyIfAFieldIsMissing(t *testing.T) {
	const getter = "\nfunc (*Node) GetState() (int, bool) { return 0, false }"
	for code, want := range map[string]string{
		"type Node struct{ term int }" + getter:               `"role": sim.Role(leads)`,
		"type Node struct{ term int }; func (*Node) Run() {}": `"role": sim.Role(sim.FillIn[bool]`,
		// The name of this field must not be mistaken for a call of sim.FillIn.
		"type Node struct{ term int; stateFillIn struct{ leads bool } }" + getter: "stateFillIn.leads",
	} {
		if got := draftFor(t, code); !strings.Contains(got, want) {
			t.Errorf("the draft for %s lacks %s:\n%s", code, want, got)
		}
	}
}

func TestTheViewHasTheTermOfAStructThatOnlyItsTypeCallsAState(t *testing.T) {
	got := draftFor(t, `type state struct{ Term int; VotedFor string }
		type Node struct{ st state; leads bool }; func (*Node) Run() {}`)
	for _, want := range []string{`"term": node.st.Term`, `"voted_for": node.st.VotedFor`} {
		if !strings.Contains(got, want) {
			t.Errorf("the draft lacks %s:\n%s", want, got)
		}
	}
}

func TestADraftKeepsWhatMayBeTheBug(t *testing.T) {
	const peer = `type Role int; const (Follower Role = iota; Leader)
		type Node struct{ term int; role Role }; func (n *Node) IsLeader() bool { return n.role `
	const client = `type Store interface{ TryAcquire(key, holder string) (bool, error) }
		type Elector struct{ store Store; id string; leads bool }
		func New(store Store, id string) *Elector { return &Elector{store: store, id: id} }
		func (e *Elector) Run() { for { e.leads, _ = e.store.TryAcquire("k", e.id) } }
		func (e *Elector) StepDown() {}
		`
	for code, want := range map[string]string{
		peer + "!= Follower }":                "if node.IsLeader() {",
		peer + "== Leader }":                  `"role": node.role`,
		client:                                "node.StepDown()",
		client + `var _ = New(nil, "cron")`:   "\n\"cron\",",
		client + `var _ = New(nil, "node-1")`: `its own id, and not "node-1"`,
	} {
		if got := draftFor(t, code); !strings.Contains(got, want) {
			t.Errorf("the draft for %s lacks %s:\n%s", code, want, got)
		}
	}
}

func TestTheRoleCountsTheCallbacksAndWhatAServiceCanAsk(t *testing.T) {
	const elector = `type Store interface{ TryAcquire(key, holder string) (bool, error) }
		type Elector struct{ store Store; id string; onElected, onLost func(); FLAG bool }
		func New(store Store, id string, onElected, onLost func()) *Elector {
			return &Elector{store: store, id: id, onElected: onElected, onLost: onLost}
		}
		func (e *Elector) Run() { for {
			if e.FLAG, _ = e.store.TryAcquire("k", e.id); e.FLAG { e.onElected() } else { e.onLost() }
		} }
		`
	const getter = "func (e *Elector) IsLeader() bool { return e.held }"
	for code, want := range map[string]string{
		strings.ReplaceAll(elector, "FLAG", "held"):          `"role": leads}`,
		strings.ReplaceAll(elector, "FLAG", "held") + getter: `"role": node.IsLeader() || leads}`,
		strings.ReplaceAll(elector, "FLAG", "IsLeader"):      `"role": node.IsLeader || leads}`,
	} {
		if got := draftFor(t, code); !strings.Contains(got, want) {
			t.Errorf("the draft for %s lacks %s:\n%s", code, want, got)
		}
	}
}
