// An inspection walks the state to find timers and timestamps, and may change them afterwards.

package state

import "bytes"

var inspector = Dumper{isQuick: true} // Reusing one dumper keeps its buffers.

// Inspect walks the state, and returns what writers have passed to Report. The next inspection
// overwrites the list.
func Inspect() (findings []any, hasDeadTasks bool) {
	inspector.writeBack = func() {}
	inspector.wholeState(nil)
	return inspector.findings, inspector.hasDeadTasks
}

// IsInspection reports whether anybody reads what is passed to Report.
func (d *Dumper) IsInspection() bool { return d.writeBack != nil }

// Report adds a finding to the result of Inspect.
func (d *Dumper) Report(finding any) { d.findings = append(d.findings, finding) }

// WriteBack returns a function to call after a change to the value that is being inspected. If that
// value is a copy out of a map or an interface, the function stores it there.
func (d *Dumper) WriteBack() func() { return d.writeBack }

// LastKey returns the name of the field or variable that is being written, quoted for a message.
func (d *Dumper) LastKey() string {
	before := d.text[:bytes.LastIndex(d.text, []byte(`":`))]
	return "`" + string(before[bytes.LastIndexByte(before, '"')+1:]) + "`"
}
