// This file drafts the lines that create the node, start it, and let its peers reach it.

package draft

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/query"
)

const (
	listening = `net\.Listen.*|net/http\.(ListenAnd)?Serve(TLS)?|net/rpc\.Register.*|.*/grpc\.Serve`
	runNames  = "(start|run)_?(node|raft|loop)?|(main|event)?_?loop"
	// These methods may have to be started in addition to the main one.
	furtherRunNames = "(listenand)?serve|listen|(start|run)(rpc|http|grpc)?server|.+loop|ticker|" +
		"run.*timer"
)

func (d *drafter) nodeConstructor() *types.Func {
	return best(d.constructors(d.node), func(f *types.Func) int {
		return 1 + len(neededParameters(f)) + pointsIf(f.Exported(), 20) +
			pointsIf(f == d.object, 1000) + pointsIf(d.project.IsCalled(f), 5) +
			pointsIf(matches("(new|make|create).*", f.Name()), 40) +
			pointsIf(!matches(".*(test|mock|fake).*", f.Name()), 80)
	})
}

// construct drafts a call of a constructor, after which the variable points to the struct.
func (d *drafter) construct(variable string, t *types.Named, f *types.Func, arguments string) {
	s := signatureOf(f)
	made, results := s.Results().At(0).Type(), []string{variable}
	if !query.Is[*types.Pointer](made) {
		results[0] = d.fresh("made")
	}
	var loops []string
	for _, r := range valueResults(s)[1:] {
		name := "_"
		if c, ok := r.Type().Underlying().(*types.Chan); ok && c.Dir() != types.SendOnly {
			name = d.fresh("events")
			loops = append(loops, d.draining(r.Name(), name, c.Elem()))
		} else if t != d.node && query.Is[*types.Slice](r.Type()) && firstOf(fieldsIn(d.node),
			func(f *types.Var) bool { return f.Exported() && isAlike(f.Type(), r.Type()) }) != nil {
			name = d.fresh("recovered") // A log returns the entries that the node starts from.
			d.variables[r.Type().String()] = name
		}
		results = append(results, name)
	}
	if len(results) < s.Results().Len() {
		d.addLine("%s, $err := %s(%s)\n%s", commas(results), d.nameText(f), arguments, panicOnError)
	} else {
		d.addLine("%s := %s(%s)", commas(results), d.nameText(f), arguments)
	}
	for _, loop := range loops {
		d.spawn(loop, "")
	}
	if types.IsInterface(made) {
		d.addLine("%s := %s.(*%s)", variable, results[0], d.typeText(t))
	} else if results[0] != variable {
		d.addLine("%s := &%s", variable, results[0])
	}
}

// isForOwner reports whether a field of a node without a constructor is a setting, and not state.
func (d *drafter) isForOwner(s slot) bool {
	switch t := s.Type(); {
	case matches(leadsNames+"|"+holderNames+"|"+roleNames+"|"+termNames, s.name) &&
		!matches("identity", s.name) && (!d.shares || !isIdentity(s.name) || d.isSetByCode(s.Var)):
		return false
	case matches(ownIDNames+"|"+addressNames+"|peers|others|members|nodes", s.name),
		types.IsInterface(t), isDuration(t), d.shares && (s.Exported() || d.main() != nil),
		isRecord(t) && matches(settingsNames, typeNameOf(t)), d.variables[t.String()] != "":
		return true
	case query.Is[*types.Chan](t):
		return t.Underlying().(*types.Chan).Dir() != types.SendRecv && !d.isSetByCode(s.Var)
	case query.Is[*types.Basic](t):
		return s.used != nil && !d.isSetByCode(s.Var)
	}
	return d.isNeeded(s.Var)
}

// withContainers adds the maps and channels that the node uses, but does not make itself.
func (d *drafter) withContainers(all []setting) []setting {
	isSet := map[string]bool{}
	for _, one := range all {
		isSet[one.name] = true
	}
	for _, f := range fieldsIn(d.node) {
		t, size := f.Type(), ""
		if isSet[f.Name()] || !d.isVisible(f) || !d.code[f] || d.isSetByCode(f) ||
			!query.Is[*types.Map](t) && !query.Is[*types.Chan](t) || d.skipsArguments {
			continue
		}
		for _, value := range d.assigned[f] {
			if call, ok := value.(*ast.CallExpr); ok && len(call.Args) == 2 {
				if size = ", h.N"; d.integerOf(call.Args[1]) > 0 {
					size = fmt.Sprint(", ", d.integerOf(call.Args[1]))
				}
			}
		}
		all = append(all, setting{f.Name(), "make(" + d.typeText(t) + size + ")", ""})
	}
	return all
}

// makeNodeFromFields drafts a struct literal for a node that has no constructor.
func (d *drafter) makeNodeFromFields() {
	settings := d.settingsOf(d.node, self, func(s slot) bool { return !d.isForOwner(s) })
	if d.loadDisks(); settings == nil {
		d.addLine("$node := %s", d.fillIn(types.NewPointer(d.node),
			"node h.Me, whose peers are h.Peers"))
		return
	}
	d.note(ofStart.guess("the other fields of the node stay zero"))
	d.addLine("$node := &%s", d.literal(d.node, d.withContainers(settings)))
}

// setupFunction finds a function that makes the node, keeps it in a global, and returns.
func (d *drafter) setupFunction() (setup *types.Func, global string) {
	for _, f := range d.functions() {
		if f.Pkg() != d.Root.Types || f == d.main() || d.bodies[f] == nil {
			continue
		}
		eachBelow(d.bodies[f], func(s *ast.AssignStmt) {
			target := types.ExprString(s.Lhs[0])
			name, _, _ := strings.Cut(target, ".")
			if made, ok := s.Rhs[0].(*ast.UnaryExpr); ok && s.Tok == token.ASSIGN &&
				isAlike(d.Info.TypeOf(made), d.node) && f.Pkg().Scope().Lookup(name) != nil &&
				!d.blocks(f) {
				setup, global = f, target
			}
		})
	}
	return setup, global
}

// setOwnersFunctions fills the functions that the node calls, and that its constructor leaves nil.
func (d *drafter) setOwnersFunctions() {
	d.assign("$node", d.settingsOf(d.node, self, func(s slot) bool {
		return !s.Exported() || !query.Is[*types.Signature](s.Type()) || !d.isNeeded(s.Var) ||
			strings.Contains(commas(d.lines), "$node."+s.Name()+" =")
	}))
}

func (d *drafter) makeAndStartNode() {
	f, c := d.nodeConstructor(), d.coreOf(d.node)
	var running []*types.Func
	d.setEnvironment()
	d.setGlobals()
	if f != nil {
		if d.findSavedState(neededParameters(f)); c != nil {
			d.findStateInOutput(c, f)
		}
		arguments := d.arguments(f, self)
		d.loadDisks()
		d.construct("$node", d.node, f, arguments)
		running = append(running, f)
	} else if setup, global := d.setupFunction(); setup != nil {
		d.include(setup)
		d.addLine("%s\n$node := %s", d.call("", setup), global)
		running = append(running, setup)
	} else {
		d.makeNodeFromFields()
	}
	if !d.skipsArguments {
		d.subscribe()
	}
	if f != nil && !d.skipsArguments {
		d.setOwnersFunctions()
	}
	switch {
	case d.shares:
		d.runClient(d.reachOf(running...))
	case c != nil && !d.inbox.isUsed &&
		!d.reachOf(append(d.starters(running...), running...)...)[c.tick]:
		d.introduce(d.reachOf(running...))
		d.drive(c)
		d.run(nil)
	default:
		d.runPeer(f, running)
		d.offerOperations()
	}
	if d.roles() == nil && !d.hasTerms() {
		d.watchWork()
	}
	d.finishInbox()
}

func (d *drafter) runPeer(constructor *types.Func, running []*types.Func) {
	starters := []*types.Func{d.entry}
	if d.entry == nil {
		starters = d.starters(running...)
		starters = append(starters, d.furtherStarters(constructor, append(running, starters...))...)
	}
	reached := d.reachOf(append(running, starters...)...)
	if !d.skipsArguments {
		d.introduce(reached)
		d.forwardOwnOutbox()
	}
	if d.inbox.isUsed {
		d.addLine("$inbox.node = $node")
	} else if !reached.calls(listening) || d.inbox.callsByName {
		d.serve()
	}
	if starters == nil && !d.loops(reached) && d.methodsNamed(d.node, "tick") == nil {
		d.note(ofStart.guess("the node needs no call that starts it"))
	}
	d.run(starters)
	for _, m := range d.methodsNamed(d.node, "tick") {
		if !reached[m] && len(neededParameters(m)) == 0 {
			d.note(ofTime.guess("the node's owner calls %s", m.Name()))
			d.everyTick("$node." + m.Name() + "()")
		}
	}
}

// introduce drafts the calls that give the node its id, peers and transport, unless its constructor
// has taken them.
func (d *drafter) introduce(reached reach) {
	if id := d.fieldNamed(d.node, "id", types.IsString); id != nil && !d.knowsSelf {
		d.addLine("$node.%s = %s %s", id.Name(), d.id(id.Type(), self),
			ofPeers.untilTried("peers reach it by its id"))
	}
	for _, m := range d.methodsNamed(d.node, "set.*") {
		in := neededParameters(m)
		if !d.inbox.isUsed && len(in) == 1 && d.isTransport(m.Name(), in[0].Type(), false) {
			d.addLine("$node.%s(%s) %s", m.Name(), d.shortArguments(m, self),
				ofNetwork.untilTried("the transport"))
		}
	}
	for _, m := range d.methodsNamed(d.node, "bootstrap(cluster)?|set(peers|members|configuration)") {
		if !d.inbox.knowsPeers && !reached[m] && len(neededParameters(m)) > 0 {
			d.addLine("$node.%s(%s) %s", m.Name(), d.shortArguments(m, self),
				ofStart.guess("%s is harmless after a crash", m.Name()))
		}
	}
	for _, m := range d.methodsNamed(d.node, "(add|connect(to)?)peer") {
		if !d.inbox.knowsPeers {
			d.addLine("for _, $i := range h.Peers {")
			peer := d.shortArguments(m, "$i")
			if in := neededParameters(m); len(in) == 1 && query.IsBasic(in[0].Type(), idKinds) &&
				!strings.Contains(peer, "$i") {
				peer = d.id(in[0].Type(), "$i")
			} else if !strings.Contains(peer, "$i") && strings.Contains(peer, "FillIn") {
				d.addLine("_ = $i")
			}
			d.addLine("$node.%s(%s) %s\n}", m.Name(), peer, ofPeers.untilTried("so it knows them"))
			return
		}
	}
	if !d.inbox.knowsPeers && !d.inbox.isUsed && !d.isListed {
		d.note(ofPeers.guess("the node finds its peers by itself; else give it h.PeerAddresses()"))
	}
}

// isForStart reports whether a method that starts the node might have this parameter. For example,
// Start(command) submits a client's write instead.
func isForStart(p *types.Var) bool {
	return isContext(p.Type()) || query.Is[*types.Chan](p.Type()) ||
		matches(`net\.Listener|\*sync\.WaitGroup|time\.Duration`, p.Type().String()) ||
		matches(addressNames+"|port|"+clusterNames, p.Name())
}

// starters returns the methods that the adapter must call to start the node. It omits any method
// that the constructor or another starter calls.
func (d *drafter) starters(running ...*types.Func) (chosen []*types.Func) {
	var all []*types.Func
	for _, m := range append(d.methodsNamed(d.node, runNames),
		d.methodsNamed(d.node, furtherRunNames)...) {
		if firstOf(neededParameters(m), func(p *types.Var) bool { return !isForStart(p) }) == nil {
			all = append(all, m)
		}
	}
	for _, m := range all {
		reached, own := d.reachOf(append(running, chosen...)...), d.reachOf(m)
		caller := firstOf(methodsIn(d.node), func(other *types.Func) bool {
			isStart := matches(runNames+"|"+furtherRunNames, other.Name())
			return !own[other] && (isStart || !m.Exported()) && d.reachOf(other)[m]
		})
		// Start and Run are often two ways into one loop.
		shared := firstOf(all, func(other *types.Func) bool { return own[other] && reached[other] })
		if caller == nil && shared == nil {
			chosen = append(chosen, m)
		}
	}
	return chosen
}

// furtherStarters returns the other methods that begin an election or watch the leader. The project
// calls them where it makes the node, or they are loops that nothing else starts.
func (d *drafter) furtherStarters(constructor *types.Func, running []*types.Func,
) (all []*types.Func) {
	names := electionNames + "|(start|run|monitor|watch|listen|receive).*|.*(heartbeat|ping|check).*"
	for _, m := range d.methodsNamed(d.node, names) {
		if len(valueResults(signatureOf(m))) > 0 ||
			matches(lossNames+"|(wait|handle|on).*", m.Name()) ||
			firstOf(neededParameters(m), func(p *types.Var) bool { return !isForStart(p) }) != nil ||
			firstOf(running, func(f *types.Func) bool { return f == m }) != nil {
			continue
		}
		isInner := firstOf(append(methodsIn(d.node), running...), func(other *types.Func) bool {
			return other != m && d.reachOf(other)[m]
		}) != nil
		if constructor != nil && d.project.AreCalledTogether(constructor, m) ||
			!isInner && !d.hasTerms() && !matches(runNames, m.Name()) && d.blocks(m) {
			all = append(all, m)
		}
	}
	return all
}

func (d *drafter) listener() string {
	name := d.fresh("listener")
	d.addLine("%s, _ := %s.Listen(\"tcp\", sim.Address(h.Me))", name, d.standard("net"))
	return name
}

// httpHandler returns an expression for the node's HTTP handler, or "" if the node has none.
func (d *drafter) httpHandler() string {
	for _, m := range d.methodsNamed(d.node, ".*") {
		in, out := neededParameters(m), listOf(signatureOf(m).Results())
		switch {
		case m.Name() == "ServeHTTP":
			return "$node"
		case len(in) == 0 && len(out) == 1 &&
			matches(`\*?net/http\.(Handler|ServeMux)`, out[0].Type().String()):
			return "$node." + m.Name() + "()"
		case len(in) == 1 && in[0].Type().String() == "*net/http.ServeMux":
			mux := d.fresh("mux")
			d.addLine("%s := %s.NewServeMux()\n$node.%s(%[1]s)", mux, d.standard("net/http"), m.Name())
			return mux
		}
	}
	for _, f := range d.functions() {
		in, out := neededParameters(f), listOf(signatureOf(f).Results())
		if len(in) == 1 && d.isNode(in[0].Type()) && len(out) == 1 &&
			hasMethod(out[0].Type(), "ServeHTTP") {
			return d.nameText(f) + "($node)"
		} else if len(in) == 2 && in[0].Type().String() == "*net/http.ServeMux" &&
			d.isNode(in[1].Type()) {
			mux := d.fresh("mux")
			d.addLine("%s := %s.NewServeMux()\n%s(%[1]s, $node)", mux, d.standard("net/http"),
				d.nameText(f))
			return mux
		}
	}
	return ""
}

func hasHandlers(t types.Type) bool {
	return firstOf(methodsIn(t), func(m *types.Func) bool {
		in := neededParameters(m)
		return m.Exported() && len(in) == 2 && query.Is[*types.Pointer](in[1].Type())
	}) != nil
}

// serve drafts a server for a node that does not listen on a port itself.
func (d *drafter) serve() {
	mark := ofNetwork.untilTried("peers call the node's methods")
	if !d.hasServer() || d.inbox.callsByName {
		if hasHandlers(d.node) {
			d.addLine("sim.Register($node) %s", mark)
		}
		for _, m := range d.methodsNamed(d.node, ".*(rpc|service|handler)s?") {
			if d.getter(d.node, m.Name(), hasHandlers) != nil {
				d.addLine("sim.Register($node.%s()) %s", m.Name(), mark)
			}
		}
	} else if f := firstOf(d.functions(), func(f *types.Func) bool {
		in := neededParameters(f)
		return matches("Register.+Server", f.Name()) && len(in) == 2 && !isAny(in[1].Type()) &&
			types.AssignableTo(types.NewPointer(d.node), in[1].Type())
	}); f != nil {
		server := d.fresh("server")
		d.addLine("%s := %s.NewServer()\n%s(%[1]s, $node) %[4]s", server,
			d.use(importpath.GRPC, "grpc"),
			d.nameText(f), mark)
		d.addLine("go %s.Serve(%s)", server, d.listener())
	} else if handler := d.httpHandler(); handler != "" {
		d.addLine("go %s.ListenAndServe(sim.Address(h.Me), %s) %s", d.standard("net/http"), handler,
			ofNetwork.untilTried("peers call this"))
	} else {
		d.addLine(`go sim.FillIn[func()]("what serves the node at sim.Address(h.Me)")()`)
	}
}
