// This file drafts the components that a node's constructor takes. Stores become the adapter's
// Disk.

package draft

import (
	"fmt"
	"go/types"
	"strings"

	"scrutineer/rewriter/query"
)

const (
	storeNames = ".*(persist|stor|disk|durable|stable|save).*|wal|db"
	idleNames  = ".*(fsm|machine|handler|observer|listener|callback|hook|logger|metric|config|" +
		"applier|delegate|notif|recorder|tracer).*|app|application"
	writerNames = "(save|set|store|write|put|persist)"
	readerNames = "(load|get|read|restore)?"
)

// header returns the text of a function's parameters and results. A parameter without an entry in
// names is blank.
func (d *drafter) header(s *types.Signature, names map[*types.Var]string) string {
	var parameters, results []string
	for i, p := range listOf(s.Params()) {
		name, kind := names[p], d.typeText(p.Type())
		if s.Variadic() && i == s.Params().Len()-1 {
			kind = "..." + kind[len("[]"):]
		}
		if name == "" && len(names) > 0 {
			name = "_"
		}
		parameters = append(parameters, name+" "+kind)
	}
	for _, r := range listOf(s.Results()) {
		results = append(results, d.typeText(r.Type()))
	}
	return "(" + commas(parameters) + ") (" + commas(results) + ")"
}

func (d *drafter) zero(t types.Type) string {
	switch {
	case query.IsBasic(t, types.IsBoolean):
		return "false"
	case query.IsBasic(t, types.IsString):
		return `""`
	case query.IsBasic(t, types.IsNumeric):
		return "0"
	case query.Is[*types.Struct](t) || query.Is[*types.Array](t):
		return d.typeText(t) + "{}"
	}
	return "nil"
}

// returning drafts a return statement with these values, and with zeros for the remaining results.
func (d *drafter) returning(s *types.Signature, values ...string) string {
	for _, r := range listOf(s.Results())[len(values):] {
		values = append(values, d.zero(r.Type()))
	}
	if values == nil {
		return ""
	}
	return "return " + commas(values)
}

func statements(all ...string) string {
	return strings.TrimSpace(strings.ReplaceAll(strings.Join(all, "\n"), "\n\n", "\n"))
}

func (d *drafter) newType(t types.Type, otherwise string) string {
	if name := typeNameOf(t); name != "" {
		otherwise = name
	}
	return d.fresh("sim" + capital(otherwise))
}

func (d *drafter) canImplement(t types.Type) bool {
	return firstOf(methodsIn(t), func(m *types.Func) bool { return !d.isVisible(m) }) == nil
}

func (d *drafter) implementation(name string, t types.Type) string {
	both, isShared := name+" "+typeNameOf(t), d.shares && d.isLeaseStore(t)
	switch {
	case isAny(t):
		return "nil"
	case isShared && d.client == nil:
		return d.leaseStore(t, d.hostName(self))
	case !isShared && d.canImplement(t) && !matches(storeNames, both) &&
		(matches(idleNames, name) || matches(idleNames, typeNameOf(t)) || d.isListener(name, t)):
		return d.idle(name, t, true)
	}
	// A copy of a lock or a lease at each node would let them all lead.
	isShared = isShared || d.shares && matches(storeNames, both) ||
		d.client != nil && hasMethod(t, backEndNames) ||
		d.methodsNamed(t, ".*(acquire|ifabsent|compareand|setnx|trylock|lease).*") != nil
	if ready := d.readyMade(t); ready != "" && !isShared && !matches(storeNames, both) {
		return ready
	}
	own := best(d.structs(), func(one *types.Named) int {
		if one == d.node || !types.AssignableTo(types.NewPointer(one), t) ||
			matches(fakeNames, typeNameOf(one)) || // A mock does nothing unless a test drives it.
			isShared && !d.usesClient(d.reachOf(methodsIn(one)...)) {
			return 0
		}
		return d.fitnessAsPart(one)
	})
	if own != nil {
		return d.constructed(both, own, self)
	} else if !isShared && matches(storeNames, both) && d.canImplement(t) {
		d.madeUp = append(d.madeUp, t)
		return d.ownStore(t)
	}
	return ""
}

// readyMade finds a global such as clock.System, or a call such as clockwork.NewRealClock(), in the
// package of an interface.
func (d *drafter) readyMade(t types.Type) string {
	named, ok := t.(*types.Named)
	if !ok || named.Obj().Pkg() == nil {
		return ""
	}
	scope := named.Obj().Pkg().Scope()
	for _, name := range scope.Names() {
		x := scope.Lookup(name)
		if !d.isVisible(x) || !matches("(new)?(system|real|wall|default|discard).*", name) &&
			!matches("new(clock)? clock", name+" "+typeNameOf(t)) {
			continue
		}
		switch x.(type) {
		case *types.Var:
			if types.AssignableTo(x.Type(), t) {
				return d.nameText(x)
			}
		case *types.Func:
			if out := signatureOf(x).Results(); len(neededParameters(x)) == 0 && out.Len() == 1 &&
				types.AssignableTo(out.At(0).Type(), t) {
				return d.nameText(x) + "()"
			}
		}
	}
	return ""
}

// fitnessAsPart scores a struct as the implementation of an interface. A store on files is probably
// the one used in production, so it wins if its constructor needs at most a path.
func (d *drafter) fitnessAsPart(t *types.Named) int {
	makers, name := d.constructors(t), typeNameOf(t)
	isSimple := firstOf(makers, func(f *types.Func) bool { return len(neededParameters(f)) < 2 })
	return pointsIf(makers != nil, 99-len(name)+pointsIf(matches(".*(mem|map|static).*", name), 100)+
		pointsIf(isSimple != nil && d.usesFiles(t), 200))
}

func (d *drafter) usesFiles(t *types.Named) bool {
	return d.reachOf(append(methodsIn(t), d.constructors(t)...)...).calls(
		`(os|io/ioutil)\.(Create.*|OpenFile|WriteFile|TempFile)`)
}

// constructed drafts a call of the struct's simplest constructor. It returns the variable that
// points to the result, or "" if it finds no way to make one.
func (d *drafter) constructed(name string, t *types.Named, who string) string {
	f := best(d.constructors(t), func(f *types.Func) int {
		return pointsIf(matches("(new|make|open|create).*", f.Name()), 99-len(neededParameters(f)))
	})
	isDisk := (matches(storeNames, name+" "+typeNameOf(t)) || matches(".*log", typeNameOf(t))) &&
		!d.usesFiles(t) && who == self && !d.shares
	if f == nil {
		return ""
	} else if d.usesClient(d.reachOf(methodsIn(t)...)) {
		for _, m := range append(methodsIn(t), f) {
			d.include(m)
		}
	}
	variable := ""
	if isDisk {
		variable = d.newDisk()
	} else {
		variable = d.fresh("part")
	}
	d.construct(variable, t, f, d.arguments(f, who))
	return variable
}

// newDisk returns the variable for a store that survives a crash. A node has only one.
func (d *drafter) newDisk() string {
	if d.disk != "" {
		d.addLine("sim.FillIn[func()](%q)()", "a struct with all stores, for h.Load and Disk")
	}
	d.disk = d.fresh("disk")
	return d.disk
}

// findSavedState looks for two parameters such as (saved State, save func(State)).
func (d *drafter) findSavedState(parameters []*types.Var) {
	for _, state := range parameters {
		saver := firstOf(parameters, func(p *types.Var) bool {
			return matches(storeNames, p.Name()) && saves(p.Type(), state.Type())
		})
		if saver != nil && query.Is[*types.Struct](state.Type()) && !d.skipsArguments {
			d.saved = state.Type()
			d.addLine("%s := new(%s)", d.newDisk(), d.typeText(d.saved))
		}
	}
}

func saves(t, state types.Type) bool {
	s, ok := t.Underlying().(*types.Signature)
	return ok && s.Params().Len() == 1 && types.Identical(s.Params().At(0).Type(), state)
}

// copied wraps an expression in sim.Copy unless its type is flat. Otherwise a shared slice or
// pointer would let later changes in memory reach the disk.
func (d *drafter) copied(t types.Type, text string) string {
	isFlat := query.Is[*types.Basic](t) || query.Is[*types.Struct](t) &&
		firstOf(fieldsIn(t), func(f *types.Var) bool {
			return !query.Is[*types.Basic](f.Type())
		}) == nil
	if isFlat {
		return text
	}
	return "sim.Copy(" + text + ")"
}

func (d *drafter) savedState(t types.Type) string {
	if d.saved != nil && types.Identical(t, d.saved) {
		return d.copied(t, "*"+d.disk)
	} else if d.saved == nil || !saves(t, d.saved) {
		return ""
	}
	s := t.Underlying().(*types.Signature)
	return fmt.Sprintf("func%s { *%s = %s; sim.CrashPoint(); %s }",
		d.header(s, map[*types.Var]string{s.Params().At(0): "$state"}), d.disk,
		d.copied(d.saved, "$state"), d.returning(s))
}

// A draftedStore implements an interface whose methods come in pairs, such as Save and Load.
type draftedStore struct {
	fields, initial []string
	methods         map[*types.Func]string // Each method maps to the text that follows its name.
	taken           map[string]bool
}

// pair drafts both methods if the reader returns what the writer takes.
func (d *drafter) pair(store *draftedStore, writer, reader *types.Func) {
	in, out := neededParameters(writer), valueResults(signatureOf(reader))
	if len(neededParameters(reader)) > 0 || len(in) == 0 || len(out) != len(in) {
		return
	}
	for i, one := range out {
		if !types.Identical(one.Type(), in[i].Type()) {
			return
		}
	}
	var writes, reads []string
	names := map[*types.Var]string{}
	for i, one := range in {
		t, field := one.Type(), unique("saved"+capital(nameOr(one, "value")), store.taken)
		names[one] = fmt.Sprint("$value", i+1)
		store.fields = append(store.fields, field+" "+d.typeText(t))
		// A zero would say that a new node has voted for n1.
		if matches("saved"+voteNames, field) && query.IsBasic(t, types.IsInteger) && d.firstID == 0 {
			store.initial = append(store.initial, field+": -1")
		}
		writes = append(writes, "$t."+field+" = "+d.copied(t, names[one]))
		reads = append(reads, d.copied(t, "$t."+field))
	}
	store.methods[writer] = d.header(signatureOf(writer), names) + " {\n" +
		statements(append(writes, "sim.CrashPoint()", d.returning(signatureOf(writer)))...) + "\n}"
	store.methods[reader] = d.header(signatureOf(reader), names) + " {" +
		d.returning(signatureOf(reader), reads...) + "}"
}

func nameOr(v *types.Var, otherwise string) string {
	if v.Name() == "" || v.Name()[0] == '_' {
		return otherwise
	}
	return v.Name()
}

func (d *drafter) ownStore(t types.Type) string {
	store := &draftedStore{methods: map[*types.Func]string{}, taken: map[string]bool{}}
	for _, writer := range d.methodsNamed(t, writerNames+".*") {
		subject := strings.Join(wordsOf(writer.Name())[1:], "")
		for _, reader := range d.methodsNamed(t, readerNames+subject) {
			if store.methods[writer] == "" && store.methods[reader] == "" {
				d.pair(store, writer, reader)
			}
		}
	}
	name, variable := d.newType(t, "store"), d.newDisk()
	d.declare("%s\ntype %s struct {\n%s\n}",
		ofDisk.guess("each write is whole and synced, and a read before the first write is no error"),
		name,
		statements(store.fields...))
	for _, m := range d.withOptionalMethods(t) {
		text := store.methods[m]
		if text == "" {
			text = d.unwrittenMethod(m)
		}
		d.declare("func ($t *%s) %s%s", name, m.Name(), text)
	}
	d.addLine("%s := &%s{%s}", variable, name, commas(store.initial))
	return variable
}

// parameterNames keeps the user's names, unless they would hide one that the draft needs.
func (d *drafter) parameterNames(s *types.Signature) map[*types.Var]string {
	names, taken := map[*types.Var]string{}, map[string]bool{}
	for _, name := range strings.Fields("t h sim store node leads ok err held seen text " +
		"stored result time fmt") {
		taken[name] = true
	}
	for _, p := range listOf(s.Params()) {
		names[p] = unique(nameOr(p, "value"), taken)
	}
	return names
}

// forwarded returns the arguments that pass all parameters on.
func forwarded(s *types.Signature, names map[*types.Var]string) string {
	var all []string
	for _, p := range listOf(s.Params()) {
		all = append(all, names[p])
	}
	return commas(all) + strings.Repeat("...", pointsIf(s.Variadic(), 1))
}

// unwrittenMethod drafts a method whose body the user must write.
func (d *drafter) unwrittenMethod(m types.Object) string {
	s := signatureOf(m)
	return d.header(s, d.parameterNames(s)) + " {\n" + unwritten("the body of "+m.Name()) + "\n}"
}

func (d *drafter) loadDisk() {
	if d.disk != "" {
		d.addLine("h.Load(%s)", d.disk)
	}
}

func (d *drafter) diskMember() string {
	if d.disk == "" && !d.hasTerms() {
		return ""
	} else if d.disk == "" {
		return ofDisk.guess("only files survive a crash. For another store, add Disk and h.Load") + "\n"
	}
	return fmt.Sprintf("Disk: func() any { return %s }, %s\n", d.disk,
		ofDisk.guess("this store survives a crash"))
}
