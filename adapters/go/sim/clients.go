// Which store the nodes have. The packages below scrutineer/clients connect the real client
// libraries to it; an adapter needs only the functions whose names begin with Use.

package sim

import (
	"context"
	"fmt"
	"strings"
	"time"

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

// HasFencing says whether the options switch that property on.
func (o StoreOptions) HasFencing() bool { return o.Lease != "" }

func (o StoreOptions) isLease(key string) bool { return o.HasFencing() && key == o.Lease }

// Protects says whether only the holder of the Lease may write this key.
func (o StoreOptions) Protects(key string) bool {
	return o.HasFencing() && strings.HasPrefix(key, o.Protected)
}

// UseKubernetes plays the API server for client-go's Leases. Call it before Main.
func UseKubernetes(options StoreOptions) { use("Kubernetes", options) }

// UseRedis plays one Redis server for go-redis. Call it before Main.
func UseRedis(options StoreOptions) { use("Redis", options) }

// UseEtcd plays etcd for its clientv3. Call it before Main.
func UseEtcd(options StoreOptions) { use("Etcd", options) }

// A Client describes the store of one client library.
type Client struct {
	Name       string // as in sim.UseNAME
	NewBackend func() Backend
	Tick       time.Duration      // unless the adapter chooses one; 0 for a second
	Prepare    func(StoreOptions) // may refuse them, and declare settings; may be nil
	Assumes    []string
	Hides      []string // members of calls and replies that a trace's table omits
	Reads      []string // the types of the calls that change nothing, and so leave no orphan
	LeaveOut   []string // fields, as "import/path.Type.field"
	Remembers  bool     // it calls Remember, so the code's constants need not set the Memory
	// ServerErrors describes the errors that the setting store_errors adds, for the assumptions.
	ServerErrors string
	// ErrorTexts has a part of the text of each error that a failed call may return.
	ErrorTexts []string
}

const ownStore = "Store"

var (
	offered      = map[string]Client{ownStore: {Name: ownStore, NewBackend: newKeyStore}}
	played       Client
	storeOptions StoreOptions
)

// Offer is for the init function of a package below scrutineer/clients.
func Offer(c Client) { offered[c.Name] = c }

func use(name string, options StoreOptions) {
	client, isOffered := offered[name]
	if !isOffered {
		sched.Refuse("call sim.Use" + name + " in the package that calls sim.Main")
	}
	for _, usual := range []time.Duration{client.Tick, time.Second} {
		if options.Tick == 0 {
			options.Tick = usual
		}
	}
	switch tick := options.Tick; {
	case !sched.IsLoading() || hasTicks():
		sched.Refuse("call sim.Use" + name + " once, before sim.Main; the nodes have only one store")
	case tick < 0 || tick%time.Millisecond != 0 || tick > time.Minute:
		sched.Refuse(fmt.Sprintf("the Tick is %v; accepted: whole milliseconds, up to a minute", tick))
	case options.Memory < 0 || options.Memory%tick != 0 || options.Memory > time.Hour:
		sched.Refuse(fmt.Sprintf("the Memory is %v; accepted: whole ticks of %v, up to an hour",
			options.Memory, tick))
	case (options.Lease == "") != (options.Protected == ""):
		sched.Refuse("fencing needs both Lease and Protected; name both keys, or neither")
	case options.Protects(options.Lease):
		sched.Refuse(fmt.Sprintf("the Lease %q begins with Protected; accepted: a key outside %q",
			options.Lease, options.Protected))
	}
	played, storeOptions = client, options
	sched.Tick, sched.StoreCall, sched.ForgetsLengths = options.Tick, "sim.Use"+name, name != ownStore
	if sched.Memory = options.Memory; options.Memory == 0 {
		sched.Memory = usualMemory()
	}
	for _, field := range client.LeaveOut {
		sched.LeftOut[field] = true
	}
	sched.StoreErrors = append([]string{ErrLost.Error(), context.DeadlineExceeded.Error()},
		client.ErrorTexts...)
	if name != ownStore {
		offerUntestedVersions()
		HasStoreErrors = optionalSwitch("store_errors",
			"a failed call may also be the server's own error, and not only a lost connection")
	}
	if client.Prepare != nil {
		client.Prepare(options)
	}
}

// HasStoreErrors is for the packages below scrutineer/clients. It reads the setting store_errors.
var HasStoreErrors = func() bool { return false }

func (c Client) assumptions() []string {
	if HasStoreErrors() {
		return append([]string{c.ServerErrors}, c.Assumes...)
	}
	return c.Assumes
}

// Require refuses the call of a client unless the adapter has chosen its store.
func Require(name string) {
	if played.Name != name {
		sched.Refuse("this needs " + name + "; call sim.Use" + name +
			"(sim.StoreOptions{}) before sim.Main")
	}
}

// Kept returns what a client's side keeps under this name for one life. It is part of the state.
func Kept[T any](name string) *T {
	if live.kept[name] == nil {
		live.kept[name] = new(T)
	}
	return live.kept[name].(*T)
}
