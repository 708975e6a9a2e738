package sets

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// testPass has a ready shard for each word, whose letters are the nodes of its primary and its replicas.
func testPass(t *testing.T, placement string) *pass {
	t.Helper()
	scheme := runtime.NewScheme()
	must(t, errors.Join(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	kube := fake.NewClientBuilder().WithScheme(scheme).WithStatusSubresource(&v1alpha1.LockstepCluster{}).Build()
	set := &v1alpha1.LockstepShardSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "big", UID: "set"}}
	r := &Controller{Client: kube, Live: kube, Events: &events.FakeRecorder{}, Now: time.Now}
	p := &pass{Controller: r, memory: r.remember(set), set: set, template: desired.TemplateHash(set), shards: map[string]*shard{}}
	for _, name := range []string{"a", "b", "c", "x", "y"} {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.NodeSpec{Unschedulable: name == "x"}}
		if name == "y" {
			node.Spec.Taints = []corev1.Taint{{Key: "karpenter.sh/disrupted", Effect: corev1.TaintEffectNoSchedule}}
		}
		must(t, kube.Create(t.Context(), node))
	}
	for i, nodes := range strings.Fields(placement) {
		s := &shard{LockstepCluster: &v1alpha1.LockstepCluster{}}
		must(t, p.create(t.Context(), fmt.Sprint("big-", i)))
		must(t, kube.Get(t.Context(), p.key(fmt.Sprint("big-", i)), s.LockstepCluster))
		for j, node := range nodes {
			name := desired.InstanceName(s.Name, j+1)
			s.pods = append(s.pods, corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.PodSpec{NodeName: string(node)}, Status: corev1.PodStatus{PodIP: "127.0.0.1"}})
			s.Status.Members = append(s.Status.Members, v1alpha1.Member{Name: name, Role: v1alpha1.MemberReplica, State: v1alpha1.MemberReady})
		}
		s.Status.Primary, s.Status.Conditions = s.pods[0].Name, []metav1.Condition{condition(v1alpha1.ConditionReady, true, "", "")}
		p.shards[s.Name], p.state.Shards = s, append(p.state.Shards, shardset.Shard{Name: s.Name, Position: 10})
	}
	return p
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestPrimariesSpreadOverNodes(t *testing.T) {
	serving := func(lastChange v1alpha1.FailoverReason, ago time.Duration) func(*pass) {
		return func(p *pass) {
			for i, entry := range p.state.Shards {
				p.state.Shards[i].Slots = slots.All()
				if lastChange != "" {
					p.shards[entry.Name].Status.LastFailover = &v1alpha1.FailoverReport{From: "old", Reason: lastChange, CompletedAt: metav1.NewMicroTime(time.Now().Add(-ago))}
				}
			}
		}
	}
	for name, c := range map[string]struct {
		placement, want string
		change          func(*pass)
	}{
		"new shards go to the emptiest nodes": {placement: "abc abc abc", want: "big-0-2 big-1-3"},
		"a difference of one stays":           {placement: "ab ab ba"},
		"a cordoned node gets none":           {placement: "ax ax"},
		"nor one that an autoscaler removes":  {placement: "ay ay"},
		"a move is not disturbed":             {placement: "ab ab", change: func(p *pass) { p.state.Move = &shardset.Move{From: "big-0", To: "big-1"} }},
		"clients are not disturbed":           {placement: "ab ab", change: serving("", time.Hour)},
		"a person's choice stays":             {placement: "ab ab", change: serving(v1alpha1.FailoverSwitchover, time.Hour)},
		"a displaced primary rests":           {placement: "ab ab", change: serving(v1alpha1.FailoverNodeLost, time.Minute)},
		"then one goes at a time":             {placement: "abc abc abc", want: "big-0-2", change: serving(v1alpha1.FailoverNodeLost, time.Hour)},
	} {
		t.Run(name, func(t *testing.T) {
			p := testPass(t, c.placement)
			if c.change != nil {
				c.change(p)
			}
			must(t, p.spreadPrimaries(t.Context()))
			must(t, p.spreadPrimaries(t.Context()))
			got := ""
			for _, s := range p.members {
				got = strings.TrimSpace(got + " " + s.Annotations[v1alpha1.AnnotationSwitchover])
			}
			if got != c.want {
				t.Errorf("switches over to %q, want %q", got, c.want)
			}
		})
	}
}

func TestAPinLosesAgainstAnElection(t *testing.T) {
	p := testPass(t, "ab")
	elected := p.shards["big-0"].DeepCopy()
	elected.Status.Epoch++
	must(t, p.Client.Status().Update(t.Context(), elected))
	if err := p.pin(t.Context(), shardset.Pin{Shard: "big-0", Floor: 24}); !apierrors.IsConflict(err) {
		t.Errorf("got %v, want a conflict", err)
	}
}

func TestASetBelongsToTheInstallationOfItsOldestShard(t *testing.T) {
	for _, c := range []struct {
		creator, operator string
		left              bool
	}{{"own", "", false}, {"other", "", true}, {"other", "own", false}, {"own", "other", true}} {
		p := testPass(t, "a a")
		p.Installation, p.oldest().Annotations[v1alpha1.AnnotationCreatedBy], p.oldest().Status.Operator = "own", c.creator, c.operator
		if p.leftToOther() != c.left {
			t.Errorf("want %+v", c)
		}
	}
}

func TestAShardIsReleasedOnlyWhenTheAPIServerHasNoSet(t *testing.T) {
	p := testPass(t, "a")
	c := p.oldest().LockstepCluster
	must(t, p.Client.Create(t.Context(), p.set))
	must(t, p.Client.Delete(t.Context(), c))
	must(t, p.releaseAbandoned(t.Context(), p.key("big")))
	must(t, p.Client.Get(t.Context(), p.key(c.Name), c))

	must(t, p.Client.Delete(t.Context(), p.set))
	must(t, p.releaseAbandoned(t.Context(), p.key("big")))
	if err := p.Client.Get(t.Context(), p.key(c.Name), c); !apierrors.IsNotFound(err) {
		t.Errorf("the shard has stayed: %v", err)
	}
}

func TestAnOrphanedShardDoesNotGetItsDeletedOwnerBack(t *testing.T) {
	p := testPass(t, "a")
	p.oldest().OwnerReferences = nil
	if err := p.update(t.Context(), p.oldest(), false); !errors.Is(err, owned.ErrOwnerDeleted) {
		t.Errorf("got %v", err)
	}
}

func TestAForeignClusterOfAShardsNameIsLeftAlone(t *testing.T) {
	p := testPass(t, "")
	must(t, p.Client.Create(t.Context(), &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "big-0"}}))
	must(t, p.observe(t.Context()))
	d, err := p.decide(t.Context())
	if got := p.verdict(d, survey{}, err); got.Reason != v1alpha1.ReasonObjectNotOwned || len(d.Create) > 0 {
		t.Errorf("got %+v, and %v are created", got, d.Create)
	}
}

func TestAnInstanceThatIsDownStillHasToGetTheKeysOfAMove(t *testing.T) {
	p := testPass(t, "abc")
	s := p.oldest()
	s.Status.Instances, s.Status.Members[2].State = 3, v1alpha1.MemberUnreachable
	if got := p.describe(s).Replicas; got != 2 {
		t.Errorf("a source waits for %d replicas of this target, want 2", got)
	}
}

func TestAShardTakesNoSlotsUntilItsServiceHasFollowedItsPrimary(t *testing.T) {
	p, promoted := testPass(t, "abc"), time.Now()
	p.RoutingDelay = 15 * time.Second
	p.memories.Clear()
	p.memory = p.remember(p.set)
	s := p.oldest()
	s.Status.LastFailover = &v1alpha1.FailoverReport{Reason: v1alpha1.FailoverBootstrap, CompletedAt: metav1.NewMicroTime(promoted)}
	for age, waits := range map[time.Duration]bool{0: true, p.RoutingDelay - time.Millisecond: true, p.RoutingDelay: false} {
		s.address = p.memory.reach.Check(t.Context(), p.set, s.LockstepCluster, promoted.Add(age))
		if why := p.describe(s).Unreachable; (why != "") != waits {
			t.Errorf("%v after the promotion, a move waits for %q; want a wait: %v", age, why, waits)
		}
	}
}

func TestWhichClaimsGoWithAShard(t *testing.T) {
	for name, c := range map[string]struct {
		policy                 v1alpha1.ClaimPolicy
		assigned, found, empty bool
		want                   int
	}{
		"none by default":                            {assigned: true, want: 1},
		"those of an empty one":                      {assigned: true, empty: true},
		"its own, if the spec says so":               {policy: v1alpha1.DeleteClaims},
		"those that it has found and gone on with":   {policy: v1alpha1.DeleteClaims, found: true, assigned: true},
		"not those that it has found and never used": {policy: v1alpha1.DeleteClaims, found: true, want: 1},
	} {
		t.Run(name, func(t *testing.T) {
			p := testPass(t, "a")
			p.Of = func(c *v1alpha1.LockstepCluster) client.ListOption { return client.InNamespace(c.Namespace) }
			s := p.oldest().LockstepCluster
			s.UID, s.Spec.Storage.WhenDeleted = "earlier", c.policy
			must(t, p.Client.Create(t.Context(), desired.Claim(s, "big-0-1")))
			if c.found {
				s.UID = "present"
			}
			if c.assigned {
				s.Status.SlotFloor = 10
			}
			must(t, p.deleteClaims(t.Context(), s, c.empty))
			var left corev1.PersistentVolumeClaimList
			must(t, p.Client.List(t.Context(), &left))
			if len(left.Items) != c.want {
				t.Errorf("%d claims are left, want %d", len(left.Items), c.want)
			}
		})
	}
}

func TestTheStatusStoresEveryFieldOfTheState(t *testing.T) {
	var want shardset.State
	fill(reflect.ValueOf(&want).Elem(), new(int64))
	got, err := readState(new(statusOf(want)))
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v (%v), want %+v", got, err, want)
	}
}

// fill gives every field a value of its own.
func fill(v reflect.Value, n *int64) {
	switch *n++; {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(*n, 0)))
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i), n)
		}
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), n)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), n)
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	default:
		v.Set(reflect.ValueOf(*n).Convert(v.Type()))
	}
}
