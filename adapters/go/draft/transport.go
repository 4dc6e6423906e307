// This file drafts the sending end of a transport. The user's code may expect an interface, a
// function, or a method like net/rpc's Call.

package draft

import (
	"fmt"
	"go/types"
	"time"

	"scrutineer/rewriter/query"
)

const (
	transportNames = ".*(transport|rpc|network|client|peer|send|messenger|broadcast|remote).*|" +
		"trans|net|bus|call"
	peerNames = "(to|dst|dest|destination|target|receiver|recipient)_?(id|addr|address|node)?|" +
		"peer.*|node|server|candidate|" + ownIDNames + "|" + addressNames
	// These methods of a transport have nothing to do on a simulated network.
	lifecycleNames = "(init|start|stop|close|shutdown|listen|serve|connect|disconnect|reg|set|" +
		"subscribe|bind|addpeer|removepeer).*|run|open|flush"
)

// A sender describes a function that sends a request, and what its parameters and results mean.
type sender struct {
	*types.Signature
	name    string
	to      *types.Var // This parameter names the peer. Without it, each peer has its own transport.
	context *types.Var
	request *types.Var
	reply   *types.Var // This parameter, if any, receives the reply.
	answer  types.Type // The reply, if any, has this type.
	status  types.Type // This error or bool result, if any, reports a failure.
}

// isPlainData is false if a part of the value would stay behind on the network: a private field, a
// channel, or a function. The user must then write the sender, perhaps with sim.SendWhole.
func (o *outline) isPlainData(t types.Type, seen map[types.Type]bool) bool {
	if t = query.Pointee(t); seen[t] || !o.isOurs(t) || hasMethod(t, "ProtoMessage") {
		return true
	} else if seen[t] = true; query.Is[*types.Slice](t) || query.Is[*types.Map](t) {
		return o.isPlainData(elementOf(t), seen)
	}
	return !query.Is[*types.Chan](t) && !query.Is[*types.Signature](t) &&
		firstOf(fieldsIn(t), func(f *types.Var) bool {
			return !f.Exported() || !o.isPlainData(f.Type(), seen)
		}) == nil
}

func (o *outline) isMessage(t types.Type) bool {
	return (isRecord(t) || isBytes(t)) && o.isPlainData(t, map[types.Type]bool{})
}

// senderOf interprets a function that sends one request to one peer, and gets at most one reply. It
// returns nil for any other function.
func (d *drafter) senderOf(f *types.Func, isForPeer bool) *sender {
	s := &sender{Signature: signatureOf(f), name: f.Name()}
	var payload []*types.Var
	for _, p := range neededParameters(f) {
		switch {
		case isContext(p.Type()):
			s.context = p
		case s.to == nil && payload == nil && !isForPeer && query.IsBasic(p.Type(), idKinds) &&
			(p.Name() == "" || matches(peerNames, p.Name())):
			s.to = p
		default:
			payload = append(payload, p)
		}
	}
	replies := listOf(s.Results())
	if last := len(replies) - 1; last >= 0 && (isError(replies[last].Type()) ||
		len(payload) > 1 && query.IsBasic(replies[last].Type(), types.IsBoolean)) {
		s.status, replies = replies[last].Type(), replies[:last]
	}
	switch {
	case s.to == nil && !isForPeer || matches(lifecycleNames, s.name):
		return nil
	case isCallByName(s.Signature):
		return s
	case len(payload) == 2 && len(replies) == 0 && query.Is[*types.Pointer](payload[1].Type()):
		s.reply, s.answer = payload[1], payload[1].Type()
	case len(payload) != 1 || len(replies) > 1:
		return nil
	case len(replies) == 1:
		s.answer = replies[0].Type()
	}
	if s.request = payload[0]; !d.isMessage(s.request.Type()) ||
		s.answer != nil && !d.isMessage(s.answer) {
		return nil
	}
	return s
}

// destination returns an expression for the peer's number.
func (d *drafter) destination(s *sender) string {
	if s.to == nil {
		return "$t.peer"
	}
	return d.number(s.to.Type(), "$to")
}

// transportMethods returns the methods of an interface. A function type counts as one method.
func (o *outline) transportMethods(name string, t types.Type) []*types.Func {
	if s, ok := t.Underlying().(*types.Signature); ok && name != "" {
		return []*types.Func{types.NewFunc(0, nil, capital(name), s)}
	} else if types.IsInterface(t) {
		return o.withOptionalMethods(t)
	}
	return nil
}

func (d *drafter) isTransport(name string, t types.Type, isForPeer bool) bool {
	isNamedSo := matches(transportNames, name) || matches(transportNames, typeNameOf(t))
	if d.shares || !d.canImplement(t) || matches(storeNames+"|on.*", name+" "+typeNameOf(t)) {
		return false
	}
	return firstOf(d.transportMethods(name, t), func(m *types.Func) bool {
		return (isNamedSo ||
			matches("(send|broadcast|gossip|multicast).*|call|requestvote", m.Name())) &&
			d.senderOf(m, isForPeer) != nil
	}) != nil
}

// newTransport declares a struct that implements a transport, and returns its name and a literal.
func (d *drafter) newTransport(t types.Type, who string) (name, value string) {
	d.inbox.isUsed, name = true, d.newType(t, "transport")
	mark := ofNetwork.guess("this takes the place of the real transport, whose code is not checked")
	if who == self {
		d.declare("%s\ntype %s struct{ in *$simInbox }", mark, name)
		return name, name + "{$inbox}"
	}
	d.declare("%s\ntype %s struct {\nin *$simInbox\npeer int\n}", mark, name)
	return name, name + "{$inbox, " + who + "}"
}

func (d *drafter) transport(name string, t types.Type, who string) string {
	kind, value := d.newTransport(t, who)
	for _, m := range d.transportMethods(name, t) {
		if s := d.senderOf(m, who != self); s == nil {
			d.declare("func ($t %s) %s%s", kind, m.Name(), d.nonSendingMethod(m))
		} else if isCallByName(s.Signature) {
			d.declare("func ($t %s) %s%s", kind, m.Name(), d.callingByName(s, d.destination(s)))
		} else {
			d.declareSender(kind, s)
		}
		if !types.IsInterface(t) {
			value += "." + m.Name()
		}
	}
	return value
}

// declareSender reserves a place for a sending method. finishInbox writes the text later, because
// it depends on the handler, which a later argument of the constructor may provide.
func (d *drafter) declareSender(kind string, s *sender) {
	place := len(d.declarations)
	d.declare("")
	d.inbox.pending = append(d.inbox.pending, func() {
		names := map[*types.Var]string{s.context: "$ctx", s.to: "$to", s.request: "$request",
			s.reply: "$reply"}
		body := d.sending(s)
		d.declarations[place] = fmt.Sprintf("func ($t %s) %s%s {\n%s\n}", kind, s.name,
			d.header(s.Signature, names), body)
	})
}

func (s *sender) opening() string {
	if s.context != nil {
		return "sim.CallContext($ctx, "
	}
	return "sim.Call("
}

// outcome turns the error of a call into what the sender returns.
func (s *sender) outcome(call string) string {
	if s.status == nil {
		return "_ = " + call
	} else if isError(s.status) {
		return "return " + call
	}
	return "return " + call + " == nil"
}

// limitedCall opens a call that gives up. If the code passes no context, the timeout is in the real
// transport. Without it, a silent peer would block the node, and the draft would invent a bug.
func (d *drafter) limitedCall(s *sender) string {
	if s.context != nil {
		return s.opening()
	} else if !d.taken["simCallPeer"] {
		d.declare("func %s($to int, $method string, $request, $reply any) error {\n%s\n"+
			"$ctx, $cancel := %s.WithTimeout(%s, %s)\ndefer $cancel()\n"+
			"return sim.CallContext($ctx, $to, $method, $request, $reply)\n}", d.fresh("simCallPeer"),
			ofTime.guess("your transport gives up a call after a second"), d.standard("context"),
			d.background(), d.durationText(time.Second))
	}
	return "$simCallPeer("
}

func (d *drafter) sending(s *sender) string {
	arguments := fmt.Sprintf("%s, %q, $request", d.destination(s), d.route(s))
	if s.answer == nil {
		return statements("sim.Send("+arguments+")", d.returning(s.Signature))
	}
	call := d.limitedCall(s) + arguments
	if s.reply != nil {
		return s.outcome(call + ", $reply)")
	}
	failed, plain := []string{d.zero(s.answer)}, query.Pointee(s.answer)
	if s.status != nil {
		failed = append(failed, "$err")
	}
	return fmt.Sprintf("var $reply %s\nif $err := %s, &$reply); $err != nil {\n%s\n}\n%s",
		d.typeText(plain), call, d.returning(s.Signature, failed...),
		d.returning(s.Signature, pointerAs(s.answer, plain, "$reply")))
}

// nonSendingMethod drafts a transport's method that registers a handler, or has nothing to do. The
// user must write any other.
func (d *drafter) nonSendingMethod(m *types.Func) string {
	s, names := signatureOf(m), map[*types.Var]string{}
	if len(valueResults(s)) > 0 || !matches(lifecycleNames, m.Name()) {
		return d.unwrittenMethod(m)
	}
	var body []string
	for _, p := range listOf(s.Params()) {
		if t := p.Type(); query.Is[*types.Signature](t) ||
			types.IsInterface(t) && !isAny(t) && d.isOurs(t) && !matches(".*config", typeNameOf(t)) {
			names[p] = fmt.Sprint("$handler", len(body)+1)
			body = append(body, "$t.in."+d.addHandler(m.Name()+"'s argument", t)+" = "+names[p])
		}
	}
	return d.header(s, names) + " {" + statements(append(body, d.returning(s))...) + "}"
}

// isCallByName reports whether the last parameters are a method's name, a request and a reply, as
// in net/rpc's Client.Call.
func isCallByName(s *types.Signature) bool {
	in, n := listOf(s.Params()), s.Params().Len()
	return n >= 3 && in[n-3].Type() == types.Typ[types.String] && s.Results().Len() == 1 &&
		(isAny(in[n-2].Type()) && isAny(in[n-1].Type()) ||
			matches("(service)?method", in[n-3].Name()) && query.Is[*types.Pointer](in[n-1].Type()))
}

// callByName returns the type's method that satisfies isCallByName, or nil.
func (d *drafter) callByName(t types.Type) *types.Func {
	return firstOf(d.methodsNamed(t, ".*call.*"), func(m *types.Func) bool {
		return isCallByName(signatureOf(m))
	})
}

func (d *drafter) callingByName(s *sender, to string) string {
	d.inbox.callsByName = true
	in, n := listOf(s.Params()), s.Params().Len()
	s.status = s.Results().At(0).Type()
	names := map[*types.Var]string{s.context: "$ctx", s.to: "$to", in[n-3]: "$method",
		in[n-2]: "$request", in[n-1]: "$reply"}
	return d.header(s.Signature, names) + " {\n" +
		s.outcome(s.opening()+to+", $method, $request, $reply)") + "\n}"
}

func (d *drafter) replaceCall(t types.Type, receiver string, s *sender, to string) {
	d.note(ofNetwork.guess("%s is the whole transport", s.name))
	d.addLine("sim.Replace((%s).%s, func(%s %[1]s, %[4]s)", d.typeText(t), s.name, receiver,
		d.callingByName(s, to)[len("("):])
}

// replacedCaller handles a struct whose Call method takes the peer as a parameter. It replaces that
// method, and returns an expression for a new struct.
func (d *drafter) replacedCaller(t types.Type, call *types.Func) string {
	s := d.senderOf(call, false)
	if s == nil {
		return ""
	}
	d.replaceCall(t, "_", s, d.destination(s))
	return "new(" + d.typeText(query.Pointee(t)) + ")"
}

// clientEndpoints drafts a slice with one client per node, indexed by the node's id, and replaces
// the clients' Call method.
func (d *drafter) clientEndpoints(t types.Type, call *types.Func) string {
	d.inbox.knowsPeers, d.firstID = true, 0
	d.addLine("$ends, $peerOf := make([]%s, h.N), map[%[1]s]int{}", d.typeText(t))
	d.addLine("for $i := range $ends {\n$ends[$i] = new(%s)\n$peerOf[$ends[$i]] = $i\n}",
		d.typeText(query.Pointee(t)))
	s := &sender{Signature: signatureOf(call), name: call.Name()}
	d.replaceCall(t, "$end", s, "$peerOf[$end]")
	return "$ends"
}
