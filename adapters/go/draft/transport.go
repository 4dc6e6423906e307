// This file drafts the sending end of a transport. The user's code may expect an interface, a
// function, or a method like net/rpc's Call.

package draft

import (
	"fmt"
	"go/types"
	"strings"
	"time"

	"scrutineer/rewriter/query"
)

const (
	transportNames = ".*(transport|rpc|network|client|peer|send|messenger|broadcast|remote).*|" +
		"trans|net|bus|call"
	destinationNames = "(to|dst|dest|destination|target|receiver|recipient)_?(id|addr|address|node)?"
	peerNames        = destinationNames + "|peer.*|node|server|candidate|" + ownIDNames + "|" +
		addressNames
	originNames = "(from|src|source|sender)_?(id|addr|address|node)?"
	// These methods of a transport have nothing to do on a simulated network.
	lifecycleNames = "(init|start|stop|close|shutdown|listen|serve|connect|disconnect|reg|set|" +
		"subscribe|bind|addpeer|removepeer).*|run|open|flush"
)

// A sender describes a function that sends a message, and what its parameters and results mean.
type sender struct {
	*types.Signature
	exchange
	to          *types.Var // This parameter, if any, names the peer or lists the peers.
	context     *types.Var
	reply       *types.Var // This parameter, if any, receives the reply.
	status      types.Type // This error or bool result, if any, reports a failure.
	sink        *types.Var // This callback, channel or collection, if any, gets each reply.
	returnsSink bool       // The sink is a result, and not a parameter.
	isForPeer   bool       // Each peer has its own transport.
}

func (d *drafter) isPeer(p *types.Var) bool {
	if query.IsBasic(p.Type(), idKinds) {
		return p.Name() == "" || matches(peerNames, p.Name())
	}
	return matches(".*(peer|node|member|server)(info)?", typeNameOf(p.Type())) &&
		d.number(p.Type(), "") != ""
}

func (d *drafter) isNode(t types.Type) bool {
	return !isAny(t) && types.AssignableTo(types.NewPointer(d.node), t)
}

func (o *outline) isMessage(t types.Type) bool {
	return isRecord(t) || isBytes(t) || types.IsInterface(t) && o.isOurs(t)
}

// senderOf interprets a function as a sender. It returns nil if the function does not look like
// one.
func (d *drafter) senderOf(name string, signature *types.Signature, isForPeer bool) *sender {
	s := &sender{Signature: signature, exchange: exchange{name: name}, isForPeer: isForPeer}
	for _, p := range listOf(s.Params()) {
		switch t := p.Type(); {
		case isContext(t):
			s.context = p
		case d.isNode(t) || t.String() == "time.Duration" ||
			matches(`\[\].*CallOption`, t.String()) || matches(originNames, p.Name()):
		case s.to == nil && s.payload == nil && !isForPeer && d.isPeer(p),
			s.to == nil && matches(destinationNames+"|peer|addr|address", p.Name()) && d.isPeer(p):
			s.to = p
		case s.to == nil && query.Is[*types.Slice](t) && !isBytes(t) && !isForPeer &&
			matches("to|targets|recipients|peers|nodes|.*ids|addrs", p.Name()) &&
			d.number(elementOf(t), "$to") != "" && matches("(send|broadcast|multicast).*", name):
			s.to = p
		case takesReplies(t) && s.sink == nil && s.payload != nil &&
			(s.to != nil || isForPeer || d.isMessage(s.payload[0].Type())):
			s.sink = p
		case s.to != nil && matches(destinationNames+"|"+addressNames, p.Name()):
		case query.Is[*types.Signature](t) || query.Is[*types.Chan](t) ||
			types.IsInterface(t) && !d.isOurs(t):
			return nil
		default:
			s.payload = append(s.payload, p)
		}
	}
	s.findReplies()
	hasMessage := len(s.payload) == 1 && d.isMessage(s.payload[0].Type())
	isBroadcast := s.isToList() || s.to == nil && !isForPeer && s.payload != nil &&
		d.destination(s) == ""
	d.findLateReplies(s, isBroadcast)
	// A function like Ping has only an error to return, but must still wait for the peer.
	s.waits = len(s.replies) > 0 || s.sink != nil || s.status != nil && !hasMessage && !isBroadcast
	switch {
	case matches(lifecycleNames+"|(en|de)code.*|.*pipeline", name),
		s.payload == nil && (s.status == nil || s.to == nil && !isForPeer),
		s.to == nil && !isForPeer && !hasMessage && !matches("broadcast.*|.*toall", name),
		isBroadcast && (s.payload == nil || s.waits && s.sink == nil):
		return nil
	}
	return s
}

func (s *sender) findReplies() {
	s.replies = listOf(s.Results())
	last := len(s.payload) - 1
	hasPlace := last > 0 && s.sink == nil && query.Is[*types.Pointer](s.payload[last].Type())
	if n := len(s.replies); n > 0 {
		t := s.replies[n-1].Type()
		if isError(t) || query.IsBasic(t, types.IsBoolean) &&
			(hasPlace || isRecord(s.replies[0].Type())) {
			s.status, s.replies = t, s.replies[:n-1]
		}
	}
	if hasPlace && len(s.replies) == 0 {
		s.reply, s.replies, s.payload = s.payload[last], s.payload[last:], s.payload[:last]
	}
}

func (s *sender) isToList() bool { return s.to != nil && query.Is[*types.Slice](s.to.Type()) }

// destination returns an expression for the peer's number, or "" for a broadcast.
func (d *drafter) destination(s *sender) string {
	if s.to != nil {
		return d.number(s.to.Type(), "$to")
	} else if s.isForPeer {
		return "$t.peer"
	} else if f := d.fieldNamed(s.payload[0].Type(), destinationNames, idKinds); f != nil {
		return d.number(f.Type(), "$request."+f.Name())
	}
	return ""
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
			d.senderOf(m.Name(), signatureOf(m), isForPeer) != nil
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
		if s := d.senderOf(m.Name(), signatureOf(m), who != self); s == nil {
			d.declare("func ($t %s) %s%s", kind, m.Name(), d.nonSendingMethod(m, who))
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
// it depends on the recipient, which a later argument of the constructor may provide.
func (d *drafter) declareSender(kind string, s *sender) {
	place := len(d.declarations)
	d.declare("")
	d.inbox.pending = append(d.inbox.pending, func() {
		names := map[*types.Var]string{s.context: "$ctx", s.to: "$to", s.reply: "$reply",
			s.sink: "$sink"}
		var values []string
		for i, p := range s.payload {
			if names[p] = "$request"; len(s.payload) > 1 {
				names[p] = fmt.Sprint("$value", i+1)
			}
			values = append(values, names[p])
		}
		body := d.sending(s, values)
		d.declarations[place] = fmt.Sprintf("func ($t %s) %s%s {\n%s\n}", kind, s.name,
			d.header(s.Signature, names), body)
	})
}

func (d *drafter) sending(s *sender, values []string) string {
	if s.sink != nil {
		return d.askingEach(s, d.route(s.exchange, values))
	} else if s.waits {
		return d.calling(s, d.destination(s), d.route(s.exchange, values))
	}
	return statements(d.forEachDestination(s, func(to string) string {
		return d.posting(s, to, values)
	}), d.returning(s.Signature))
}

// forEachDestination puts a loop around the statements if the message goes to several peers.
func (d *drafter) forEachDestination(s *sender, write func(to string) string) string {
	if s.isToList() {
		return "for _, $to := range $to {\n" + write(d.number(elementOf(s.to.Type()), "$to")) + "\n}"
	} else if to := d.destination(s); to != "" {
		return write(to)
	}
	return fmt.Sprintf("for _, $to := range $t.in.%s { %s\n%s\n}",
		d.inbox.constant("peers", "[]int", "h.Peers"), ofNetwork.guess("%s goes to all peers", s.name),
		write("$to"))
}

// posting drafts a send that does not wait. If the message carries a channel for its reply, a new
// goroutine waits for the reply.
func (d *drafter) posting(s *sender, to string, values []string) string {
	back := d.replyChannel(s.payload[0].Type())
	if len(s.payload) > 1 || back == nil {
		return fmt.Sprintf("sim.Send(%s, %s)", to, d.route(s.exchange, values).arguments)
	}
	reply := types.NewVar(0, nil, "", elementOf(back.Type()))
	asking := d.route(exchange{s.name, s.payload, []*types.Var{reply}, true}, values)
	oneWay := d.route(exchange{name: s.name + "OneWay", payload: s.payload}, values)
	return fmt.Sprintf("if $request.%s == nil {\nsim.Send(%s, %s)\n} else {\ngo func($to int) { %s\n"+
		"var $reply %s\nif sim.Call($to, %s, &$reply) == nil {\n$request.%[1]s <- %[7]s\n"+
		"}\n}(%[2]s)\n}",
		back.Name(), to, oneWay.arguments, ofNetwork.guess("a call that fails gets no reply"),
		asking.replyType,
		asking.arguments, asking.replies[0])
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

func (d *drafter) calling(s *sender, to string, r route) string {
	call := d.limitedCall(s) + to + ", " + r.arguments
	if s.reply != nil {
		return s.outcome(call + ", $reply)")
	} else if len(s.replies) == 0 {
		return s.outcome(call + ", nil)")
	}
	var failed []string
	for _, one := range s.replies {
		failed = append(failed, d.zero(one.Type()))
	}
	if s.status != nil && isError(s.status) {
		failed = append(failed, "$err")
	} else if s.status != nil {
		r.replies = append(r.replies, "true")
	}
	return fmt.Sprintf("var $reply %s\nif $err := %s, &$reply); $err != nil {\n%s\n}\n%s",
		r.replyType, call, d.returning(s.Signature, failed...),
		d.returning(s.Signature, r.replies...))
}

// nonSendingMethod drafts a transport's method that sends nothing. The method may register a
// handler, or return incoming requests.
func (d *drafter) nonSendingMethod(m *types.Func, who string) string {
	s, names := signatureOf(m), map[*types.Var]string{}
	if text := d.helperMethod(m); text != "" {
		return text
	}
	var body, values []string
	for _, p := range listOf(s.Params()) {
		if t := p.Type(); len(valueResults(s)) == 0 &&
			(query.Is[*types.Signature](t) || query.Is[*types.Chan](t) ||
				types.IsInterface(t) && !isAny(t) && d.isOurs(t) && !matches(".*config", typeNameOf(t))) {
			names[p] = fmt.Sprint("$handler", len(body)+1)
			field := d.addReceiver("handler", m.Name()+"'s argument", t, "")
			body = append(body, "$t.in."+field+" = "+names[p])
		}
	}
	if out := valueResults(s); len(out) > 0 {
		values = []string{d.handedOut(m, out[0].Type(), who)}
		if len(out) == 2 && query.IsBasic(out[1].Type(), types.IsBoolean) {
			values = append(values, "true")
		}
		if values[0] == "" || len(values) < len(out) {
			return d.unwrittenMethod(m)
		}
	} else if body == nil && !matches(lifecycleNames, m.Name()) {
		return d.unwrittenMethod(m)
	}
	return d.header(s, names) + " {" + statements(append(body, d.returning(s, values...))...) + "}"
}

// helperMethod drafts a method that encodes an address, makes a message or opens a pipeline.
func (d *drafter) helperMethod(m *types.Func) string {
	s, in, value := signatureOf(m), neededParameters(m), ""
	out, names := valueResults(s), d.parameterNames(s)
	isText := func(v *types.Var) bool {
		return isBytes(v.Type()) || query.IsBasic(v.Type(), types.IsString)
	}
	switch {
	case len(out) != 1:
	case matches(".*pipeline", m.Name()) && s.Results().Len() == 2:
		return fmt.Sprintf("%s {\n%s %s\n}", d.header(s, nil), d.returning(s, d.zero(out[0].Type()),
			d.errorOr("pipeline.*support", "no pipeline")), ofNetwork.guess("pipelines may stay off"))
	case matches("(en|de)code.*", m.Name()) && len(in) > 0 && isText(in[len(in)-1]) && isText(out[0]):
		value = d.typeText(out[0].Type()) + "(" + names[in[len(in)-1]] + ")"
	case matches("(create|new|make).*", m.Name()):
		value = d.dataObject(out[0].Type(), "$t.in."+d.inbox.constant("me", "int", self), names)
	}
	if value == "" {
		return ""
	}
	return d.header(s, names) + " {" + d.returning(s, value) + "}"
}

func (d *drafter) handedOut(m *types.Func, t types.Type, who string) string {
	name := strings.TrimPrefix(m.Name(), "Get")
	switch {
	case query.Is[*types.Chan](t):
		return "$t.in." + d.addQueue(name, elementOf(t))
	case matches("(recv|receive|next|read).*", name) && d.isMessage(t):
		return "<-$t.in." + d.addQueue(name, t)
	case len(neededParameters(m)) > 0:
	case query.IsBasic(t, idKinds) && matches(ownIDNames+"|"+addressNames, name) && who != self:
		return d.id(t, "$t.peer")
	case query.IsBasic(t, idKinds) && matches(ownIDNames+"|"+addressNames, name):
		return d.id(t, "$t.in."+d.inbox.constant("me", "int", self))
	case query.Is[*types.Slice](t) && matches(clusterNames, name) && who == self:
		field := d.inbox.add("cluster", d.typeText(t), "")
		d.addLine("$inbox.%s = %s %s", field, d.valueOrMark(name, t, self),
			ofPeers.guess("%s never changes, even if a node is down", m.Name()))
		return "$t.in." + field
	}
	return ""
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
	s := d.senderOf(call.Name(), signatureOf(call), false)
	if s == nil || s.to == nil {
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
	s := &sender{Signature: signatureOf(call), exchange: exchange{name: call.Name()}}
	d.replaceCall(t, "$end", s, "$peerOf[$end]")
	return "$ends"
}
