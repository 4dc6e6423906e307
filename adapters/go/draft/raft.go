// This file drafts the adapter of a service on hashicorp/raft. The runtime has that library's
// transport, stores and view, so the draft only has to start the nodes as an operator would.

package draft

import (
	"fmt"
	"go/ast"
	"go/types"
	"strconv"
	"strings"

	"scrutineer/lists"
	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/query"
)

const (
	makingRaft = `github\.com/hashicorp/raft\.NewRaft`
	endingRaft = `github\.com/hashicorp/raft\.Shutdown`
	addingNode = `github\.com/hashicorp/raft\.AddVoter`
)

// raftSubject returns main if the program makes a raft.Raft, and otherwise nil.
func (o *outline) raftSubject() *subject {
	if o.main() == nil || !o.mentions(makingRaft) {
		return nil
	}
	return &subject{object: o.main(), node: noNode, entry: o.main(), code: o.reachOf(o.main()),
		usesRaft: true}
}

// mentions reports whether any of the user's code names a function that matches the pattern. Unlike
// reachOf, it also sees the functions in a global, such as a command of cobra.
func (o *outline) mentions(functions string) (does bool) {
	eachNode(o, func(name *ast.Ident) { does = does || isFunctionOf(functions, o.Info.Uses[name]) })
	return does
}

// startRaftService drafts the start of a node, and returns the members of its sim.Node.
func (d *drafter) startRaftService() string {
	c := d.newRaftCluster()
	c.setAddresses()
	c.passOptions()
	// Many services parse their flags in an init function.
	d.before += "sim.BeforeInit(func(h sim.Host) {\n" + strings.Join(d.lines, "\n") + "\n})\n"
	d.lines = nil
	d.catchRaftService()
	if !c.has(joinAddress) && !c.has(peerList) && d.mentions(addingNode) {
		c.addVoters()
	}
	if c.has(joinAddress) {
		d.allowFailedJoins()
		d.addLine("go func() {\n%s\nif h.Me > 0 {\n%s.Sleep(%[2]s.Duration(2+h.Me) * %[2]s.Second)\n}\n"+
			"main()\n}()", ofStart.untilTried("an operator starts the others once the first node leads"),
			d.standard("time"))
	} else {
		d.addLine("go main()")
	}
	return raftMembers + d.operations
}

const raftMembers = `View: sim.RaftView,
// To find stale reads and lost writes, let these two call your handlers for one key. Each
// returns an error unless the service has answered; see docs/adapters.md.
// Put: func(value string) error { ... },
// Get: func() (string, error) { ... },
`

// raftStop returns the method by which a struct shuts its raft.Raft down, or nil.
func (d *drafter) raftStop(t *types.Named) *types.Func {
	return best(d.methodsNamed(t, stopNames), func(m *types.Func) int {
		return pointsIf(m.Exported() && takesNothing(m) && d.reachOf(m).calls(endingRaft),
			len(d.reachOf(m)))
	})
}

// offerRaftStop names no other operation, so that those of sim.RaftView stay.
func (d *drafter) offerRaftStop(first string) {
	if stop := d.raftStop(d.node); stop != nil && !d.hasSignal { // Otherwise SIGTERM calls it.
		call := statements(first, d.lastCall("$node", stop))
		d.operations = operationsMember(stopOperation(stop, call))
	}
}

// catchRaftService gets hold of the outermost struct that main starts, and that an operator can
// stop. That has to wait until the start has returned.
func (d *drafter) catchRaftService() {
	starterOf := func(t *types.Named) *types.Func {
		return best(append(d.methodsNamed(t, ".*"), d.constructors(t)...), func(f *types.Func) int {
			made := query.ReceiverOf(f)
			if made == nil {
				made = signatureOf(f).Results().At(0).Type()
			}
			return pointsIf(d.code[f] && types.Identical(made, types.NewPointer(t)) && !d.blocks(f) &&
				d.reachOf(f).calls(makingRaft), len(d.reachOf(f)))
		})
	}
	t := best(d.structs(), func(t *types.Named) int {
		if d.raftStop(t) == nil || starterOf(t) == nil {
			return 0
		}
		return len(d.reachOf(d.raftStop(t)))
	})
	if t == nil {
		return
	}
	d.node = t
	d.addLine("var $node *%s", d.typeText(t))
	if f := starterOf(t); query.ReceiverOf(f) == nil {
		d.catchResult(f)
	} else {
		d.wrap(f, "defer func() { $node = $t }()")
	}
	d.offerRaftStop(fmt.Sprintf("for $node == nil {\n%s.Sleep(%[1]s.Second)\n}", d.standard("time")))
}

// addVoters is for a service whose nodes wait until an operator adds them.
func (c *raftCluster) addVoters() {
	raft := c.use(patch.RaftPath, "raft")
	c.addLine(`%s
if h.Me == 0 {
sim.Replace(%[2]s.NewRaft, func(c *%[2]s.Config, m %[2]s.FSM, l %[2]s.LogStore, s %[2]s.StableStore,
p %[2]s.SnapshotStore, t %[2]s.Transport) (*%[2]s.Raft, error) {
$node, err := %[2]s.NewRaft(c, m, l, s, p, t)
go func() {
for _, $i := range h.Peers {
id, address := %[2]s.ServerID(%[3]s), %[2]s.ServerAddress(sim.Address($i))
for err == nil && $node.AddVoter(id, address, 0, 0).Error() != nil {
%[4]s.Sleep(%[4]s.Second)
}
}
}()
return $node, err
})
}`, ofStart.guess("an operator adds the other nodes at the first one"), raft, c.idOf("$i"),
		c.standard("time"))
}

// allowFailedJoins names the exits whose message speaks of joining. A node that cannot reach the
// first one ends on purpose, and is started again.
func (d *drafter) allowFailedJoins() {
	var texts []string
	eachNode(d.outline, func(call *ast.CallExpr) {
		if !matches(`(.*\.)?(fatal|panic).*`, types.ExprString(call.Fun)) {
			return
		}
		eachBelow(call, func(literal *ast.BasicLit) {
			text, _ := d.textOf(literal)
			if text, _, _ = strings.Cut(text, "%"); matches(".*join.*", text) {
				texts = lists.WithLast(texts, strconv.Quote(strings.Trim(text, " :\n")))
			}
		})
	})
	if texts != nil {
		d.before += fmt.Sprintf("sim.MayExit(%s) // A node that fails to join is started again.\n",
			commas(texts))
	}
}

// A raftCluster decides the addresses and the options of the nodes.
type raftCluster struct {
	*drafter
	options    []*option
	sharesHost bool // The nodes differ only in their ports.
}

func (d *drafter) newRaftCluster() *raftCluster {
	c := &raftCluster{drafter: d, options: d.raftOptions()}
	assignMeanings(c.options)
	c.sharesHost = d.decide(whetherNodesShareHost, c.find(ownPort, ofRaft) != nil &&
		c.find(ownHost, ofRaft) == nil && c.find(ownHost, ofAny) == nil &&
		c.find(ownAddress, ofRaft) == nil)
	return c
}

// find returns the first option with this meaning, or nil. The server ofAny fits every option that
// is not about one server.
func (c *raftCluster) find(m meaning, s server) *option {
	return firstOf(c.options, func(o *option) bool { return o.meaning == m && o.server == s })
}

func (c *raftCluster) has(m meaning) bool { return c.find(m, ofAny) != nil }

func (c *raftCluster) serves(s server) bool {
	return c.find(ownAddress, s) != nil || c.find(ownPort, s) != nil
}

var firstPorts = map[server]int{ofRaft: 7000, ofHTTP: 8000}

func (c *raftCluster) setAddresses() {
	if !c.sharesHost {
		return
	}
	functions := ""
	for _, s := range []server{ofRaft, ofHTTP} {
		if s == ofRaft || c.serves(s) {
			functions += fmt.Sprintf("func($i int) string { return %s },\n", c.loopback(s, "$i"))
		}
	}
	c.addLine("sim.SetAddresses( %s\n%s)", ofPeers.untilTried("the nodes differ only in their ports"),
		functions)
}

func (c *raftCluster) loopback(s server, who string) string {
	if who == "0" {
		return fmt.Sprintf(`"127.0.0.1:%d"`, firstPorts[s]+1)
	}
	return fmt.Sprintf(`%s.Sprint("127.0.0.1:", %s)`, c.standard("fmt"), c.portOf(s, who))
}

// portOf returns a number. Like the next functions, it takes an expression for the node's index.
func (c *raftCluster) portOf(s server, who string) string {
	if c.sharesHost {
		return strings.TrimSuffix(fmt.Sprint(firstPorts[s]+1, "+", who), "+0")
	}
	return fmt.Sprint(firstPorts[s])
}

func (c *raftCluster) nameOf(who, suffix string) string {
	if who == "0" {
		return strconv.Quote("n1" + suffix)
	}
	return fmt.Sprintf(`%s.Sprintf("n%%d%s", %s+1)`, c.standard("fmt"), suffix, who)
}

func (c *raftCluster) addressOf(s server, who string) string {
	if s == ofRaft {
		return "sim.Address(" + who + ")"
	} else if c.sharesHost {
		return c.loopback(s, who)
	}
	return c.nameOf(who, fmt.Sprint(":", firstPorts[s]))
}

// idOf returns a text. If there is a list of peers, the code takes its addresses for ids.
func (c *raftCluster) idOf(who string) string {
	if !c.has(ownID) || c.has(peerList) && c.pairSeparator() == "" {
		return "sim.Address(" + who + ")"
	}
	return c.nameOf(who, "")
}

// joinTarget returns the address at which the first node takes joins.
func (c *raftCluster) joinTarget() string {
	if !c.serves(ofHTTP) {
		return c.addressOf(ofRaft, "0")
	}
	addsScheme := false
	eachNode(c.outline, func(text *ast.BasicLit) {
		addsScheme = addsScheme || matches(`"https?(://(%.*)?)?"`, text.Value)
	})
	if c.decide(whetherPeersAreURLs, !addsScheme) {
		return `"http://` + c.addressOf(ofHTTP, "0")[1:]
	}
	return c.addressOf(ofHTTP, "0")
}

// value returns an expression for a text, or "" to keep the option's default.
func (c *raftCluster) value(o *option) string {
	switch o.meaning {
	case ownID:
		return c.idOf(self)
	case ownAddress:
		return c.addressOf(o.server, self)
	case ownPort:
		if !c.sharesHost {
			return strconv.Quote(c.portOf(o.server, self))
		}
		return c.standard("fmt") + ".Sprint(" + c.portOf(o.server, self) + ")"
	case ownHost:
		if c.sharesHost {
			return `"127.0.0.1"`
		}
		return "sim.TCPAddress(h.Me).IP.String()"
	case bootstraps:
		return c.standard("fmt") + ".Sprint(h.Me == 0)"
	case joinAddress:
		name := c.fresh("join")
		c.addLine("%s := \"\" // The first node bootstraps the cluster.\nif h.Me > 0 {\n%[1]s = %s\n}",
			name, c.joinTarget())
		return name
	case peerList:
		list := c.peerTexts(o.name, !matches(".*other.*", o.name+o.usage))
		return c.standard("strings") + ".Join(" + list + `, ",")`
	case folder:
		path := strconv.Quote(strings.ReplaceAll(o.words, "_", "-"))
		c.noteOnce(fmt.Sprintf("_ = %s.MkdirAll(%s, 0o700)", c.standard("os"), path))
		return path
	}
	return ""
}
