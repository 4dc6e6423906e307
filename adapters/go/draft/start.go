// This file drafts the lines that create the node, start it, and let its peers reach it.

package draft

import (
	"go/types"

	"scrutineer/lists"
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
			loops = append(loops, draining(name))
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
		isRecord(t) && matches(settingsNames, typeNameOf(t)):
		return true
	case query.Is[*types.Basic](t):
		return s.used != nil && !d.isSetByCode(s.Var)
	}
	return d.isNeeded(s.Var)
}

// makeNodeFromFields drafts a struct literal for a node that has no constructor.
func (d *drafter) makeNodeFromFields() {
	settings := d.settingsOf(d.node, self, func(s slot) bool { return !d.isForOwner(s) })
	if d.loadDisk(); settings == nil {
		d.addLine("$node := %s", d.fillIn(types.NewPointer(d.node),
			"node h.Me, whose peers are h.Peers"))
		return
	}
	d.note(ofStart.guess("the other fields of the node stay zero"))
	d.addLine("$node := &%s", d.literal(d.node, settings))
}

func (d *drafter) makeAndStartNode() {
	var running []*types.Func
	d.setEnvironment()
	f := d.nodeConstructor()
	if f != nil {
		d.findSavedState(neededParameters(f))
		arguments := d.arguments(f, self)
		d.loadDisk()
		d.construct("$node", d.node, f, arguments)
		running = append(running, f)
	} else {
		d.makeNodeFromFields()
	}
	if !d.skipsArguments {
		d.subscribe()
	}
	if d.shares {
		d.runClient(d.reachOf(running...))
	} else {
		d.runPeer(f, running)
		d.offerOperations()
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
	if !d.skipsArguments && !d.inbox.knowsPeers && !d.inbox.isUsed && !d.isListed {
		d.note(ofPeers.guess("the node finds its peers by itself; else give it h.PeerAddresses()"))
	}
	if d.inbox.isUsed {
		d.addLine("$inbox.node = $node")
	} else if !reached.calls(listening) {
		d.serve()
	}
	if tick := d.methodNamed(d.node, "tick"); tick != nil && !reached[tick] {
		d.addLine("go sim.FillIn[func()](%q)()",
			"your loop that calls "+tick.Name()+", and moves any messages that the node leaves to it")
	} else if starters == nil && !d.loops(reached) {
		d.note(ofStart.guess("the node needs no call that starts it"))
	}
	d.run(starters)
}

// isStarter reports whether a method that starts the node might have these parameters. For example,
// Start(command) submits a client's write instead.
func isStarter(m *types.Func) bool {
	return firstOf(neededParameters(m), func(p *types.Var) bool {
		return !isContext(p.Type()) && !query.Is[*types.Chan](p.Type()) &&
			!matches(addressNames+"|port|"+clusterNames, p.Name())
	}) == nil
}

// starters returns the methods that the adapter must call to start the node. It omits any method
// that the constructor or another starter calls.
func (d *drafter) starters(running ...*types.Func) (chosen []*types.Func) {
	var all []*types.Func
	for _, m := range append(d.methodsNamed(d.node, runNames),
		d.methodsNamed(d.node, furtherRunNames)...) {
		if isStarter(m) {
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
// calls them where it makes the node.
func (d *drafter) furtherStarters(constructor *types.Func, running []*types.Func,
) (all []*types.Func) {
	names := electionNames + "|(start|run|monitor|watch|listen|receive).*|.*(heartbeat|ping|check).*"
	for _, m := range d.methodsNamed(d.node, names) {
		if constructor != nil && len(valueResults(signatureOf(m))) == 0 && isStarter(m) &&
			!matches(lossNames+"|(wait|handle|on).*", m.Name()) && !lists.Has(running, m) &&
			d.project.AreCalledTogether(constructor, m) {
			all = append(all, m)
		}
	}
	return all
}

func hasHandlers(t types.Type) bool {
	return firstOf(methodsIn(t), func(m *types.Func) bool {
		in := neededParameters(m)
		return m.Exported() && len(in) == 2 && query.Is[*types.Pointer](in[1].Type())
	}) != nil
}

// serve lets the peers reach a node that does not listen on a port itself.
func (d *drafter) serve() {
	if d.hasServer() && !d.inbox.callsByName {
		d.addLine(`go sim.FillIn[func()]("what serves the node at sim.Address(h.Me)")()`)
	} else if hasHandlers(d.node) {
		d.addLine("sim.Register($node) %s", ofNetwork.untilTried("peers call the node's methods"))
	}
}
