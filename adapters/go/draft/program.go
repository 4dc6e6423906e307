// This file drafts the start of a node that main, or another function, makes and runs.

package draft

import (
	"fmt"
	"go/types"
	"strings"

	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/query"
)

// hasServer reports whether the nodes talk HTTP or gRPC. If the code also imports net/rpc, HTTP
// usually just carries those calls, and does not count.
func (d *drafter) hasServer() bool {
	imported := map[string]bool{}
	for _, one := range d.Packages {
		for _, path := range one.Imports {
			imported[importpath.WithoutVendor(path)] = true
		}
	}
	return imported[importpath.GRPC] || imported["net/http"] && !imported["net/rpc"]
}

// runsMain prefers main if that sets up the server or the store, since it has the real settings.
func (d *drafter) runsMain() bool {
	if d.main() == nil || d.entry != nil {
		return d.entry != nil && d.entry == d.main()
	}
	code := d.reachOf(d.main())
	return code[d.node.Obj()] &&
		(d.client != nil || !d.shares && code.calls(listening) || d.hasServer()) &&
		d.decide(whetherMainRuns, d.hasServer() && !d.shares ||
			d.client != nil && !d.divide(&d.subject, d.main()).isStuck)
}

// replace drafts a call of sim.Replace. The text has the parameters and the body; $t is the
// receiver.
func (d *drafter) replace(f *types.Func, text string) {
	d.wrapped[f] = true
	if receiver := query.ReceiverOf(f); receiver != nil {
		d.addLine("sim.Replace((%s).%s, func($t %[1]s, %[3]s)", d.typeText(receiver), f.Name(),
			text[1:])
	} else {
		d.addLine("sim.Replace(%s, func%s)", d.nameText(f), text)
	}
}

// wrap lets some statements run before each call of a method.
func (d *drafter) wrap(f *types.Func, first string) {
	s, call := signatureOf(f), "$t."+f.Name()
	if s.Results().Len() > 0 {
		call = "return " + call
	}
	names := d.parameterNames(s)
	if call += "(" + forwarded(s, names) + ")"; d.replaced[f] {
		call = statements(replacedWork, d.idleWork(f, names))
	}
	d.replace(f, fmt.Sprintf("%s {\n%s\n%s\n}", d.header(s, names), first, call))
}

// catchNode gets hold of the node that the user's code makes. It wraps the constructor, or else the
// method that runs most of the node.
func (d *drafter) catchNode(entry *types.Func) {
	if !d.hasTerms() && !strings.Contains(d.role(), "$node") {
		return
	}
	pointer, reached := types.NewPointer(d.node), d.reachOf(entry)
	d.isCaught = true
	d.addLine("var $node %s", d.typeText(pointer))
	f := best(d.constructors(d.node), func(f *types.Func) int {
		return pointsIf(reached[f] && types.Identical(signatureOf(f).Results().At(0).Type(), pointer),
			1+pointsIf(f.Pkg() == d.node.Obj().Pkg(), 1))
	})
	m := best(d.methodsNamed(d.node, ".*"), func(m *types.Func) int {
		return pointsIf(reached[m] && types.Identical(query.ReceiverOf(m), pointer),
			len(d.reachOf(m))+pointsIf(d.blocks(m), 1000))
	})
	switch {
	case d.skipsArguments || f == nil && m == nil:
		d.addLine("$node = %s", d.fillIn(pointer, "the node that "+entry.Name()+" makes"))
	case f == nil:
		d.wrap(m, "$node = $t")
	default:
		d.catchResult(f)
	}
}

// catchResult wraps a constructor, so that $node gets what it makes.
func (d *drafter) catchResult(f *types.Func) {
	s, values := signatureOf(f), "$result"
	for i := 1; i < s.Results().Len(); i++ {
		values += fmt.Sprint(", $result", i+1)
	}
	names := d.parameterNames(s)
	d.replace(f, fmt.Sprintf("%s {\n%s := %s(%s)\n$node = $result\nreturn %[2]s\n}",
		d.header(s, names), values, d.nameText(f), forwarded(s, names)))
}

func (d *drafter) runFunction() {
	d.setEnvironment()
	if d.shares {
		d.runClient(nil)
	} else {
		d.run([]*types.Func{d.entry})
	}
	start := d.lines // The callbacks in these lines decide whether the view needs the node.
	d.lines = nil
	d.catchNode(d.entry)
	d.lines = append(d.lines, start...)
	d.loadDisk()
	d.finishInbox()
}

func (d *drafter) runMain() {
	d.called[d.main()] = true
	d.include(d.main())
	d.catchNode(d.main())
	d.setFlags(d.setEnvironment())
	d.addLine("go main()")
}
