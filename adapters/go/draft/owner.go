// This file drafts what a service does with its election: it runs it until a signal comes, or it
// takes, keeps and returns a lease itself.

package draft

import (
	"fmt"
	"go/ast"
	"go/types"
	"strings"

	"scrutineer/rewriter/query"
)

const (
	stopNames    = "(stop|close|shutdown)(election|andwait)?"
	panicOnError = "if $err != nil {\npanic($err)\n}"
)

// stopsAtSignal is also true for a library with a lease, since the programs that use it do.
func (d *drafter) stopsAtSignal() bool {
	return d.project.HandlesSignals() || d.shares && !d.project.HasProgram()
}

// lifetime returns the context in which the node runs.
func (d *drafter) lifetime() string {
	if !d.stopsAtSignal() {
		return d.background()
	}
	d.hasSignal = true
	return "$ctx"
}

func (d *drafter) signalLine() string {
	return fmt.Sprintf("$ctx, _ := %s.NotifyContext(%s, %s.SIGTERM)", d.standard("os/signal"),
		d.background(), d.standard("syscall"))
}

func (d *drafter) call(receiver string, f *types.Func) string {
	if query.ReceiverOf(f) == nil {
		return d.nameText(f) + "(" + d.arguments(f, self) + ")"
	}
	return receiver + "." + f.Name() + "(" + d.shortArguments(f, self) + ")"
}

func (d *drafter) methodNamed(t types.Type, pattern string) *types.Func {
	return best(d.methodsNamed(t, pattern), func(m *types.Func) int {
		return pointsIf(!matches("(on|set|with|is|get).*|.*(interval|period|count|time)", m.Name()),
			99-len(m.Name())+pointsIf(m.Exported(), 100))
	})
}

// lastCall drafts a call after the signal, which must not get the context that has ended.
func (d *drafter) lastCall(receiver string, m *types.Func) string {
	if m == nil || !m.Exported() && d.main() == nil {
		return ""
	}
	return strings.ReplaceAll(d.call(receiver, m), "$ctx", d.background())
}

func (d *drafter) exit() string { return d.standard("os") + ".Exit(0)" }

// ending returns the statements that stop the node at a signal.
func (d *drafter) ending(isRunning bool) string {
	stop := ""
	if !d.isFunction() && d.stopsAtSignal() {
		stop = d.lastCall("$node", d.methodNamed(d.node, stopNames))
	}
	if !d.hasSignal && (stop == "" || !d.shares) {
		return ""
	} else if stop == "" && isRunning && d.shares {
		stop = d.standard("time") + ".Sleep(" + d.pause() + ") " +
			ofTime.guess("the process takes this long to stop")
	}
	return statements("<-"+d.lifetime()+".Done()", stop, d.exit())
}

// starting returns the statements that call a function, and read the channels that it returns.
func (d *drafter) starting(f *types.Func) string {
	var names, after []string
	call := d.call("$node", f)
	for _, r := range listOf(signatureOf(f).Results()) {
		name := "_"
		if query.Is[*types.Chan](r.Type()) {
			name = d.fresh("events")
			after = append(after, "go func() {\n"+draining(name)+"\n}()")
		} else if isError(r.Type()) && (d.shares || matches("start.*", f.Name())) &&
			(!d.blocks(f) || d.endsProcess(f)) {
			name, after = "$err", append([]string{panicOnError}, after...)
		}
		names = append(names, name)
	}
	if after == nil {
		return call
	}
	return statements(commas(names)+" := "+call, statements(after...))
}

func (d *drafter) spawn(body, comment string) {
	if matches(`[$\w.]+\(.*\)`, body) {
		d.addLine("go %s %s", body, comment)
	} else if body != "" {
		d.addLine("go func() { %s\n%s\n}()", comment, body)
	}
}

// run starts each function in a goroutine. The first one decides when the process ends.
func (d *drafter) run(starters []*types.Func) {
	if starters == nil {
		d.spawn(d.ending(true), "")
	}
	for k, f := range starters {
		body, comment := d.starting(f), ofStart.untilTried("this starts the node")
		switch hearsSignal := strings.Contains(body, "$ctx"); {
		case k > 0:
		case d.blocks(f) && !hearsSignal && d.ending(true) != "":
			d.spawn(d.ending(true), "")
		case d.blocks(f) && d.shares && d.endsProcess(f) &&
			d.decide(whetherStartLasts, !d.leavesLoop(f)):
			body = statements(body, d.exit()+" "+ofStart.guess("the process ends with %s", f.Name()))
		default:
			body = statements(body, d.ending(!d.blocks(f)))
		}
		if k == 0 && d.blocks(f) && d.shares && !d.endsProcess(f) && !d.project.IsLeftAlone(f) {
			d.note(ofStart.guess("your process goes on if %s returns; else add os.Exit", f.Name()))
		}
		d.spawn(body, comment)
	}
}

// leavesLoop recognises a Start that waits for its first result, while a goroutine carries on.
func (d *drafter) leavesLoop(f *types.Func) bool {
	return matches("start.*", f.Name()) && query.Contains(d.bodies[f], startsGoroutine)
}

// endsProcess reports whether the process ends when the function returns, as it would in most
// programs that use a library. For a service, the draft must have seen such a call. An exit leads
// to a restart, which would hide that the service never stands again.
func (d *drafter) endsProcess(f *types.Func) bool {
	return !d.project.IsLeftAlone(f) && (!d.project.HasProgram() || d.isCalledByService(f))
}

// isCalledByService goes by the types where it can, since many methods share a name such as Run.
func (d *drafter) isCalledByService(f *types.Func) (is bool) {
	eachNode(d.outline, func(name *ast.Ident) { is = is || d.Info.Uses[name] == f })
	return is || d.project.IsCalledByImporter(f)
}

// isAttempt reports whether a function only tries to get the lease, and leaves the loop to its
// caller. One that runs the election gets no loop, even if it returns.
func (d *drafter) isAttempt(f *types.Func) bool {
	if matches(runNames, f.Name()) || d.leaderTest() != "" {
		return false
	}
	return !d.loops(d.reachOf(f)) || matches(acquireNames+"|a?wait.*", f.Name()) &&
		signatureOf(f).Results().Len() > 0 && d.asksStore(f) &&
		d.decide(whetherOwnerRetries, !d.hasContext)
}

// runClient starts a client of a store. The constructor has run this code already.
func (d *drafter) runClient(running reach) {
	methods := d.methodsNamed(d.node, ".*")
	first := best(methods, func(m *types.Func) int {
		own := d.reachOf(m)
		_, asks := d.storeOf(own)
		isInner := firstOf(methods, func(other *types.Func) bool {
			return !own[other] && d.reachOf(other)[m]
		}) != nil
		if !asks || running[m] || !matches(acquireNames, m.Name()) &&
			matches(renewNames+"|"+releaseNames+"|"+stopNames+"|(is|get|read|observe).*", m.Name()) {
			return 0
		}
		return 1 + pointsIf(m.Exported(), 8) + pointsIf(d.loops(own), 4) + pointsIf(!isInner, 6) +
			pointsIf(matches(runNames, m.Name()), 9) + pointsIf(matches(acquireNames, m.Name()), 5) +
			pointsIf(matches(electionNames, m.Name()), 1)
	})
	if d.entry != nil {
		first = d.entry
	} else if d.loops(running) &&
		(first == nil || !matches(runNames+"|"+acquireNames, first.Name())) {
		d.run(nil)
		d.offerOperations()
		return
	}
	switch {
	case first == nil:
		d.addLine("go sim.FillIn[func()](%q)()", "the function that runs your election")
	case !d.isAttempt(first):
		d.run([]*types.Func{first})
		d.offerOperations()
	case d.project.HasProgram() && d.isCalledByService(first) && !d.project.IsRepeated(first):
		d.addLine("go sim.FillIn[func()](%q)()",
			"what your service does around "+first.Name()+", which no loop seems to repeat")
	default:
		d.takeAndKeep(first)
	}
}

// attempt drafts a call and the test of its success, as the head of an if statement. A result that
// stands for the lease is called $lease.
func (d *drafter) attempt(receiver string, f *types.Func, keeps bool) (string, types.Type) {
	var names, tests []string
	var lease types.Type
	for _, r := range listOf(signatureOf(f).Results()) {
		name, t := "_", r.Type()
		switch {
		case isError(t):
			name, tests = "$err", append(tests, "$err == nil")
		case query.IsBasic(t, types.IsBoolean) && !strings.Contains(commas(names), "$ok"):
			name, tests = "$ok", append(tests, "$ok")
		case keeps && lease == nil && (d.zero(t) == "nil" || query.IsBasic(t, types.IsString)):
			name, lease, tests = "$lease", t, append(tests, "$lease != "+d.zero(t))
		}
		names = append(names, name)
	}
	if tests == nil {
		return d.call(receiver, f) + "; true", nil
	}
	return commas(names) + " := " + d.call(receiver, f) + "; " + strings.Join(tests, " && "), lease
}

// takeAndKeep drafts the loop of a service around a lock.
func (d *drafter) takeAndKeep(take *types.Func) {
	head, lease := d.attempt("$node", take, true)
	d.writesLoop = true
	receiver, holder := "$node", types.Type(d.node)
	if d.lease = lease; lease != nil && d.methodNamed(lease, renewNames+"|"+releaseNames) != nil {
		receiver, holder = "$lease", lease
	} else if d.isFunction() {
		holder = noNode
	}
	pause := d.standard("time") + ".Sleep(" + d.pause() + ")"
	isAlive, body := d.lifetime()+".Err() == nil", ""
	release := d.lastCall(receiver, d.methodNamed(holder, releaseNames))
	set := func(value string) string { return "$leads = " + value }
	if d.heardRole() != "" || d.flags() != nil {
		set = func(string) string { return "" }
	} else {
		d.hasGain, d.hasLoss = true, true
	}
	first := statements(d.watchLoss(holder), set("true"))
	if keep := d.keeping(take, receiver, holder, isAlive, pause); keep != "" {
		body = "if " + head + " {\n" + statements(first, keep, set("false"), release) + "\n}"
		release = ""
	} else if set("") == "" {
		body = d.call("$node", take)
	} else {
		if ask := firstOf(d.methodsNamed(d.node, leadsNames), (*types.Func).Exported); ask != nil &&
			!strings.Contains(head, "$ok") {
			body = d.call("$node", take) + "\n"
			head, _ = d.attempt("$node", ask, false)
		}
		at := strings.LastIndex(head, "; ")
		body, release = body+head[:at]+"\n"+set(head[at+2:]), statements(set("false"), release)
	}
	d.spawn(statements("for ; "+isAlive+"; "+pause+" {\n"+body+"\n}", release, d.exit()),
		ofStart.guess("your service uses %s like this; its own loop is not checked", take.Name()))
}

// watchLoss looks for a getter by which the lock says that it is lost. The view calls it too, since
// a service would ask before each piece of work. The result lets the view see the latest lease.
func (d *drafter) watchLoss(holder types.Type) (statement string) {
	const lost = "(is|has|was)?(released|lost|expired|revoked|closed|done)"
	variable := "$node"
	if d.lease != nil {
		variable, holder = "$grant", d.lease
	}
	m := d.getter(holder, lost+"|(is|still)(valid|alive|held|locked)", ofKind(types.IsBoolean))
	if m == nil || d.mayWait(m) {
		return ""
	}
	if d.stillHolds = variable + "." + m.Name() + "()"; matches("(get)?"+lost, m.Name()) {
		d.stillHolds = "!" + d.stillHolds
	}
	if d.lease == nil {
		return ""
	}
	d.declare("// $grant is the node's latest lease.\nvar $grant %s", d.typeText(d.lease))
	return "$grant = $lease"
}

// lossChannel returns the channel that closes when the lock is lost, or "".
func (d *drafter) lossChannel(holder types.Type) string {
	variable := "$node"
	if d.lease != nil {
		variable, holder = "$lease", d.lease
	}
	if query.Is[*types.Chan](holder) {
		return variable
	} else if m := d.getter(holder, "done|.*(lost|loss|expired).*", query.Is[*types.Chan]); m != nil {
		return variable + "." + m.Name() + "()"
	} else if isContext(holder) {
		return variable + ".Done()"
	}
	return ""
}

// keeping returns the statements that last while the node holds the lease. It returns "" if the
// node keeps the lease by taking it again.
func (d *drafter) keeping(take *types.Func, receiver string, holder types.Type,
	isAlive, pause string) string {
	lost := d.lossChannel(holder)
	renew := best(d.methodsNamed(holder, renewNames), func(m *types.Func) int {
		return pointsIf(!d.reachOf(take)[m] && (d.asksStore(m) || query.IsOfInterface(m)),
			1+pointsIf(m.Exported(), 1))
	})
	switch {
	case renew != nil:
		head, _ := d.attempt(receiver, renew, false)
		at := strings.LastIndex(head, "; ") + 2
		return fmt.Sprintf("for %s; %s; %[1]s {\nif %[3]s!(%[4]s) {\nbreak\n}\n}", pause, isAlive,
			head[:at], head[at:])
	case lost != "":
		return "select {\ncase <-" + lost + ":\ncase <-" + d.lifetime() + ".Done():\n}"
	case !d.loops(d.reachOf(take)) && d.lease == nil:
		return ""
	case d.stillHolds != "":
		return "for " + d.stillHolds + " && " + isAlive + " {\n" + pause + "\n}"
	case d.flags() != nil && !strings.HasPrefix(d.flags()[0], "sim."):
		return "for " + d.flags()[0] + " && " + isAlive + " {\n" + pause + "\n}"
	}
	return "<-" + d.lifetime() + ".Done() " + ofView.guess("nothing tells the leader of a lost lease")
}
