package server

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"strconv"
	"strings"
	"time"

	"scrutineer/choice"
	"scrutineer/jsonbuf"
	"scrutineer/network"
	"scrutineer/step"
)

// A request has the members of the wire, and what the server has derived from them.
type request struct {
	Type, Node, Name, Src, Call string
	Caller                      string
	Client                      int
	Value                       string
	Nodes                       []string
	Settings, Disk, Body        json.RawMessage
	Choice, At, Age             int
	Fail                        step.Fault
	Taken                       []int
	Replay, Explain, Digest     bool
	Stay                        bool
	Debug                       int // The header cli/launch/debugger.h explains the values.
	Seed                        *int64

	// Only a simulation has these members.
	ID, Timer, Thread, Preempt int
	ReplyTo                    int    `json:"reply_to"`
	OneIn                      int    `json:"one_in"`
	Now                        *int64 // With real timers, this is the time in microseconds.
	Ticks                      *int64 // Otherwise, the cluster has had this many ticks.
	MayCrash                   bool   `json:"may_crash"`
	OthersFirst                bool   `json:"others_first"`
	Socket                     int
	Event, Data                string

	node    int // This node starts, or has sent the message.
	disk    any // Disk is parsed into this field.
	message *network.Message
	key     string // The key identifies the message's call.
	// The hash covers all members that affect the step. The server's own requests have 0.
	hash      uint64
	usualHash uint64         // This hash leaves out Choice.
	variant   choice.Variant // The method withVariant derives the variant from Choice.
	startTime time.Duration  // The clock starts here; see requireMovableTimestamps.

	// These fields predict the outcome from earlier uses of the same request.
	wasUndone bool // The last step with this request was undone.
	timesKept int  // This many of its steps were kept. The count is -1 once one has needed the undo.
}

func (s *server) parse(line []byte) *request {
	if !s.isSimulation {
		if r := s.parsed[string(line)]; r != nil {
			return r
		}
	}
	r := parseRequest(line)
	if r.Type == "start" && r.Seed != nil || r.Type != "start" && s.isSimulation {
		return r
	}
	r.prepareForSearch()
	s.parsed[string(line)] = r
	return r
}

func parseRequest(line []byte) *request {
	r := &request{}
	jsonbuf.EachMember(string(line), r.set)
	if name := r.Node + r.Src; len(name) == 2 {
		r.node = int(name[1] - '1')
	}
	if r.Disk != nil {
		r.disk = jsonbuf.Parse(r.Disk)
	}
	return r
}

// set decodes the frequent members itself, because no cache holds the requests of a simulation.
func (r *request) set(name, value string) {
	switch name {
	case "type":
		r.Type = jsonbuf.Unquote(value)
	case "name":
		r.Name = jsonbuf.Unquote(value)
	case "src":
		r.Src = jsonbuf.Unquote(value)
	case "call":
		r.Call = jsonbuf.Unquote(value)
	case "event":
		r.Event = jsonbuf.Unquote(value)
	case "data":
		r.Data = jsonbuf.Unquote(value)
	case "body":
		r.Body = []byte(value)
	case "disk":
		r.Disk = []byte(value)
	default:
		if !r.setNumber(name, value) {
			jsonbuf.Decode("{"+string(jsonbuf.Key(nil, name))+value+"}", r)
		}
	}
}

func (r *request) setNumber(name, value string) (isSet bool) {
	number, err := strconv.Atoi(value)
	if err != nil {
		return false
	}
	switch name {
	case "seed":
		r.Seed = pointerTo(int64(number))
	case "now":
		r.Now = pointerTo(int64(number))
	case "ticks":
		r.Ticks = pointerTo(int64(number))
	case "id":
		r.ID = number
	case "reply_to":
		r.ReplyTo = number
	case "socket":
		r.Socket = number
	case "timer":
		r.Timer = number
	case "preempt":
		r.Preempt = number
	case "one_in":
		r.OneIn = number
	default:
		return false
	}
	return true
}

func pointerTo(number int64) *int64 { return &number }

// prepareForSearch sets the fields that a history and an undo need.
func (r *request) prepareForSearch() {
	if r.Body != nil && r.Src != network.StoreName {
		r.message = network.Parse(r.Body)
		r.key = r.message.Key(r.node)
	}
	hash := fnv.New64a()
	fmt.Fprint(hash, r.Type, r.node, r.Name, r.Call, string(r.Disk), string(r.Body), r.Fail, r.At,
		r.Taken)
	if r.Age != 0 {
		fmt.Fprint(hash, " age ", r.Age)
	}
	if r.isOperation() {
		fmt.Fprintf(hash, "%d %q", r.Client, r.Value)
	}
	r.usualHash = hash.Sum64()
	fmt.Fprint(hash, r.Choice)
	r.hash = hash.Sum64()
}

func (r *request) seed() int64 {
	if r.Seed == nil {
		return 0
	}
	return *r.Seed
}

// is reports whether the request has this type, or is the input with this name.
func (r *request) is(event string) bool { return r.Type == event || r.Name == event }

func (r *request) isOperation() bool { return r.Type == "put" || r.Type == "get" }

// signal returns "SIGTERM" for the input "(SIGTERM)", and "" for other inputs.
func (r *request) signal() string {
	if !strings.HasPrefix(r.Name, "(SIG") {
		return ""
	}
	return strings.Trim(r.Name, "()")
}

// after extends the hash of a history by this request.
func (r *request) after(history uint64) uint64 { return mixed(history, r.hash) }

func mixed(first, second uint64) uint64 {
	return (first<<23 | first>>41 ^ second) * 0x9e3779b97f4a7c15
}

func (r *request) noteOutcome(isKept bool) {
	if r.wasUndone = !isKept; !isKept {
		r.timesKept = -1
	} else if r.timesKept >= 0 {
		r.timesKept++
	}
}
