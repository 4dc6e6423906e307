// This file separates an election from the rest of its service. That other work calls databases,
// processes and servers which no run can reach, so the draft replaces it.

package draft

import (
	"go/types"
	"strings"

	"scrutineer/rewriter/query"
)

const (
	outsideCalls = `os/exec\..*|net\.Dial.*|net/http\.(Get|Post.*|Head|Do)|` +
		`.*/grpc\.(Dial.*|Invoke)|k8s\.io/client-go/rest\.(Do|Watch)|` +
		`k8s\.io/client-go/(kubernetes/typed|informers|listers|discovery|dynamic|tools/cache).*|` +
		`sigs\.k8s\.io/controller-runtime/pkg/(client|manager)\..*|` +
		`.*/(netlink|sarama|kafka-go|amqp.*|nats\.go|aws-sdk-go.*)\..*`
	playedCalls = `.*/typed/coordination/v1\..*|k8s.*\.(New.*ForConfig.*|New|Events|RESTClient)`
)

var replacedWork = ofStart.guess("this work needs more than the lease, so it is left out; " +
	"it never fails, and stops in time")

// A division says which code a draft runs.
type division struct {
	live     reach
	replaced reach
	isStuck  bool // The live code still has a call that is refused.
}

// isOutside reports whether a function needs a system other than the election's store.
func (o *outline) isOutside(s *subject, x types.Object) bool {
	if _, isFunction := x.(*types.Func); !isFunction || o.isSource[x.Pkg()] {
		return false
	} else if c := o.clientOf(x); c != nil || o.isOfOtherStore(x) {
		return s.client != nil && c != s.client
	}
	return isFunctionOf(outsideCalls, x) && !isFunctionOf(playedCalls, x)
}

func (o *outline) goesOutside(s *subject, code reach) bool {
	return code.has(func(x types.Object) bool { return o.isOutside(s, x) })
}

// isOtherWork reports whether the function cannot run, and the election will not miss it. So it
// returns no value, and has no other way to tell its caller anything.
func (o *outline) isOtherWork(s *subject, f *types.Func) bool {
	code, signature := o.reachOf(f), signatureOf(f)
	isSignal := func(t types.Type) bool {
		return matches(`\*?sync\.(WaitGroup|Cond)|context\.Cancel.*|chan<- .*`, t.String())
	}
	isOfNode := func(x types.Object) bool {
		return firstOf(fieldsIn(s.node), func(field *types.Var) bool { return field == x }) != nil
	}
	if len(valueResults(signature)) > 0 || !o.goesOutside(s, code) ||
		firstOf(neededParameters(f), func(p *types.Var) bool {
			return isSignal(p.Type()) || query.Is[*types.Signature](p.Type())
		}) != nil {
		return false
	}
	return !code.has(func(x types.Object) bool {
		if v, ok := x.(*types.Var); ok && (isOfNode(v) || !v.IsField() && !query.IsLocalVariable(v)) {
			return matches(leadsNames+"|"+roleNames+"|"+holderNames, v.Name()) || isSignal(v.Type()) ||
				isOfNode(v) && (query.Is[*types.Chan](v.Type()) || query.Is[*types.Signature](v.Type()))
		}
		_, isFunction := x.(*types.Func)
		return isFunction && o.isCallOfStore(x) && !o.isOutside(s, x)
	})
}

// divide follows the calls from these functions, and stops at the outermost other work.
func (o *outline) divide(s *subject, roots ...*types.Func) division {
	all, canReplace := division{replaced: reach{}}, reach{}
	for _, f := range o.functionsIn(o.reachOf(roots...)) {
		canReplace[f] = firstOf(roots, func(root *types.Func) bool { return root == f }) == nil
	}
	all.live = o.reachUntil(roots, func(x types.Object) bool {
		if canReplace[x] && o.isOtherWork(s, x.(*types.Func)) {
			all.replaced[x] = true
		}
		return all.replaced[x]
	})
	all.isStuck = o.goesOutside(s, all.live)
	return all
}

// leaveOutWork takes a drafter that has written a first text, which shows what the draft calls.
func (d *drafter) leaveOutWork(scout *drafter, text string) {
	var roots []*types.Func
	for _, f := range d.functionsIn(scout.code) {
		if scout.called[f] || query.ReceiverOf(f) != nil && strings.Contains(text, "."+f.Name()+"()") &&
			len(valueResults(signatureOf(f))) > 0 { // The view may call this getter.
			roots = append(roots, f)
		}
	}
	if roots != nil {
		d.division = d.divide(&scout.subject, roots...)
		d.forgetWork()
	}
}

// forgetWork keeps the times and settings of the replaced code out of the draft.
func (d *drafter) forgetWork() {
	for f := range d.replaced {
		for x := range d.reachOf(f.(*types.Func)) {
			if !d.live[x] {
				delete(d.code, x)
			}
		}
	}
}

// idleWork returns the statements that stand in for a function. A loop lasts until it is stopped.
func (d *drafter) idleWork(f *types.Func, names map[*types.Var]string) string {
	wait := ""
	for _, p := range neededParameters(f) {
		if !d.blocks(f) || !matches("(run|serve|start|watch|lead|work).*|.*(loop|worker)", f.Name()) {
			break
		} else if isContext(p.Type()) {
			wait = "<-" + names[p] + ".Done()"
		} else if query.Is[*types.Chan](p.Type()) && matches("(stop|done|quit).*", p.Name()) {
			wait = "<-" + names[p]
		}
	}
	return statements(wait, d.returning(signatureOf(f)))
}

// replaceWork puts its lines first, since a constructor may already begin the work.
func (d *drafter) replaceWork() {
	start := d.lines
	d.lines = nil
	for _, f := range d.functionsIn(d.replaced) {
		d.tracked("work "+f.FullName(), func() string {
			if d.wrapped[f] {
				return ""
			}
			names := d.parameterNames(signatureOf(f))
			d.noteOnce(replacedWork)
			d.replace(f, d.header(signatureOf(f), names)+" {"+d.idleWork(f, names)+"}")
			return d.lines[len(d.lines)-1]
		})
	}
	d.lines = append(d.lines, start...)
}
