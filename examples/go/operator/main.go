// An operator on controller-runtime. Its leader bills each Invoice, and notes that in the status.
package main

import (
	"context"
	"flag"
	"net/http"
	"os"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/metrics/filters"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

func newInvoice() *unstructured.Unstructured {
	return &unstructured.Unstructured{
		Object: map[string]any{"apiVersion": "example.com/v1", "kind": "Invoice"}}
}

type biller struct{ client.Client }

func (b biller) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	invoice := newInvoice()
	if err := b.Get(ctx, request.NamespacedName, invoice); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	billed, _, _ := unstructured.NestedInt64(invoice.Object, "status", "billedGeneration")
	if billed == invoice.GetGeneration() {
		return ctrl.Result{}, nil
	}
	invoice.Object["status"] = map[string]any{"billedGeneration": invoice.GetGeneration()}
	return ctrl.Result{}, b.Status().Update(ctx, invoice)
}

func check(err error) {
	if err != nil {
		ctrl.Log.Error(err, "the operator ends")
		os.Exit(1)
	}
}

func main() {
	elects := flag.Bool("leader-elect", false, "Let only one replica work.")
	deadline := flag.Duration("renew-deadline", 10*time.Second, "Give up the Lease after this long.")
	releases := flag.Bool("release", false, "Free the Lease at the end.")
	flag.Parse()
	ctrl.SetLogger(zap.New())

	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		LeaderElection:                *elects,
		LeaderElectionID:              "billing",
		LeaderElectionReleaseOnCancel: *releases,
		RenewDeadline:                 deadline,
		HealthProbeBindAddress:        ":8081",
		Metrics: metrics.Options{BindAddress: ":8443", SecureServing: true,
			FilterProvider: filters.WithAuthenticationAndAuthorization},
	})
	check(err)
	check(ctrl.NewControllerManagedBy(manager).For(newInvoice()).Complete(biller{manager.GetClient()}))
	check(manager.AddHealthzCheck("ping", healthz.Ping))
	manager.GetWebhookServer().Register("/validate", http.NotFoundHandler())
	check(manager.Start(ctrl.SetupSignalHandler()))
}
