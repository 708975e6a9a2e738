package control

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/chaos"
	"github.com/lockstep-db/lockstep/test/internal/listappend"
	"github.com/lockstep-db/lockstep/test/rig/apiserver"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

var (
	faults    = flag.Int("faults", 6, "how many faults TestQuorumWritesSurvive makes")
	faultSeed = flag.Uint64("fault-seed", 1, "which ones")
)

// TestQuorumWritesSurvive: clients race for a few keys and append to lists while the operator replaces primaries that
// were killed, stopped or cut off, or whose pods were deleted. Whatever clients are told has to fit into one order of all
// commands.
func TestQuorumWritesSurvive(t *testing.T) {
	apiserver.Require(t)
	if !kubelet.Isolated() {
		t.Skip("needs a network namespace, to cut instances off")
	}
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Durability: v1alpha1.DurabilitySpec{Mode: v1alpha1.DurabilityQuorum}})
	held := func() *v1alpha1.LockstepCluster {
		t.Helper()
		return c.eventually("healthy, with writes on two instances", func(o *v1alpha1.LockstepCluster) bool {
			return o.Status.Phase == v1alpha1.PhaseHealthy && o.Status.SyncReplicas == 1 && meta.IsStatusConditionTrue(o.Status.Conditions, v1alpha1.ConditionQuorumSatisfied)
		})
	}
	o := held()
	primary := func() string {
		if address := c.primaryAddress(); address != "" {
			return address
		}
		return net.JoinHostPort("127.0.0.1", "1") // nobody is there
	}
	race := chaos.StartRace(chaos.RaceOptions{Password: c.password(), Clients: 6, Timeout: time.Second, Address: primary})
	appends := listappend.Start(t, listappend.Options{
		File: filepath.Join(t.ArtifactDir(), "appends.jsonl"), Address: primary, Password: c.password(), Timeout: time.Second, Pace: 2 * time.Millisecond,
	})
	rng := rand.New(rand.NewPCG(*faultSeed, 0))
	for range *faults {
		victim, lasts := o.Status.Primary, time.Duration(rng.IntN(4000))*time.Millisecond
		if rng.IntN(4) == 0 {
			victim = fmt.Sprintf("demo-%d", 1+rng.IntN(3))
		}
		signal := func(sig syscall.Signal) {
			t.Helper()
			if err := c.kubelet.signal(victim, sig); err != nil {
				t.Fatal(err)
			}
		}
		appends.NoteFault("a fault strikes " + victim)
		switch rng.IntN(4) {
		case 0:
			t.Logf("%s is killed", victim)
			signal(syscall.SIGKILL)
		case 1:
			t.Logf("%s is stopped for %v", victim, lasts)
			signal(syscall.SIGSTOP)
			time.Sleep(lasts) // the fault
			signal(syscall.SIGCONT)
		case 2:
			t.Logf("%s is cut off for %v", victim, lasts)
			mend := c.kubelet.cutOff(victim)
			time.Sleep(lasts) // the fault
			mend()
		case 3:
			t.Logf("the pod of %s is deleted", victim)
			if err := stage.client.Delete(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: victim}}); err != nil {
				t.Fatal(err)
			}
		}
		before := race.Answered()
		c.eventually("clients are served", func(*v1alpha1.LockstepCluster) bool { return race.Answered() > before+500 })
		o = held()
	}
	ops := race.Stop()
	if !appends.Finish().Valid() {
		t.Error("the history of appends is not strictly serializable")
	}
	t.Logf("%d commands, epoch %d", len(ops), o.Status.Epoch)
	if err := chaos.Explain(ops, filepath.Join(t.ArtifactDir(), "race.html")); err != nil {
		t.Fatal(err)
	}
}

// cutOff has nothing reach an instance any more, nor anything that it sends, until mend is called.
func (k *node) cutOff(name string) (mend func()) {
	k.t.Helper()
	host, _, err := net.SplitHostPort(k.clientAddress(name))
	if err != nil {
		k.t.Fatal(err)
	}
	route := func(what string) {
		k.t.Helper()
		if out, err := exec.Command("ip", "route", what, "unreachable", host+"/32", "table", "local").CombinedOutput(); err != nil {
			k.t.Fatalf("%s the route to %s: %v: %s", what, name, err, out)
		}
	}
	route("add")
	return func() { route("del") }
}
