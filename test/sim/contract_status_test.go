package sim

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/diff"
	kubeclient "sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig/apiserver"
)

// clusterStore keeps one cluster: in the simulation, or in a real API server.
type clusterStore struct {
	read        func() *v1alpha1.LockstepCluster
	writeStatus func(*v1alpha1.LockstepCluster) error
	edit        func(func(*v1alpha1.LockstepCluster)) // as a user does
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func simulatedStore(t *testing.T) clusterStore {
	api := emptyWorld(t, 1).api
	return clusterStore{read: func() *v1alpha1.LockstepCluster { return api.cluster.DeepCopy() }, writeStatus: api.update, edit: api.change}
}

func realStore(t *testing.T, kube kubeclient.Client) clusterStore {
	created := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "default", GenerateName: "demo-"}}
	created.Spec.Instances = 1
	must(t, kube.Create(t.Context(), created))
	s := clusterStore{writeStatus: func(c *v1alpha1.LockstepCluster) error { return kube.Status().Update(t.Context(), c.DeepCopy()) }}
	s.read = func() *v1alpha1.LockstepCluster {
		c := &v1alpha1.LockstepCluster{}
		must(t, kube.Get(t.Context(), kubeclient.ObjectKeyFromObject(created), c))
		return c
	}
	s.edit = func(change func(*v1alpha1.LockstepCluster)) {
		before := s.read()
		next := before.DeepCopy()
		change(next)
		must(t, kube.Patch(t.Context(), next, kubeclient.MergeFrom(before)))
	}
	return s
}

func inEpoch(c *v1alpha1.LockstepCluster, epoch int64) *v1alpha1.LockstepCluster {
	next := c.DeepCopy()
	next.Status.Epoch = epoch
	return next
}

func annotate(c *v1alpha1.LockstepCluster) {
	metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationAcceptLoss, "1")
}

// dated has one time of each precision.
func dated(c *v1alpha1.LockstepCluster, at time.Time) *v1alpha1.LockstepCluster {
	next := inEpoch(c, 1)
	next.Status.OperatorSeenAt = new(metav1.NewTime(at))
	next.Status.Failover = &v1alpha1.FailoverProgress{
		Epoch: 1, Phase: v1alpha1.FailoverElecting, Reason: v1alpha1.FailoverCutover, StartedAt: metav1.NewMicroTime(at),
	}
	return next
}

var storeClauses = map[string]func(*testing.T, clusterStore){
	"of two writes over one version only the first is stored": func(t *testing.T, s clusterStore) {
		seen := s.read()
		must(t, s.writeStatus(inEpoch(seen, 2)))
		for _, epoch := range []int64{2, 3} { // a repeated write fails too, although it would change nothing
			if err := s.writeStatus(inEpoch(seen, epoch)); !apierrors.IsConflict(err) || s.read().Status.Epoch != 2 {
				t.Errorf("the write of epoch %d ends with %v, and leaves epoch %d", epoch, err, s.read().Status.Epoch)
			}
		}
	},
	"a user's edit outdates a write of the status": func(t *testing.T, s clusterStore) {
		seen := s.read()
		s.edit(annotate)
		if err := s.writeStatus(inEpoch(seen, 2)); !apierrors.IsConflict(err) {
			t.Errorf("the write ends with %v", err)
		}
	},
	"times keep seconds or microseconds": func(t *testing.T, s clusterStore) {
		must(t, s.writeStatus(dated(s.read(), origin.Add(987_654_321))))
		status := s.read().Status
		if !status.OperatorSeenAt.Time.Equal(origin) || !status.Failover.StartedAt.Time.Equal(origin.Add(987_654_000)) {
			t.Errorf("the times are %v and %v", status.OperatorSeenAt, status.Failover.StartedAt)
		}
	},
	"a write that changes nothing that is stored keeps the version": func(t *testing.T, s clusterStore) {
		must(t, s.writeStatus(dated(s.read(), origin)))
		before := s.read()
		must(t, s.writeStatus(dated(before, origin.Add(time.Nanosecond))))
		if after := s.read(); after.ResourceVersion != before.ResourceVersion {
			t.Errorf("version %s has become %s", before.ResourceVersion, after.ResourceVersion)
		}
	},
	"a write of the status changes nothing else": func(t *testing.T, s clusterStore) {
		next := inEpoch(s.read(), 2)
		next.Spec.Instances = 3
		annotate(next)
		must(t, s.writeStatus(next))
		if c := s.read(); c.Status.Epoch != 2 || c.Spec.Instances != 1 || len(c.Annotations) > 0 || c.Generation != 1 {
			t.Errorf("epoch %d, %d instances, annotations %v, generation %d", c.Status.Epoch, c.Spec.Instances, c.Annotations, c.Generation)
		}
	},
	"only the spec counts as a generation": func(t *testing.T, s clusterStore) {
		s.edit(annotate)
		s.edit(func(c *v1alpha1.LockstepCluster) { c.Spec.Instances = 3 })
		if generation := s.read().Generation; generation != 2 {
			t.Errorf("generation %d, want 2", generation)
		}
	},
}

func testStore(t *testing.T, newStore func(*testing.T) clusterStore) {
	for name, clause := range storeClauses {
		t.Run(name, func(t *testing.T) { clause(t, newStore(t)) })
	}
}

func TestContractOfTheSimulatedStatus(t *testing.T) { testStore(t, simulatedStore) }

// statusesPerHistory bounds the writes to the real API server. A history with drains stores hundreds of statuses.
const statusesPerHistory = 25

func TestContractOfTheRealStatus(t *testing.T) {
	apiserver.Require(t)
	scheme := runtime.NewScheme()
	must(t, v1alpha1.AddToScheme(scheme))
	server, err := apiserver.Start(apiserver.Options{Scheme: scheme, CRDFolders: []string{"../../config/crd/bases"}})
	must(t, err)
	t.Cleanup(func() { must(t, server.Stop()) })
	testStore(t, func(t *testing.T) clusterStore { return realStore(t, server.Client) })

	// The simulated API server has no schema. So the real one must accept what that one has stored, and return it unchanged.
	for name, play := range map[string]func(seed uint64) *world{
		"Async": inAsync, "Quorum": inQuorum, "maxLoss": boundedLag, "corruption": inCorruption, "disputes": inDispute,
		"volumes": inVolumes, "re-creation": recreation, "ways out": awayForGood, "drains": moveWhileReplicasLag, "disks": failingPrimary,
	} {
		t.Run("the statuses of a history of "+name, func(t *testing.T) {
			expectStorable(t, server.Client, play(1).api.versions)
		})
	}
}

func expectStorable(t *testing.T, kube kubeclient.Client, versions []*v1alpha1.LockstepCluster) {
	var s clusterStore
	var uid types.UID
	for n := 0; n < len(versions); n += 1 + len(versions)/statusesPerHistory {
		version := versions[n]
		if version.UID != uid { // the cluster was created again
			s, uid = realStore(t, kube), version.UID
		}
		next := s.read()
		next.Status = version.Status
		must(t, s.writeStatus(next))
		if stored := s.read().Status; !equality.Semantic.DeepEqual(stored, version.Status) {
			t.Fatalf("version %s comes back changed:\n%s", version.ResourceVersion, diff.Diff(version.Status, stored))
		}
	}
}
