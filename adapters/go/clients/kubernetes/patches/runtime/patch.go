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

type simHandler = func(context.Context, interface{})

func HandleCrashWithContext(context.Context, ...simHandler) { HandleCrash() }
func HandleCrashWithLogger(interface{}, ...simHandler)      { HandleCrash() }
