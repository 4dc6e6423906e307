//go:build scrutineer

// Ways to use client-go, most of them wrong. The setting `case` chooses one.
package main

import (
	"context"
	"fmt"
	"os"
	"sort"
	"time"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/client-go/tools/record"

	"scrutineer/sim"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func clientset() *kubernetes.Clientset {
	return must(kubernetes.NewForConfig(must(clientcmd.BuildConfigFromFlags("", "/kubeconfig"))))
}

type election struct {
	leaderelection.LeaderElectionConfig
	lock    *resourcelock.LeaseLock
	leads   func() bool
	givesUp bool
}

func (e *election) work(f func(context.Context)) { e.Callbacks.OnStartedLeading = f }

// A hopefulLock takes a write that the server has put off for done.
type hopefulLock struct{ resourcelock.Interface }

func (l hopefulLock) Update(ctx context.Context, r resourcelock.LeaderElectionRecord) error {
	if err := l.Interface.Update(ctx, r); !apierrors.IsTooManyRequests(err) {
		return err
	}
	return nil
}

var cases = map[string]func(*election){
	"plain":         func(*election) {},
	"same_identity": func(e *election) { e.lock.LockConfig.Identity = "controller" },
	"own_lease":     func(e *election) { e.lock.LeaseMeta.Name = e.lock.Identity() },
	"no_namespace":  func(e *election) { e.lock.LeaseMeta.Namespace = "" },
	"gives_up":      func(e *election) { e.givesUp = true },
	"coordinated":   func(e *election) { e.Coordinated = true },
	"deaf":          func(e *election) { e.work(func(context.Context) { select {} }) },
	"empty":         func(e *election) { e.work(func(context.Context) {}) },
	"pid":           func(e *election) { e.lock.LockConfig.Identity = fmt.Sprint(os.Getpid()) },
	"hopeful":       func(e *election) { e.Lock = hopefulLock{e.lock} },
	"hasty":         func(e *election) { e.RetryPeriod /= 2 },
	"quick": func(e *election) {
		e.work(func(ctx context.Context) { go wait.Until(func() {}, time.Second, ctx.Done()) })
	},
	"worker_stays": func(e *election) {
		e.work(func(context.Context) { go wait.Until(func() {}, time.Second, wait.NeverStop) })
	},
	"flag_stays": func(e *election) {
		leads := false
		e.leads = func() bool { return leads }
		e.work(func(context.Context) { leads = true })
	},
	"events": func(e *election) {
		events := record.NewBroadcaster()
		events.StartStructuredLogging(0)
		sink := &coreclient.EventSinkImpl{Interface: clientset().CoreV1().Events("")}
		events.StartRecordingToSink(sink)
		e.lock.LockConfig.EventRecorder = events.NewRecorder(scheme.Scheme, core.EventSource{})
	},
	"timeout": func(e *election) {
		e.Lock = must(resourcelock.NewFromKubeconfig("leases", "default", "lock", e.lock.LockConfig,
			must(rest.InClusterConfig()), e.RenewDeadline))
	},
	"pods": func(e *election) {
		e.work(func(ctx context.Context) {
			defer func() { _ = recover() }()
			_, _ = clientset().CoreV1().Pods("default").List(ctx, meta.ListOptions{})
		})
	},
	"delete": func(e *election) {
		e.work(func(ctx context.Context) {
			_ = e.lock.Client.Leases("default").Delete(ctx, "lock", meta.DeleteOptions{})
		})
	},
	"renew_time": func(e *election) {
		go func() {
			leases := e.lock.Client.Leases("default")
			lease, _ := leases.Get(context.Background(), "other", meta.GetOptions{})
			fmt.Println(time.Since(lease.Spec.RenewTime.Time))
		}()
	},
}

func newElection(identity string, lease int) *election {
	e := &election{leads: sim.Leads, lock: &resourcelock.LeaseLock{
		LeaseMeta:  meta.ObjectMeta{Namespace: "default", Name: "lock"},
		Client:     clientset().CoordinationV1(),
		LockConfig: resourcelock.ResourceLockConfig{Identity: identity}}}
	e.Lock, e.LeaseDuration = e.lock, time.Duration(lease)*time.Second
	e.RenewDeadline, e.RetryPeriod = 2*time.Second, time.Second
	e.Callbacks.OnStoppedLeading = func() {}
	e.work(func(ctx context.Context) { <-ctx.Done() })
	return e
}

func (e *election) run() {
	for goesOn := true; goesOn; goesOn = !e.givesUp {
		must(leaderelection.NewLeaderElector(e.LeaderElectionConfig)).Run(context.Background())
	}
}

func scrutineer() {
	sim.UseKubernetes(sim.StoreOptions{})
	sim.Assume("the program is <" + os.Args[0] + ">")
	names := []string{"calls"}
	for name := range cases {
		names = append(names, name)
	}
	sort.Strings(names)
	chosen := sim.Setting("case", "plain", "how the code uses client-go", names...)
	lease := sim.Setting("lease", 4, "LeaseDuration in seconds", 3, 60)
	sim.Main("cases", func(h sim.Host) sim.Node {
		if outcome := ""; chosen() == "calls" {
			go calls(context.Background(), &outcome)
			return sim.Node{View: func() sim.Object { return sim.Object{"outcome": outcome} }}
		}
		e := newElection(fmt.Sprint("n", h.Me+1), lease())
		cases[chosen()](e)
		go e.run()
		return sim.Node{View: func() sim.Object { return sim.Object{"role": e.leads()} }}
	})
}
