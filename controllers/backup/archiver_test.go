package backup

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// story is a cluster with a working archiver on the node "first". An archiver's address is its node's name.
type story struct {
	*Controller
	t       *testing.T
	c       *v1alpha1.LockstepCluster
	primary *corev1.Pod
	secrets string
	now     time.Time
	says    map[string]*control.Status // by node; nil: it is silent
	events  *events.FakeRecorder
	// transport leads to the archivers. By default it is the story itself.
	transport http.RoundTripper
}

func working() *control.Status {
	return &control.Status{Source: "replica", CurrentAsOf: noon, LastBase: &control.Base{Time: noon}, Ranges: []control.Range{{From: noon, To: noon}}}
}

func newStory(t *testing.T) *story {
	api := fake.NewClientBuilder().Build()
	s := &story{t: t, c: backedUp(), now: noon, says: map[string]*control.Status{}, events: events.NewFakeRecorder(100)}
	s.Controller = &Controller{Client: api, Live: api, Events: s.events, Now: func() time.Time { return s.now }}
	s.transport = s
	s.c.Status.Primary, s.primary = "demo-1", &corev1.Pod{Spec: corev1.PodSpec{NodeName: "primary"}}
	s.start("first", working())
	s.expect(v1alpha1.ReasonArchiving, "first")
	return s
}

func (s *story) RoundTrip(r *http.Request) (*http.Response, error) {
	status, reply := s.says[r.URL.Hostname()], httptest.NewRecorder()
	if status == nil {
		return nil, context.DeadlineExceeded
	}
	err := json.NewEncoder(reply).Encode(status)
	return reply.Result(), err
}

func (s *story) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// settle reconciles a few times, and returns the archivers.
func (s *story) settle() (archivers []*corev1.Pod) {
	for range 4 {
		open := &session{uid: s.c.UID, readAt: s.now, http: &http.Client{Transport: s.transport}, storeSecrets: s.secrets}
		s.sessions.Store(client.ObjectKeyFromObject(s.c), open)
		pods, err := listPods(s.t.Context(), s.Client, s.c, client.MatchingLabels{})
		s.must(err)
		pods.instances["demo-1"], archivers = s.primary, pods.archivers
		before := s.c.DeepCopy()
		s.must(s.backUp(s.t.Context(), s.c, pods, true))
		s.announce(before, s.c)
	}
	return archivers
}

// start runs the archiver that the controller creates next, and returns the nodes that it avoids.
func (s *story) start(node string, says *control.Status) (avoids []string) {
	s.t.Helper()
	all := s.settle()
	i := slices.IndexFunc(all, func(pod *corev1.Pod) bool { return pod.Spec.NodeName == "" })
	if i < 0 {
		s.t.Fatal("there is no new archiver")
	}
	pod := all[i]
	pod.Spec.NodeName, s.says[node] = node, says
	s.must(s.Client.Update(s.t.Context(), pod))
	pod.Status = corev1.PodStatus{PodIP: node, ContainerStatuses: []corev1.ContainerStatus{{Name: desired.ComponentArchiver, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}}
	s.must(s.Client.Status().Update(s.t.Context(), pod))
	for _, term := range pod.Spec.Affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
		avoids = append(avoids, term.Preference.MatchFields[0].Values...)
	}
	return avoids
}

func (s *story) expect(reason string, nodes ...string) {
	s.t.Helper()
	var got []string
	for _, pod := range s.settle() {
		got = append(got, pod.Spec.NodeName)
	}
	slices.Sort(got)
	if is := meta.FindStatusCondition(s.c.Status.Conditions, v1alpha1.ConditionBackupCurrent); is.Reason != reason || !slices.Equal(got, nodes) {
		s.t.Fatalf("%s (%s) with archivers on %q; want %s and %q", is.Reason, is.Message, got, reason, nodes)
	}
}

func (s *story) warnedOnce(text string) {
	s.t.Helper()
	var all string
	for len(s.events.Events) > 0 {
		all += <-s.events.Events + "\n"
	}
	if strings.Count(all, "Warning "+text) != 1 {
		s.t.Errorf("want one warning %q in:\n%s", text, all)
	}
}

func TestAKeyThatCannotWriteReplacesNoArchiver(t *testing.T) {
	s := newStory(t)
	s.secrets = "may only read"
	s.start("second", &control.Status{Source: "replica", Unproven: true})
	s.expect(v1alpha1.ReasonArchiving, "first", "second")
	s.says["second"].StoreError = "AccessDenied"
	s.expect(v1alpha1.ReasonOldSettings, "first", "second")
	s.says["second"] = working()
	s.expect(v1alpha1.ReasonArchiving, "second")
}

func TestTheOldArchiverDoesNotVouchForANewDestination(t *testing.T) {
	s := newStory(t)
	s.c.Spec.Backup.Destination = "s3://typo"
	s.start("second", &control.Status{StoreError: "NoSuchBucket"})
	s.expect(v1alpha1.ReasonStoreFailing, "first", "second")
}

func TestAWrongScheduleStartsNoPod(t *testing.T) {
	s := newStory(t)
	s.c.Spec.Backup.Schedule = "0 24 * * *"
	s.expect(v1alpha1.ReasonOldSettings, "first")
	s.warnedOnce("OldSettings backups continue with the previous settings, because the new archiver fails: spec.backup.schedule")
	s.c.Spec.Backup.Destination = "s3://other"
	s.expect(v1alpha1.ReasonInvalidSchedule, "first")
}

func TestASilentOrDeletedArchiverIsReplacedAlsoWhenPaused(t *testing.T) {
	s := newStory(t)
	s.c.Spec.Paused, s.secrets = true, "rotated"
	s.expect(v1alpha1.ReasonArchiving, "first")
	for _, nodes := range [][2]string{{"first", "second"}, {"second", "third"}} {
		lost, next := nodes[0], nodes[1]
		s.says[lost] = nil
		if avoids := s.start(next, nil); !slices.Equal(avoids, []string{"primary", lost}) {
			t.Errorf("the successor avoids %q", avoids)
		}
		s.expect(v1alpha1.ReasonArchiving, lost, next) // an operator that reaches nobody starts no more
		s.says[next] = working()
		s.expect(v1alpha1.ReasonArchiving, next)
	}
	s.must(s.delete(t.Context(), s.settle()...))
	s.start("fourth", working())
	s.expect(v1alpha1.ReasonArchiving, "fourth")
}

func TestTheArchiverTriesOnceToLeaveThePrimarysNode(t *testing.T) {
	s := newStory(t)
	s.primary.Spec.NodeName = "first"
	if avoids := s.start("first", working()); !slices.Equal(avoids, []string{"first"}) {
		t.Errorf("the successor avoids %q", avoids)
	}
	s.expect(v1alpha1.ReasonArchiving, "first")
}

func TestWhatTheArchiverFindsInTheStoreIsReported(t *testing.T) {
	s := newStory(t)
	s.says["first"].Warnings = []string{"there is an earlier archive"}
	s.expect(v1alpha1.ReasonArchiving, "first")
	s.warnedOnce("ArchiveWarning there is an earlier archive")
	s.says["first"] = &control.Status{Source: "replica"}
	s.expect(v1alpha1.ReasonNoBase, "first")
	if s.warnedOnce("NoBase"); s.c.Status.Backup.Ranges != nil {
		t.Errorf("without a base: %+v", s.c.Status.Backup)
	}
}

func TestHibernationWarnsOfAnArchiveThatEndsEarly(t *testing.T) {
	for reason, end := range map[string]time.Duration{v1alpha1.ReasonBackupSuspended: 9 * time.Second, v1alpha1.ReasonArchiveBehind: time.Second} {
		s := newStory(t)
		s.now, s.says["first"].Pending = noon.Add(9*time.Second), true
		s.c.Spec.Hibernated, s.c.Status.Hibernated = true, true
		s.c.Status.Conditions = append(s.c.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionPrimaryAvailable, LastTransitionTime: *stamp(s.now)})
		s.expect(v1alpha1.ReasonArchiving, "first")
		s.now = s.now.Add(lastUpload)
		s.expect(v1alpha1.ReasonArchiveBehind, "first")
		s.warnedOnce("ArchiveBehind demo is hibernated, and its archive lacks")
		s.says["first"].Pending, s.says["first"].CurrentAsOf = false, noon.Add(end)
		s.expect(reason)
		s.c.Spec.Paused, s.c.Status.Phase = true, v1alpha1.PhasePaused
		s.expect(reason)
	}
}
