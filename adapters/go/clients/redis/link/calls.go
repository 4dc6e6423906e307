// This file translates the commands of go-redis into calls of the store.

package link

import (
	"context"
	"crypto/sha1"
	"fmt"
	"regexp"
	"strings"
	"time"

	"scrutineer/datastore"
	"scrutineer/lists"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/random"
	"scrutineer/sched"
)

type script struct {
	text, digest, calls string
	readsTTL            bool
}

var (
	scripts      = map[string]*script{} // All incarnations share this cache. Its keys are digests.
	callInScript = regexp.MustCompile(`redis\.p?call\(\s*["'](\w+)`)
	ttlInScript  = regexp.MustCompile(`(?i)["']ttl["']`)
)

func scriptOf(text string) *script {
	digest := fmt.Sprintf("%x", sha1.Sum([]byte(unescaped(text))))
	if scripts[digest] == nil {
		var names []string
		for _, match := range callInScript.FindAllStringSubmatch(text, -1) {
			names = lists.WithLast(names, match[1])
		}
		scripts[digest] = &script{text, digest, strings.Join(names, " "), ttlInScript.MatchString(text)}
	}
	return scripts[digest]
}

func (s *script) in(name string, args []string) Command {
	return Command{Name: name, Args: args, Script: s.text, Digest: s.digest, Calls: s.calls}
}

// kept holds what all clients of a node share. A real server may forget its scripts at any time. So
// each call carries its script, and the store has fewer states.
type kept struct {
	isLoaded map[string]bool // The keys are the digests of scripts.
	slots    uint64          // Each slot that a Session uses has its bit set.
}

func own() *kept { return datastore.Kept[kept]("redis") }

// Begin is called for each new client. It creates the node's shared data at once, so that the first
// call does not change the state by doing so.
func Begin() *Pool {
	own()
	return &Pool{}
}

// Parse reads a command that a client has written.
func Parse(written string) Command {
	words := wordsOf(written)
	if len(words) == 0 {
		sched.Refuse("this command of Redis has no name; give it one")
	}
	c := Command{Name: strings.ToUpper(words[0]), Args: words[1:]}
	// Check before escaping, since datastore.Ask would miss a timestamp in hex.
	datastore.CheckTimestamps(written, "Redis", Replace)
	switch {
	case c.Name == "EVAL" && len(c.Args) > 1:
		return scriptOf(c.Args[0]).in(c.Name, c.Args[1:])
	case c.Name == "SCRIPT" && len(c.Args) == 2 && strings.EqualFold(c.Args[0], "load"):
		return scriptOf(c.Args[1]).in(c.Name, c.Args[:1])
	}
	return c
}

// resolved turns EVALSHA into EVAL if the node has loaded the script.
func resolved(c Command) Command {
	if c.Name == "EVALSHA" && len(c.Args) > 0 && own().isLoaded[strings.ToLower(c.Args[0])] {
		return scripts[strings.ToLower(c.Args[0])].in("EVAL", c.Args[1:])
	}
	return c
}

func (e *Exchange) prepare(commands []Command, isAtomic bool) {
	for i, c := range commands {
		if commands[i] = resolved(c); isAtomic && commands[i].Name == "EVALSHA" {
			sched.Refuse("a transaction has EVALSHA for a script that this node has not loaded; call " +
				"its Load before, or its Eval")
		}
		e.calls = append(e.calls, call{Command: commands[i]})
	}
	if isAtomic {
		e.calls = []call{{Command: Command{Name: "EXEC"}, Commands: commands}}
	}
}

const noScript = "-NOSCRIPT No matching script. Please use EVAL.\r\n"

var rounding = &program.Site{Where: "the rounding of TTL", Names: []string{"context"}}

// ask returns the reply in escaped RESP.
func (e *Exchange) ask(ctx context.Context, c call) (string, error) {
	if c.Command, c.Target = resolved(c.Command), e.Target; c.Name == "EVALSHA" {
		return noScript, nil
	}
	for _, one := range append([]Command{c.Command}, c.Commands...) {
		if c.Rounds == nil && (one.Name == "TTL" || one.Name == "EVAL" && one.Digest != "" &&
			scripts[one.Digest].readsTTL) {
			c.Rounds = anyRounding(ctx)
		}
	}
	if e.Session != nil {
		e.Session.mark(&c)
	}
	var r reply
	err := datastore.Ask(ctx, c.Name, c, &r)
	if r.TTL != 0 {
		sched.RefuseIf(node.SearchError(datastore.Misfit(fmt.Sprintf("the key %q gets a ttl of", r.Key),
			time.Duration(r.TTL)*time.Millisecond)))
	} else if r.What != "" {
		sched.RefuseIf(node.SearchError(r.What + "; " + r.Advice))
	}
	if n := own(); err == nil && c.Name == "SCRIPT" {
		if n.isLoaded == nil {
			n.isLoaded = map[string]bool{}
		}
		n.isLoaded[c.Digest] = true
	}
	return r.RESP, err
}

func anyRounding(ctx context.Context) *int {
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(rounding, &ctx)
	place := random.AnyCase("an exact TTL", "a TTL that rounds down", "a TTL that rounds up")
	return &[]int{0, -1, 1}[place]
}
