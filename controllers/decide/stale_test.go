package decide

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const streamNow = 1_800_000_000_000

// staleElection is the election after demo-1 was killed two seconds ago at offset 5000. Its replicas have stood at 900 for 25 s.
func staleElection() (*v1alpha1.LockstepCluster, Observation) {
	c, o := wellCluster()
	electing(c)
	fencedIn2(&o)
	unheardFor(&o.Members[0], 2*time.Second)
	for _, m := range o.Members[1:] {
		m.View.Status.LastAckAgeMillis = new(int64(25_000))
	}
	c.Status.Failover.StartedAt, c.Status.Failover.FromOffset = metav1.NewMicroTime(ago(2*time.Second)), new(int64(5000))
	c.Status.Failover.FromEnded = "KernelClosed"
	old := o.Members[0].View.Status
	old.Offset, old.Recency = new(int64(5034)), &instance.Recency{
		LastWriteOffset: 5000, LastWriteUnixMillis: streamNow - 1000, StreamUnixMillis: streamNow,
		ReplicatedOffset: 900, UnreplicatedMillis: 25_000, StaleBelowOffset: 3000,
	}
	for _, m := range o.Members[1:] {
		m.View.Status.Recency = &instance.Recency{LastWriteOffset: 900, StreamUnixMillis: streamNow - 60_000}
	}
	return c, o
}

func TestAStaleReplicaWaitsForAPrimaryThatMayComeBack(t *testing.T) {
	type cluster = *v1alpha1.LockstepCluster
	lostFor := func(c cluster, d time.Duration) { c.Status.Failover.StartedAt = metav1.NewMicroTime(ago(d)) }
	for _, tt := range []struct {
		name    string
		change  func(cluster, []Member)
		promote string // empty: the election waits
	}{
		{"while the primary restarts", func(cluster, []Member) {}, ""},
		{"and while it loads", func(c cluster, m []Member) {
			lostFor(c, 5*time.Minute)
			starts(&m[0], ago(5*time.Minute))
			loads(&m[0], 3000, testNow)
			m[0].View.HeardAt, m[0].View.LostAt = testNow, time.Time{}
		}, ""},
		{"and through the kubelet's back-off", func(c cluster, m []Member) {
			lostFor(c, 25*time.Second)
			m[0].Pod.CrashLoops = true
		}, ""},
		{"also for an operator that has never heard the primary", func(c cluster, m []Member) {
			c.Status.StaleBelowOffset, m[0].View = 3000, View{FenceTriedAt: testNow}
		}, ""},
		{"and between the start of its container and its first status", func(c cluster, _ []Member) { lostFor(c, 25*time.Second) }, ""},
		{"not for ever", func(c cluster, _ []Member) { lostFor(c, 46*time.Second) }, "demo-2"},
		{"not for long if it is only silent", func(c cluster, _ []Member) {
			lostFor(c, 11*time.Second)
			c.Status.Failover.FromEnded = ""
		}, "demo-2"},
		{"nor if its pod cannot start", func(c cluster, m []Member) {
			lostFor(c, 11*time.Second)
			m[0].Pod = Pod{State: PodPending, Unschedulable: "no node fits"}
		}, "demo-2"},
		{"not when only young writes are missing", func(_ cluster, m []Member) { m[2].View.Status.Offset = new(int64(3000)) }, "demo-3"},
		{"not when the volume is lost", func(_ cluster, m []Member) { m[0].Claim = ClaimLost }, "demo-2"},
		{"not without a volume", func(_ cluster, m []Member) { m[0].Claim = ClaimEphemeral }, "demo-2"},
		{"not when the node is lost", func(_ cluster, m []Member) { m[0].Pod.NodeLost = true }, "demo-2"},
		{"not when a person accepts the loss", func(c cluster, _ []Member) {
			c.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "1"}
		}, "demo-2"},
		{"but an answer about an earlier primary does not count", func(c cluster, _ []Member) {
			c.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "0"}
		}, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, o := staleElection()
			tt.change(c, o.Members)
			step := Decide(c, o, testNow).Step
			if tt.promote == "" && (step.Why != WhyRestart || !strings.Contains(step.Message, "is stale")) {
				t.Errorf("the step is %+v, want it to wait", step)
			}
			if tt.promote != "" && (step.Kind != StepCommit || step.Choice.Name != tt.promote) {
				t.Errorf("the step is %+v, want it to commit %s", step, tt.promote)
			}
		})
	}
}

func TestTheWaitNamesThePrimaryTheLossAndTheWayOut(t *testing.T) {
	c, o := staleElection()
	message := Decide(c, o, testNow).Step.Message
	for _, want := range []string{"waits for demo-1", "of writes, made within 24.0s", "To promote demo-2 now: kubectl annotate lsc demo"} {
		if !strings.Contains(message, want) {
			t.Errorf("the message lacks %q: %s", want, message)
		}
	}
}

func TestAReportCountsWritesAndNoHeartbeats(t *testing.T) {
	for lastWrite, want := range map[int64]struct{ bytes, millis int64 }{900: {0, number(nil)}, 5000: {4100, 24_000}} {
		c, o := staleElection()
		c.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "1"}
		o.Members[0].View.Status.Recency.LastWriteOffset = lastWrite
		c = Committed(c, Decide(c, o, testNow).Step, o, testNow, testNow)
		r := Completed(c, o, testNow, testNow, testNow).Status.LastFailover
		if number(r.BytesLost) != want.bytes || number(r.MillisLost) != want.millis {
			t.Errorf("last write at %d: lost %d bytes and %d ms, want %v", lastWrite, number(r.BytesLost), number(r.MillisLost), want)
		}
	}
}

func TestTheStatusKeepsWhatIsStaleForTheNextOperator(t *testing.T) {
	c, o := wellCluster()
	for _, tt := range []struct{ lagMillis, want int64 }{{25_000, 700}, {30, 0}} {
		o.Members[0].View.Status.Recency = &instance.Recency{UnreplicatedMillis: tt.lagMillis, StaleBelowOffset: 700}
		c = Reported(c, o, Decide(c, o, testNow), nil, testNow)
		if c.Status.StaleBelowOffset != tt.want {
			t.Errorf("with a lag of %d ms the offset is %d, want %d", tt.lagMillis, c.Status.StaleBelowOffset, tt.want)
		}
	}
}

// The age of writes from before a promotion counts from the promotion, so a loss of 35 s was reported as one of 1.3 s.
func TestTheSpanOfInheritedWritesGoesByTheSuccessorsStream(t *testing.T) {
	_, o := staleElection()
	old := o.Members[0].View.Status
	old.Recency.UnreplicatedMillis, old.Recency.UnreplicatedIsOlder = 1300, true
	if _, millis := lostSpan(old, o.Members[1].View.Status); number(millis) != 59_000 {
		t.Errorf("the span is %d ms, want 59000", number(millis))
	}
}
