//go:build scrutineer

package runtime

import "context"

// The real ones log a panic and pass it on. The end of each life is a panic too, and its stack
// would take longer than the life.

func HandleCrash(...func(interface{})) {
	if !ReallyCrash {
		panic("(not played) ReallyCrash is false, but HandleCrash recovers nothing here")
	}
}

func HandleCrashWithContext(context.Context, ...func(context.Context, interface{})) { HandleCrash() }
func HandleCrashWithLogger(interface{}, ...func(context.Context, interface{}))      { HandleCrash() }
