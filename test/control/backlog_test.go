package control

import (
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The pods begin with a backlog of 16Mi. That holds the window of a minute at 50 KiB a second, and half of it at ten
// times the rate.
func TestTheBacklogGrowsWithTheWriteRate(t *testing.T) {
	for name, ephemeral := range map[string]bool{"on the volume": false, "in memory": true} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, v1alpha1.LockstepClusterSpec{
				Storage:   v1alpha1.StorageSpec{Ephemeral: ephemeral},
				Resources: corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("256Mi")}},
				Config:    map[string]v1alpha1.DirectiveValue{"auto-aof-rewrite-min-size": "2mb"}, // or the AOF would hold it all by itself
				Failover:  v1alpha1.FailoverSpec{Automatic: new(false)},
			})
			name := c.ready().Status.Primary
			readySince := func() time.Time {
				return meta.FindStatusCondition(c.get().Status.Conditions, v1alpha1.ConditionReady).LastTransitionTime.Time
			}
			firstReady := readySince()
			primary, replica := c.clientOf(name), "demo-3"
			if name == replica {
				replica = "demo-2"
			}
			write := func(kiB int) {
				c.eventually("a write", func(*v1alpha1.LockstepCluster) bool {
					return primary.Set(t.Context(), "key", strings.Repeat("x", kiB<<10), 0).Err() == nil
				})
			}
			last := time.Now()
			writeAt := func(kiBPerSecond float64) {
				due := time.Since(last).Seconds() * kiBPerSecond
				last = time.Now()
				write(int(due))
			}
			began := last
			c.eventually("a second at the low rate", func(*v1alpha1.LockstepCluster) bool {
				writeAt(50)
				return time.Since(began) > time.Second
			})
			if grown := c.get().Status.Backlog; grown != (v1alpha1.GrownBacklog{}) {
				t.Errorf("grown without need: %+v", grown)
			}
			c.eventually("the backlog has grown", func(o *v1alpha1.LockstepCluster) bool {
				writeAt(500)
				return *o.Status.WindowBytes >= 32<<20 || o.Status.Backlog.DiskBytes > 0 &&
					primary.ConfigGet(t.Context(), "lockstep-disk-backlog-size").Val()["lockstep-disk-backlog-size"] != "0"
			})
			if since := readySince(); !since.Equal(firstReady) {
				t.Errorf("the condition Ready changed at %s, although only the backlog has grown", since)
			}

			full := func() string { return primary.InfoMap(t.Context(), "stats").Item("Stats", "sync_full") }
			before := full()
			if err := c.kubelet.signal(replica, syscall.SIGSTOP); err != nil {
				t.Fatal(err)
			}
			if err := primary.ClientKillByFilter(t.Context(), "TYPE", "replica").Err(); err != nil {
				t.Fatal(err)
			}
			for range 55 { // what is written in so many seconds
				write(500)
			}
			c.write("last", "1")
			if err := c.kubelet.signal(replica, syscall.SIGCONT); err != nil {
				t.Fatal(err)
			}
			c.mustHold(replica, "last", "1")
			if _, err := strconv.Atoi(before); err != nil || full() != before {
				t.Errorf("%s full resyncs before, %s after", before, full())
			}
		})
	}
}
