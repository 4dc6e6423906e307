// Drafts an adapter from the types of a package. It goes by names and shapes, and leaves a
// sim.FillIn wherever it has no good guess.

package main

import (
	"fmt"
	"go/format"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"strings"
)

type drafter struct {
	*project
	scope   *types.Scope
	node    *types.Named
	imports map[string]bool
	lines   []string // of the start function
	disk    string
}

func matches(pattern, name string) bool {
	return regexp.MustCompile("(?i)^(" + pattern + ")$").MatchString(name)
}

func isBasic(t types.Type, kind types.BasicInfo) bool {
	basic, ok := t.Underlying().(*types.Basic)
	return ok && basic.Info()&kind != 0
}

func (d *drafter) typeText(t types.Type) string {
	return types.TypeString(t, func(other *types.Package) string {
		if other == d.root.types {
			return ""
		}
		// A relative import has to be written as the package's own files write it.
		path := other.Path()
		for written := range d.root.ImportMap {
			if d.resolve(d.root, written) == path {
				path = written
			}
		}
		d.imports[path] = true
		return other.Name()
	})
}

// field returns the first field of the node, embedded ones too, that fits.
func field(t types.Type, pattern string, kind types.BasicInfo) *types.Var {
	structure, _ := t.Underlying().(*types.Struct)
	for i := 0; structure != nil && i < structure.NumFields(); i++ {
		f := structure.Field(i)
		if matches(pattern, f.Name()) && isBasic(f.Type(), kind) {
			return f
		} else if !f.Embedded() {
			continue
		} else if inner := field(f.Type(), pattern, kind); inner != nil {
			return inner
		}
	}
	return nil
}

func method(t types.Type, fits func(string, *types.Signature) bool) *types.Func {
	methods := types.NewMethodSet(t)
	for i := 0; i < methods.Len(); i++ {
		if m := methods.At(i).Obj().(*types.Func); fits(m.Name(), m.Type().(*types.Signature)) {
			return m
		}
	}
	return nil
}

const (
	termNames = "(current|curr?)?_?(term|epoch)"
	roleNames = "(current|curr?|raft|server|node)?_?(role|state|status|identity|mode)"
	voteNames = "voted?_?for"
)

func (d *drafter) stateMethod(t types.Type) *types.Func {
	return method(types.NewPointer(t), func(name string, s *types.Signature) bool {
		return matches("(get)?state", name) && s.Params().Len() == 0 && s.Results().Len() == 2 &&
			isBasic(s.Results().At(0).Type(), types.IsInteger) &&
			isBasic(s.Results().At(1).Type(), types.IsBoolean)
	})
}

// constructor returns the function with the most parameters that returns this type, or the one with
// none.
func constructor(scope *types.Scope, t types.Type, hasParameters bool) (best *types.Func) {
	most := -1
	for _, name := range scope.Names() {
		f, ok := scope.Lookup(name).(*types.Func)
		if !ok {
			continue
		}
		s := f.Type().(*types.Signature)
		if s.Results().Len() > 0 && types.Identical(s.Results().At(0).Type(), t) &&
			s.Params().Len() > most && (hasParameters || s.Params().Len()+s.Results().Len() == 1) {
			best, most = f, s.Params().Len()
		}
	}
	return best
}

// The node is the struct that looks most like one.
func (d *drafter) findNode() {
	best := 0
	for _, name := range d.scope.Names() {
		_, isType := d.scope.Lookup(name).(*types.TypeName)
		t, ok := d.scope.Lookup(name).Type().(*types.Named)
		if !isType || !ok || !is[*types.Struct](t) || t.TypeParams() != nil {
			continue
		}
		score := 0
		for _, sign := range []bool{
			field(t, termNames, types.IsInteger) != nil, d.stateMethod(t) != nil,
			field(t, roleNames+"|(is)?leader|leads", ^types.IsUntyped) != nil, t.NumMethods() > 2,
			field(t, voteNames, ^types.IsUntyped) != nil} {
			if sign {
				score++
			}
		}
		if score > best && t.NumMethods() > 0 {
			d.node, best = t, score
		}
	}
}

func (d *drafter) fillIn(t types.Type, what string) string {
	return fmt.Sprintf("sim.FillIn[%s](%q)", d.typeText(t), what)
}

// callMethod returns a method like Client.Call of net/rpc; nil if the type has none.
func callMethod(t types.Type) *types.Func {
	return method(t, func(name string, s *types.Signature) bool {
		return name == "Call" && s.Params().Len() == 3 && s.Results().Len() == 1 &&
			types.IsInterface(s.Params().At(1).Type()) && is[*types.Pointer](t)
	})
}

func (d *drafter) ends(list *types.Slice, call *types.Func) string {
	end, result := d.typeText(list.Elem()), call.Type().(*types.Signature).Results().At(0).Type()
	answer := "sim.Call(peerOf[end], method, args, reply)"
	if isBasic(result, types.IsBoolean) {
		answer += " == nil"
	}
	d.lines = append(d.lines,
		fmt.Sprintf("ends, peerOf := make([]%s, h.N), map[%s]int{}", end, end),
		fmt.Sprintf("for i := range ends {\nends[i] = new(%s)\npeerOf[ends[i]] = i\n}", end[1:]),
		fmt.Sprintf("sim.Replace((%s).Call, func(end %s, method string, args, reply any) %v {",
			end, end, result),
		"return "+answer, "})")
	return "ends"
}

func (d *drafter) argument(parameter *types.Var) string {
	t, name := parameter.Type(), parameter.Name()
	isSelf := matches("me|self|(my|node|server)?_?(id|index|name|addr|address)", name)
	switch u := t.Underlying().(type) {
	case *types.Basic:
		if isSelf && t == types.Typ[types.Int] {
			return "h.Me"
		} else if isSelf && t == types.Typ[types.String] {
			return "sim.Address(h.Me)"
		}
	case *types.Chan:
		if u.Dir() == types.RecvOnly {
			return d.fillIn(t, "the argument "+name+", which the node waits for")
		}
		return fmt.Sprintf("make(chan %s, 100)", d.typeText(u.Elem()))
	case *types.Slice:
		isOfPeers := matches("(peer|other).*", name)
		if call := callMethod(u.Elem()); call != nil && !strings.Contains(t.String(), "net/rpc") {
			return d.ends(u, call)
		} else if isOfPeers && u.Elem() == types.Typ[types.Int] {
			return "h.Peers"
		} else if isOfPeers && u.Elem() == types.Typ[types.String] {
			return "h.PeerAddresses()"
		}
	case *types.Pointer:
		f := constructor(d.scope, t, false)
		if f != nil && matches(".*(persist|stor|disk).*", name) && d.disk == "" {
			d.disk = "disk"
			d.lines = append(d.lines, "disk := "+f.Name()+"()", "h.Load(disk)")
			return d.disk
		}
	}
	return d.fillIn(t, "the argument "+name)
}

func (d *drafter) makeNode() {
	pointer := types.NewPointer(d.node)
	f := constructor(d.scope, pointer, true)
	if f == nil {
		d.lines = append(d.lines, "node := "+d.fillIn(pointer, "node h.Me, whose peers are h.Peers"))
	} else {
		s := f.Type().(*types.Signature)
		var arguments []string
		for i := 0; i < s.Params().Len() && !(s.Variadic() && i == s.Params().Len()-1); i++ {
			arguments = append(arguments, d.argument(s.Params().At(i)))
		}
		d.lines = append(d.lines, fmt.Sprintf("node%s := %s(%s)",
			strings.Repeat(", _", s.Results().Len()-1), f.Name(), strings.Join(arguments, ", ")))
	}
	if method(pointer, func(name string, s *types.Signature) bool {
		return token.IsExported(name) && s.Params().Len() == 2 &&
			is[*types.Pointer](s.Params().At(1).Type())
	}) != nil {
		d.lines = append(d.lines, "sim.Register(node)")
	}
	if run := method(pointer, func(name string, s *types.Signature) bool {
		return matches("start|run|serve", name) && token.IsExported(name) &&
			s.Params().Len() == 0
	}); run != nil {
		d.lines = append(d.lines, "go node."+run.Name()+"()")
	}
}

func (d *drafter) role() string {
	if f := field(d.node, "(is)?leader|leads", types.IsBoolean); f != nil {
		return "sim.Role(node." + f.Name() + ")"
	}
	f := field(d.node, roleNames, types.IsInteger|types.IsString)
	for _, name := range d.scope.Names() {
		c, ok := d.scope.Lookup(name).(*types.Const)
		if !ok || f == nil || !matches("(role|state|status)?_?leader", name) {
			continue
		}
		if _, hasOwnType := c.Type().(*types.Named); hasOwnType && c.Type() == f.Type() {
			return "node." + f.Name()
		}
		return fmt.Sprintf("sim.Role(node.%s == %s)", f.Name(), name)
	}
	return "sim.Role(" + d.fillIn(types.Typ[types.Bool], "whether the node leads") + ")"
}

func (d *drafter) view() string {
	first, role, term := "", d.role(), d.fillIn(types.Typ[types.Int], "the node's term")
	if f := field(d.node, termNames, types.IsInteger); f != nil {
		term = "node." + f.Name()
	}
	if m := d.stateMethod(d.node); m != nil && strings.Contains(role+term, "FillIn") {
		first, role, term = "term, leads := node."+m.Name()+"()\n", "sim.Role(leads)", "term"
	}
	vote := ""
	if f := field(d.node, voteNames, types.IsInteger|types.IsString); f != nil {
		vote = `, "voted_for": node.` + f.Name()
	}
	return fmt.Sprintf(`%sreturn sim.Object{"role": %s, "term": %s%s}`, first, role, term, vote)
}

func draft(p *project) string {
	d := &drafter{project: p, scope: p.root.types.Scope(), imports: map[string]bool{simPath: true}}
	if d.findNode(); d.node == nil {
		fail("%s has no struct with methods and a term or a role; accepted: the package of the "+
			"election itself. docs/ordinary-go.md shows an adapter to write by hand", p.typed)
	}
	d.makeNode()
	members := "View: func() sim.Object {\n" + d.view() + "\n},\n"
	if d.disk != "" {
		members += "Disk: func() any { return disk },\n"
	} else {
		members += "// For crashes, add Disk: func() any, and read it back with h.Load above.\n"
	}
	var imports []string
	for _, path := range sortedKeys(d.imports) {
		imports = append(imports, fmt.Sprintf("%q", path))
	}
	clause := "import " + imports[0]
	if len(imports) > 1 {
		clause = "import (\n" + strings.Join(imports, "\n") + "\n)"
	}
	text := fmt.Sprintf("//go:build %s\n\npackage %s\n\n%s\n\nfunc scrutineer() {\n"+
		"sim.Main(%q, func(h sim.Host) sim.Node {\n%s\nreturn sim.Node{%s}\n})\n}\n", buildTag,
		p.root.Name, clause, filepath.Base(d.folder), strings.Join(d.lines, "\n"),
		strings.Replace(strings.TrimSuffix(members, ",\n"), "},\nDisk", "}, Disk", 1))
	return string(must(format.Source([]byte(text))))
}
