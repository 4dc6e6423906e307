//go:build scrutineer

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	api "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"scrutineer/sim"
)

// calls makes the calls that the test spells out by inputs, as calls.py does.
func calls(ctx context.Context, outcome *string) {
	leases := clientset().CoordinationV1().Leases("default")
	versions := map[string]string{}
	for {
		verb, name := sim.Pick("get", "create", "update"), sim.Pick("a", "b")
		version, holder := sim.Pick("none", "first", "last"), sim.Pick("x", "y")
		number, _ := strconv.Atoi(sim.Pick("s0", "s4", "s15")[1:])
		seconds := int32(number)
		lease := &api.Lease{
			ObjectMeta: meta.ObjectMeta{Name: name, ResourceVersion: versions[name+version]},
			Spec:       api.LeaseSpec{HolderIdentity: &holder, LeaseDurationSeconds: &seconds}}
		// Each write has a new renewTime, as in the calls to the real server.
		_ = json.Unmarshal([]byte(`{"renewTime": "2000-01-01T00:00:00.000000Z"}`), &lease.Spec)
		var err error
		switch verb {
		case "get":
			lease, err = leases.Get(ctx, name, meta.GetOptions{})
		case "create":
			lease, err = leases.Create(ctx, lease, meta.CreateOptions{})
		default:
			lease, err = leases.Update(ctx, lease, meta.UpdateOptions{})
		}
		if status, ok := err.(apierrors.APIStatus); ok {
			*outcome = fmt.Sprint(status.Status().Code, " ", status.Status().Reason)
		}
		if delay, ok := apierrors.SuggestsClientDelay(err); ok {
			*outcome += fmt.Sprint(" ", delay, " ", err)
		}
		if err != nil {
			continue
		}
		*outcome = fmt.Sprint(*lease.Spec.HolderIdentity, " ", *lease.Spec.LeaseDurationSeconds)
		if lease.ResourceVersion != versions[name+"last"] {
			*outcome += " new"
		}
		if versions[name+"last"] = lease.ResourceVersion; versions[name+"first"] == "" {
			versions[name+"first"] = lease.ResourceVersion
		}
	}
}
