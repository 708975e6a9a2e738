package control

import (
	"math/rand/v2"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// exposed plays a load balancer in front of the cluster's primary. It returns how a standby in
// another namespace follows that, and the balancer.
func (c *cluster) exposed(to *cluster) (*v1alpha1.StandbySpec, *proxy.Proxy) {
	c.t.Helper()
	host := stage.network.NewAddress()
	balancer, err := proxy.Listen(host+":0", c.primaryAddress)
	c.succeeds(err)
	c.t.Cleanup(balancer.Close)
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: to.namespace, GenerateName: "source-"}, StringData: map[string]string{"password": c.password()}}
	if err := stage.client.Create(c.t.Context(), secret); err != nil {
		c.t.Fatal(err)
	}
	return &v1alpha1.StandbySpec{OriginSpec: v1alpha1.OriginSpec{
		Host: host, Port: int32(balancer.Port()), Plaintext: v1alpha1.PlaintextAccepted,
		PasswordSecret: &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: secret.Name}, Key: "password"},
	}}, balancer
}

func (c *cluster) setStandby(spec *v1alpha1.StandbySpec) {
	c.t.Helper()
	o := c.get()
	next := o.DeepCopy()
	next.Spec.Standby = spec.DeepCopy()
	if err := stage.client.Patch(c.t.Context(), next, client.MergeFrom(o)); err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) awaitStandby(reason string) *v1alpha1.LockstepCluster {
	c.t.Helper()
	return c.eventually("a standby that is "+reason, func(o *v1alpha1.LockstepCluster) bool {
		is := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionStandbyInSync)
		return is != nil && is.Reason == reason && (reason != v1alpha1.ReasonInStep || o.Status.Phase == v1alpha1.PhaseStandby && o.Status.Standby.LagSeconds != nil)
	})
}

func (c *cluster) failOver() {
	c.t.Helper()
	before := c.get().Status
	if err := c.kubelet.signal(before.Primary, syscall.SIGKILL); err != nil {
		c.t.Fatal(err)
	}
	c.eventually("the next primary", func(o *v1alpha1.LockstepCluster) bool {
		return o.Status.Epoch > before.Epoch && o.Status.Failover == nil
	})
}

func (c *cluster) mustRefuseAsStandby() {
	c.t.Helper()
	c.eventually("a write is refused", func(*v1alpha1.LockstepCluster) bool {
		reply, _ := c.command(c.primaryAddress(), "SET stray 1")
		if reply == "+OK" {
			c.t.Fatal("a standby took a write")
		}
		return strings.HasPrefix(reply, "-READONLY This cluster is a standby")
	})
}

func TestAStandbyIsPromotedAsPlannedAndThenByForce(t *testing.T) {
	t.Parallel()
	east := newCluster(t, v1alpha1.LockstepClusterSpec{Durability: v1alpha1.DurabilitySpec{Mode: v1alpha1.DurabilityQuorum}})
	west := newCluster(t, v1alpha1.LockstepClusterSpec{})
	east.eventually("writes are on a quorum", func(o *v1alpha1.LockstepCluster) bool { return o.Status.SyncReplicas > 0 })
	west.ready()
	ofEast, _ := east.exposed(west)
	ofWest, toWest := west.exposed(east)
	west.setStandby(ofEast)
	west.awaitStandby(v1alpha1.ReasonInStep)
	west.mustRefuseAsStandby()

	app := east.startMigratingApplication(east.route(), west.route())
	app.writesMore(50)
	east.failOver()
	west.failOver()
	app.writesMore(50)
	east.ready()

	t.Log("a planned promotion waits while the source takes writes")
	ofEast.Promote = v1alpha1.PromotePlanned
	west.setStandby(ofEast)
	west.eventually("it says so", func(o *v1alpha1.LockstepCluster) bool {
		return strings.Contains(o.Status.Standby.Message, "has stopped its writes")
	})
	ofEast.Promote = ""
	west.setStandby(ofEast)

	t.Log("a demotion outlasts a failover")
	east.setStandby(ofWest)
	east.awaitStandby(v1alpha1.ReasonWaitingForSource)
	east.failOver()
	east.mustRefuseAsStandby()

	t.Log("the planned promotion loses nothing, and the former primary follows")
	ofEast.Promote = v1alpha1.PromotePlanned
	west.setStandby(ofEast)
	if st := west.ready().Status.Standby; st.Promotion != v1alpha1.PromotePlanned {
		t.Errorf("after a planned promotion: %+v", st)
	}
	app.writesMore(50)
	app.stop()
	east.awaitStandby(v1alpha1.ReasonInStep)
	app.mustBeOnAllInstances(west)
	app.mustBeOnAllInstances(east)

	t.Log("a forced promotion reports its loss")
	toWest.Close()
	west.write("stranded", "1")
	ofWest.Promote = v1alpha1.PromoteForced
	east.setStandby(ofWest)
	if st := east.ready().Status.Standby; st.Promotion != v1alpha1.PromoteForced || !strings.Contains(st.Message, "may be lost") {
		t.Errorf("after a forced promotion: %+v", st)
	}
	east.write("stranded", "2")

	t.Log("the other side keeps its stranded writes until a person gives them up")
	ofEast.Promote = ""
	west.setStandby(ofEast)
	diverged := west.awaitStandby(v1alpha1.ReasonHistoryDiverged).Status
	west.mustHold(diverged.Primary, "stranded", "1")
	ofEast.DiscardHistory = diverged.ReplicationID
	west.setStandby(ofEast)
	west.awaitStandby(v1alpha1.ReasonInStep)
	west.mustHold("demo-3", "stranded", "2")
}

func TestAStandbyBehindASlowLinkTellsBothRates(t *testing.T) {
	t.Parallel()
	east := newCluster(t, v1alpha1.LockstepClusterSpec{Instances: 1, Storage: v1alpha1.StorageSpec{Ephemeral: true}})
	west := newCluster(t, v1alpha1.LockstepClusterSpec{Instances: 1})
	primary := east.clientOf(east.ready().Status.Primary)
	west.ready()
	ofEast, link := east.exposed(west)
	link.SetDistance(proxy.Distance{BytesPerSecond: 100_000})
	west.setStandby(ofEast)
	west.awaitStandby(v1alpha1.ReasonInStep)

	random, last := rand.NewChaCha8([32]byte{}), time.Now()
	west.eventually("the link is too slow for 1 MB/s", func(o *v1alpha1.LockstepCluster) bool {
		for value := make([]byte, 10_000); last.Before(time.Now()); last = last.Add(10 * time.Millisecond) {
			_, _ = random.Read(value)                           // never fails
			_ = primary.Set(t.Context(), "key", value, 0).Err() // on a busy machine the lease may lapse
		}
		is := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionStandbyInSync)
		return is.Reason == v1alpha1.ReasonLinkTooSlow && strings.Contains(is.Message, "MB/s while clients write")
	})
	link.SetDistance(proxy.Distance{})
	link.Heal()
	west.awaitStandby(v1alpha1.ReasonInStep)
}
