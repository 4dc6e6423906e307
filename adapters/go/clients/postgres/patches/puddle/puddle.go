//go:build scrutineer

// This patch counts puddle's idle times in Unix time, which the state knows as a timestamp.

package puddle

import "time"

func simNanotime() int64 { return time.Now().UnixNano() }
