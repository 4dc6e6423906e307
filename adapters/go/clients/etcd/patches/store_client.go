//go:build scrutineer

// This patch replaces the connection of a client. The patches fit clientv3 from 3.3.10 on.

package clientv3

import (
	"context"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"scrutineer/clients/etcd"
	"scrutineer/lists"
	"scrutineer/sched"
	"scrutineer/sim"
	"scrutineer/state"
)

// A storeLink is a client's connection to the simulated store. Unsupported calls fall through to
// the embedded gRPC stubs, whose connection refuses them.
type storeLink struct {
	pb.KVClient    `state:"-"`
	pb.LeaseClient `state:"-"`

	endpoints     []string
	users         storeUsers
	readsRenewals bool // Somebody other than a session has called KeepAlive.
}

// storeUsers tracks the open calls or watches that Close must cancel.
type storeUsers struct {
	isClosed bool
	cancels  []*context.CancelFunc `state:"-"` // The state shows these in their goroutines.
}

func (u *storeUsers) join(ctx context.Context) (context.Context, *context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	if u.cancels = append(u.cancels, &cancel); u.isClosed {
		cancel()
	}
	return ctx, &cancel
}

func (u *storeUsers) leave(cancel *context.CancelFunc) {
	u.cancels = lists.Without(u.cancels, cancel)
	(*cancel)()
}

func (u *storeUsers) close() {
	for u.isClosed = true; len(u.cancels) > 0; {
		u.leave(u.cancels[0])
	}
}

func (c *Client) link() *storeLink {
	if c.conn == nil {
		sched.Refuse("this client of etcd has no connection; make it with clientv3.New")
	}
	return state.Companion[storeLink](&c.conn)
}

func newClient(cfg *Config) (*Client, error) {
	ctx := cfg.Context
	if ctx == nil {
		ctx = context.Background()
	}
	c := NewCtxClient(ctx)
	c.cfg, c.Username, c.Password = *cfg, cfg.Username, cfg.Password
	c.conn, _ = c.Dial(cfg.Endpoints[0])
	c.SetEndpoints(cfg.Endpoints...)
	c.link().KVClient, c.link().LeaseClient = pb.NewKVClient(c.conn), pb.NewLeaseClient(c.conn)
	c.KV, c.Lease, c.Watcher = NewKV(c), NewLease(c), NewWatcher(c)
	c.Cluster, c.Auth, c.Maintenance = NewCluster(c), NewAuth(c), NewMaintenance(c)
	return c, nil
}

func (c *Client) Dial(endpoint string) (*grpc.ClientConn, error) {
	return grpc.Dial(endpoint, grpc.WithUnaryInterceptor(refuseCall))
}

func refuseCall(_ context.Context, method string, _, _ interface{}, _ *grpc.ClientConn,
	_ grpc.UnaryInvoker, _ ...grpc.CallOption) error {
	etcd.Refuse(method)
	return nil
}

func (c *Client) getToken(context.Context) error { return nil }

func (c *Client) SetEndpoints(all ...string) { c.link().endpoints = all }
func (c *Client) Endpoints() []string        { return append([]string{}, c.link().endpoints...) }

func (c *Client) Close() error {
	err := c.real_Close()
	if c.conn != nil {
		c.link().users.close()
	}
	return err
}

func RetryKVClient(c *Client) pb.KVClient       { return c.link() }
func RetryLeaseClient(c *Client) pb.LeaseClient { return c.link() }

// ask sends a call to the store, and translates a failure into the error that gRPC would return.
func (l *storeLink) ask(ctx context.Context, call etcd.Call) (etcd.Reply, error) {
	joined, cancel := l.users.join(ctx)
	reply, err := etcd.Ask(joined, call)
	switch l.users.leave(cancel); {
	case err == nil:
		return reply, status.Error(codes.Code(reply.Code), "etcdserver: "+reply.Error) // OK gives nil.
	case ctx.Err() != nil:
		return reply, status.FromContextError(ctx.Err()).Err()
	case l.users.isClosed:
		return reply, grpc.ErrClientConnClosing
	}
	return reply, status.Error(codes.Unavailable, "the connection to etcd is lost")
}

func requiresLeader(ctx context.Context) bool {
	sent, _ := metadata.FromOutgoingContext(ctx)
	return len(sent.Get(rpctypes.MetadataRequireLeaderKey)) > 0
}

// hasLostLeader chooses why a stream has failed. That matters only with WithRequireLeader.
func hasLostLeader() bool { return sim.Pick("etcd_away", "etcd_leaderless") == "etcd_leaderless" }

func headerOf(reply etcd.Reply) *pb.ResponseHeader {
	return &pb.ResponseHeader{Revision: reply.Revision}
}
