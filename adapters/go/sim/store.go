// The store as a node sees it. keys.go has the other side.

package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"sort"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"scrutineer/sched"
)

// StoreOptions are the adapter's choices for the store and the clock. All may be left out.
type StoreOptions struct {
	// Tick must divide all timers and expiries. The default is a second.
	Tick time.Duration
	// Memory is the greatest age of a time stamp that the code tells from older ones. The default is
	// the code's longest constant of up to 30 ticks. The check is refused if it is too short.
	Memory time.Duration
	// Lease is the key of the lease, and Protected begins the keys that only its holder may write.
	// Together they switch on the property `fencing`.
	Lease, Protected string
}

// Store has keys with texts, and "" means that a key is absent. A ttl of 0 never ends.
//
// A call waits for its reply, or until its context ends. After an error it may or may not have
// taken effect.
type Store struct{}

var storeOptions StoreOptions

// UseStore gives all nodes one store, and lets time pass in ticks. Call it before Main.
func UseStore(options StoreOptions) Store {
	if options.Tick == 0 {
		options.Tick = time.Second
	}
	switch tick := options.Tick; {
	case !sched.IsLoading() || hasTicks():
		sched.Refuse("call sim.UseStore once, before sim.Main")
	case tick < 0 || tick%time.Millisecond != 0 || tick > time.Minute:
		sched.Refuse(fmt.Sprintf("the Tick is %v; accepted: whole milliseconds, up to a minute", tick))
	case options.Memory < 0 || options.Memory%tick != 0 || options.Memory > time.Hour:
		sched.Refuse(fmt.Sprintf("the Memory is %v; accepted: whole ticks of %v, up to an hour",
			options.Memory, tick))
	case (options.Lease == "") != (options.Protected == ""):
		sched.Refuse("fencing needs both Lease and Protected; name both keys, or neither")
	case options.protects(options.Lease):
		sched.Refuse(fmt.Sprintf("the Lease %q begins with Protected; accepted: a key outside %q",
			options.Lease, options.Protected))
	}
	storeOptions, sched.Tick, sched.Memory = options, options.Tick, options.Memory
	if options.Memory == 0 {
		sched.Memory = usualMemory()
	}
	return Store{}
}

func (o StoreOptions) hasFencing() bool { return o.Lease != "" }

func (o StoreOptions) isLease(key string) bool { return o.hasFencing() && key == o.Lease }

func (o StoreOptions) protects(key string) bool {
	return o.hasFencing() && strings.HasPrefix(key, o.Protected)
}

// Get returns the value of a key.
func (Store) Get(ctx context.Context, key string) (string, error) {
	reply, err := live.callStore(ctx, storeCall{Type: "Get", Key: key}, 0)
	return reply.Value, err
}

// Set writes whatever the key has.
func (Store) Set(ctx context.Context, key, value string, ttl time.Duration) error {
	_, err := live.callStore(ctx, storeCall{Type: "Set", Key: key, Value: value}, ttl)
	return err
}

// Delete removes the key whatever it has.
func (Store) Delete(ctx context.Context, key string) error {
	_, err := live.callStore(ctx, storeCall{Type: "Delete", Key: key}, 0)
	return err
}

// Expire gives the key a new ttl whatever it has, and says whether the key is there.
func (Store) Expire(ctx context.Context, key string, ttl time.Duration) (bool, error) {
	return isYes(live.callStore(ctx, storeCall{Type: "Expire", Key: key}, ttl))
}

// CompareAndSet writes only if the key has the value `old`, and says whether it has written.
func (Store) CompareAndSet(ctx context.Context, key, old, value string, ttl time.Duration,
) (bool, error) {
	call := storeCall{Type: "CompareAndSet", Key: key, Old: old, Value: value}
	return isYes(live.callStore(ctx, call, ttl))
}

// SetIfAbsent is CompareAndSet from no value.
func (Store) SetIfAbsent(ctx context.Context, key, value string, ttl time.Duration) (bool, error) {
	return isYes(live.callStore(ctx, storeCall{Type: "SetIfAbsent", Key: key, Value: value}, ttl))
}

// DeleteIfEqual is CompareAndSet to no value.
func (Store) DeleteIfEqual(ctx context.Context, key, old string) (bool, error) {
	return isYes(live.callStore(ctx, storeCall{Type: "DeleteIfEqual", Key: key, Old: old}, 0))
}

// Acquire is SetIfAbsent on the Lease. It returns a token that grows with each grant; 0 if the key
// is taken.
func (Store) Acquire(ctx context.Context, key, value string, ttl time.Duration) (int64, error) {
	if !storeOptions.isLease(key) {
		sched.Refuse(fmt.Sprintf("only the Lease of sim.UseStore has tokens, and that is %q, not %q; "+
			"name this key there, or use SetIfAbsent", storeOptions.Lease, key))
	}
	reply, err := live.callStore(ctx, storeCall{Type: "Acquire", Key: key, Value: value}, ttl)
	if reply.Grant > 0 {
		live.grants.addToken(reply.Grant)
	}
	return reply.Grant, err
}

// SetFenced writes unless the store has accepted a higher token, and says whether it has written.
func (Store) SetFenced(ctx context.Context, key, value string, token int64) (bool, error) {
	call := storeCall{Type: "SetFenced", Key: key, Value: value, Token: token}
	return isYes(live.callStore(ctx, call, 0))
}

func isYes(reply storeReply, err error) (bool, error) { return reply.Type == "Yes", err }

// grants has the numbers of the node's own grants of the lease. Only the property `fencing` needs
// them, so the code never sees them.
type grants struct {
	Latest int64
	Tokens []int64 // that Acquire has returned
}

// Scrutineer also tries replies that no run has, so a plain list would grow without end.
func (g *grants) addToken(token int64) {
	g.Tokens = append(sched.Without(g.Tokens, token), token)
	sort.Slice(g.Tokens, func(i, j int) bool { return g.Tokens[i] < g.Tokens[j] })
}

// behind returns the grant for which a write counts: the sender's grant whose token it carries, as
// a slow goroutine's write does, or else the last of which the sender has heard. fencing.py has the
// same rule for Python.
func (g grants) behind(write storeCall) int64 {
	for _, token := range g.Tokens {
		if token == write.Token {
			return token
		}
	}
	return g.Latest
}

type openStoreCall struct {
	goroutine *sched.Goroutine
	reply     *storeReply // nil if the call has failed
}

func (l *life) bodyFor(call storeCall, ttl time.Duration) []byte {
	texts := call.Key + " " + call.Old + " " + call.Value
	switch {
	case !hasTicks() || sched.IsLoading():
		sched.Refuse("a store must come from sim.UseStore, and only a node can call it")
	case ttl < 0:
		sched.Refuse(fmt.Sprintf("the ttl is %v; accepted: 0 for no end, or more", ttl))
	case !utf8.ValidString(texts):
		sched.Refuse("the store takes only texts in UTF-8; let the adapter encode other bytes")
	case sched.HasStamp(texts) || sched.HasStamp(strconv.FormatInt(call.Token, 10)):
		sched.Refuse("a time stamp goes to the store, but each node has a clock of its own; let " +
			"the adapter leave it out, and give the key a ttl")
	}
	if sched.RequireWholeTicks("the ttl is", ttl); ttl > 0 {
		call.TTL = ttl.String()
	}
	if storeOptions.protects(call.Key) && call.Type != "Get" {
		call.Grant = l.grants.behind(call)
	}
	body, _ := json.Marshal(call) // texts and numbers
	return body
}

// A call takes the lowest free name, so the names repeat. Scrutineer then gives up the abandoned
// call that had this name.
func (l *life) freeCallName() string {
	for k := 1; ; k++ {
		if name := "c" + strconv.Itoa(k); l.storeCalls[name] == nil {
			return name
		}
	}
}

func (l *life) callStore(ctx context.Context, call storeCall, ttl time.Duration,
) (storeReply, error) {
	body := l.bodyFor(call, ttl)
	if err := ctx.Err(); err != nil {
		return storeReply{}, err
	}
	name, g := l.freeCallName(), sched.Me()
	c := &openStoreCall{goroutine: g}
	l.storeCalls[name], g.Calls = c, call.Type+" at the store as "+name
	what := ""
	if sched.Watching {
		what = sched.DidHere("calls "+call.Type+" at the store", sched.ChangesNetwork)
	}
	l.sent = append(l.sent, sentMessage{dest: theStore, body: body, call: name})
	l.noteCrashPoint(what)
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(waitsForReply, &ctx)
	sched.ParkUntil(ctx.Done())
	delete(l.storeCalls, name)
	if g.Calls = ""; c.reply != nil {
		return *c.reply, nil
	} else if err := ctx.Err(); err != nil {
		sched.Did("abandons its " + call.Type)
		return storeReply{}, err
	}
	return storeReply{}, ErrLost
}

// takeStoreReply ignores the reply to a call that the node has abandoned.
func (l *life) takeStoreReply(name string, body []byte) {
	c := l.storeCalls[name]
	if c == nil {
		return
	}
	if err := json.Unmarshal(body, &c.reply); err != nil {
		panic(err)
	}
	if c.reply == nil {
		c.goroutine.Wake("whose call fails")
		return
	}
	if c.reply.Grant > l.grants.Latest {
		l.grants.Latest = c.reply.Grant
	}
	c.goroutine.Wake("with the reply")
}
