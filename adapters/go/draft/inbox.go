// This file drafts the receiving end of a transport. The inbox is a service with one method for
// each kind of request. That method passes the request to the handler whose types fit.

package draft

import (
	"fmt"
	"go/types"
	"regexp"
	"strings"

	"scrutineer/rewriter/query"
)

type inbox struct {
	isUsed      bool
	callsByName bool // The code calls its peers' methods by name, as net/rpc does.
	knowsPeers  bool // An argument has given the node its peers.

	fields   []string
	taken    map[string]bool // The inbox's fields and methods use these names.
	handlers []*handler      // The node has registered these with its transport.
	pending  []func()        // The method declareSender postpones this work.
	methods  []string
}

// A handler is a function that may take requests.
type handler struct {
	*types.Signature
	text, name string
	rank       int
}

// The drafter prefers handlers of a higher rank.
const (
	privateMethod = iota + 1
	exportedMethod
	registered
)

func (in *inbox) name(wanted string) string {
	if in.taken == nil {
		in.taken = map[string]bool{"node": true}
	}
	return unique(wanted, in.taken)
}

// addHandler adds a field to the inbox for a function or an interface that the node registers, and
// returns the field's name.
func (d *drafter) addHandler(name string, t types.Type) string {
	in := &d.inbox
	field := in.name("handler")
	in.fields = append(in.fields, field+" "+d.typeText(t))
	if s, ok := t.Underlying().(*types.Signature); ok {
		in.handlers = append(in.handlers, &handler{s, "$in." + field, name, registered})
	}
	for _, m := range d.methodsNamed(t, ".*") {
		in.handlers = append(in.handlers,
			&handler{signatureOf(m), "$in." + field + "." + m.Name(), m.Name(), registered})
	}
	return field
}

func (d *drafter) handlers() []*handler {
	all := append([]*handler(nil), d.inbox.handlers...)
	for _, m := range d.methodsNamed(d.node, ".*") {
		if !matches("(send|broadcast|call).*", m.Name()) {
			all = append(all, &handler{signatureOf(m), "$in.node." + m.Name(), m.Name(),
				privateMethod + pointsIf(m.Exported(), exportedMethod-privateMethod)})
		}
	}
	return all
}

var word = regexp.MustCompile(`\p{Lu}+\P{Lu}*|\P{Lu}+`)

func wordsOf(name string) []string { return word.FindAllString(name, -1) }

func (h *handler) score(s *sender) int {
	shared := 0
	for _, one := range wordsOf(s.name) {
		shared += pointsIf(matches(".*"+one+".*", h.name), 1)
	}
	handles := matches("(handle|on|receive|recv|deliver|step|process).*", h.name)
	return 100*h.rank + 10*shared + pointsIf(handles, 5) - len(wordsOf(h.name))
}

// handlerCall returns a function body that gives $request to the handler and fills $reply, or "" if
// the types do not fit.
func (d *drafter) handlerCall(s *sender, h *handler) string {
	request, answer := s.request.Type(), s.answer
	var arguments []string
	for _, p := range listOf(h.Params()) {
		switch t := p.Type(); {
		case isContext(t):
			arguments = append(arguments, d.background())
		case request != nil && isAlike(request, t):
			arguments, request = append(arguments, pointerAs(t, request, "$request")), nil
		case answer != nil && query.Is[*types.Pointer](t) && isAlike(t, answer):
			arguments, answer = append(arguments, "$reply"), nil
		default:
			return ""
		}
	}
	out := valueResults(h.Signature)
	call, mayFail := h.text+"("+commas(arguments)+")", len(out) < h.Results().Len()
	switch {
	case request != nil || len(out) != pointsIf(answer != nil, 1) ||
		answer != nil && !isAlike(out[0].Type(), answer):
		return ""
	case answer == nil && mayFail:
		return "return " + call
	case answer == nil:
		return call + "\nreturn nil"
	case mayFail:
		call = "$result, $err := " + call + "\nif $err != nil {\nreturn $err\n}"
	default:
		call = "$result := " + call
	}
	if query.Is[*types.Pointer](out[0].Type()) {
		return call + "\nif $result == nil {\nreturn sim.ErrLost\n}\n*$reply = *$result\nreturn nil"
	}
	return call + "\n*$reply = $result\nreturn nil"
}

// route drafts the inbox's method for a sender, and returns the name by which a peer calls it.
func (d *drafter) route(s *sender) string {
	name := strings.TrimPrefix(capital(s.name), "Send")
	if name == "" || name != capital(name) {
		name = "Message" + name
	}
	name = d.inbox.name(name)
	parameters := "$request " + d.typeText(s.request.Type())
	if s.answer != nil {
		parameters += ", $reply *" + d.typeText(query.Pointee(s.answer))
	}
	mark, body := "", unwritten("what gives this request to the node")
	if h := best(d.handlers(), func(h *handler) int {
		return pointsIf(d.handlerCall(s, h) != "", h.score(s))
	}); h != nil {
		mark, body = ofNetwork.untilTried("%s takes what %s sends", h.name, s.name)+"\n",
			d.handlerCall(s, h)
	}
	d.inbox.methods = append(d.inbox.methods,
		fmt.Sprintf("%sfunc ($in *$simInbox) %s(%s) error {\n%s\n}", mark, name, parameters, body))
	return "inbox." + name
}

func (d *drafter) finishInbox() {
	in := &d.inbox
	if !in.isUsed {
		return
	}
	for _, write := range in.pending {
		write()
	}
	first := []string{"$inbox := &$simInbox{}"}
	if in.methods != nil {
		first = append(first, `sim.RegisterName("inbox", $inbox)`)
	}
	if d.lines = append(first, d.lines...); in.callsByName {
		d.serve()
	}
	d.declare("// $simInbox gets the messages of the other nodes.\ntype $simInbox struct {\n%s\n}",
		statements("node *"+d.typeText(d.node), statements(in.fields...)))
	d.declarations = append(d.declarations, in.methods...)
}
