//go:build scrutineer

// This patch handles leases. The library's own loops decide when to renew or abandon a lease.

package clientv3

import (
	"context"
	"io"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
	"scrutineer/clients/etcd"
	"scrutineer/datastore"
	"scrutineer/sched"
)

func (l *storeLink) LeaseGrant(ctx context.Context, r *pb.LeaseGrantRequest, _ ...grpc.CallOption,
) (*pb.LeaseGrantResponse, error) {
	reply, err := l.ask(ctx, etcd.Call{Type: "Grant", Lease: r.ID, TTL: r.TTL})
	if err != nil {
		return nil, err
	}
	return &pb.LeaseGrantResponse{Header: headerOf(reply), ID: reply.Lease, TTL: reply.TTL}, nil
}

func (l *storeLink) LeaseRevoke(ctx context.Context, r *pb.LeaseRevokeRequest,
	_ ...grpc.CallOption) (*pb.LeaseRevokeResponse, error) {
	reply, err := l.ask(ctx, etcd.Call{Type: "Revoke", Lease: r.ID})
	return &pb.LeaseRevokeResponse{Header: headerOf(reply)}, err
}

func (l *storeLink) LeaseTimeToLive(ctx context.Context, r *pb.LeaseTimeToLiveRequest,
	_ ...grpc.CallOption) (*pb.LeaseTimeToLiveResponse, error) {
	reply, err := l.ask(ctx, etcd.Call{Type: "TimeToLive", Lease: r.ID, WithKeys: r.Keys})
	response := &pb.LeaseTimeToLiveResponse{Header: headerOf(reply), ID: r.ID, TTL: reply.Left,
		GrantedTTL: reply.TTL}
	for _, one := range reply.Entries {
		response.Keys = append(response.Keys, one.Key.Bytes())
	}
	return response, err
}

func (l *storeLink) LeaseLeases(ctx context.Context, _ *pb.LeaseLeasesRequest,
	_ ...grpc.CallOption) (*pb.LeaseLeasesResponse, error) {
	reply, err := l.ask(ctx, etcd.Call{Type: "Leases"})
	response := &pb.LeaseLeasesResponse{Header: headerOf(reply)}
	for _, id := range reply.Leases {
		response.Leases = append(response.Leases, &pb.LeaseStatus{ID: id})
	}
	return response, err
}

// renewals simulates the keep-alive stream. Each keep-alive is a call; a failure ends the stream.
type renewals struct {
	grpc.ClientStream `state:"-"`

	link    *storeLink
	lessor  *lessor // KeepAliveOnce has no lessor.
	ctx     context.Context
	cancel  context.CancelFunc `state:"-"`
	isOpen  map[int64]bool     // These leases have a call in flight.
	replies chan *pb.LeaseKeepAliveResponse
	err     error
}

func (l *storeLink) LeaseKeepAlive(ctx context.Context, _ ...grpc.CallOption,
) (pb.Lease_LeaseKeepAliveClient, error) {
	if ctx.Err() != nil {
		return nil, status.FromContextError(ctx.Err()).Err()
	}
	s := &renewals{link: l, isOpen: map[int64]bool{}, replies: make(chan *pb.LeaseKeepAliveResponse)}
	s.ctx, s.cancel = context.WithCancel(ctx)
	return s, nil
}

func (s *renewals) Context() context.Context { return s.ctx }
func (s *renewals) CloseSend() error         { return nil }

// Send allows one open call per lease, since the library resends twice a second until a reply.
func (s *renewals) Send(r *pb.LeaseKeepAliveRequest) error {
	if s.err != nil {
		return io.EOF
	}
	if s.lessor != nil {
		s.lessor.alignNextKeepAlive(LeaseID(r.ID))
	}
	if !s.isOpen[r.ID] {
		s.isOpen[r.ID] = true
		go s.renew(r.ID)
	}
	return nil
}

func (s *renewals) renew(id int64) {
	reply, err := s.link.ask(s.ctx, etcd.Call{Type: "KeepAlive", Lease: id,
		Brief: s.lessor != nil && !s.link.readsRenewals})
	if delete(s.isOpen, id); err == nil {
		select {
		case s.replies <- &pb.LeaseKeepAliveResponse{Header: headerOf(reply), ID: id, TTL: reply.TTL}:
		case <-s.ctx.Done():
		}
	} else if s.ctx.Err() == nil {
		if s.lessor != nil && s.lessor.requiresLeader() && hasLostLeader() {
			err = rpctypes.ErrGRPCNoLeader
		}
		s.err = err
		s.cancel()
	}
}

func (l *lessor) requiresLeader() bool {
	for _, ka := range l.keepAlives {
		for _, ctx := range ka.ctxs {
			if requiresLeader(ctx) {
				return true
			}
		}
	}
	return false
}

func (s *renewals) Recv() (*pb.LeaseKeepAliveResponse, error) {
	select {
	case response := <-s.replies:
		return response, nil
	case <-s.ctx.Done():
	}
	if s.err != nil {
		return nil, s.err
	}
	return nil, status.FromContextError(s.ctx.Err()).Err()
}

// alignNextKeepAlive rounds the time of the next keep-alive down to whole ticks. The library only
// asks whether that time has passed, and rounding keeps the answer at every tick. A time that is
// due becomes zero: its age is irrelevant, and a real clock would pass it within the same step.
func (l *lessor) alignNextKeepAlive(id LeaseID) {
	if ka := l.keepAlives[id]; ka == nil {
		return
	} else if now := time.Now(); ka.nextKeepAlive.After(now) {
		ka.nextKeepAlive = now.Add(ka.nextKeepAlive.Sub(now).Truncate(datastore.Tick()))
	} else {
		ka.nextKeepAlive = time.Time{}
	}
}

func (l *lessor) KeepAlive(ctx context.Context, id LeaseID,
) (<-chan *LeaseKeepAliveResponse, error) {
	if link, ok := l.remote.(*storeLink); ok && !etcd.IsSessionCalling() {
		link.readsRenewals = true
	}
	responses, err := l.real_KeepAlive(ctx, id)
	l.alignNextKeepAlive(id)
	return responses, err
}

// recvKeepAlive forbids preemption, which would put the time into the state before it is rounded.
func (l *lessor) recvKeepAlive(response *pb.LeaseKeepAliveResponse) {
	sched.Me().Hurries = true
	l.real_recvKeepAlive(response)
	sched.Me().Hurries = false
	l.alignNextKeepAlive(LeaseID(response.ID))
}

func (l *lessor) sendKeepAliveLoop(stream pb.Lease_LeaseKeepAliveClient) {
	if ours, ok := stream.(*renewals); ok {
		ours.lessor = l
		sched.IdlesWhile(ours.hasNothingToSend)
	}
	l.real_sendKeepAliveLoop(stream)
}

func (s *renewals) hasNothingToSend() bool {
	for id, ka := range s.lessor.keepAlives {
		if ka.nextKeepAlive.Before(time.Now()) && !s.isOpen[int64(id)] {
			return false
		}
	}
	return true
}

func (l *lessor) deadlineLoop() {
	sched.IdlesWhile(l.hasNothingToEnd)
	l.real_deadlineLoop()
}

func (l *lessor) hasNothingToEnd() bool {
	for _, ka := range l.keepAlives {
		if ka.deadline.Before(time.Now()) {
			return false
		}
	}
	return true
}
