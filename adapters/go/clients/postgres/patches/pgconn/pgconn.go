//go:build scrutineer

// This patch gives pgconn our socket. The package is not rewritten, so the patch also replaces its
// few goroutines, timers and uses of a context.

package pgconn

import (
	"context"
	"net"

	"scrutineer/clients/postgres/link"
	"scrutineer/clients/postgres/protocol"
	"scrutineer/sched"
	"scrutineer/state"
)

func init() {
	link.HasDriver = true
	// The socket shows the messages that are under way.
	state.KeepOnly[PgConn]("conn", "status", "txStatus", "customData")
	state.KeepOnly[ResultReader]("commandTag", "closed", "err")
	state.KeepOnly[MultiResultReader]("closed", "err")
	state.KeepOnly[Config]("RuntimeParams")
	state.KeepOnly[StatementDescription]("SQL")
}

func defaultSettings() map[string]string {
	return map[string]string{"host": "localhost", "port": "5432", "user": "postgres",
		"target_session_attrs": "any"}
}

func ConnectConfig(ctx context.Context, given *Config) (*PgConn, error) {
	config := given.Copy()
	config.TLSConfig, config.Fallbacks = nil, nil
	config.ValidateConnect, config.ConnectTimeout = nil, 0
	config.LookupFunc = func(context.Context, string) ([]string, error) {
		return []string{"127.0.0.1"}, nil
	}
	config.DialFunc = func(context.Context, string, string) (net.Conn, error) {
		return &protocol.Conn{}, ctx.Err()
	}
	return real_ConnectConfig(ctx, config)
}

func (pgConn *PgConn) socket() *protocol.Conn {
	socket, isOurs := pgConn.conn.(*protocol.Conn)
	if !isOurs {
		sched.Refuse("a wrapper of pgx's socket is not played; let the adapter leave it out")
	}
	return socket
}

func (pgConn *PgConn) simWatch(ctx context.Context) { pgConn.socket().Watch(ctx) }
func (pgConn *PgConn) simUnwatch()                  { pgConn.socket().Watch(nil) }

// simDone returns a real channel, since only rewritten code sees that a simulated one is closed.
func simDone(ctx context.Context) <-chan struct{} {
	done := make(chan struct{})
	if ctx.Err() != nil {
		close(done)
	}
	return done
}

func (pgConn *PgConn) asyncClose() {
	pgConn.status = connStatusClosed
	_ = pgConn.conn.Close() // Our socket always closes.
}

func (pgConn *PgConn) CancelRequest(context.Context) error {
	pgConn.socket().Cancel()
	return nil
}

func (*PgConn) CheckConn() error                 { return nil }
func (*PgConn) enterPotentialWriteReadDeadlock() {}
func (*PgConn) exitPotentialWriteReadDeadlock()  {}
