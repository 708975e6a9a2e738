package routes

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

var testNow = time.Date(2026, 7, 1, 12, 0, 0, 0, time.UTC)

// replica is an instance that is in touch.
func replica() decide.Member {
	return decide.Member{Name: "demo-1", Pod: decide.Pod{IP: "10.0.0.1"}, View: decide.View{Status: &instance.Status{BootID: "boot"}, HeardAt: testNow}}
}

// TestReadersStayWithAReplicaThatHasOnlyJustLostItsLink: the primary was killed, and the operator does not know yet.
func TestReadersStayWithAReplicaThatHasOnlyJustLostItsLink(t *testing.T) {
	change := func(f func(*decide.Member)) decide.Member {
		m := replica()
		f(&m)
		return m
	}
	as := change(func(*decide.Member) {})
	lost := testNow.Add(time.Hour)
	for _, tt := range []struct {
		name string
		m    decide.Member
		at   time.Time
		want bool
	}{
		{"its link is lost", as, lost, true},
		{"its link does not come back", as, lost.Add(lostLinkKept), false},
		{"it has ended", change(func(m *decide.Member) { m.View.LostAt = m.View.HeardAt.Add(time.Millisecond) }), lost, false},
		{"it is another process, which may know nothing yet", change(func(m *decide.Member) { m.View.Status = &instance.Status{BootID: "new"} }), lost, false},
		{"its pod is being deleted", change(func(m *decide.Member) { m.Pod.Deleting = true }), lost, false},
	} {
		replicas := readable{}
		if replicas.keeps(as, false, 0, testNow) {
			t.Errorf("%s: readers were led there before it served", tt.name)
		}
		if !replicas.keeps(as, true, 0, testNow) {
			t.Errorf("%s: readers were not led there while it served", tt.name)
		}
		replicas.keeps(as, false, 0, lost)
		if got := replicas.keeps(tt.m, false, 0, tt.at); got != tt.want {
			t.Errorf("%s: readers are led there: %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestReadersAvoidAReplicaWhoseAnswersAreTooOld(t *testing.T) {
	m, primary := replica(), replica()
	m.View.Status.InstanceID, primary.Name = "a", "demo-2"
	k := Keeper{Scope: &scope.Scope{}, Memory: &Memory{readable: readable{}}}
	k.Cluster = &v1alpha1.LockstepCluster{}
	k.Cluster.Status.Primary, k.Obs.Members = primary.Name, []decide.Member{m, primary}
	for _, step := range []struct {
		lagMillis int64
		want      bool
	}{{0, true}, {9500, true}, {10_000, false}, {80_000, false}, {5000, false}, {4500, true}, {9500, true}} {
		primary.View.Status.Replicas = []instance.Replica{
			{InstanceID: "a", LagMillis: step.lagMillis}, {InstanceID: "b", LagMillis: 99_000},
		}
		if got := k.Memory.readable.keeps(m, true, k.lagOf(m), testNow); got != step.want {
			t.Errorf("with a lag of %d ms, readers are led there: %t", step.lagMillis, got)
		}
	}
}

// TestClientsOfEitherFamilyAreLedToThePrimary: a Service may have addresses of both.
func TestClientsOfEitherFamilyAreLedToThePrimary(t *testing.T) {
	c := &v1alpha1.LockstepCluster{}
	pod := &corev1.Pod{Status: corev1.PodStatus{PodIP: "10.0.0.1", PodIPs: []corev1.PodIP{{IP: "10.0.0.1"}, {IP: "fd00::1"}}}}
	k := Keeper{Scope: &scope.Scope{Pods: map[string]*corev1.Pod{"demo-1": pod}}}
	routes := desired.Route([]desired.Backend{k.backend(replica(), true, false)})
	for _, slice := range desired.EndpointSlices(c, "demo-rw", []corev1.IPFamily{corev1.IPv4Protocol, corev1.IPv6Protocol}, routes.ReadWrite) {
		if len(slice.Endpoints) != 1 {
			t.Errorf("%s leads to %d instances, want 1", slice.Name, len(slice.Endpoints))
		}
	}
}

// In mode Quorum a successor answers no read until a replica follows it. With the only other replica evicted, readers waited for that.
func TestReadersStayWithAnEvictedReplicaDuringASwitchover(t *testing.T) {
	for _, tt := range []struct {
		evicted []string
		synced  bool // the Service has been written since the evictions
		want    []string
	}{
		{nil, false, []string{"a", "b"}},
		{[]string{"a"}, false, []string{"b"}},
		{[]string{"a", "b"}, false, []string{"a", "b"}},
		{[]string{"a", "b"}, true, nil}, // they may exit before the nodes have dropped them again
	} {
		k := Keeper{Scope: &scope.Scope{}, Memory: &Memory{readable: readable{}}}
		k.Cluster = &v1alpha1.LockstepCluster{}
		for _, name := range []string{"next", "a", "b"} {
			m := replica()
			m.Name, m.View.Status.Role = name, instance.RoleReplica
			k.Memory.readable.keeps(m, true, 0, testNow)
			m.Pod.Deleting = slices.Contains(tt.evicted, name)
			if tt.synced {
				k.Memory.readable.keeps(m, true, 0, testNow)
			}
			k.Obs.Members = append(k.Obs.Members, m)
		}
		var got []string
		for _, backend := range k.readableBesides("next") {
			got = append(got, backend.Instance)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%+v: readers go to %v", tt, got)
		}
	}
}
