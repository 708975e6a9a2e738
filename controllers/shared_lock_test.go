package controllers

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

// TestASecondInstallationInANamespaceIsNoticed: it got the lock of the first one, did nothing, and nobody said why its
// settings had no effect.
func TestASecondInstallationInANamespaceIsNoticed(t *testing.T) {
	const self = "b-lockstep-operator-7d9c8b6f5d-x2x7k"
	for _, tt := range []struct {
		name, holder string
		want         string // in the event; empty: there is none
	}{
		{"another replica of the same one leads", "b-lockstep-operator-7d9c8b6f5d-k7k2x", ""},
		{"so does one of the version before", "b-lockstep-operator-5c4f9d7b88-k7k2x", ""},
		{"another installation leads", "a-lockstep-operator-5c4f9d7b88-k7k2x",
			"b-lockstep-operator does nothing, because another installation in the same namespace, a-lockstep-operator,"},
		{"the name of the leader does not tell", "laptop", ""},
		{"or was cut", strings.Repeat("a", 50) + "-5c4f9d7k7k2x", ""},
		{"nobody leads", "", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				holder := ""
				if tt.holder != "" {
					holder = Identity(tt.holder, "10.0.0.1:8081", "an-id")
				}
				l := NewLeadership(10*time.Second, time.Now)
				lock := l.Lock(&memoryLock{id: Identity(self, "10.0.0.2:8081", "another-id"), record: &resourcelock.LeaderElectionRecord{HolderIdentity: holder}})
				if _, _, err := lock.Get(t.Context()); err != nil {
					t.Fatal(err)
				}
				pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "lockstep-system", Name: self}}
				recorder := events.NewFakeRecorder(10)
				s := sharedLock{l, "lockstep-system", fake.NewClientBuilder().WithObjects(pod).Build(), recorder}
				go func() { _ = s.Start(t.Context()) }()
				time.Sleep(time.Minute)
				synctest.Wait()
				close(recorder.Events)
				var told []string
				for e := range recorder.Events {
					told = append(told, e)
				}
				if tt.want == "" && len(told) > 0 || tt.want != "" && (len(told) != 1 || !strings.Contains(told[0], tt.want)) {
					t.Errorf("events %q, want one with %q", told, tt.want)
				}
			})
		})
	}
}

func TestAStandbyWarnsOnceIfItSharesTheLeadersNode(t *testing.T) {
	const namespace, standby, leader = "lockstep-system", "lockstep-operator-7d9c8b6f5d-x2x7k", "lockstep-operator-7d9c8b6f5d-k7k2x"
	podOn := func(name, node string) *corev1.Pod {
		return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, Spec: corev1.PodSpec{NodeName: node}}
	}
	for leadersNode, want := range map[string]int{"w1": 1, "w2": 0} {
		synctest.Test(t, func(t *testing.T) {
			l := NewLeadership(10*time.Second, time.Now)
			record := &resourcelock.LeaderElectionRecord{HolderIdentity: Identity(leader, "10.0.0.1:8081", "an-id")}
			lock := l.Lock(&memoryLock{id: Identity(standby, "10.0.0.2:8081", "another-id"), record: record})
			if _, _, err := lock.Get(t.Context()); err != nil {
				t.Fatal(err)
			}
			recorder := events.NewFakeRecorder(100)
			pods := fake.NewClientBuilder().WithObjects(podOn(standby, "w1"), podOn(leader, leadersNode)).Build()
			go func() { _ = sharedLock{l, namespace, pods, recorder}.Start(t.Context()) }()
			time.Sleep(time.Minute)
			synctest.Wait()
			if got := len(recorder.Events); got != want || (want > 0 && !strings.Contains(<-recorder.Events, "OperatorsShareNode")) {
				t.Errorf("with the leader on %s there are %d events, want %d of OperatorsShareNode", leadersNode, got, want)
			}
		})
	}
}
