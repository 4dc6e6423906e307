// Requests and answers. docs/wire.md has the wire.
//
// Each answer comes from running the code. A kept answer would hide chance and forgotten state from
// Scrutineer's spot checks.

package sim

import (
	"bufio"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"scrutineer/choice"
	"scrutineer/disk"
	"scrutineer/sched"
)

// Traces of edition 1 have other random numbers. Up to edition 2, waiters have no queue, and
// steps have fewer choices. Up to edition 3, a start has none, and no goroutine gives way.
const edition = 4

type request struct {
	Type, Node, Name, Src, Call string
	Nodes                       []string
	Settings, Disk, Body        json.RawMessage
	Choice, At, Edition         int
	Fail                        sched.Fault
	Taken                       []int
	Replay, Explain, Digest     bool
	Stay                        bool
	Debug                       int // see cli/launch/debugger.h
	Seed                        int64
	Now                         *int64 // microseconds of real time

	node         int // that starts, or has sent
	disk         any
	message      *message
	key          string     // of the call
	hash         uint64     // of all but Replay
	usualHash    uint64     // of all but Replay and Choice
	preemption   choice.Way // see withOwnChoice
	wasTakenBack bool       // the last time
	timesKept    int        // see stepThatSeemsKept; -1 if it has ever needed the undo

	clock time.Duration // at a start; see requireMovableStamps
}

// after returns a hash of a history that ends with this request.
func (r *request) after(history uint64) uint64 { return mixed(history, r.hash) }

func mixed(first, second uint64) uint64 {
	return (first<<23 | first>>41 ^ second) * 0x9e3779b97f4a7c15
}

type settings struct {
	Clock         string
	Undo          bool
	PowerLoss     bool `json:"power_loss"`
	PreemptsStart bool `json:"preempt_start"`
	MaxHandlers   int  `json:"max_handlers"`
	MaxWrites     int  `json:"max_writes"`
	Memory        int
	text          string // has the adapter's own too
}

// A description is what an answer says of the node itself.
type description struct {
	report       []byte // the members of the answer but `state`; nil if all this is unknown
	state, disk  []byte
	digest       uint64        // of the state; 0 if unknown
	outline      sched.Outline // of the state
	reportBounds []string      // what the report has cut
}

type program struct {
	name     string
	start    func(Host) Node
	leaveOut []string

	servers  int
	settings settings
	explains bool
	store    Backend // nil while the program plays a node

	history []*request // since the start, without the steps that were taken back
	way     uint64     // its hash
	isAhead bool       // the live node has taken a step that the history lacks
	description
	home         home            // see stays.go
	given        map[uint64]bool // the digests whose texts Scrutineer has got since its hello
	keptWays     map[uint64]bool
	choices      map[uint64]choice.Counts // by usualWay
	exactHistory []*request               // see pauseIn; nil after a pause
	text         []byte                   // the buffer of answers
	rest         []byte                   // the buffer of restWithout
	lastDump     []byte                   // of the live node, if the undo has just made one
}

func serve(p *program) {
	// The heap is tiny, and nearly all of it is garbage.
	debug.SetGCPercent(200)
	defer runtime.KeepAlive(make([]byte, 16<<20))
	in, out := bufio.NewReaderSize(os.Stdin, 1<<16), bufio.NewWriterSize(sched.Output, 1<<16)
	parsed := map[string]*request{} // the same few requests come again and again
	flushed := time.Now()
	for {
		line, err := readLine(in)
		if err != nil {
			return
		}
		r := parsed[string(line)]
		if r == nil {
			if r = parseRequest(line); !r.isUnique() {
				parsed[string(line)] = r
			}
		}
		_, _ = out.Write(p.answer(r)) // Flush repeats the error
		_ = out.WriteByte('\n')
		if r.Debug == 1 { // the step has run no code
			sched.Debug(true)()
		}
		// Requests may come ahead, and then one write carries many answers. But after a long silence
		// Scrutineer takes the node for hung.
		if in.Buffered() == 0 || time.Since(flushed) > 50*time.Millisecond {
			if flushed = time.Now(); out.Flush() != nil {
				return
			}
		}
	}
}

// The next read overwrites the line.
func readLine(in *bufio.Reader) ([]byte, error) {
	line, err := in.ReadSlice('\n')
	if err != bufio.ErrBufferFull {
		return line, err
	}
	line = append([]byte(nil), line...)
	rest, err := in.ReadBytes('\n')
	return append(line, rest...), err
}

func parseRequest(line []byte) *request {
	r := &request{}
	if err := json.Unmarshal(line, r); err != nil {
		panic(err)
	}
	if name := r.Node + r.Src; len(name) == 2 {
		r.node = int(name[1] - '1')
	}
	if r.Disk != nil {
		r.disk = parse(r.Disk)
	}
	if r.Body != nil && r.Src != storeName {
		r.message = parseBody(r.Body)
		r.key = r.message.key(r.node)
	}
	hash := fnv.New64a()
	fmt.Fprint(hash, r.Type, r.node, r.Name, r.Call, string(r.Disk), string(r.Body), r.Fail, r.At,
		r.Taken)
	r.usualHash = hash.Sum64()
	fmt.Fprint(hash, r.Choice)
	r.hash = hash.Sum64()
	return r
}

func (p *program) hello(r *request) []byte {
	p.settings = settings{Clock: "jump", Undo: true, MaxHandlers: 1, MaxWrites: 1}
	declared := Object{
		"clock": Object{"default": p.settings.Clock, "choices": []string{"jump", "exact"},
			"sentence": "jump: a node may stall until all its timers are due, say those of 1 s " +
				"and 10 s; exact: its timers fire in their real order"},
		"undo": Object{"default": p.settings.Undo, "for_progress": false,
			"sentence": "a reply that changes nothing, such as a vote that comes too late, " +
				"counts as lost; this saves most states"},
		"power_loss": Object{"default": p.settings.PowerLoss,
			"sentence": "a crash may also drop what the files have not synced"},
		"preempt_start": Object{"default": p.settings.PreemptsStart, "optional": true,
			"sentence": "the goroutines that a start leaves behind begin in any order, and at any time"},
		"max_handlers": Object{"default": p.settings.MaxHandlers, "min": 1, "max": 8,
			"sentence": "handlers that wait at one node, at most"},
		"max_writes": Object{"default": p.settings.MaxWrites, "min": 0, "max": 8,
			"sentence": "writes of a client to the leader of one term, at most"}}
	if hasTicks() { // time is the same for all, and the undo would keep calls open in vain
		p.settings.Clock, p.settings.Undo = "exact", false
		delete(declared, "clock")
		delete(declared, "undo")
		p.declareTime(declared)
	}
	if takeOwnSettings(declared, r.Settings); r.Settings != nil {
		if err := json.Unmarshal(r.Settings, &p.settings); err != nil {
			panic(err)
		}
	}
	p.servers, p.explains, p.keptWays = len(r.Nodes), r.Explain, map[uint64]bool{}
	p.choices, p.given = map[uint64]choice.Counts{}, nil
	p.settings.text = string(r.Settings)
	sched.ForgetSurveys()
	p.takeTimeAndChance(r)
	disk.LosesPower, sched.IsClockExact = p.settings.PowerLoss, p.settings.Clock == "exact"
	answer := Object{"version": 1, "name": p.name, "sentence": "ordinary Go", "settings": declared,
		"assumes": p.assumptions(),
		"hides":   append([]string{"in_reply_to", "service"}, played.Hides...),
		"edition": edition, "coverage": "go", "events": true, "waits": true, "digests": true}
	if hasTicks() {
		usual := Object{"servers": 2}
		if storeOptions.HasFencing() {
			usual["max_term"] = 3 // a late release hurts only the third holder
		}
		if played.Reads != nil {
			answer["reads"] = played.Reads
		}
		answer["service"], answer["tick"], answer["usual"] = storeName, tickText(), usual
	} else {
		answer["reports_pauses"], answer["real_time"], answer["stays"] = true, true, true
	}
	warnOfUntestedVersions(answer)
	text, _ := json.Marshal(answer)
	return text
}

func (p *program) answer(r *request) []byte {
	if r.Type == "hello" {
		return p.hello(r)
	} else if r.Type == "blocks" {
		return blocksAnswer()
	} else if r.Type == "waits" {
		return p.waitsAnswer()
	} else if r.isForRealTime() {
		return p.answerInRealTime(r)
	}
	if sched.Intrusion != "" {
		return p.fullAnswer(r, effects{})
	}
	if r.Type == "start" {
		p.history, p.way, p.exactHistory, p.isAhead = p.history[:0], 0, []*request{}, false
		if live.calls, p.store = nil, nil; r.Node == storeName {
			p.store = played.NewBackend()
		}
	}
	if p.store != nil {
		return answerAsStore(p.store, r)
	}
	if r.Stay {
		return p.answerAndStay(r)
	}
	p.home.isKnown = false
	return p.answerStep(r)
}

func (p *program) answerStep(r *request) []byte {
	p.goBack()
	// The answer to a step that is taken back describes the node as it is now. Later that would
	// take a replay.
	asked := r
	if r.wasTakenBack && !r.Replay && p.report == nil && !sched.Live.IsOver() {
		p.describe()
	}
	r = p.withOwnChoice(r)
	forgetBlocks()
	var done effects
	// A reply that no call waits for runs no code.
	if r.message == nil || !r.message.isReply || live.awaitedCall(r.key) != nil {
		done.isKept = p.stepWithTrial(r)
		done.Step, p.isAhead = sched.Live.Step, !done.isKept
		if !r.Replay {
			p.rememberChoices(r, done.Step)
			asked.noteOutcome(done.isKept)
		}
		// A step that is taken back may have written a file twice, and a crash may come in between.
		for _, point := range live.crashPoints {
			if done.isKept || point.sent == 0 {
				done.crashPoints = append(done.crashPoints, point)
			}
		}
	}
	if done.isKept {
		p.history, p.way, p.report = append(p.history, r), r.after(p.way), nil
		done.sent = live.sent
	}
	if r.Replay || !done.isKept {
		p.lastDump = nil
	}
	if r.Replay {
		return append(p.text[:0], "{}"...)
	}
	return p.fullAnswer(r, done)
}

// effects is what a request has brought about.
type effects struct {
	sched.Step
	isKept      bool
	sent        []sentMessage
	crashPoints []crashPoint
}

func (e effects) notes() (all []any) {
	for _, line := range e.Trail {
		all = append(all, line)
	}
	for _, deed := range e.Deeds {
		all = append(all, deed)
	}
	return all
}

func (p *program) goBack() {
	if p.isAhead {
		p.replay(p.history)
		p.isAhead = false
	}
}

func (p *program) fullAnswer(r *request, done effects) []byte {
	if p.report == nil && !sched.Live.IsOver() {
		p.describe()
	}
	text := append(p.text[:0], '{')
	switch {
	case sched.Intrusion != "":
		return append(appendMember(text, "unsupported", sched.Intrusion), '}')
	case sched.Live.Unsupported != "":
		return append(appendAsks(appendMember(text, "unsupported", sched.Live.Unsupported)), '}')
	case sched.Live.Panic != "":
		text = appendRan(appendMember(text, "panic", sched.Live.Panic+sched.Live.Advice))
	case sched.Live.Exit != "":
		text = appendRan(p.appendExit(text, done))
	default:
		text = p.appendState(append(text, p.report...), r.Digest)
		text = appendRan(appendTokens(p.appendEffects(text, done), done))
	}
	if p.explains && len(done.Trail)+len(done.Deeds) > 0 {
		text = appendMember(append(text, ','), "note", done.notes())
	}
	if p.explains && done.isKept && !sched.IsClockExact && p.exactHistory != nil {
		if why := p.pauseIn(r, done.sent); why != "" {
			text = appendMember(append(text, ','), "pause", why)
		}
	}
	p.text = append(text, '}')
	return p.text
}

func appendMember(text []byte, name string, value any) []byte {
	quoted, _ := json.Marshal(value) // texts and notes cannot fail
	return append(appendKey(text, name), quoted...)
}

// dump returns a text that the next dump overwrites.
func (p *program) dump() []byte {
	sched.HasMetUnsafePointer = false
	p.lastDump = sched.StateBytes()
	return p.lastDump
}

func (p *program) describe() {
	p.goBack()
	if p.reportBounds = nil; !live.hasBegun {
		p.disk = live.diskText(disk.Losses()[0])
		p.report = fmt.Appendf(nil, `"view":{"role":"waiting"},"disk":%s,"inputs":["begin"]`, p.disk)
		p.state, p.digest = fmt.Appendf(nil, `{"(disk)":%s}`, p.disk), 0
		return
	}
	sched.Live.BoundOfView = ""
	v, survey := live.surveyedView()
	p.disk = live.diskText(disk.Losses()[0])
	p.report = append(make([]byte, 0, len(v.text)+len(p.disk)+96), `"view":`...)
	p.report = append(append(append(append(p.report, v.text...), `,"disk":`...), p.disk...), ',')
	p.report = append(p.report, `"inputs":[`...)
	for _, name := range p.inputs(v) {
		p.report = append(sched.AppendText(p.report, name), ',')
	}
	p.report = closed(p.report, ']')
	if signals := sched.AwaitedSignals(); signals != nil {
		p.report = appendMember(append(p.report, ','), "signals", signals)
	}
	if p.lastDump == nil {
		p.dump()
	}
	p.state, p.lastDump, p.digest = append(p.state[:0], p.lastDump...), nil, 0
	p.outline = sched.LastDump
	if sched.HasMetUnsafePointer {
		p.reportBounds = append(p.reportBounds, "the state lacks what an unsafe pointer leads to")
	}
	if sched.Live.BoundOfView != "" {
		p.reportBounds = append(p.reportBounds, sched.Live.BoundOfView)
	}
	if hasTicks() {
		p.describeTime(v, survey)
	}
	p.requireMovableStamps()
}

func (p *program) appendEffects(text []byte, done effects) []byte {
	sent, step := done.sent, done.Step
	step.Bounds = append([]string(nil), step.Bounds...)
	for _, one := range p.reportBounds {
		step.Bounds = append(sched.Without(step.Bounds, one), one)
	}
	if len(sent) > 0 {
		text = append(text, `,"send":[`...)
		for _, one := range sent {
			if one.dest == theStore {
				text = fmt.Appendf(text, `{"dest":"%s","call":"%s",`, storeName, one.call)
			} else {
				text = fmt.Appendf(text, `{"dest":"%s",`, nameOf(one.dest))
			}
			text = fmt.Appendf(text, `"body":%s},`, one.body)
		}
		text = closed(text, ']')
	}
	text = appendCrashPoints(text, p.withDowntimes(done.crashPoints, len(sent)), p.disk, &step)
	text = appendChoices(text, &step.Choices)
	if step.Writes+step.Dials > 0 {
		text = fmt.Appendf(text, `,"faults":{"write":%d,"dial":%d}`, step.Writes, step.Dials)
	}
	if step.Abandons {
		text = append(text, `,"abandons":true`...)
	}
	if len(step.Bounds) > 0 {
		text = appendMember(append(text, ','), "bound", strings.Join(step.Bounds, "; "))
	}
	return text
}
