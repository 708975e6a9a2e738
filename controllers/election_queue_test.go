package controllers

import (
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/fleet/schedule"
)

// watchQueue starts another operator, and returns its queue and the clusters that were in it at any write.
func (s *scene) watchQueue() (*schedule.Scheduler, *sync.Map) {
	var queue atomic.Pointer[schedule.Scheduler]
	var seen sync.Map
	s.operator.stop()
	s.operator = s.startOperator(func(string) error {
		if q := queue.Load(); q != nil {
			for _, cluster := range q.Elections() {
				seen.Store(cluster.Name, true)
			}
		}
		return nil
	})
	queue.Store(&s.operator.reconciler.schedule)
	return queue.Load(), &seen
}

func TestFailoversGoThroughTheQueueAndASwitchoverDoesNot(t *testing.T) {
	s := newSceneInMemory(t)
	queue, seen := s.watchQueue()
	await := func(name string, epoch int64, ready int32) {
		s.eventually(name+" has a primary that its replicas follow", func() (bool, string) {
			c := s.get(name)
			return c.Status.Epoch == epoch && c.Status.Failover == nil && c.Status.ReadyInstances == ready, describe(c)
		})
	}
	failing := []string{"a", "b", "c"}
	for _, name := range append(failing, "demo") {
		s.create(name, v1alpha1.LockstepClusterSpec{})
		await(name, 1, 3)
	}
	for i := range schedule.ElectionsAtOnce { // these hang, so every other election has to wait
		queue.BeginElection(t.Context(), schedule.Cluster{Name: strconv.Itoa(i)})
	}
	s.requestSwitchover("demo-3")
	await("demo", 2, 3)
	if _, queued := seen.Load("demo"); queued {
		t.Error("the switchover was queued")
	}
	for _, name := range failing {
		s.kill(s.get(name).Status.Primary)
	}
	for _, name := range failing {
		await(name, 2, 2)
		if _, queued := seen.Load(name); !queued {
			t.Errorf("the failover of %s was not queued", name)
		}
	}
	if left := queue.Elections(); len(left) != schedule.ElectionsAtOnce {
		t.Errorf("%q are left in the queue", left)
	}
}
