package control

import (
	"context"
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
