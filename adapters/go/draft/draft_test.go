package draft

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"scrutineer/draft/survey"
	"scrutineer/rewriter/load"
	"scrutineer/rewriter/try"
	"scrutineer/rewriter/workspace"
)

// libraries has the parts of other modules that the tests import.
var libraries = map[string]string{
	"github.com/redis/go-redis/v9": `package redis
		type Client struct{}; func (*Client) Get() {}; func (*Client) Set() {}`,
	"github.com/go-zookeeper/zk": "package zk; type Conn struct{}; func (*Conn) Create() {}",
	"github.com/hashicorp/raft": `package raft
		type Raft struct{}; func NewRaft() *Raft { return nil }; func (*Raft) Shutdown() {}`,
}

type importer struct{}

func (importer) Import(path string) (*types.Package, error) {
	files := token.NewFileSet()
	file := try.Must(parser.ParseFile(files, path, libraries[path], 0))
	return new(types.Config).Check(path, files, []*ast.File{file}, nil)
}

// draftFor returns the draft for a package of one file.
func draftFor(t *testing.T, code string) string { return variantFor(t, code, noDoubt) }

func variantFor(t *testing.T, code string, reversed doubt) string {
	folder, name := t.TempDir(), "p"
	if strings.Contains(code, "func main()") {
		name = "main"
	}
	code = "package " + name + "\n" + code
	try.Check(os.WriteFile(filepath.Join(folder, "node.go"), []byte(code), 0o666))
	p := load.NewProject(&workspace.Workspace{UserDir: folder})
	p.ReadPackages([]*load.ListedPackage{
		{Dir: folder, ImportPath: "p", Name: name, GoFiles: []string{"node.go"}}})
	p.TypeCheckWith(importer{})
	o := newOutline(p, survey.Read(folder), "")
	return o.newDrafter(o.subjects()[0], reversed, nil).text()
}

func expectParts(t *testing.T, parts map[string]string) {
	t.Helper()
	for code, want := range parts {
		if got := draftFor(t, code); !strings.Contains(got, want) {
			t.Errorf("the draft for %s lacks %s:\n%s", code, want, got)
		}
	}
}

func TestWhatTheDrafterDoesNotKnowIsAGap(t *testing.T) {
	const node = `type Node struct{ term int; leads bool }; func (*Node) Run() {}
		type Ask struct{ Term int }
		`
	const with = node + "func New(id int, part Part) *Node { use(part); return nil }\n"
	const sending = with + "func use(p Part) { _ = p.Send }\ntype Part interface{ Send"
	expectParts(t, map[string]string{
		"type Node struct{ term int }; func (*Node) Run() {}": `"role": sim.Role(sim.FillIn[bool]`,

		node + "func (*Node) Tick() {}":                         "your loop that calls Tick",
		node + "func New(outbox chan<- Ask) *Node { panic(0) }": "the channel outbox",

		sending + "(to int, ask Ask) }":                          `sim.Send(to, "inbox.Message"`,
		sending + "(ask Ask) }":                                  "the body of Send",
		sending + "(to int, ask Ask, done func(Ask)) }":          "the body of Send",
		sending + "(to int, m M) }; type M struct{ term int }":   "the body of Send",
		sending + "(to int, m M) }; type M struct{ C chan Ask }": "the body of Send",

		with + "type Part interface{ Verify() bool }; func use(p Part) { p.Verify() }": "of Verify",
		with + "type Part struct{ Me int; PreVote bool }; func use(Part) {}":           "to PreVote",
	})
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
	expectParts(t, map[string]string{
		peer + "!= Follower }":                "if node.IsLeader() {",
		peer + "== Leader }":                  `"role": node.role`,
		client:                                "node.StepDown()",
		client + `var _ = New(nil, "cron")`:   "\n\"cron\",",
		client + `var _ = New(nil, "node-1")`: `its own id, and not "node-1"`,
	})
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
	expectParts(t, map[string]string{
		strings.ReplaceAll(elector, "FLAG", "held"):          `"role": leads}`,
		strings.ReplaceAll(elector, "FLAG", "held") + getter: `"role": node.IsLeader() || leads}`,
		strings.ReplaceAll(elector, "FLAG", "IsLeader"):      `"role": node.IsLeader || leads}`,
	})
}

func TestTheStoreIsThatOfTheBackEndWhichElects(t *testing.T) {
	got := draftFor(t, `import ("github.com/go-zookeeper/zk"; "github.com/redis/go-redis/v9")
		type Engine interface{ Leader() string }
		type Local struct{}; func NewLocal() *Local { return nil }
		func (*Local) Leader() string { return "" }
		type Zookeeper struct{ conn *zk.Conn }; func NewZookeeper() *Zookeeper { return nil }
		func (z *Zookeeper) Leader() string { z.conn.Create(); return "" }

		type Controller struct{ engine Engine; data *redis.Client; isLeader bool }
		func New(engine Engine) *Controller { return &Controller{engine: engine} }
		func (c *Controller) Run() { for {
			if c.isLeader = c.engine.Leader() == "me"; c.isLeader { c.data.Get(); c.data.Set() }
		} }`)
	if !strings.Contains(got, "sim.UseZooKeeper(") || !strings.Contains(got, "NewZookeeper()") {
		t.Errorf("the draft does not elect in ZooKeeper:\n%s", got)
	}
}

func TestOnlyAnAttemptThatTheServiceRepeatsGetsALoop(t *testing.T) {
	const elector = `type Store interface{ TryAcquire(key, holder string) (bool, error) }
		type Elector struct{ Store Store; ID string; leads bool }
		func (e *Elector) try() (err error) { e.leads, err = e.Store.TryAcquire("k", e.ID); return }
		`
	const lock = elector + "func (e *Elector) Lock() error { return e.try() }\n"
	for code, hasLoop := range map[string]bool{
		elector + "func (e *Elector) Run() { e.try() }":                                 false,
		elector + "func (e *Elector) Run() error { for e.try() == nil {}; return nil }": false,

		lock: true,
		lock + "func main() { new(Elector).Lock() }":                                 false,
		lock + "func once() { new(Elector).Lock() }; func main() { for { once() } }": true,
	} {
		for _, reversed := range []doubt{noDoubt, whetherOwnerRetries} {
			if got := variantFor(t, code, reversed); strings.Contains(got, "for ; ") != hasLoop {
				t.Errorf("the draft for %s should have a loop: %t\n%s", code, hasLoop, got)
			}
		}
	}
}

func TestAServiceOnRaftGetsItsStopAsTheOnlyOperation(t *testing.T) {
	const service = `import "github.com/hashicorp/raft"
		type Service struct{ raft *raft.Raft }
		func (s *Service) StepDown() {}
		`
	const made = service + "func New() *Service { return &Service{raft.NewRaft()} }\n"
	const stop = "func (s *Service) Close() { s.raft.Shutdown() }\n"
	const opened = service + stop + "func (s *Service) Open() { s.raft = raft.NewRaft() }\n"
	expectParts(t, map[string]string{
		made + stop:                                    "node.Close()",
		made + stop + "func main() { New() }":          "node = result",
		opened + "func main() { new(Service).Open() }": "defer func() { node = t }()",
	})
	for code, count := range map[string]int{
		made + stop:                           1,
		made + stop + "func main() { New() }": 1,
		// The node would still lead after this Close, which is for something else.
		made + "func (s *Service) Close() {}; func main() { New() }": 0,
	} {
		got := draftFor(t, code)
		if strings.Count(got, `": func(`) != count || strings.Count(got, `"stop": func(`) != count {
			t.Errorf("the draft for %s should have %d operations:\n%s", code, count, got)
		}
	}
}
