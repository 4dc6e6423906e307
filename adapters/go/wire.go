// The wire between Scrutineer and a node program: one JSON object a line, each way.
// Call Serve from main. Nothing in this part needs to change for another election.
// The loop of requests and Dump share this file, because a program copies it as one piece.

package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"reflect"
	"runtime"
	"runtime/debug"
	"sort"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"
	"unsafe"
)

// Object is a JSON object.
type Object = map[string]any

// Program describes a node program. It needs only Name and Start.
type Program struct {
	Name     string              `json:"name"`
	Sentence string              `json:"sentence,omitempty"` // what is checked
	Settings map[string]Setting  `json:"settings,omitempty"` // for --set NAME=VALUE
	Usual    Object              `json:"usual,omitempty"`    // defaults for Scrutineer's settings
	Assumes  []string            `json:"assumes,omitempty"`  // what is left out: "no send fails"
	Hides    []string            `json:"hides,omitempty"`    // body members that traces omit
	Start    func(*Host) Adapter `json:"-"`                  // makes a node from the host's disk

	// CrashAtWrites lets a crash come just before each Store that follows a Send or another Store
	// in its step. Set it unless the adapter calls Store later than the real code writes.
	CrashAtWrites bool `json:"-"`
}

// Setting is a flag, a whole number or a word, as its default is.
type Setting struct {
	Default  any      `json:"default"`
	Min      any      `json:"min,omitempty"`
	Max      any      `json:"max,omitempty"`
	Choices  []string `json:"choices,omitempty"`
	Sentence string   `json:"sentence,omitempty"`
}

// Adapter is one running node. If it also has a method Stop(), the next start calls that first.
type Adapter interface {
	Input(name string)             // one of the last report's Inputs happens
	Deliver(src string, body Body) // a message arrives
	Report() Report                // must not change the node, since replays skip it
}

// Report is what a node says of itself after a step.
type Report struct {
	State  any      `json:"state,omitempty"`  // tells this state from all others; nil: its history
	View   Object   `json:"view,omitempty"`   // what properties and traces see
	Inputs []string `json:"inputs,omitempty"` // what can happen now without a message
}

// Body is a message as JSON. Its member "type" names it.
type Body []byte

// Decode fills a struct. A number in a member of type any becomes a json.Number, which is exact.
func (b Body) Decode(into any) {
	decoder := json.NewDecoder(bytes.NewReader(b))
	decoder.UseNumber()
	if err := decoder.Decode(into); err != nil {
		panic(err)
	}
}

// Host is a node's network and disk. Only one goroutine at a time may use it.
type Host struct {
	Name  string   // this node: "n2"
	Nodes []string // all nodes, this one included

	settings      Object
	disk          json.RawMessage
	crashAtWrites bool
	wireStep
}

// wireStep is what the current request has brought about.
type wireStep struct {
	sent                []wireMessage
	crashPoints         []wireCrashPoint
	bounds, notes       []string
	places              []any // the notes that have one
	isReplay, hasStored bool
	choice, choices     int // the other way that the request asks for; how many there are so far
}

const wireCrashPointsMax = 15

type wireMessage struct {
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
}

type wireCrashPoint struct {
	Sent int             `json:"sent"`
	Disk json.RawMessage `json:"disk"`
}

// Logf writes a line to standard error, which traces show. It saves the time in a replay.
func (h *Host) Logf(format string, values ...any) {
	if !h.isReplay {
		fmt.Fprintf(os.Stderr, format+"\n", values...)
	}
}

// Flag, Number and Word return the value of one of the program's settings.
func (h *Host) Flag(name string) bool   { return h.settings[name].(bool) }
func (h *Host) Number(name string) int  { return int(h.settings[name].(float64)) }
func (h *Host) Word(name string) string { return h.settings[name].(string) }

// Peers returns the names of the other nodes.
func (h *Host) Peers() (peers []string) {
	for _, name := range h.Nodes {
		if name != h.Name {
			peers = append(peers, name)
		}
	}
	return peers
}

// Send puts a copy of body on the network.
func (h *Host) Send(dest string, body any) {
	if !h.isReplay {
		h.sent = append(h.sent, wireMessage{dest, wireJSON(body)})
	}
}

// Store replaces the disk with the JSON of value, so only exported fields survive a crash.
// With Program.CrashAtWrites, a crash may come just before this write.
func (h *Host) Store(value any) {
	if h.crashAtWrites && (h.hasStored || len(h.sent) > 0) {
		if len(h.crashPoints) < wireCrashPointsMax {
			h.CrashPoint()
		} else {
			h.Bound(fmt.Sprintf("a step has only its first %d crash points", wireCrashPointsMax))
		}
	}
	h.disk, h.hasStored = wireJSON(value), true
}

// Load reads what Store wrote. It returns false if the disk is empty.
func (h *Host) Load(into any) bool {
	if len(h.disk) == 0 || string(h.disk) == "null" {
		return false
	}
	Body(h.disk).Decode(into)
	return true
}

// CrashPoint lets a crash come here, inside a step, with what has been sent and stored so far.
func (h *Host) CrashPoint() {
	h.crashPoints = append(h.crashPoints, wireCrashPoint{len(h.sent), h.disk})
}

// Bound says that the adapter has cut something in this step. The report quotes it as a remark.
func (h *Host) Bound(text string) {
	for _, known := range h.bounds {
		if known == text {
			return
		}
	}
	h.bounds = append(h.bounds, text)
}

// Note gives a trace a text to show at this step, such as the timer that fired.
func (h *Host) Note(text string) { h.notes = append(h.notes, text) }

// NoteAt is Note for a line of your code. A finding that blames this step shows that line's source.
func (h *Host) NoteAt(text, file string, line int) {
	h.places = append(h.places, map[string]any{"text": text, "file": file, "line": line})
}

func (s *wireStep) note() any {
	if text := strings.Join(s.notes, "; "); s.places != nil {
		return append([]any{text}, s.places...)
	} else if text != "" {
		return text
	}
	return nil
}

// Choose returns a number from 0 to n-1, where 0 is the usual way. Scrutineer tries the other
// numbers too, but for only one call in a step.
func (h *Host) Choose(n int) int {
	if n < 1 {
		panic(fmt.Sprintf("Choose: n must be at least 1, got %d", n))
	}
	way := h.choice - h.choices
	h.choices += n - 1
	if way < 1 || way >= n {
		return 0
	}
	return way
}

// NameOrNull is for a view's "voted_for", where no vote is null.
func NameOrNull(name string) any {
	if name == "" {
		return nil
	}
	return name
}

// Offered returns the names that are true, for a report's Inputs.
func Offered(inputs map[string]bool) (names []string) {
	for name, isPossible := range inputs {
		if isPossible {
			names = append(names, name)
		}
	}
	sort.Strings(names)
	return names
}

// Serve answers requests until standard input ends. What the node prints goes to standard error.
func Serve(program Program) {
	in, out := bufio.NewReaderSize(os.Stdin, 1<<16), bufio.NewWriterSize(os.Stdout, 1<<16)
	os.Stdout = os.Stderr
	debug.SetGCPercent(1000) // the heap is tiny, and nearly all of it is garbage
	server := wireServer{program: program, parsed: map[string]*wireRequest{}}
	for {
		line, err := in.ReadBytes('\n')
		if len(bytes.TrimSpace(line)) > 0 {
			out.Write(server.answer(line))
			out.WriteByte('\n')
		}
		// Requests may come ahead, and then one write carries all their answers.
		if ahead, _ := in.Peek(in.Buffered()); bytes.IndexByte(ahead, '\n') < 0 {
			if out.Flush() != nil {
				return
			}
		}
		if err != nil {
			if err != io.EOF {
				fmt.Fprintln(os.Stderr, err)
			}
			return
		}
	}
}

type wireRequest struct {
	Type, Node, Name, Src string
	Nodes                 []string
	Settings, Disk, Body  json.RawMessage
	Replay                bool
	Choice                int
}

type wireServer struct {
	program  Program
	nodes    []string
	settings Object
	host     *Host
	node     Adapter
	parsed   map[string]*wireRequest // the same few requests come again and again
}

func (s *wireServer) answer(line []byte) (answer []byte) {
	defer func() {
		if cause := recover(); cause != nil {
			// A stack has addresses, which differ from run to run, so it stays out of the answer.
			fmt.Fprintf(os.Stderr, "panic: %v\n%s", cause, debug.Stack())
			answer = wireJSON(Object{"panic": fmt.Sprint("panic: ", cause)})
		}
	}()
	request, isKnown := s.parsed[string(line)]
	if !isKnown {
		request = &wireRequest{}
		if err := json.Unmarshal(line, request); err != nil {
			panic(err)
		}
		s.parsed[string(line)] = request
	}
	if request.Type == "hello" {
		return s.hello(request)
	}
	wireGaps.met = nil
	s.step(request)
	if request.Replay {
		return []byte("{}")
	}
	// Encoding/json would read the text of a Dump once more.
	report := s.node.Report()
	dump, _ := report.State.(json.RawMessage)
	if dump != nil {
		report.State = nil
	}
	for _, assumption := range wireAssumptions() {
		s.host.Bound("the state is complete only if " + assumption)
	}
	answer = wireJSON(struct {
		Report
		Send        []wireMessage    `json:"send,omitempty"`
		Disk        json.RawMessage  `json:"disk"`
		CrashPoints []wireCrashPoint `json:"crash_points,omitempty"`
		Bound       string           `json:"bound,omitempty"`
		Note        any              `json:"note,omitempty"`
		Choices     int              `json:"choices,omitempty"`
	}{report, s.host.sent, s.host.disk, s.host.crashPoints, strings.Join(s.host.bounds, "; "),
		s.host.note(), s.host.choices})
	if dump == nil {
		return answer
	}
	return bytes.Join([][]byte{answer[:len(answer)-1], []byte(`,"state":`), dump, {'}'}}, nil)
}

func (s *wireServer) hello(request *wireRequest) []byte {
	defaults := Object{}
	for name, setting := range s.program.Settings {
		defaults[name] = setting.Default
	}
	s.nodes, s.settings = request.Nodes, Object{}
	for _, layer := range []json.RawMessage{wireJSON(defaults), request.Settings} {
		if err := json.Unmarshal(layer, &s.settings); err != nil && len(layer) > 0 {
			panic(err)
		}
	}
	program := s.program
	program.Assumes = append(append([]string(nil), program.Assumes...), s.survey()...)
	return wireJSON(struct {
		Version int `json:"version"`
		Program
	}{1, program})
}

// Only a report shows what Dump will miss, so hello starts a node on trial.
func (s *wireServer) survey() (assumptions []string) {
	wireGaps.met, wireGaps.named, wireGaps.surveyed = nil, nil, map[wireSite]bool{}
	defer func() {
		_ = recover() // the real start will report it
		assumptions = wireAssumptions()
		wireGaps.named, wireGaps.surveyed = wireGaps.met, nil
	}()
	s.step(&wireRequest{Type: "start", Node: s.nodes[0], Replay: true})
	s.node.Report()
	return
}

func (s *wireServer) step(request *wireRequest) {
	if request.Type == "start" {
		old := s.node
		s.node = nil
		if stopper, ok := old.(interface{ Stop() }); ok {
			stopper.Stop()
		}
		nodes := append([]string(nil), s.nodes...)
		s.host = &Host{Name: request.Node, Nodes: nodes, settings: s.settings, disk: request.Disk}
		s.host.isReplay, s.host.crashAtWrites = request.Replay, s.program.CrashAtWrites
		s.node = s.program.Start(s.host)
		return
	}
	if s.node == nil {
		panic("no node has started")
	}
	s.host.wireStep = wireStep{isReplay: request.Replay, choice: request.Choice}
	switch request.Type {
	case "input":
		s.node.Input(request.Name)
	case "deliver":
		s.node.Deliver(request.Src, append(Body(nil), request.Body...))
	default:
		panic("unknown request " + strconv.Quote(request.Type))
	}
}

func wireJSON(value any) json.RawMessage {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return text
}

// Dump returns all that value reaches, unexported fields included, as JSON for Report.State.
// It skips the Host, and the fields that leaveOut names as "field" or "Type.field". Leave out
// loggers, clocks and counters that decide nothing. It cannot read what a function captures, or
// where an unsafe pointer leads. Scrutineer's report names all these fields.
func Dump(value any, leaveOut ...string) json.RawMessage {
	wireNote(wireUnreached, "")
	for _, name := range leaveOut {
		wireNote(wireLeftOut, name)
	}
	d := wireDumper{leaveOut: leaveOut, seen: map[wirePlace]int{}, text: make([]byte, 0, 4096)}
	d.dynamic(reflect.ValueOf(value))
	return d.text
}

// A gap is something that Dump misses, with the assumption that excuses it.
type wireGap struct{ assumption, field string }

const (
	wireUnreached = "globals, the capacity of slices and pointers into other values decide nothing"
	wireLeftOut   = "the fields that Dump leaves out decide nothing"
	wireCaptured  = "functions capture no state of their own"
	wireUnsafe    = "unsafe pointers lead to no state of their own"
)

type wireSite struct {
	of    reflect.Type
	field string
}

// The answer to hello names the gaps that the types of a new node foretell. An interface may bring
// another gap later, and that one becomes the bound of its step.
var wireGaps struct {
	named, met map[wireGap]bool  // by hello; since the request began, and not named
	surveyed   map[wireSite]bool // nil except during hello
}

func wireNote(assumption, field string) {
	if gap := (wireGap{assumption, field}); !wireGaps.named[gap] {
		if wireGaps.met == nil {
			wireGaps.met = map[wireGap]bool{}
		}
		wireGaps.met[gap] = true
	}
}

func wireAssumptions() (all []string) {
	fields := map[string][]string{}
	for gap := range wireGaps.met {
		fields[gap.assumption] = append(fields[gap.assumption], gap.field)
	}
	for assumption, names := range fields {
		sort.Strings(names)
		if list := strings.TrimPrefix(strings.Join(names, ", "), ", "); list != "" {
			assumption += " (" + list + ")"
		}
		all = append(all, assumption)
	}
	sort.Strings(all)
	return all
}

// It writes the text itself: a tree for encoding/json would take most of a check's time.
type wireDumper struct {
	leaveOut []string
	seen     map[wirePlace]int // numbered in the order of the walk, since addresses differ
	count    int
	field    string // the one that is being written
	text     []byte
}

type wirePlace struct {
	of      reflect.Type
	address uintptr
	length  int
}

func (d *wireDumper) put(text string) { d.text = append(d.text, text...) }

// Every element ends with a comma, and the bracket replaces the last one.
func (d *wireDumper) close(bracket byte) {
	d.text = append(bytes.TrimSuffix(d.text, []byte(",")), bracket)
}

func (d *wireDumper) write(v reflect.Value) {
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		d.text = strconv.AppendBool(d.text, v.Bool())
	case v.CanInt():
		d.text = strconv.AppendInt(d.text, v.Int(), 10)
	case v.CanUint():
		d.text = strconv.AppendUint(d.text, v.Uint(), 10)
	case kind == reflect.String:
		d.put(wireText(v.String()))
	case kind == reflect.Struct:
		d.fields(v)
	case kind == reflect.Array:
		d.elements(v)
	case v.CanFloat() || v.CanComplex():
		d.put(wireText(fmt.Sprint(v))) // JSON has no NaN
	case !v.IsValid() || v.IsNil() || v.Type() == wireHost:
		d.put("null")
	case kind == reflect.Interface:
		d.put("{" + wireText(v.Elem().Type().String()) + ":")
		d.dynamic(wireExposed(v).Elem())
		d.put("}")
	case kind == reflect.Func:
		wireNote(wireCaptured, d.field)
		// Inlining and generics give one name to several functions, but not one place in the code.
		place := int(v.Pointer() - reflect.ValueOf(wireText).Pointer())
		d.put(wireText(runtime.FuncForPC(v.Pointer()).Name() + " at " + strconv.Itoa(place)))
	case kind == reflect.UnsafePointer:
		wireNote(wireUnsafe, d.field)
		d.put("true")
	default:
		d.target(v)
	}
}

// dynamic writes a value whose type no field declares.
func (d *wireDumper) dynamic(v reflect.Value) {
	if wireGaps.surveyed != nil && v.IsValid() {
		d.survey(v.Type(), d.field)
	}
	d.write(v)
}

// survey notes the gaps that a value of this type may come to have.
func (d *wireDumper) survey(t reflect.Type, field string) {
	if wireGaps.surveyed[wireSite{t, field}] || t == wireHost {
		return
	}
	wireGaps.surveyed[wireSite{t, field}] = true
	switch t.Kind() {
	case reflect.Func:
		wireNote(wireCaptured, field)
	case reflect.UnsafePointer:
		wireNote(wireUnsafe, field)
	case reflect.Map:
		d.survey(t.Key(), field)
		d.survey(t.Elem(), field)
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Chan:
		d.survey(t.Elem(), field)
	case reflect.Struct:
		layout := wireLayoutOf(t)
		if layout.atomicTarget != nil {
			d.survey(layout.atomicTarget, field)
		}
		for _, one := range layout.fields {
			if !d.leavesOut(&one) {
				d.survey(t.Field(one.index).Type, one.fullName)
			}
		}
	}
}

// wireExposed lifts reflection's ban on copying what came from an unexported field. Such a value
// always has an address, because fields gives one to every struct.
func wireExposed(v reflect.Value) reflect.Value {
	if v.CanInterface() {
		return v
	}
	return reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem()
}

// A second way to the same target is a reference, which ends cycles.
func (d *wireDumper) target(v reflect.Value) {
	place := wirePlace{v.Type(), v.Pointer(), 0}
	switch isSlice := v.Kind() == reflect.Slice; {
	case isSlice && v.Type().Elem().Kind() == reflect.Uint8:
		d.put(wireText(string(v.Bytes())))
		return
	case isSlice && v.Len() == 0:
		d.put("[]")
		return
	case isSlice:
		place.length = v.Len()
	}
	if number, ok := d.seen[place]; ok {
		d.put(`{"same as":` + strconv.Itoa(number) + "}")
		return
	}
	d.seen[place] = d.count
	d.count++
	switch v.Kind() {
	case reflect.Pointer:
		if wireMayBeNil(v.Type().Elem()) {
			d.put("[") // a pointer to nil is not nil
			defer d.put("]")
		}
		d.write(v.Elem())
	case reflect.Map:
		d.entries(wireExposed(v))
	case reflect.Chan:
		d.channel(v)
	default:
		d.elements(v)
		delete(d.seen, place) // whether two slices share an array is an accident of append
	}
}

func wireMayBeNil(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Pointer, reflect.Map, reflect.Slice, reflect.Chan, reflect.Func,
		reflect.Interface, reflect.UnsafePointer:
		return true
	}
	return false
}

func (d *wireDumper) elements(v reflect.Value) {
	d.put("[")
	for i := 0; i < v.Len(); i++ {
		d.write(v.Index(i))
		d.put(",")
	}
	d.close(']')
}

// wireChannel is the beginning of the runtime's hchan. To receive instead, and to send again, would
// wake goroutines and empty a closed channel.
type wireChannel struct {
	length, room uint
	ring         unsafe.Pointer
	elementSize  uint16
	closed       uint32
}

func (d *wireDumper) channel(v reflect.Value) {
	c, of := (*wireChannel)(v.UnsafePointer()), v.Type().Elem()
	head := *(*uint)(unsafe.Add(v.UnsafePointer(), wireHeadOffset()))
	d.put(fmt.Sprintf(`{"closed":%t,"room":%d,"queue":[`, c.closed != 0, c.room))
	for i := uint(0); i < c.length; i++ {
		d.write(reflect.NewAt(of, unsafe.Add(c.ring, uintptr((head+i)%c.room)*of.Size())).Elem())
		d.put(",")
	}
	d.close(']')
	d.put("}")
}

// Versions of Go keep the index of a channel's head in different places. A known channel shows it.
func wireHeadOffset() uintptr {
	known := make(chan bool, 5)
	known <- true
	known <- true
	known <- true
	<-known
	close(known)
	address, word := reflect.ValueOf(known).UnsafePointer(), unsafe.Sizeof(uint(0))
	c := (*wireChannel)(address)
	isAsExpected := c.length == 2 && c.room == 5 && c.closed != 0
	for offset := unsafe.Sizeof(*c); isAsExpected && offset < 12*word; offset += word {
		if *(*uint)(unsafe.Add(address, offset)) == 1 {
			return offset
		}
	}
	panic("Dump cannot read the channels of this version of Go; leave them out")
}

func (d *wireDumper) fields(v reflect.Value) {
	if !v.CanAddr() {
		copied := reflect.New(v.Type()).Elem()
		copied.Set(v)
		v = copied
	}
	layout, outer := wireLayoutOf(v.Type()), d.field
	switch {
	case layout.atomicTarget != nil:
		d.write(reflect.NewAt(layout.atomicTarget, v.FieldByName("v").UnsafePointer()))
		return
	case layout.isSyncMap:
		all := map[any]any{}
		(*sync.Map)(unsafe.Pointer(v.UnsafeAddr())).Range(func(key, value any) bool {
			all[key] = value
			return true
		})
		d.entries(reflect.ValueOf(all))
		return
	}
	d.put("{")
	for i := range layout.fields {
		field := &layout.fields[i]
		value := v.Field(field.index)
		if !(field.mayLack && value.IsZero()) && !d.leavesOut(field) {
			d.put(field.key)
			d.field = field.fullName
			d.write(value)
			d.put(",")
		}
	}
	d.field = outer
	d.close('}')
}

func (d *wireDumper) leavesOut(field *wireField) bool {
	for _, name := range d.leaveOut {
		if name == field.name || name == field.fullName {
			return true
		}
	}
	return false
}

// wireLayout says how to read a struct.
type wireLayout struct {
	fields       []wireField
	atomicTarget reflect.Type // T, for an atomic.Pointer[T]
	isSyncMap    bool
}

type wireField struct {
	index               int
	name, fullName, key string
	mayLack             bool // to keep answers short, a nil or a free lock is not written
}

var wireHost = reflect.TypeOf((*Host)(nil))

// To ask a type for its fields takes longer than all the rest of a dump.
var wireLayouts = map[reflect.Type]*wireLayout{}

func wireLayoutOf(t reflect.Type) *wireLayout {
	if layout, isKnown := wireLayouts[t]; isKnown {
		return layout
	}
	layout := &wireLayout{isSyncMap: t.ConvertibleTo(reflect.TypeOf((*sync.Map)(nil)).Elem())}
	wireLayouts[t] = layout
	if layout.isSyncMap || t.String() == "sync.Cond" || t.String() == "sync.Pool" {
		return layout // the last two keep nothing that a program may rely on
	}
	for i := 0; i < t.NumField(); i++ {
		f := t.Field(i)
		if f.PkgPath == "sync/atomic" && strings.HasPrefix(f.Type.String(), "[0]*") {
			layout.atomicTarget = f.Type.Elem().Elem()
			break
		}
		if f.Name != "_" && f.Type != wireHost {
			isLock := f.Type.String() == "sync.Mutex" || f.Type.String() == "sync.RWMutex"
			mayLack := isLock || wireMayBeNil(f.Type)
			layout.fields = append(layout.fields,
				wireField{i, f.Name, t.Name() + "." + f.Name, `"` + f.Name + `":`, mayLack})
		}
	}
	return layout
}

func (d *wireDumper) entries(v reflect.Value) {
	type entry struct {
		key   string
		value reflect.Value
	}
	entries := make([]entry, 0, v.Len())
	for next := v.MapRange(); next.Next(); {
		keys := wireDumper{d.leaveOut, d.seenSoFar(next.Key()), d.count, d.field, nil}
		keys.write(next.Key())
		key := string(keys.text)
		if key[0] != '"' {
			key = wireText(key)
		}
		entries = append(entries, entry{key, next.Value()})
	}
	sort.Slice(entries, func(i, j int) bool { return entries[i].key < entries[j].key })
	d.put("{")
	for i, one := range entries {
		d.put(one.key[:len(one.key)-1])
		for k := i - 1; k >= 0 && entries[k].key == one.key; k-- {
			d.put("'") // pointers to equal values are different keys
		}
		d.put(`":`)
		d.write(one.value)
		d.put(",")
	}
	d.close('}')
}

// Keys come in random order, so each key that may hold a pointer gets its own copy of the numbers.
func (d *wireDumper) seenSoFar(key reflect.Value) map[wirePlace]int {
	if key.CanInt() || key.CanUint() || key.Kind() == reflect.String {
		return nil
	}
	seen := map[wirePlace]int{}
	for place, number := range d.seen {
		seen[place] = number
	}
	return seen
}

// JSON would turn all bytes that are not UTF-8 into the same character.
func wireText(text string) string {
	if !utf8.ValidString(text) {
		return fmt.Sprintf(`{"hex":"%x"}`, text)
	}
	for _, c := range []byte(text) {
		if c < ' ' || c == '"' || c == '\\' {
			return string(wireJSON(text))
		}
	}
	return `"` + text + `"`
}
