// A client's operation is a write or a read of the register; see docs/adapters.md. It runs in a
// goroutine of its own, and other goroutines may work for it.

package sched

import (
	"strconv"

	"scrutineer/program"
	"scrutineer/state"
	"scrutineer/trail"
)

// A Client has asked for one operation. The goroutines that the operation starts, and the handlers
// that it calls, work for the client too.
type Client struct {
	Number int
	IsRead bool
	Value  string // The client writes this value.
	// Place is the line that has served the operation so far. Only FollowsClients sets it.
	Place trail.SourceEvent

	goroutine *Goroutine // The operation runs here. It is nil for the client of another node.
	rank      int        // A line of a lower rank does not replace Place.
}

// FollowsClients is true while the answers go into a trace. Unlike trail.Watching it also holds in
// replays, since an operation may read in one step and reply in another.
var FollowsClients bool

var ofClients = &program.Site{Where: "a client"}

// Begin runs the client's operation in a new goroutine.
func (c *Client) Begin(operation func()) {
	c.goroutine = Spawn(ofClients, operation)
	c.goroutine.Client = c
}

// String returns a text like "the write of a".
func (c *Client) String() string {
	if c.IsRead {
		return "the read"
	}
	return "the write of " + c.Value
}

func (g *Goroutine) isOperation() bool { return g.Client != nil && g.Client.goroutine == g }

func (g *Goroutine) writeClient(d *state.Dumper) {
	if g.Client != nil {
		d.StringMember("client", strconv.Itoa(g.Client.Number))
	}
	if g.isOperation() {
		d.StringMember("operation", g.Client.String())
	}
}

// Passes is called before each statement of the user's project, if its adapter has Put and Get.
//
// The line that serves a read is the last one that reads a text from shared memory. Without such a
// line, and for a write, it is the last one that runs. The service goes before the adapter.
func Passes(isOfService, readsText bool) {
	c := me.Client
	if !FollowsClients || c == nil || c.goroutine == nil || c.goroutine.isDone || me.printing > 0 {
		return
	}
	rank := 0
	if isOfService {
		rank += 2
	}
	if readsText && c.IsRead {
		rank++
	}
	if rank >= c.rank {
		c.Place, c.rank = trail.EventHere(""), rank
	}
}
