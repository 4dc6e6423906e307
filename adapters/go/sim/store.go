package sim

import (
	"context"
	"time"

	"scrutineer/datastore"
)

// StoreOptions are the adapter's choices for the store and the clock. All may be left out.
type StoreOptions struct {
	// Tick must divide all timers and expiries. The default is a second.
	Tick time.Duration
	// Memory is the greatest age of a timestamp that the code distinguishes from older ones. The
	// default is the code's longest constant of up to 30 ticks. If it is too short, the check is
	// refused.
	Memory time.Duration
	// Lease is the key of the lease. Protected is the prefix of the keys that only its holder may
	// write. Together they switch on the property `fencing`. UseZooKeeper takes only Lease, which
	// is the path of the election.
	Lease, Protected string

	// Only UsePostgres has the next three. Migrations is a file, a folder or a pattern of files,
	// relative to the adapter. These run before the nodes start, and then the SQL in Schema does.
	Migrations, Schema string
	// View is a SELECT of one row, whose columns become the store's view. The columns `term` and
	// `write_term` switch on the property `fencing`.
	View string

	// Only UseKubernetes has Objects. It names files and folders of YAML or JSON, relative to the
	// adapter. Their objects exist from the start, and keep changing during a run.
	Objects []string
}

// UseKubernetes simulates the API server for client-go's Leases. Call it before Main.
func UseKubernetes(options StoreOptions) { datastore.Use("Kubernetes", datastore.Options(options)) }

// UseRedis simulates one Redis server for go-redis and redigo. Call it before Main.
func UseRedis(options StoreOptions) { datastore.Use("Redis", datastore.Options(options)) }

// UseEtcd simulates etcd for its clientv3. Call it before Main.
func UseEtcd(options StoreOptions) { datastore.Use("Etcd", datastore.Options(options)) }

// UseZooKeeper simulates ZooKeeper for go-zookeeper. Call it before Main. No search runs it.
func UseZooKeeper(options StoreOptions) { datastore.Use("ZooKeeper", datastore.Options(options)) }

// UsePostgres runs the SQL of database/sql and pgx on a private PostgreSQL. Call it before Main.
func UsePostgres(options StoreOptions) { datastore.Use("Postgres", datastore.Options(options)) }

// UseStore gives all nodes one simple store, and lets time pass in ticks. Call it before Main.
func UseStore(options StoreOptions) Store {
	datastore.Use("Store", datastore.Options(options))
	return Store{}
}

// Leads gives a view its "role" after UseKubernetes. A node leads from OnStartedLeading until the
// callback, its context and all goroutines that it has started have ended. With
// controller-runtime, it leads while the manager runs anything that needs the election.
func Leads() bool { return datastore.Leads() }

// Pick returns one of the names, and the search tries each. No time passes meanwhile, unless the
// node pauses. It needs a store.
func Pick(names ...string) string {
	return names[datastore.AwaitInput(context.Background(), true, names)]
}

// WaitFor waits for an event that may come at any tick, or never. It returns false if the context
// ends first. It needs a store.
func WaitFor(ctx context.Context, name string) bool {
	return ctx.Err() == nil && datastore.AwaitInput(ctx, false, []string{name}) == 0
}

// A Store maps keys to strings. The value "" means that a key is absent. A ttl of 0 never ends.
//
// A call waits for its reply, or until its context ends. After an error it may or may not have
// taken effect.
type Store struct{}

// Get returns the value of a key.
func (Store) Get(ctx context.Context, key string) (string, error) {
	reply, err := datastore.KeyCall{Type: "Get", Key: key}.Do(ctx, 0)
	return reply.Value, err
}

// Set writes a value, whatever the key had before.
func (Store) Set(ctx context.Context, key, value string, ttl time.Duration) error {
	_, err := datastore.KeyCall{Type: "Set", Key: key, Value: value}.Do(ctx, ttl)
	return err
}

// Delete removes the key, whatever its value is.
func (Store) Delete(ctx context.Context, key string) error {
	_, err := datastore.KeyCall{Type: "Delete", Key: key}.Do(ctx, 0)
	return err
}

// Expire gives the key a new ttl, whatever its value is. It reports whether the key exists.
func (Store) Expire(ctx context.Context, key string, ttl time.Duration) (bool, error) {
	return isYes(datastore.KeyCall{Type: "Expire", Key: key}.Do(ctx, ttl))
}

// CompareAndSet writes only if the key has the value `old`. It reports whether it has written.
func (Store) CompareAndSet(ctx context.Context, key, old, value string, ttl time.Duration,
) (bool, error) {
	call := datastore.KeyCall{Type: "CompareAndSet", Key: key, Old: old, Value: value}
	return isYes(call.Do(ctx, ttl))
}

// SetIfAbsent writes only if the key is absent. It reports whether it has written.
func (Store) SetIfAbsent(ctx context.Context, key, value string, ttl time.Duration) (bool, error) {
	return isYes(datastore.KeyCall{Type: "SetIfAbsent", Key: key, Value: value}.Do(ctx, ttl))
}

// DeleteIfEqual removes the key only if it has the value `old`. It reports whether it had.
func (Store) DeleteIfEqual(ctx context.Context, key, old string) (bool, error) {
	return isYes(datastore.KeyCall{Type: "DeleteIfEqual", Key: key, Old: old}.Do(ctx, 0))
}

// Acquire is like SetIfAbsent, for the Lease. It returns a token that grows with each grant, or 0
// if the key is taken.
func (Store) Acquire(ctx context.Context, key, value string, ttl time.Duration) (int64, error) {
	reply, err := datastore.KeyCall{Type: "Acquire", Key: key, Value: value}.Do(ctx, ttl)
	return reply.Grant, err
}

// SetFenced writes unless the store has accepted a higher token. It reports whether it has written.
func (Store) SetFenced(ctx context.Context, key, value string, token int64) (bool, error) {
	call := datastore.KeyCall{Type: "SetFenced", Key: key, Value: value, Token: token}
	return isYes(call.Do(ctx, 0))
}

func isYes(reply datastore.KeyReply, err error) (bool, error) { return reply.Type == "Yes", err }
