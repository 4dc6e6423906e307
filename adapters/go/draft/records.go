// This file drafts a store that only keeps a record, as Kubernetes does. The election itself
// decides from that record whether the lease has ended.

package draft

import (
	"fmt"
	"go/types"

	"scrutineer/rewriter/query"
)

// These methods can make the first record.
const recordWriters = "(create|write|put|compareand).*"

// recordOf finds a struct that names the holder of a lease.
func recordOf(all []*types.Var) *types.Var {
	return firstOf(all, func(v *types.Var) bool {
		return matches(".*(lease|lock|leader|record|entry).*", typeNameOf(v.Type())) &&
			firstOf(fieldsIn(v.Type()), func(f *types.Var) bool {
				return f.Exported() && matches("(holder|leader).*", f.Name())
			}) != nil
	})
}

// recordMethod drafts Get, Create or Update, and returns "" for any other method. The variable
// $seen has the record that the node has last read or written.
func (d *drafter) recordMethod(m *types.Func) string {
	s := signatureOf(m)
	names, out, body := d.parameterNames(s), valueResults(s), ""
	ctx, json := d.operandsOf(s, names)["CTX"], d.standard("encoding/json")
	written, read := recordOf(neededParameters(m)), recordOf(out)
	var zeros, values []string
	for _, r := range out {
		value := d.fillIn(r.Type(), "what "+m.Name()+" returns")
		if r == read && written == nil {
			value = pointerAs(r.Type(), query.Pointee(r.Type()), "$stored")
		} else if isBytes(r.Type()) {
			value = "[]byte($seen)"
		} else if written != nil && matches(".*(token|version|revision)", typeNameOf(r.Type())) {
			value = d.zero(r.Type()) // $seen does its job.
		}
		zeros, values = append(zeros, d.zero(r.Type())), append(values, value)
	}
	unless := func(test, refusal string) string {
		return fmt.Sprintf("if $err == nil && %s {\n$err = %s\n}\nif $err != nil {\nreturn %s\n}", test,
			refusal, commas(append(zeros, "$err")))
	}
	switch old := "$seen"; {
	case len(out) == s.Results().Len():
		return ""
	case written != nil && matches(recordWriters+"|update.*", m.Name()):
		if matches("create.*", m.Name()) {
			old = `""`
		}
		body = fmt.Sprintf("$text, _ := %s.Marshal(%s)\n"+
			"$ok, $err := $store.CompareAndSet(%s, \"leader\", %s, string($text), 0)\n%s\n"+
			"$seen = string($text)", json, names[written], ctx, old, unless("!$ok", d.refusalOf(taking)))
	case read != nil && written == nil &&
		matches(readerNames+"(current)?(lease|lock|record|entry)?", m.Name()):
		absent := unless(`$text == ""`, d.refusalOf(reading))
		if !hasMethod(query.ReceiverOf(m), "create.*") && d.ownError(missingNames) == "" {
			absent = fmt.Sprintf("if $err != nil || $text == \"\" { %s\nreturn %s\n}",
				ofStore.guess("an absent record reads as an empty one"), commas(append(values, "$err")))
		}
		body = fmt.Sprintf("var $stored %s\n$text, $err := $store.Get(%s, \"leader\")\n%s\n"+
			"$seen, $err = $text, %s.Unmarshal([]byte($text), &$stored)",
			d.typeText(query.Pointee(read.Type())), ctx, absent, json)
	default:
		return ""
	}
	d.callsStore = true
	return d.header(s, names) + " {\n" + body + "\nreturn " + commas(append(values, "$err")) + "\n}"
}
