// This file has a node's side of the store of sim.UseStore.

package datastore

import (
	"context"
	"encoding/json"
	"fmt"
	"sort"
	"strconv"
	"time"
	"unicode/utf8"

	"scrutineer/lists"
	"scrutineer/sched"
)

// GrantsKey names the grants in the state and on the disk.
const GrantsKey = "(grants)"

// Grants holds the numbers under which the store has granted the lease to this node. Only the
// property `fencing` needs them.
type Grants struct {
	Latest int64
	Tokens []int64 // Acquire has returned these grants to the code.
}

// OwnGrants returns the node's grants. They survive a crash, because the code's token may too.
func OwnGrants() *Grants { return &live.grants }

// addToken keeps the list a sorted set. Scrutineer also tries replies that no run has, so a plain
// list would grow for ever.
func (g *Grants) addToken(token int64) {
	g.Tokens = lists.WithLast(g.Tokens, token)
	sort.Slice(g.Tokens, func(i, j int) bool { return g.Tokens[i] < g.Tokens[j] })
}

// behind returns the grant for which a write counts. If the write carries one of the node's tokens,
// as a slow goroutine's write does, that is its grant. Otherwise it is the node's latest grant.
// Python's runtime has the same rule.
func (g Grants) behind(write KeyCall) int64 {
	for _, token := range g.Tokens {
		if token == write.Token {
			return token
		}
	}
	return g.Latest
}

// Do sends the call with this ttl, and waits for the reply.
func (call KeyCall) Do(ctx context.Context, ttl time.Duration) (reply KeyReply, err error) {
	returnsToken := call.Type == "Acquire"
	if returnsToken && !options.isLease(call.Key) {
		sched.Refuse(fmt.Sprintf("only the Lease of sim.UseStore has tokens, and that is %q, not %q; "+
			"name this key there, or use SetIfAbsent", options.Lease, call.Key))
	}
	ended, err := exchange(ctx, freeCallName(call.Type), call.Type, call.body(ttl), false)
	if err == nil {
		err = json.Unmarshal(ended.reply, &reply)
	}
	if reply.Grant > live.grants.Latest {
		live.grants.Latest = reply.Grant
	}
	if returnsToken && reply.Grant > 0 {
		live.grants.addToken(reply.Grant)
	}
	return reply, err
}

func (call KeyCall) body(ttl time.Duration) []byte {
	texts := call.Key + " " + call.Old + " " + call.Value
	switch {
	case !active.isBuiltIn || sched.IsLoading():
		sched.Refuse("a store must come from sim.UseStore, and only a node can call it")
	case ttl < 0:
		sched.Refuse(fmt.Sprintf("the ttl is %v; accepted: 0 for no end, or more", ttl))
	case !utf8.ValidString(texts):
		sched.Refuse("the store takes only texts in UTF-8; let the adapter encode other bytes")
	}
	refuseTimestamp(texts + " " + strconv.FormatInt(call.Token, 10))
	if sched.RefuseIf(grid.Check("the ttl is", ttl)); ttl > 0 {
		call.TTL = ttl.String()
	}
	if options.Protects(call.Key) && call.Type != "Get" {
		call.Grant = live.grants.behind(call)
	}
	body, _ := json.Marshal(call) // Strings and numbers always marshal.
	return body
}
