package control

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const (
	// oldServerVariable names a server binary of a version without users. `make
	// test-upgrade` builds one.
	oldServerVariable = "LOCKSTEP_TEST_OLD_SERVER"
	oldImage          = "lockstep:old"
)

// A program that knows no password goes on writing while the operator and the servers
// become ones that know passwords, and until its owner has closed the cluster.
func TestAnUpgradeUnderWritesLeavesAClusterOpen(t *testing.T) {
	if os.Getenv(oldServerVariable) == "" {
		t.Skip("needs a server of an old version in " + oldServerVariable + ": run make test-upgrade")
	}
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Image: oldImage}, func(o *v1alpha1.LockstepCluster) {
		o.Status.Epoch = 7 // an older operator has looked after it
		if err := stage.client.Status().Update(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	})
	c.ready()
	c.eventually("the status says why it is open", func(o *v1alpha1.LockstepCluster) bool {
		open := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionAccessClosed)
		return open != nil && open.Reason == v1alpha1.ReasonNeverClosed && strings.Contains(open.Message, "Secret demo-app")
	})

	var acknowledged []int
	longest, last := time.Duration(0), time.Now()
	write := func() {
		n := len(acknowledged)
		if reply, err := say(c.primaryAddress(), "", fmt.Sprintf("SET key:%d %d", n, n)); err == nil && reply == "+OK" {
			acknowledged = append(acknowledged, n)
			longest, last = max(longest, time.Since(last)), time.Now()
		}
	}
	change := func(edit func(*v1alpha1.LockstepClusterSpec)) {
		o := c.get()
		next := o.DeepCopy()
		edit(&next.Spec)
		if err := stage.client.Patch(t.Context(), next, client.MergeFrom(o)); err != nil {
			t.Fatal(err)
		}
	}
	change(func(s *v1alpha1.LockstepClusterSpec) { s.Image = "" })
	c.eventually("every server is of the present version", func(o *v1alpha1.LockstepCluster) bool {
		write()
		return o.Status.Phase == v1alpha1.PhaseHealthy && o.Status.ObservedGeneration == o.Generation && len(c.kubelet.running(oldImage)) == 0
	})
	t.Logf("%d writes during the upgrade, at most %v apart", len(acknowledged), longest)
	if o := c.get(); o.Status.Access != v1alpha1.AccessOpen {
		t.Errorf("after the upgrade it is %s", o.Status.Access)
	}

	change(func(s *v1alpha1.LockstepClusterSpec) { s.Access = v1alpha1.AccessClosed })
	c.eventually("closed", func(o *v1alpha1.LockstepCluster) bool {
		return meta.IsStatusConditionTrue(o.Status.Conditions, v1alpha1.ConditionAccessClosed) && meta.IsStatusConditionTrue(o.Status.Conditions, v1alpha1.ConditionUsersReady)
	})
	if reply, err := say(c.primaryAddress(), "", "GET key:0"); err != nil || !strings.HasPrefix(reply, "-NOAUTH") {
		t.Errorf("without a password: %s, %v", reply, err)
	}
	for _, n := range acknowledged {
		if reply, err := c.command(c.primaryAddress(), fmt.Sprintf("GET key:%d", n)); err != nil || reply != fmt.Sprint(n) {
			t.Fatalf("key:%d was acknowledged and is %q, %v", n, reply, err)
		}
	}
}

// Programs get the password one after the other, and then the cluster is closed. Those that have it
// notice nothing.
func TestAnOpenClusterIsClosedWithoutAnOutage(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Access: v1alpha1.AccessOpen})
	o := c.ready()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	connections, written := atomic.Int64{}, atomic.Int64{}
	with := options(c.primaryAddress(), c.password())
	with.ReadTimeout = patience // the machine may be busy; what counts is that nothing fails
	with.OnConnect = func(context.Context, *redis.Conn) error { connections.Add(1); return nil }
	program := redis.NewClient(with)
	defer program.Close()
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() {
		for ctx.Err() == nil {
			if err := program.Incr(ctx, "written").Err(); err != nil {
				if ctx.Err() == nil {
					t.Errorf("after %d writes: %v", written.Load(), err)
				}
				return
			}
			written.Add(1)
			time.Sleep(writePace)
		}
	})
	closed := o.DeepCopy()
	closed.Spec.Access = v1alpha1.AccessClosed
	if err := stage.client.Patch(t.Context(), closed, client.MergeFrom(o)); err != nil {
		t.Fatal(err)
	}
	c.eventually("closed", func(o *v1alpha1.LockstepCluster) bool {
		return meta.IsStatusConditionTrue(o.Status.Conditions, v1alpha1.ConditionAccessClosed) && meta.IsStatusConditionTrue(o.Status.Conditions, v1alpha1.ConditionUsersReady)
	})
	if reply, err := say(c.primaryAddress(), "", "GET written"); err != nil || !strings.HasPrefix(reply, "-NOAUTH") {
		t.Errorf("without a password: %s, %v", reply, err)
	}
	before := written.Load()
	c.eventually("the program goes on", func(*v1alpha1.LockstepCluster) bool { return t.Failed() || written.Load() > before+100 })
	if n := connections.Load(); n != 1 {
		t.Errorf("the program had to connect %d times", n)
	}
}
