// This file gives the nodes the addresses that their code expects.

package draft

import (
	"go/ast"
	"strings"
)

// setAddresses is for peers whose code lists the addresses of the cluster.
func (d *drafter) setAddresses() {
	var found []string
	see := func(list *ast.CompositeLit) {
		var all []string
		eachBelow(list, func(text *ast.BasicLit) {
			if matches(`"(http://)?[\w.-]+:\d+"`, text.Value) {
				all = append(all, strings.Replace(text.Value, "http://", "", 1))
			}
		})
		if len(all) > 2 && len(all) == len(list.Elts) && !isRecord(d.Info.TypeOf(list)) {
			found = all
		}
	}
	if eachNode(d.outline, see); found != nil && !d.shares {
		d.note(ofPeers.guess("the code's own list has %d nodes; check it with --servers %[1]d",
			len(found)))
		d.addLine("sim.SetAddresses(func($i int) string {\nreturn []string{%s}[$i]\n})", commas(found))
		d.isListed = true
	}
}

// port returns an expression for the number of a node's port.
func (d *drafter) port(who string) string {
	if d.isListed {
		return "sim.TCPAddress(" + who + ").Port"
	}
	return "7000"
}
