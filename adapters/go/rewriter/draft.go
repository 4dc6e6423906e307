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

func (d *drafter) typeText(t types.Type) string { return types.TypeString(t, d.qualifier) }

func (d *drafter) qualifier(other *types.Package) string {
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

// hasServer says whether the nodes talk HTTP or gRPC. HTTP beside net/rpc mostly carries that.
func (d *drafter) hasServer() bool {
	imported := map[string]bool{}
	for _, one := range d.packages {
		for _, path := range one.Imports {
			imported[withoutVendor(path)] = true
		}
	}
	return imported[grpcPath] || imported["net/http"] && !imported["net/rpc"]
}

// runMain lets the program wire its own server, and catches the node at its constructor.
func (d *drafter) runMain() {
	pointer := types.NewPointer(d.node)
	d.lines = append(d.lines, "var node "+d.typeText(pointer))
	if f := constructor(d.scope, pointer, true); f == nil || !d.isVisible(f) {
		d.lines = append(d.lines, "node = "+d.fillIn(pointer, "the node that main makes"))
	} else {
		parameters, arguments, results := signatureText(f.Type().(*types.Signature), d.qualifier)
		values := "node"
		for i := range results[1:] {
			values += fmt.Sprint(", result", i+1)
			results[i+1] = fmt.Sprint("result", i+1, " ", results[i+1])
		}
		d.lines = append(d.lines, fmt.Sprintf("sim.Replace(%s, func(%s) (_ %s) {\n%s = %[1]s(%[5]s)\n"+
			"return %[4]s\n})", d.nameText(f), parameters, strings.Join(results, ", "), values,
			arguments))
	}
	d.imports["os"] = true
	d.lines = append(d.lines, "os.Args = sim.FillIn[[]string](\"the command line of a node at "+
		"sim.Address(h.Me), with h.PeerAddresses()\")", "go main()")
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
	if d.hasServer() {
		d.lines = append(d.lines,
			`go sim.FillIn[func()]("what serves the node at sim.Address(h.Me)")()`)
	} else if method(pointer, func(name string, s *types.Signature) bool {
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

func draft(p *project) string {
	d := &drafter{project: p, scope: p.root.types.Scope(), imports: map[string]bool{simPath: true}}
	runsMain := p.root.Name == "main" && d.hasServer()
	best := d.findNode(d.scope, 0)
	for _, one := range p.packages {
		if runsMain {
			best = d.findNode(one.types.Scope(), best)
		}
	}
	if d.node == nil {
		fail("%s has no struct with methods and a term or a role; accepted: the package of the "+
			"election itself. docs/ordinary-go.md shows an adapter to write by hand", p.typed)
	}
	if runsMain {
		d.runMain()
	} else {
		d.makeNode()
	}
	members := "View: func() sim.Object {\n" + d.view() + "\n},\n"
	if d.disk != "" {
		members += "Disk: func() any { return disk },\n"
	} else {
		members += "// Files survive a crash. For another store, add Disk, and read it with h.Load.\n"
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
