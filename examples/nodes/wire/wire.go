// The wire between Scrutineer and a node program: one JSON object a line, each way.
// Call Serve from main. Nothing in this part needs to change for another election.

package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"reflect"
	"runtime/debug"
	"sort"
	"strconv"
	"unicode/utf8"
)

// Object is a JSON object.
type Object = map[string]any

// Program describes a node program. It needs only Name and Start.
type Program struct {
	Name     string              `json:"name"`
	Sentence string              `json:"sentence,omitempty"` // what is checked
	Settings map[string]Setting  `json:"settings,omitempty"` // for --set NAME=VALUE
	Usual    Object              `json:"usual,omitempty"`    // defaults for Scrutineer's settings
	Start    func(*Host) Adapter `json:"-"`                  // makes a node from the host's disk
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

	settings    Object
	disk        json.RawMessage
	sent        []Object
	crashPoints []Object
	isReplay    bool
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
	h.sent = append(h.sent, Object{"dest": dest, "body": wireJSON(body)})
}

// Store replaces the disk with the JSON of value, so only exported fields survive a crash.
func (h *Host) Store(value any) { h.disk = wireJSON(value) }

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
	h.crashPoints = append(h.crashPoints, Object{"sent": len(h.sent), "disk": h.disk})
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
	answer = wireJSON(struct {
		Report
		Send        []Object        `json:"send,omitempty"`
		Disk        json.RawMessage `json:"disk"`
		CrashPoints []Object        `json:"crash_points,omitempty"`
	}{report, s.host.sent, s.host.disk, s.host.crashPoints})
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
	return wireJSON(struct {
		Version int `json:"version"`
		Program
	}{1, s.program})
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
		s.host.isReplay = request.Replay
		s.node = s.program.Start(s.host)
		return
	}
	if s.node == nil {
		panic("no node has started")
	}
	s.host.sent, s.host.crashPoints, s.host.isReplay = nil, nil, request.Replay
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
// It skips functions, channels, unsafe pointers, locks and the Host, and the fields that leaveOut
// names as "field" or "Type.field". Leave out loggers, clocks and counters that decide nothing.
func Dump(value any, leaveOut ...string) json.RawMessage {
	d := wireDumper{leaveOut: leaveOut, seen: map[wirePlace]int{}, text: make([]byte, 0, 4096)}
	d.write(reflect.ValueOf(value))
	return d.text
}

// It writes the text itself: a tree for encoding/json would take most of a check's time.
type wireDumper struct {
	leaveOut []string
	seen     map[wirePlace]int // numbered in the order of the walk, since addresses differ
	count    int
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
	case !v.IsValid() || wireSkips(v.Type()) || kind == reflect.Interface && v.IsNil():
		d.put("null")
	case kind == reflect.Struct:
		d.fields(v)
	case kind == reflect.Array:
		d.elements(v)
	case kind == reflect.Interface:
		d.put("{" + wireText(v.Elem().Type().String()) + ":")
		d.write(v.Elem())
		d.put("}")
	case kind == reflect.Pointer || kind == reflect.Map || kind == reflect.Slice:
		d.target(v)
	default:
		d.put(wireText(fmt.Sprint(v))) // a real or a complex number: JSON has no NaN
	}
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
	case v.IsNil():
		d.put("null")
		return
	}
	if number, ok := d.seen[place]; ok {
		d.put(`{"same as":` + strconv.Itoa(number) + "}")
		return
	}
	d.seen[place] = d.count
	d.count++
	switch v.Kind() {
	case reflect.Pointer:
		d.write(v.Elem())
	case reflect.Map:
		d.entries(v)
	default:
		d.elements(v)
		delete(d.seen, place) // whether two slices share an array is an accident of append
	}
}

func (d *wireDumper) elements(v reflect.Value) {
	d.put("[")
	for i := 0; i < v.Len(); i++ {
		d.write(v.Index(i))
		d.put(",")
	}
	d.close(']')
}

func (d *wireDumper) fields(v reflect.Value) {
	d.put("{")
	for _, field := range wireFields(v.Type()) {
		skip := false
		for _, name := range d.leaveOut {
			skip = skip || name == field.name || name == field.fullName
		}
		if !skip {
			d.put(field.key)
			d.write(v.Field(field.index))
			d.put(",")
		}
	}
	d.close('}')
}

type wireField struct {
	index               int
	name, fullName, key string
}

// To ask a type for its fields takes longer than all the rest of a dump.
var wireKnownFields = map[reflect.Type][]wireField{}

func wireFields(t reflect.Type) []wireField {
	fields, isKnown := wireKnownFields[t]
	if isKnown {
		return fields
	}
	for i := 0; i < t.NumField(); i++ {
		if f := t.Field(i); f.Name != "_" && !wireSkips(f.Type) {
			fields = append(fields, wireField{i, f.Name, t.Name() + "." + f.Name, `"` + f.Name + `":`})
		}
	}
	wireKnownFields[t] = fields
	return fields
}

func (d *wireDumper) entries(v reflect.Value) {
	type entry struct {
		key   string
		value reflect.Value
	}
	entries := make([]entry, 0, v.Len())
	for next := v.MapRange(); next.Next(); {
		keys := wireDumper{d.leaveOut, d.seenSoFar(next.Key()), d.count, nil}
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

func wireSkips(t reflect.Type) bool {
	switch t.String() {
	case "sync.Mutex", "sync.RWMutex", "sync.Cond", "sync.WaitGroup", "sync.Pool":
		return true
	}
	kind := t.Kind()
	return kind == reflect.Func || kind == reflect.Chan || kind == reflect.UnsafePointer ||
		t == reflect.TypeOf((*Host)(nil))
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
