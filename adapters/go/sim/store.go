// The store of sim.UseStore as a node sees it. keys.go has the other side.

package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"sort"
	"strconv"
	"time"
	"unicode/utf8"

	"scrutineer/sched"
)

// Store has keys with texts, and "" means that a key is absent. A ttl of 0 never ends.
//
// A call waits for its reply, or until its context ends. After an error it may or may not have
// taken effect.
type Store struct{}

// UseStore gives all nodes one store, and lets time pass in ticks. Call it before Main.
func UseStore(options StoreOptions) Store {
	use(ownStore, options)
	return Store{}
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

func (l *life) bodyFor(call storeCall, ttl time.Duration) []byte {
	texts := call.Key + " " + call.Old + " " + call.Value
	switch {
	case played.Name != ownStore || sched.IsLoading():
		sched.Refuse("a store must come from sim.UseStore, and only a node can call it")
	case ttl < 0:
		sched.Refuse(fmt.Sprintf("the ttl is %v; accepted: 0 for no end, or more", ttl))
	case !utf8.ValidString(texts):
		sched.Refuse("the store takes only texts in UTF-8; let the adapter encode other bytes")
	}
	refuseStampForStore(texts + " " + strconv.FormatInt(call.Token, 10))
	if sched.RequireWholeTicks("the ttl is", ttl); ttl > 0 {
		call.TTL = ttl.String()
	}
	if storeOptions.Protects(call.Key) && call.Type != "Get" {
		call.Grant = l.grants.behind(call)
	}
	body, _ := json.Marshal(call) // texts and numbers
	return body
}

func (l *life) callStore(ctx context.Context, call storeCall, ttl time.Duration,
) (reply storeReply, err error) {
	err = l.askStore(ctx, call.Type, l.bodyFor(call, ttl), &reply)
	if reply.Grant > l.grants.Latest {
		l.grants.Latest = reply.Grant
	}
	return reply, err
}
