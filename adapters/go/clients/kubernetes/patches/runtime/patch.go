//go:build scrutineer

package runtime

import (
	"context"

	"scrutineer/gap"
)

// The real functions log a panic with its stack, and panic again. The runtime ends each incarnation
// with a panic, and formatting that stack would take longer than running the incarnation.

func HandleCrash(...func(interface{})) {
	if !ReallyCrash {
		panic(gap.Reached("ReallyCrash is false, but HandleCrash recovers nothing here"))
	}
}

type simHandler = func(context.Context, interface{})

func HandleCrashWithContext(context.Context, ...simHandler) { HandleCrash() }
func HandleCrashWithLogger(interface{}, ...simHandler)      { HandleCrash() }
