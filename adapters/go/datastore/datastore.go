// Package datastore has what all simulated stores share: the adapter's choice of one, a node's
// calls to it, and the store's own end of the wire. It also has the simple store of sim.UseStore.
// The packages below scrutineer/clients add the stores behind real client libraries.
package datastore

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"scrutineer/clock"
	"scrutineer/jsonbuf"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/random"
	"scrutineer/sched"
	"scrutineer/settings"
	"scrutineer/state"
)

// Options is sim.StoreOptions, which documents the fields.
type Options struct {
	Tick             time.Duration
	Memory           time.Duration
	Lease, Protected string

	Migrations, Schema string
	View               string

	Objects []string
}

// HasFencing reports whether the options switch on the property `fencing`.
func (o Options) HasFencing() bool { return o.Protected != "" }

func (o Options) isLease(key string) bool { return o.HasFencing() && key == o.Lease }

// Protects reports whether only the holder of the Lease may write this key.
func (o Options) Protects(key string) bool {
	return o.HasFencing() && strings.HasPrefix(key, o.Protected)
}

// A Client describes the store of one client library.
type Client struct {
	Name       string         // An adapter selects the client with sim.UseNAME.
	NewBackend func() Backend // NewBackend is nil if Scrutineer itself plays the store.
	Tick       time.Duration  // Tick is the default of Options.Tick; 0 means a second.
	Prepare    func(Options)  // Prepare, if set, may refuse the options and declare settings.
	Assumes    []string
	Hides      []string // A trace's table omits these members of calls and replies.
	Reads      []string // Calls of these types change nothing, so a late one does no harm.
	LeaveOut   []string // These fields, named "import/path.Type.field", stay out of the state.
	Remembers  bool     // The client calls Remember, so the default of Options.Memory is 0.
	CallsLead  bool     // The client runs the leader's callback with Lead.
	TakesSQL   bool     // The options have SQL in place of keys.

	// LacksFencing says that the store takes a Lease, but nothing as Protected.
	LacksFencing bool
	// LacksClient, if set, may report that the code links no client that could run whole.
	LacksClient func() bool
	// Describe, if set, returns the options of the store that Scrutineer plays, for hello.
	Describe func(Options) jsonbuf.Object

	// CallLetters gives the background calls of some types a letter in their names. Otherwise states
	// would differ in whether a background call or another call has begun first.
	CallLetters map[string]string
	// ServerErrors is the assumption about the errors that the setting store_errors adds.
	ServerErrors string
	// ErrorTexts has a part of the text of each error that a failed call may return.
	ErrorTexts []string

	isBuiltIn bool
}

var (
	offered = map[string]Client{"Store": {Name: "Store", NewBackend: newKeyStore, isBuiltIn: true}}
	active  Client
	options Options
	grid    clock.Grid

	hasServerErrors bool // A setting supplies this value.
)

// Offer makes a store available. A package below scrutineer/clients calls it from its init.
func Offer(c Client) { offered[c.Name] = c }

// Use gives all nodes the named store, and lets time pass in ticks.
func Use(name string, chosen Options) {
	client, isOffered := offered[name]
	if !isOffered {
		sched.Refuse("call sim.Use" + name + " in the package that calls sim.Main")
	} else if !sched.IsLoading() || IsInUse() {
		sched.Refuse("call sim.Use" + name + " once, before sim.Main; the nodes have only one store")
	}
	for _, usual := range []time.Duration{client.Tick, time.Second} {
		if chosen.Tick == 0 {
			chosen.Tick = usual
		}
	}
	sched.RefuseIf(chosen.check(client))
	active, options, grid = client, chosen, clock.Grid{Tick: chosen.Tick, ChosenBy: "sim.Use" + name}
	clock.UseTicks(clock.TickOptions{Grid: grid, Memory: usualMemory()})
	state.LeaveOut(client.LeaveOut...)
	errorTexts := []string{network.ErrLost.Error(), context.DeadlineExceeded.Error()}
	if program.Build.HasWholeClients {
		errorTexts = append(errorTexts, node.SocketErrors...)
		random.SampleJitter()
	} else {
		node.HasSecondBuild = !client.isBuiltIn && (client.LacksClient == nil || !client.LacksClient())
		random.ExploreJitter(grid)
	}
	node.SetStoreErrors(append(errorTexts, client.ErrorTexts...))
	if !client.isBuiltIn {
		settings.OfferUntestedVersions()
		settings.DeclareSwitch("store_errors", "a failed call may also be the server's own error, and "+
			"not only a lost connection", &hasServerErrors)
	}
	if client.Prepare != nil {
		client.Prepare(chosen)
	}
}

func (o Options) check(client Client) error {
	switch {
	case client.TakesSQL && o.Lease+o.Protected != "":
		return errors.New("a database has no keys for Lease and Protected; for fencing, give it a " +
			"View with the columns term and write_term")
	case !client.TakesSQL && o.Migrations+o.Schema+o.View != "":
		return errors.New("only sim.UsePostgres has Migrations, a Schema and a View")
	case client.Name != "Kubernetes" && o.Objects != nil:
		return errors.New("only sim.UseKubernetes has Objects")
	case o.Tick < 0 || o.Tick%time.Millisecond != 0 || o.Tick > time.Minute:
		return fmt.Errorf("the Tick is %v; accepted: whole milliseconds, up to a minute", o.Tick)
	case o.Memory < 0 || o.Memory%o.Tick != 0 || o.Memory > time.Hour:
		return fmt.Errorf("the Memory is %v; accepted: whole ticks of %v, up to an hour",
			o.Memory, o.Tick)
	case client.LacksFencing && o.Protected != "":
		return fmt.Errorf("sim.Use%s has no property `fencing`; leave out Protected", client.Name)
	case !client.LacksFencing && (o.Lease == "") != (o.Protected == ""):
		return errors.New("fencing needs both Lease and Protected; name both keys, or neither")
	case o.Protects(o.Lease):
		return fmt.Errorf("the Lease %q begins with Protected; accepted: a key outside %q", o.Lease,
			o.Protected)
	}
	return nil
}

// IsInUse reports whether the adapter has chosen a store.
func IsInUse() bool { return active.Name != "" }

// Name returns the name of the adapter's store, such as "Etcd".
func Name() string { return active.Name }

// HasSockets reports whether a simulation runs the store's client whole.
func HasSockets() bool {
	return node.HasSecondBuild || program.Build.HasWholeClients && IsInUse() && !active.isBuiltIn
}

// Require refuses the call of a client unless the adapter has chosen the named store.
func Require(name string) {
	if active.Name != name {
		sched.Refuse("this needs " + name + "; call sim.Use" + name +
			"(sim.StoreOptions{}) before sim.Main")
	}
}

// Tick returns the unit in which the store counts time.
func Tick() time.Duration { return grid.Tick }

// Misfit returns the refusal of a length that is not a whole number of ticks.
func Misfit(what string, length time.Duration) string { return grid.Misfit(what, length) }

// RoundUp rounds a duration up to whole ticks.
func RoundUp(length time.Duration) time.Duration { return grid.RoundUp(length) }

// AnyTicks replaces a client's random wait. The search tries each whole tick of the range.
func AnyTicks(least, most time.Duration) time.Duration { return random.AnyTicks(grid, least, most) }

// HasServerErrors returns the value of the setting store_errors.
func HasServerErrors() bool { return hasServerErrors }

// Hides returns the members of the store's messages that a trace's table omits.
func Hides() []string { return active.Hides }

// Announce adds the members about the store to the answer to hello.
func Announce(hello jsonbuf.Object) {
	if !IsInUse() {
		return
	}
	usual := jsonbuf.Object{"servers": 2}
	if options.HasFencing() || strings.Contains(options.View, "write_term") {
		usual["max_term"] = 3 // A late release harms only the third holder.
	}
	if hello["service"], hello["usual"] = network.StoreName, usual; active.Reads != nil {
		hello["reads"] = active.Reads
	}
	if HasSockets() {
		hello["sockets"] = true
	}
	if active.isBuiltIn {
		return
	}
	own := jsonbuf.Object{}
	if active.Describe != nil {
		own = active.Describe(options)
	}
	own["epoch"] = clock.Now().Add(-clock.SinceEpoch()).Unix()
	hello[strings.ToLower(active.Name)] = own
}

// Assumptions returns what a report says about the store.
func Assumptions() (all []string) {
	if IsInUse() && !active.TakesSQL {
		all = append(all,
			"the store takes each call in one step, never loses a write, and drops a key on time")
	}
	if hasServerErrors {
		all = append(all, active.ServerErrors)
	}
	return append(all, active.Assumes...)
}
