package controllers

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/growth"
)

var testNow = time.Date(2026, 7, 1, 12, 0, 0, 0, time.UTC)

// wellCluster is a cluster of three in epoch 1: demo-1 is the primary, and the
// others follow it.
func wellCluster() (*v1alpha1.LockstepCluster, decide.Observation) {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "demo"}}
	c.Spec.Durability.Mode = v1alpha1.DurabilityAsync
	v1alpha1.SetDefaults(c)
	c.Status = v1alpha1.LockstepClusterStatus{
		Epoch: 1, Primary: "demo-1", PrimaryInstanceID: "id-demo-1", PrimaryBootID: "boot-demo-1",
		ReplicationID: "H", Voters: []string{"demo-1", "demo-2", "demo-3"},
	}
	obs := decide.Observation{Self: decide.Self{OthersUntil: testNow.Add(-time.Hour)}}
	for i, name := range c.Status.Voters {
		st := &instance.Status{
			InstanceID: "id-" + name, BootID: "boot-" + name, Name: name, Epoch: 1, RoleEpoch: 1,
			Role: instance.RoleReplica, Writes: instance.WritesReplica,
			Upstream: &instance.Upstream{Address: "10.0.0.1:6379", State: instance.LinkConnected, LastIOMillis: new(int64(10))},
			History:  instance.History{ReplicationID: "H"}, Offset: new(int64(900)), Keys: new(int64(9)),
		}
		if name == c.Status.Primary {
			st.Role, st.Writes, st.Upstream = instance.RolePrimary, instance.WritesAllowed, nil
		}
		obs.Members = append(obs.Members, decide.Member{
			Name: name, Ordinal: i + 1, Wanted: true, Voter: true, Claim: decide.ClaimBound,
			Pod:  decide.Pod{State: decide.PodRunning, UID: "uid-" + name, IP: fmt.Sprintf("10.0.0.%d", i+1)},
			View: decide.View{Status: st, HeardAt: testNow, BootHeardAt: testNow.Add(-time.Hour), TryingSince: testNow.Add(-time.Hour)},
		})
	}
	return c, obs
}

// passOf is a pass that has read a cluster, and has made an observation.
func passOf(r *Reconciler, c *v1alpha1.LockstepCluster, obs decide.Observation) *pass {
	if r.memory == nil {
		r.memory = map[types.NamespacedName]*memory{}
	}
	p := r.begin(c)
	p.Cluster, p.Obs = c, obs
	p.objects.size = growth.Decide(c, growth.Seen{Obs: obs, Refusals: &r.observer.refusals, Now: testNow})
	return p
}
