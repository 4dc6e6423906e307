//go:build scrutineer

package manager

import (
	"context"
	"os"
	"time"

	"scrutineer/disk"
	"scrutineer/hook"
	"scrutineer/network"
	"scrutineer/sched"
)

// Each start of a node gets what Kubernetes gives to a Pod. The node does not write that file
// itself, so no fault may strike there.
func init() {
	folder := disk.Root
	for _, name := range []string{"var", "run", "secrets", "kubernetes.io", "serviceaccount"} {
		if folder.Entries[name] == nil {
			folder.Entries[name] = disk.NewFolder()
		}
		folder = folder.Entries[name]
	}
	folder.Entries["namespace"] = &disk.Inode{Data: "default"}
	network.StorePrefix = "kubernetes." // No Pod runs, so a call to what the operator manages fails.
	_ = os.Setenv("KUBERNETES_SERVICE_HOST", "kubernetes.invalid")
	_ = os.Setenv("KUBERNETES_SERVICE_PORT", "443")
}

// simElecting has the runnables of each manager that takes part in an election.
var simElecting = map[*runnables]bool{}

// A simWork is a runnable that needs the election. A controller is one, and it returns only after
// its last reconcile.
type simWork struct {
	of *runnables
	Runnable
}

func (w simWork) Start(ctx context.Context) error {
	if simElecting[w.of] {
		hook.EnterWork("Runnable.Start")
		defer hook.LeaveWork()
	}
	return w.Runnable.Start(ctx)
}

// Start refuses a process without an election, in which every node would do the work. A program may
// run such a manager before the one that elects, so the refusal waits.
func (cm *controllerManager) Start(ctx context.Context) error {
	if cm.resourceLock == nil {
		defer time.AfterFunc(time.Second, func() {
			if len(simElecting) == 0 {
				sched.Refuse("the manager runs without an election; let the adapter give the flag, " +
					"the variable or the file that sets LeaderElection")
			}
		}).Stop()
		return cm.real_Start(ctx)
	}
	simElecting[cm.runnables] = true
	// With this runnable the node still leads if all others have returned.
	if err := cm.runnables.Add(RunnableFunc(simAwaitEnd)); err != nil {
		return err
	}
	return cm.real_Start(ctx)
}

func simAwaitEnd(ctx context.Context) error {
	<-ctx.Done()
	return nil
}
