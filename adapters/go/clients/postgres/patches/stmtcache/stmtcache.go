//go:build scrutineer

// The socket shows which statements are prepared. This patch leaves the order of their use out of
// the state, which matters only once a connection has hundreds of them.

package stmtcache

import "scrutineer/state"

// Before version 5.5, pgx lacks this function, and numbers its statements for as long as the
// process lives. The build then says that the patch does not fit.
func StatementName(sql string) string { return real_StatementName(sql) }

func init() { state.KeepOnly[LRUCache]("invalidStmts") }
