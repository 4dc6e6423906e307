//go:build go1.24

package runtime

import "runtime"

// AddCleanup does nothing, like SetFinalizer.
func AddCleanup[T, S any](*T, func(S), S) runtime.Cleanup { return runtime.Cleanup{} }
