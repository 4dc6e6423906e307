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
	if query.IsBasic(t, types.IsString) || isBytes(t) {
		return d.converted(t, "sim.Address("+who+")")
	}
	return d.converted(t, who+strings.Repeat("+1", d.firstID))
}

func (d *drafter) hostName(who string) string {
	return d.standard("fmt") + `.Sprint("n", ` + who + "+1)"
}

// number converts an id, or a struct that describes a peer, into the node's number.
func (d *drafter) number(t types.Type, text string) string {
	if f := d.fieldNamed(t, ownIDNames+"|"+addressNames, idKinds); f != nil {
		t, text = f.Type(), text+"."+f.Name()
	}
	switch {
	case t == types.Typ[types.String]:
		return "sim.Number(" + text + ")"
	case query.IsBasic(t, types.IsString):
		return "sim.Number(string(" + text + "))"
	case !query.IsBasic(t, types.IsInteger):
		return ""
	case t != types.Typ[types.Int]:
		text = "int(" + text + ")"
	}
	return text + strings.Repeat("-1", d.firstID)
}

func (d *drafter) valueOrMark(name string, t types.Type, who string) string {
	if value := d.value(name, t, who); value != "" {
		return value
	}
	return d.fillIn(t, "the value of "+name)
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
	if known := d.variables[t.String()]; known != "" {
		return known
	} else if saved := d.savedState(t); saved != "" {
		return saved
	} else if client := d.connection(t); client != "" {
		return client
	} else if !d.isOurs(t) {
		return d.foreignValue(name, t)
	} else if d.isTransport(name, t, who != self) {
		return d.transport(name, t, who)
	} else if isBytes(t) && matches(ownIDNames, name) {
		return d.id(t, who)
	}
	switch u := t.Underlying().(type) {
	case *types.Basic:
		return d.basicValue(name, t, who)
	case *types.Chan:
		return d.channel(name, u, who)
	case *types.Slice, *types.Map:
		return d.cluster(name, t, who)
	case *types.Signature:
		if u.String() == "func() time.Time" {
			return d.standard("time") + ".Now"
		} else if text := d.callback(name, u); text != "" {
			return "func" + text
		} else if f := types.NewFunc(0, nil, name, u); d.shares && d.client == nil &&
			operationOf(name) != "" && u.Results().Len() > 0 {
			return "func" + d.leaseFunction(f, d.hostName(self), "")
		} else if (len(valueResults(u)) == 0 || matches("apply.*", typeNameOf(t))) &&
			!matches(storeNames+"|"+transportNames, name) {
			return "func" + d.header(u, nil) + " {" + d.idleBody(name, u) + "}"
		}
	case *types.Interface:
		if who != self {
			return d.dataObject(t, who, nil)
		}
		return d.implementation(name, t)
	}
	if named, ok := query.Pointee(t).(*types.Named); ok && isRecord(t) && d.isVisible(named.Obj()) {
		return d.record(name, t, who)
	}
	return ""
}

func (d *drafter) foreignValue(name string, t types.Type) string {
	switch t.String() {
	case "time.Duration":
		return d.duration(name)
	case "net.Listener":
		return d.listener()
	case "*net/http.Client":
		return "&" + d.typeText(query.Pointee(t)) + "{}"
	case "*math/rand.Rand":
		return fmt.Sprintf("%s.New(%[1]s.NewSource(%[1]s.Int63()))", d.standard("math/rand"))
	case "k8s.io/utils/clock.Clock":
		return d.use("k8s.io/utils/clock", "clock") + ".RealClock{}"
	case "*sync.WaitGroup":
		group := d.fresh("group")
		d.addLine("%s := new(%s)\n%[1]s.Add(1)", group, d.typeText(query.Pointee(t)))
		return group
	}
	object := query.Pointee(t).(*types.Named).Obj()
	library := object.Pkg()
	if d.isOfOtherStore(object) && d.callsStore && query.Is[*types.Pointer](t) &&
		matches("db|client|conn|pool|collection|database|session", object.Name()) {
		return "new(" + d.nameText(object) + ")" // The draft has replaced the functions that use it.
	} else if d.clientOf(object) != nil && matches(".*callbacks", object.Name()) {
		return d.record(name, t, self)
	} else if d.shares && d.client == nil && d.isLeaseStore(t) {
		return d.leaseStore(t, d.hostName(self))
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
	if matches(`.*/logrus\.Entry`, t.String()) {
		return fmt.Sprintf("%s.NewEntry(%[1]s.New())", d.qualifier(library))
	} else if types.IsInterface(t) && matches("logger", object.Name()) && d.canImplement(t) {
		return d.idle(name, t, true)
	}
	return ""
}

func (d *drafter) basicValue(name string, t types.Type, who string) string {
	isText, isNumber := query.IsBasic(t, types.IsString), query.IsBasic(t, types.IsInteger)
	switch {
	case d.shares && isText && matches("kube.?config.*|(kube)?context|master(url)?", name):
		return `""`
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
	case isText && matches(".*url", name) && matches(addressNames, name):
		return d.converted(t, `"http://"+sim.Address(`+who+")")
	case (isText || isNumber) && matches(ownIDNames, name), isText && matches(addressNames, name):
		d.knowsSelf = d.knowsSelf || who == self
		return d.id(t, who)
	case isText && matches("host(name)?", name):
		return d.converted(t, d.hostName(who))
	case isText && matches("(cluster|group).*(name|id)", name):
		return `"cluster"`
	case isText && matches(folderNames, name):
		return `"."`
	case isText && matches(".*(path|file|filename)", name):
		return fmt.Sprintf("%q", strings.ToLower(name))
	case isText && matches("port", name):
		return d.port(who, true)
	case !isNumber:
		return ""
	case matches("port", name):
		return d.converted(t, d.port(who, false))
	case matches("(my|self|node|server|cluster)?_?(index|idx)", name):
		return d.converted(t, who)
	case matches("n|(cluster.*)?size|(num|total)(nodes|servers)|(node|server)count|total", name):
		return d.converted(t, "h.N")
	case matches("quorum|majority", name):
		return d.converted(t, "h.N/2+1")
	case matches("(elect|heartbeat).*ticks?", name):
		return fmt.Sprint(milliseconds(name)/100 | 1)
	case matches(".*(timeout|interval)_?(min|max)?_?(ms|millis)?", name):
		return fmt.Sprint(milliseconds(name))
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
	// A core gets the whole cluster if it can also change that.
	has = has || d.methodsNamed(d.node, "applyconf.*change") != nil
	return d.decide(whetherPeersHaveSelf, has || !matches(".*(peer|other|neighbo|client).*", name))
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
		!matches(clusterNames, name) && !query.Is[*types.Chan](element) {
		return ""
	}
	d.inbox.knowsPeers = true
	// A slice of channels must include this node, since only the index identifies a channel's owner.
	hasSelf := d.listsSelf(name) || !isMap && query.Is[*types.Chan](element)
	part, loop, mark := "id", "_, $i := range h.Peers", ofPeers.guess("%s lacks this node", name)
	if hasSelf {
		loop, mark = "$i := 0; $i < h.N; $i++", ofPeers.guess("%s has this node too", name)
	}
	if !isMap && query.Is[*types.Basic](element) {
		d.noteOnce(mark)
		mark = ""
	}
	switch plain := t.Underlying().String(); {
	case matches(".*urls", name):
		part = "url"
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
	if one := d.valueOrMark(part, element, "$i"); isMap {
		d.addLine("%s[%s] = %s\n}", all, d.id(table.Key(), "$i"), one)
	} else {
		d.addLine("%s = append(%[1]s, %s)\n}", all, one)
	}
	if query.Is[*types.Chan](element) && hasSelf && isMap {
		d.ownChannelAmong(all+"["+d.id(table.Key(), self)+"]", element)
	} else if query.Is[*types.Chan](element) && hasSelf {
		d.ownChannelAmong(all+"[h.Me]", element)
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
	if d.isLeaseStore(t) && d.client == nil || d.isListener(name, t) && !isClosed {
		isSettings = true
	} else if d.client != nil && (!isClosed || named.Obj().Pkg() == d.Root.Types) &&
		d.divide(&d.subject, d.constructors(named)...).isStuck {
		isSettings = true // Its constructor cannot run, so the draft sets the fields.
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

// dataObject implements an interface that only has getters, such as a message or a peer. The map
// gives the expressions for some of them.
func (d *drafter) dataObject(t types.Type, who string, given map[*types.Var]string) string {
	if !types.IsInterface(t) || isAny(t) || !d.isOurs(t) || !d.canImplement(t) ||
		firstOf(methodsIn(t), func(m *types.Func) bool {
			return signatureOf(m).Params().Len() > 0 || len(valueResults(signatureOf(m))) != 1
		}) != nil {
		return ""
	}
	name, fields, methods, values := d.newType(t, "data"), "", "", ""
	for _, m := range methodsIn(t) {
		s, field := signatureOf(m), "The"+capital(m.Name())
		kind := s.Results().At(0).Type()
		value := d.fillIn(kind, "what "+m.Name()+" returns")
		if matches("(get)?("+ownIDNames+"|"+addressNames+"|"+originNames+")", m.Name()) &&
			(query.IsBasic(kind, idKinds) || isBytes(kind)) {
			value = d.id(kind, who)
		}
		for p, text := range given {
			if matches("(get)?"+p.Name(), m.Name()) && types.Identical(p.Type(), kind) {
				value = text
			}
		}
		fields, values = fields+field+" "+d.typeText(kind)+"\n", values+field+": "+value+",\n"
		methods += fmt.Sprintf("\nfunc ($t %s) %s%s { %s }", name, m.Name(), d.header(s, nil),
			d.returning(s, "$t."+field))
	}
	d.declare("type %s struct {\n%s}\n%s", name, fields, methods)
	return name + "{\n" + values + "}"
}
