// This file guesses the value of a parameter or a setting from its name and type.
//
// Each function returns an expression, or "" if it has no guess. It may first add lines to the
// start function. The parameter who is the number of the node that the value describes, which is
// h.Me or the variable of a loop over the peers.

package draft

import (
	"fmt"
	"go/ast"
	"go/types"
	"strings"

	"scrutineer/loggers"
	"scrutineer/rewriter/query"
)

const (
	self       = "h.Me"
	ownIDNames = "me|self|(my|own|self|this|local|unique)?" +
		"(node|server|peer|member|raft)?_?(id|name)"
	addressNames = "(my|own|self|local|node|server|peer|raft|rpc|listen|bind|advertised?)?_?" +
		"(addr|address|endpoint|url)|listen|bind|conn(ecti.*)?str(ing)?"
	clusterNames = ".*(peer|other|member|cluster|nodes|servers|replicas|voters|neighbo).*|" +
		".*(ids|addrs|addresses|clients|boxes)|configuration|all"
	settingsNames = ".*(conf|opt|setting|param|info).*"
	defaultNames  = ".*default.*|new.*(config|options)"
	folderNames   = ".*(dir|directory|folder)|(data|storage|base)?_?path"
)

func (d *drafter) background() string { return d.standard("context") + ".Background()" }

func (d *drafter) converted(t types.Type, text string) string {
	if t == types.Typ[types.Int] || t == types.Typ[types.String] {
		return text
	}
	return d.typeText(t) + "(" + text + ")"
}

func (d *drafter) id(t types.Type, who string) string {
	if query.IsBasic(t, types.IsString) {
		return d.converted(t, "sim.Address("+who+")")
	}
	return d.converted(t, who+strings.Repeat("+1", d.firstID))
}

func (d *drafter) hostName(who string) string {
	return d.standard("fmt") + `.Sprint("n", ` + who + "+1)"
}

// number converts an id into the node's number.
func (d *drafter) number(t types.Type, text string) string {
	switch {
	case t == types.Typ[types.String]:
		return "sim.Number(" + text + ")"
	case query.IsBasic(t, types.IsString):
		return "sim.Number(string(" + text + "))"
	case t != types.Typ[types.Int]:
		text = "int(" + text + ")"
	}
	return text + strings.Repeat("-1", d.firstID)
}

// A draftedValue lets a type error be traced to the guess that has caused it.
type draftedValue struct {
	key, text string
	support   string // The value needs these lines and declarations.
}

func (d *drafter) value(name string, t types.Type, who string) string {
	if isContext(t) {
		return d.lifetime()
	} else if d.skipsArguments || d.making[t.String()] || isAlike(t, d.node) {
		return ""
	} else if d.lease != nil && types.Identical(t, d.lease) && !matches(".*(key|name)", name) {
		return "$lease"
	}
	d.making[t.String()] = true
	defer delete(d.making, t.String())
	return d.tracked(name+" "+t.String(), func() string { return d.valueByType(name, t, who) })
}

// tracked drafts a value, unless an earlier draft with it did not compile.
func (d *drafter) tracked(key string, write func() string) string {
	if d.skipsArguments || d.avoided[key] {
		return ""
	}
	lines, declarations := len(d.lines), len(d.declarations)
	text := write()
	if text != "" {
		d.values = append(d.values, draftedValue{key, text,
			commas(d.lines[lines:]) + commas(d.declarations[declarations:]) + text})
	}
	return text
}

func (d *drafter) valueByType(name string, t types.Type, who string) string {
	if saved := d.savedState(t); saved != "" {
		return saved
	} else if client := d.connection(t); client != "" {
		return client
	} else if !d.isOurs(t) {
		return d.foreignValue(name, t)
	} else if d.isTransport(name, t, who != self) {
		return d.transport(name, t, who)
	}
	switch u := t.Underlying().(type) {
	case *types.Basic:
		return d.basicValue(name, t, who)
	case *types.Chan:
		return d.channel(name, u)
	case *types.Slice, *types.Map:
		return d.cluster(name, t, who)
	case *types.Signature:
		if text := d.callback(name, u); text != "" {
			return "func" + text
		} else if (len(valueResults(u)) == 0 || matches("apply.*", typeNameOf(t))) &&
			!matches(storeNames+"|"+transportNames, name) {
			return "func" + d.header(u, nil) + " {" + d.returning(u) + "}"
		}
	case *types.Interface:
		if who == self {
			return d.implementation(name, t)
		}
	}
	if named, ok := query.Pointee(t).(*types.Named); ok && isRecord(t) && d.isVisible(named.Obj()) {
		return d.record(name, t, who)
	}
	return ""
}

func (d *drafter) foreignValue(name string, t types.Type) string {
	if isDuration(t) {
		return d.duration(name)
	}
	object := query.Pointee(t).(*types.Named).Obj()
	library := object.Pkg()
	if d.isOfOtherStore(object) && d.callsStore && query.Is[*types.Pointer](t) &&
		matches("db|client|conn|pool|collection|database|session", object.Name()) {
		return "new(" + d.nameText(object) + ")" // The draft has replaced the functions that use it.
	} else if types.IsInterface(t) && matches("clock|writer", object.Name()) {
		return d.readyMade(t)
	} else if library == nil || !loggers.Has(library.Path(), false) {
		return ""
	}
	for _, maker := range []string{"Default", "NewNop", "Nop", "Discard", "New", "NewNopLogger",
		"NewRegistry"} {
		f, ok := library.Scope().Lookup(maker).(*types.Func)
		if ok && len(neededParameters(f)) == 0 && signatureOf(f).Results().Len() == 1 &&
			types.AssignableTo(signatureOf(f).Results().At(0).Type(), t) {
			return d.nameText(f) + "()"
		}
	}
	if types.IsInterface(t) && matches("logger", object.Name()) && d.canImplement(t) {
		return d.idle(name, t, true)
	}
	return ""
}

func (d *drafter) basicValue(name string, t types.Type, who string) string {
	isText, isNumber := query.IsBasic(t, types.IsString), query.IsBasic(t, types.IsInteger)
	switch {
	case d.shares && isText && d.storeText(name) != "":
		return d.converted(t, d.storeText(name))
	case d.client != nil && isNumber && matches("(redis|etcd)?port", name):
		return d.storeAddress(name)
	case d.shares && isNumber && isIdentity(name):
		return d.converted(t, who+"+1")
	case d.shares && isNumber && matches(ttlNames+"|.*(interval|period|deadline|timeout).*", name):
		return fmt.Sprint(int64(d.usualLength(name) / unitOf(name)))
	case isPostgres(d.client) && isNumber && matches(sharedNames+"|id", name):
		return "1"
	case d.shares && matches(".*(password|user(name)?|db)", name):
		return d.zero(t)
	case d.shares:
		return ""
	case (isText || isNumber) && matches(ownIDNames, name), isText && matches(addressNames, name):
		d.knowsSelf = d.knowsSelf || who == self
		return d.id(t, who)
	case isText && matches(folderNames, name):
		return `"."`
	case isText && matches(".*(path|file|filename)", name):
		return fmt.Sprintf("%q", strings.ToLower(name))
	case !isNumber:
		return ""
	case matches("port", name):
		return d.converted(t, d.port(who))
	case matches("(my|self|node|server|cluster)?_?(index|idx)", name):
		return d.converted(t, who)
	case matches("n|(cluster.*)?size|(num|total)(nodes|servers)|(node|server)count|total", name):
		return d.converted(t, "h.N")
	case matches("quorum|majority", name):
		return d.converted(t, "h.N/2+1")
	}
	return ""
}

// listsSelf guesses whether a list with this name includes the node itself. A list named like
// "peers" does so only if a loop over it compares the elements with the node's own id.
func (d *drafter) listsSelf(name string) (has bool) {
	own := `\w+(\.\w+)*\.(` + ownIDNames + "|" + addressNames + ")"
	eachNode(d.outline, func(loop *ast.RangeStmt) {
		if matches(".*(peer|other).*", types.ExprString(loop.X)) {
			eachBelow(loop.Body, func(test *ast.IfStmt) {
				has = has || matches(`.*is(self|me)\(.*|[\w.]+ [!=]= `+own+`|`+own+` [!=]= [\w.]+`,
					types.ExprString(test.Cond))
			})
		}
	})
	return has || !matches(".*(peer|other|neighbo|client).*", name)
}

// cluster drafts a slice or a map with one element per node.
func (d *drafter) cluster(name string, t types.Type, who string) string {
	element := elementOf(t)
	table, isMap := t.Underlying().(*types.Map)
	if d.shares {
		if d.client != nil && t.String() == "[]string" &&
			matches(serverNames+"|addr.*|hosts|servers", name) {
			return fmt.Sprintf("[]string{%q}", d.storeAddress(name))
		}
		return ""
	} else if call := d.callByName(element); call != nil && !isMap &&
		query.Is[*types.Pointer](element) {
		return d.clientEndpoints(element, call)
	} else if who != self || isBytes(t) || isMap && !query.IsBasic(table.Key(), idKinds) ||
		!matches(clusterNames, name) {
		return ""
	}
	d.inbox.knowsPeers = true
	hasSelf := d.decide(whetherPeersHaveSelf, d.listsSelf(name))
	part, loop, mark := "id", "_, $i := range h.Peers", ofPeers.guess("%s lacks this node", name)
	if hasSelf {
		loop, mark = "$i := 0; $i < h.N; $i++", ofPeers.guess("%s has this node too", name)
	}
	if !isMap && query.Is[*types.Basic](element) {
		d.noteOnce(mark)
		mark = ""
	}
	switch plain := t.Underlying().String(); {
	case plain == "[]string" && hasSelf:
		return "h.Addresses()"
	case plain == "[]string":
		return "h.PeerAddresses()"
	case plain == "[]int" && !hasSelf && d.firstID == 0:
		return "h.Peers"
	case !query.IsBasic(element, idKinds):
		part = "peer"
	}
	all := d.fresh("cluster")
	d.addLine("%s := %s{}\nfor %s { %s", all, d.typeText(t), loop, mark)
	one := d.value(part, element, "$i")
	if one == "" {
		one = d.fillIn(element, "the value of "+part)
		d.addLine("_ = $i")
	}
	if isMap {
		d.addLine("%s[%s] = %s\n}", all, d.id(table.Key(), "$i"), one)
	} else {
		d.addLine("%s = append(%[1]s, %s)\n}", all, one)
	}
	return all
}

// pointerAs turns a value into a pointer or back, as the wanted type needs.
func pointerAs(wanted, given types.Type, text string) string {
	if query.Is[*types.Pointer](wanted) && !query.Is[*types.Pointer](given) {
		return "&" + text
	} else if !query.Is[*types.Pointer](wanted) && query.Is[*types.Pointer](given) &&
		isAlike(wanted, given) {
		return "*" + text
	}
	return text
}

func (d *drafter) record(name string, t types.Type, who string) string {
	named := query.Pointee(t).(*types.Named)
	if call := d.callByName(t); call != nil && query.Is[*types.Pointer](t) {
		return d.replacedCaller(t, call)
	} else if config := d.fromDefaults(t); config != "" {
		return config
	}
	isSettings := who != self || matches(settingsNames, typeNameOf(t))
	isClosed := firstOf(fieldsIn(t), (*types.Var).Exported) == nil
	if d.isListener(name, t) && !isClosed {
		isSettings = true
	} else if !isSettings || d.constructors(named) != nil && (who != self || isClosed) {
		if made := d.constructed(name, named, who); made != "" {
			return pointerAs(t, types.NewPointer(named), made)
		}
	}
	settings := d.settingsOf(t, who, func(slot) bool { return false })
	if settings == nil && !isSettings && fieldsIn(t) != nil {
		return ""
	}
	return pointerAs(t, named, d.literal(named, settings))
}

// A node would send or receive its messages through a channel with such a name.
const mailNames = "((in|out)(box|bound|coming|going|put)?_?(msgs?|messages)?|recv|receive|send|" +
	"[rt]x|mailbox|requests?|rpcs?|messages|msgs?)_?(c|ch|chan|channel|queue)?"

// channel drafts the other end of a channel that the node receives.
func (d *drafter) channel(name string, t *types.Chan) string {
	plain := "make(chan " + d.typeText(t.Elem())
	switch {
	case matches(".*(stop|done|quit|shutdown|close|cancel|exit).*", name):
		return plain + ")"
	case matches("(ready|start).*", name):
		ready := d.fresh("ready")
		d.addLine("%s := %s)\nclose(%[1]s) %[3]s", ready, plain,
			ofStart.untilTried("the node may begin at once"))
		return ready
	case !d.shares && matches(mailNames, name):
		return d.fillIn(t, "the channel "+name+", connected to the peers by sim.Send and sim.Register")
	case t.Dir() == types.RecvOnly || matches(clusterNames, name):
		return ""
	}
	// Without a buffer, the node might drop the events that it cannot send at once.
	events := d.fresh("events")
	d.addLine("%s := %s, 16)", events, plain)
	d.spawn(draining(events), "// The owner reads "+name+".")
	return events
}
