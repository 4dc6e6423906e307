// Package runtime hides the real goroutines and processors.
package runtime

import "scrutineer/sched"

func Gosched()           { sched.Poll() }
func NumGoroutine() int  { return 1 }
func NumCPU() int        { return 1 }
func GOMAXPROCS(int) int { return 1 }
func LockOSThread()      {}
func UnlockOSThread()    {}

// SetFinalizer does nothing, because a finalizer would run outside the scheduler, at any time.
func SetFinalizer(_, _ any) {}
