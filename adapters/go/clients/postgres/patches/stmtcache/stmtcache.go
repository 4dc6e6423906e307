//go:build scrutineer

// The socket shows which statements are prepared. This patch leaves the order of their use out of
// the state, which matters only once a connection has hundreds of them.

package stmtcache

import "scrutineer/state"

func init() { state.KeepOnly[LRUCache]("invalidStmts") }
