// A controller on client-go alone. Its leader follows the edits of ConfigMaps.
package main

import (
	"context"
	"os"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

var edits int

func main() {
	name, _ := os.Hostname()
	client := kubernetes.NewForConfigOrDie(&rest.Config{Host: "https://kubernetes"})
	factory := informers.NewSharedInformerFactory(client, 0)
	maps := factory.Core().V1().ConfigMaps().Informer()
	factory.Start(nil)
	cache.WaitForCacheSync(nil, maps.HasSynced)
	leaderelection.RunOrDie(context.Background(), leaderelection.LeaderElectionConfig{
		Lock: &resourcelock.LeaseLock{
			LeaseMeta:  meta.ObjectMeta{Namespace: "default", Name: "worker"},
			Client:     client.CoordinationV1(),
			LockConfig: resourcelock.ResourceLockConfig{Identity: name},
		},
		LeaseDuration: 15 * time.Second,
		RenewDeadline: 10 * time.Second,
		RetryPeriod:   2 * time.Second,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(context.Context) {
				_, _ = maps.AddEventHandler(
					cache.ResourceEventHandlerFuncs{UpdateFunc: func(_, _ any) { edits++ }})
			},
			OnStoppedLeading: func() { os.Exit(0) },
		},
	})
}
