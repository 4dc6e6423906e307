// Properties read the view whenever a step ends, even if a goroutine is held up between two
// assignments, as in `n.term = term; n.store.Save(); n.role = follower`. No other goroutine can see
// that state if one lock covers both assignments, or if one goroutine owns the node. So while such
// a change is unfinished, the properties keep the view from before it.
//
// A change is finished when its goroutine frees the lock under which it began, sends a message, or
// waits for something other than a goroutine that is held up.

package nodeview

import (
	"scrutineer/jsonbuf"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/state"
	"scrutineer/trail"
)

// A change is what one goroutine has done to the view since that was last whole.
type change struct {
	by        *sched.Goroutine
	from      *program.Site // The goroutine stood here before the change.
	before    View
	isGuarded bool // The goroutine has taken its outermost lock before the change.

	left    string // The view had this text when the goroutine stopped.
	isShown bool   // An answer has shown `before` in place of `left`.
}

// Changes follows the view of one incarnation. It implements sched.Watcher.
type Changes struct {
	source     func() jsonbuf.Object
	running    change // This has no goroutine while nothing can hold one up.
	unfinished change
	acted      View      // In this step, a leader has sent a message in the middle of its change.
	atSend     *Ballot   // The step has sent its last message with this ballot.
	inState    [2]string // The state has the older view, and the place of its goroutine.
}

const shownRoot = "(shown view)"

// Follow begins to follow the adapter's View. Without it, Shown returns each view as it is.
func (c *Changes) Follow(source func() jsonbuf.Object) {
	c.source = source
	sched.Watch(c)
	network.WatchSends(c.noteSend)
}

// Peek is like Read, but returns no text if the node cannot be read in the middle of its change.
func Peek(source func() jsonbuf.Object) View {
	defer func(before *node.Refusal) { node.Current.Refusal = before }(node.Current.Refusal)
	return Read(source)
}

func (c *Changes) peek() View { return Peek(c.source) }

func (c *Changes) BeginTurn(g *sched.Goroutine) {
	if c.running = (change{}); c.unfinished.left == "" && !sched.MayHoldUp() {
		return
	}
	now := c.peek()
	c.running = change{by: g, from: g.Site(), before: now, isGuarded: true}
	if now.Text != c.unfinished.left {
		c.unfinished = change{}
	} else if c.unfinished.by == g {
		c.running, c.unfinished = c.unfinished, change{}
	}
}

func (c *Changes) TakeFirstLock() {
	if c.running.by != nil {
		c.running.isGuarded = c.peek().Text == c.running.before.Text
	}
}

func (c *Changes) FreeLastLock() {
	if c.running.by != nil && c.running.isGuarded {
		c.running.before, c.running.isShown = c.peek(), false
	}
}

func (c *Changes) EndTurn(g *sched.Goroutine) {
	ended := c.running
	if c.running = (change{}); ended.by == nil || !g.WaitsForGoroutine(ended.from) {
		return
	}
	now := c.peek()
	// A node that has stepped down must not look like a leader for as long as it is held up.
	hasResigned := ended.before.Leads() && !now.Leads() && !now.isTornFrom(ended.before)
	if now.Text != ended.before.Text && now.Text != "" && ended.before.Text != "" && !hasResigned {
		ended.left = now.Text
		c.unfinished = ended
	}
}

func (c *Changes) noteSend(message network.Outgoing) {
	if c.running.by == nil {
		c.atSend = readBallot(c.source)
		return
	}
	now, other := c.peek(), c.unfinished
	if now.Text == other.left && message.IsUnawareOf(now.Term) && (now.isTornFrom(other.before) ||
		now.Term != other.before.Term && !message.MayGrant()) {
		c.atSend = &other.before.Ballot
		return
	}
	for _, one := range []change{c.running, other} {
		if one.isShown && now.Leads() && now.isTornFrom(one.before) {
			c.acted = now
		}
	}
	c.running.before, c.running.isShown, c.running.isGuarded = now, false, true
	if c.unfinished, c.atSend = (change{}), nil; now.Text != "" {
		c.atSend = &now.Ballot
	}
}

// isTornFrom reports whether the role or the vote seems to belong to another term than the view's.
func (v View) isTornFrom(old View) bool {
	if v.Term == old.Term {
		return old.Vote != "" && v.Vote != old.Vote
	}
	return v.Leads() && old.Leads() || v.Vote != "" && v.Vote == old.Vote
}

// BeginStep is called before each event.
func (c *Changes) BeginStep() { c.acted, c.atSend = View{}, nil }

// EndStep decides what Shown returns until the next step ends.
func (c *Changes) EndStep() {
	held := &c.unfinished
	if held.left == "" && c.acted.Text == "" && c.inState[0] == "" {
		return
	}
	state.DropRoot(shownRoot)
	c.inState = [2]string{}
	switch now := c.peek(); {
	case c.acted.Text != "" && (!now.Leads() || now.Term != c.acted.Term):
		*held = change{before: c.acted, left: now.Text}
		trail.Say("the view shows the node as it was when it sent a message as the leader of term " +
			c.acted.Term)
	case held.by == nil || now.Text != held.left || !held.by.IsHeldUp() || network.Replies() != nil:
		*held = change{}
		return
	default:
		held.isShown, c.inState[1] = true, held.by.Where()
	}
	c.inState[0] = held.before.Text
	state.AddRoot(shownRoot, &c.inState)
}

// Shown returns what the properties see of a node that has this view now.
func (c *Changes) Shown(now View) View {
	if c.inState[0] != "" && now.Text == c.unfinished.left {
		return c.unfinished.before
	}
	return now
}

// BallotAtSend returns the ballot with which the step has sent its last message, or nil.
func (c *Changes) BallotAtSend() *Ballot { return c.atSend }
