//go:build disks

package control

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig/realdisk"
	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// These tests have real file systems on devices that fail, and need root: see make test-disks.

var (
	inQuorum = v1alpha1.DurabilitySpec{Mode: v1alpha1.DurabilityQuorum, Fsync: "Always"}
	three    = []string{"demo-1", "demo-2", "demo-3"}
)

// onDisks is a cluster of three whose volumes are such file systems.
type onDisks struct {
	*cluster
	disks map[string]*realdisk.Disk
}

func newOnDisks(t *testing.T, fileSystem string, durability v1alpha1.DurabilitySpec, before ...func(*cluster)) onDisks {
	t.Helper()
	c := onDisks{newNamespace(t), map[string]*realdisk.Disk{}}
	for _, change := range before {
		change(c.cluster)
	}
	for _, name := range three {
		c.disks[name] = realdisk.New(t, fileSystem)
	}
	c.kubelet.MountClaim = func(pod *corev1.Pod, dir string) error { return c.disks[pod.Name].Mount(dir) }
	c.create(v1alpha1.LockstepClusterSpec{Durability: durability})
	c.start().ready()
	c.write("before", "1")
	for _, name := range three {
		c.mustHold(name, "before", "1")
	}
	return c
}

func (c onDisks) storageIs(reason, instance string) {
	c.t.Helper()
	c.eventually("StorageReady has the reason "+reason, func(o *v1alpha1.LockstepCluster) bool {
		storage := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionStorageReady)
		return storage != nil && storage.Reason == reason && strings.Contains(storage.Message, instance)
	})
}

func (c onDisks) anotherLeads(than ...string) *v1alpha1.LockstepCluster {
	c.t.Helper()
	return c.eventually("another instance leads", func(o *v1alpha1.LockstepCluster) bool {
		return o.Status.Primary != "" && !slices.Contains(than, o.Status.Primary) && o.Status.Failover == nil
	})
}

// shutDownDiskOfPrimary shuts the primary's file system down, and returns when another instance leads. The device works again.
func (c onDisks) shutDownDiskOfPrimary(primary string) {
	c.t.Helper()
	c.disks[primary].ShutDown()
	c.disks[primary].Work()
	_, _ = c.command(c.primaryAddress(), "SET meets failure") // any outcome is right
	c.anotherLeads(primary)
}

// A patientClient gives each request its own deadline, because all writes to a slow disk together can outlast one.
type patientClient struct{ client *respclient.Client }

func (p patientClient) Do(commands ...[]string) error {
	if err := p.client.Conn.SetDeadline(time.Now().Add(patience)); err != nil {
		return err
	}
	return p.client.Do(commands...)
}

// connect returns a client of the primary, whose requests may take long.
func (c onDisks) connect() patientClient {
	c.t.Helper()
	conn, err := net.Dial("tcp", c.primaryAddress())
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = conn.Close() })
	writer := patientClient{respclient.New(conn, 4096)}
	if err := writer.Do([]string{"AUTH", "default", c.password()}); err != nil {
		c.t.Fatal(err)
	}
	return writer
}

func (c onDisks) kill(name string) {
	c.t.Helper()
	if err := c.kubelet.signal(name, syscall.SIGKILL); err != nil {
		c.t.Fatal(err)
	}
}

func (c onDisks) pod(name string) *corev1.Pod {
	pod := &corev1.Pod{}
	_ = stage.client.Get(c.t.Context(), client.ObjectKey{Namespace: c.namespace, Name: name}, pod) // a missing one has no UID
	return pod
}

// TestDiskOfAReplicaHangsInAFailover: the replica that won the tie was promoted again and again, for as long as its disk hung.
func TestDiskOfAReplicaHangsInAFailover(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		name, fileSystem string
		durability       v1alpha1.DurabilitySpec
		writes           bool
	}{
		{"idle", "xfs", v1alpha1.DurabilitySpec{}, false},
		{"after writes", "ext4", v1alpha1.DurabilitySpec{}, true},
		{"in Quorum", "ext4", inQuorum, true},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			c := newOnDisks(t, row.fileSystem, row.durability)
			for round := range 2 {
				old := c.ready().Status.Primary
				replicas := slices.DeleteFunc(slices.Clone(three), func(name string) bool { return name == old })
				hung, key := replicas[0], fmt.Sprint("round", round)
				c.disks[hung].Hang()
				if row.writes {
					c.write(key, "1")
					c.mustHold(replicas[1], key, "1")
				}
				epoch := c.get().Status.Epoch
				c.kill(old)
				t.Logf("writes went on after %v", c.write("after", "2"))
				c.eventually("a later epoch", func(o *v1alpha1.LockstepCluster) bool { return o.Status.Epoch > epoch })
				c.anotherLeads(hung)
				c.storageIs(v1alpha1.ReasonVolumesHung, hung)
				c.disks[hung].Work()
				c.write(key, "2")
				c.mustHold(hung, key, "2")
			}
		})
	}
}

// TestDiskOfTheTargetHangsInAPlannedMove deletes the primary's pod.
func TestDiskOfTheTargetHangsInAPlannedMove(t *testing.T) {
	t.Parallel()
	c := newOnDisks(t, "xfs", v1alpha1.DurabilitySpec{})
	c.disks["demo-2"].Hang()
	if err := stage.client.Delete(t.Context(), c.pod("demo-1")); err != nil {
		t.Fatal(err)
	}
	c.eventually("an election", func(o *v1alpha1.LockstepCluster) bool { return o.Status.Epoch > 1 })
	t.Logf("writes went on after %v", c.write("after", "2"))
	c.mustHold(c.anotherLeads("demo-2").Status.Primary, "before", "1")
}

// TestDiskOfThePrimaryFailsASync: the client whose write had met the failure waited without end. The file system lives
// on here, because a new pod would end that wait as well.
func TestDiskOfThePrimaryFailsASync(t *testing.T) {
	t.Parallel()
	const mark = "this-write-fails" // too short to be compressed, so each new base fails too
	c := newOnDisks(t, "ext4", v1alpha1.DurabilitySpec{Fsync: "Always"})
	old := c.get().Status.Primary
	writer, pod := c.connect(), c.pod(old).UID
	c.disks[old].FailWritesOf(mark)
	if err := writer.Do([]string{"SET", mark, "v"}); errors.Is(err, os.ErrDeadlineExceeded) || c.pod(old).UID != pod {
		t.Errorf("the client has waited for as long as the pod of %s was there: %v", old, err)
	}
	c.anotherLeads(old)
	c.storageIs(v1alpha1.ReasonVolumesFailing, old)
	c.disks[old].Work()
	c.eventually("the storage is ready", func(o *v1alpha1.LockstepCluster) bool {
		return meta.IsStatusConditionTrue(o.Status.Conditions, v1alpha1.ConditionStorageReady)
	})
	c.ready()
}

// TestDiskOfThePrimaryShutsDown: the instance stayed down until a person deleted its pod.
func TestDiskOfThePrimaryShutsDown(t *testing.T) {
	t.Parallel()
	for _, fileSystem := range realdisk.FileSystems {
		t.Run(fileSystem, func(t *testing.T) {
			t.Parallel()
			c := newOnDisks(t, fileSystem, v1alpha1.DurabilitySpec{Fsync: "Always"})
			for range 2 {
				old := c.ready().Status.Primary
				pod := c.pod(old).UID
				c.shutDownDiskOfPrimary(old)
				c.eventually("a new pod", func(*v1alpha1.LockstepCluster) bool { return c.pod(old).UID != pod })
				c.write("after", old)
				c.mustHold(old, "after", old)
				if testing.Short() {
					break
				}
			}
			c.ready()
		})
	}
}

// TestDisksAllShutDown: after a short outage of the storage, no pod was replaced, because no instance had a sound disk.
func TestDisksAllShutDown(t *testing.T) {
	t.Parallel()
	for n, durability := range []v1alpha1.DurabilitySpec{{}, inQuorum} {
		t.Run(realdisk.FileSystems[n], func(t *testing.T) {
			t.Parallel()
			c := newOnDisks(t, realdisk.FileSystems[n], durability)
			old := c.ready().Status.Primary
			c.write("last", "1")
			for _, disk := range c.disks {
				disk.ShutDown()
				disk.Work()
			}
			_, _ = c.command(c.primaryAddress(), "SET meets failure") // any outcome is right
			c.anotherLeads(old)
			c.ready()
			c.write("after", "1")
			for _, name := range three {
				c.mustHold(name, "last", "1")
				c.mustHold(name, "after", "1")
			}
		})
	}
}

// TestDiskShutsDownUnderAReplicaWithReaders: the deleted replica served its readers first, and so put its new mount off.
func TestDiskShutsDownUnderAReplicaWithReaders(t *testing.T) {
	t.Parallel()
	c := newOnDisks(t, "ext4", v1alpha1.DurabilitySpec{}, func(c *cluster) { c.routingDelay = instance.LongestRoutingDelay })
	old := c.pod("demo-3")
	c.disks["demo-3"].ShutDown()
	c.disks["demo-3"].Work()
	c.write("meets", "failure")
	c.exitsEarly(old)
	c.mustHold("demo-3", "meets", "failure")
}

// TestDiskShutsDownUnderAPrimaryThatIsThenDeleted: the former primary could not follow its successor, but waited 15 s for
// that, also after SIGTERM. The successor in a pair held all writes meanwhile, for want of a replica.
func TestDiskShutsDownUnderAPrimaryThatIsThenDeleted(t *testing.T) {
	t.Parallel()
	c := newOnDisks(t, "ext4", v1alpha1.DurabilitySpec{Fsync: "Always"})
	old := c.pod(c.ready().Status.Primary)
	c.shutDownDiskOfPrimary(old.Name)
	c.succeeds(stage.client.Delete(t.Context(), old))
	c.exitsEarly(old)
}

// exitsEarly waits for the replacement of a pod, whose server must have exited by itself. The simulated kubelet's grace period
// is much shorter than the waits for clients.
func (c onDisks) exitsEarly(old *corev1.Pod) {
	c.t.Helper()
	c.eventually(old.Name+" has a new pod", func(*v1alpha1.LockstepCluster) bool {
		pod := &corev1.Pod{}
		return stage.client.Get(c.t.Context(), client.ObjectKeyFromObject(old), pod) == nil && pod.UID != old.UID
	})
	log, err := os.ReadFile(filepath.Join(c.kubelet.Dir, c.namespace+"_"+old.Name+".log"))
	c.succeeds(err)
	if !strings.Contains(string(log), "ready to exit") {
		c.t.Error("the server has stayed until the kubelet killed it")
	}
}

// TestDiskShutsDownUnderAServerThatRestarts: a restart in the same pod does not mount the volume again.
func TestDiskShutsDownUnderAServerThatRestarts(t *testing.T) {
	t.Parallel()
	c := newOnDisks(t, "ext4", v1alpha1.DurabilitySpec{})
	c.disks["demo-3"].ShutDown()
	c.disks["demo-3"].Work()
	c.kill("demo-3")
	c.storageIs(v1alpha1.ReasonVolumesShutDown, "demo-3")
	c.write("after", "2")
	c.mustHold("demo-3", "after", "2")
}

// TestDisksAreSlowInARewrite: the primary took its own snapshot for a failure, and moved to a disk that was as slow.
func TestDisksAreSlowInARewrite(t *testing.T) {
	t.Parallel()
	c := newOnDisks(t, "ext4", v1alpha1.DurabilitySpec{Fsync: "Always"})
	writer, value := c.connect(), make([]byte, 64<<10)
	for _, disk := range c.disks {
		disk.Throttle(5e6, 0)
	}
	for i := range 1500 { // the first automatic rewrite begins at 64 MiB
		rand.Read(value)
		if err := writer.Do([]string{"SET", fmt.Sprint("key:", i), string(value)}); err != nil {
			t.Fatalf("write %d: %v", i, err)
		}
	}
	if o := c.get(); o.Status.Epoch != 1 {
		t.Errorf("there was a failover: %s", inWords(o))
	}
}

// TestDisksAllLoseTheirPower at once, amid writes in mode Quorum.
func TestDisksAllLoseTheirPower(t *testing.T) {
	t.Parallel()
	for _, fileSystem := range realdisk.FileSystems {
		t.Run(fileSystem, func(t *testing.T) {
			t.Parallel()
			c := newOnDisks(t, fileSystem, inQuorum)
			var acknowledged atomic.Int64
			for range 2 {
				writer, enough := c.connect(), acknowledged.Load()+100
				var writing sync.WaitGroup
				writing.Go(func() {
					for writer.Do([]string{"SET", "value", strings.Repeat("v", 20000)}, []string{"INCR", "n"}) == nil {
						acknowledged.Add(1)
					}
				})
				c.eventually("writes are acknowledged", func(*v1alpha1.LockstepCluster) bool { return acknowledged.Load() >= enough })
				c.losePower()
				writing.Wait()
				c.write("after", "2")
				reply, err := c.command(c.primaryAddress(), "GET n")
				if n, _ := strconv.ParseInt(reply, 10, 64); n < acknowledged.Load() {
					t.Fatalf("%q of %d acknowledged writes are left: %v", reply, acknowledged.Load(), err)
				}
				c.ready()
			}
		})
	}
}

// losePower ends all servers, and has new pods mount what the devices have kept.
func (c onDisks) losePower() {
	c.t.Helper()
	for _, name := range three {
		_ = c.kubelet.signal(name, syscall.SIGSTOP) // kill reports a failure
	}
	for _, name := range three {
		c.disks[name].LosePower()
	}
	for _, name := range three {
		c.kill(name)
		if err := stage.client.Delete(c.t.Context(), c.pod(name)); err != nil {
			c.t.Fatal(err)
		}
	}
	for _, name := range three {
		c.eventually("the volume is free", func(*v1alpha1.LockstepCluster) bool { return c.disks[name].Unmount() == nil })
		c.disks[name].Work()
	}
}
