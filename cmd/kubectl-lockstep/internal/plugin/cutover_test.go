package plugin

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

var demo = types.NamespacedName{Namespace: "default", Name: "demo"}

// following is a cluster that moves in, and says with a reason whether it is ready.
func following(reason string) *v1alpha1.LockstepCluster {
	c := &v1alpha1.LockstepCluster{}
	c.Namespace, c.Name = demo.Namespace, demo.Name
	c.Status.Primary = "demo-1"
	c.Status.Bootstrap = &v1alpha1.BootstrapStatus{Phase: v1alpha1.BootstrapFollowing, From: "old:6379"}
	status := metav1.ConditionFalse
	if reason == v1alpha1.ReasonInStep {
		status = metav1.ConditionTrue
	}
	meta.SetStatusCondition(&c.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionCutoverReady, Status: status, Reason: reason, Message: "because of " + reason})
	return c
}

// operated is an API server with an operator that answers every request for a cutover at once.
func operated(t *testing.T, c *v1alpha1.LockstepCluster, answer func(mode string, b *v1alpha1.BootstrapStatus)) client.Client {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(c).WithStatusSubresource(c).WithInterceptorFuncs(interceptor.Funcs{
		Patch: func(ctx context.Context, inner client.WithWatch, o client.Object, patch client.Patch, opts ...client.PatchOption) error {
			if err := inner.Patch(ctx, o, patch, opts...); err != nil {
				return err
			}
			asked := &v1alpha1.LockstepCluster{}
			if err := inner.Get(ctx, demo, asked); err != nil {
				return err
			}
			answer(asked.Annotations[v1alpha1.AnnotationCutover], asked.Status.Bootstrap)
			status := asked.Status
			delete(asked.Annotations, v1alpha1.AnnotationCutover)
			if err := inner.Update(ctx, asked); err != nil {
				return err
			}
			asked.Status = status
			return inner.Status().Update(ctx, asked)
		},
	}).Build()
}

func TestCutover(t *testing.T) {
	done := func(_ string, b *v1alpha1.BootstrapStatus) {
		b.Phase, b.Remark = v1alpha1.BootstrapDone, "it refuses writes"
	}
	never := func(mode string, _ *v1alpha1.BootstrapStatus) { t.Errorf("a cutover was asked for: %s", mode) }
	for _, tt := range []struct {
		name    string
		cluster *v1alpha1.LockstepCluster
		stopped bool
		answer  func(string, *v1alpha1.BootstrapStatus)
		says    string
		err     string
	}{
		{"it is time", following(v1alpha1.ReasonInStep), false, done, "demo-rw.default.svc:6379", ""},
		{"what became of the old server is told", following(v1alpha1.ReasonInStep), false, done, "old:6379: it refuses writes", ""},
		{"it is too early", following(v1alpha1.ReasonCopying), false, never, "", "not ready for the cutover: because of Copying"},
		{"the writers cannot be stopped", following(v1alpha1.ReasonWritersGoOn), false, never, "", "use --writers-stopped"},
		{"the user has stopped them", following(v1alpha1.ReasonWritersGoOn), true, func(mode string, b *v1alpha1.BootstrapStatus) {
			if mode != v1alpha1.CutoverWritersStopped {
				t.Errorf("asked for %q", mode)
			}
			done(mode, b)
		}, "demo-1 accepts the writes", ""},
		{"the old server holds it up", following(v1alpha1.ReasonInStep), false, func(_ string, b *v1alpha1.BootstrapStatus) {
			b.Remark = "the last byte did not arrive"
		}, "", "refused: the last byte did not arrive"},
		{"there is nothing to do", &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "demo"}}, false, never, "", "replicates from no other server"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var out strings.Builder
			err := cutOver(t.Context(), operated(t, tt.cluster, tt.answer), demo, cutoverOptions{writersStopped: tt.stopped}, &out)
			if tt.err == "" && err != nil || tt.err != "" && (err == nil || !strings.Contains(err.Error(), tt.err)) {
				t.Errorf("error %v, want %q", err, tt.err)
			}
			if !strings.Contains(out.String(), tt.says) {
				t.Errorf("%q is missing in\n%s", tt.says, out.String())
			}
		})
	}
}

// TestACutoverEndsOnlyWhenItsOutcomeIsKnown, in each state that the cluster passes through before.
func TestACutoverEndsOnlyWhenItsOutcomeIsKnown(t *testing.T) {
	state := func(phase v1alpha1.BootstrapPhase, primary string, failover *v1alpha1.FailoverProgress) *v1alpha1.LockstepCluster {
		c := following(v1alpha1.ReasonInStep)
		c.Status.Bootstrap.Phase, c.Status.Primary, c.Status.Failover = phase, primary, failover
		if phase == v1alpha1.BootstrapDone {
			c.Status.Bootstrap.Remark = "it refuses writes"
		}
		return c
	}
	unasked, done := state(v1alpha1.BootstrapFollowing, "demo-1", nil), state(v1alpha1.BootstrapDone, "demo-2", nil)
	electing := state(v1alpha1.BootstrapDone, "", &v1alpha1.FailoverProgress{})
	promoting := state(v1alpha1.BootstrapDone, "demo-1", &v1alpha1.FailoverProgress{})
	for _, tt := range []struct {
		name string
		seen []*v1alpha1.LockstepCluster // one for each look; the last one stays
		says string
	}{
		{"it is run again before there is a primary", []*v1alpha1.LockstepCluster{electing, electing, promoting, done}, "Done: demo-2 accepts"},
		{"somebody removes the annotation", []*v1alpha1.LockstepCluster{unasked}, "was removed without an answer"},
		{"somebody removes it too late", []*v1alpha1.LockstepCluster{unasked, unasked, unasked, electing, done}, "Done: demo-2 accepts"},
		{"the cluster is replaced by another", []*v1alpha1.LockstepCluster{unasked, {}}, "replicates from no other server"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
				defer cancel()
				var out strings.Builder
				err := cutOver(ctx, &scripted{seen: tt.seen}, demo, cutoverOptions{}, &out)
				if said := fmt.Sprint(&out, err); !strings.Contains(said, tt.says) {
					t.Errorf("%q is missing in\n%s", tt.says, said)
				}
			})
		})
	}
}

// scripted is an API server that shows one state of a cluster after the other.
type scripted struct {
	client.Client
	seen []*v1alpha1.LockstepCluster
}

func (s *scripted) Get(_ context.Context, _ client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	s.seen[0].DeepCopyInto(into.(*v1alpha1.LockstepCluster))
	if len(s.seen) > 1 {
		s.seen = s.seen[1:]
	}
	return nil
}

func (*scripted) Patch(context.Context, client.Object, client.Patch, ...client.PatchOption) error {
	return nil
}

func TestACutoverWaitsForTheReplicas(t *testing.T) {
	early := func() *v1alpha1.LockstepCluster {
		c := following(v1alpha1.ReasonBehind)
		c.Spec.Instances, c.Status.ReadyInstances = 3, 1
		return c
	}
	var asked, joined bool
	done := func(_ string, b *v1alpha1.BootstrapStatus) { asked, b.Phase = true, v1alpha1.BootstrapDone }
	api := operated(t, early(), done)
	replicasJoin := writerFunc(func(line string) {
		if !strings.Contains(line, "1 of 3 instances are ready") {
			return
		}
		c, err := get(t.Context(), api, demo)
		if err != nil || asked {
			t.Fatalf("the cutover was asked for before the replicas were ready (%v)", err)
		}
		c.Status.ReadyInstances, joined = 3, true
		if err := api.Status().Update(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	})
	if err := cutOver(t.Context(), api, demo, cutoverOptions{}, replicasJoin); err != nil || !asked || !joined {
		t.Errorf("asked: %v, after a wait: %v, error: %v", asked, joined, err)
	}

	asked = false
	var out strings.Builder
	err := cutOver(t.Context(), operated(t, early(), done), demo, cutoverOptions{skipReplicas: true}, &out)
	if err != nil || !asked || strings.Contains(out.String(), "Waiting for the replicas") {
		t.Errorf("with --skip-replicas: %v\n%s", err, out.String())
	}
}

type writerFunc func(line string)

func (f writerFunc) Write(p []byte) (int, error) {
	f(string(p))
	return len(p), nil
}
