package backup

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func backedUp() *v1alpha1.LockstepCluster {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "demo", UID: "uid"}}
	c.Spec.Backup, c.Status.Epoch = &v1alpha1.BackupSpec{Destination: "s3://bucket/prefix/?region=r"}, 1
	v1alpha1.SetDefaults(c)
	beginReport(c)
	return c
}

func TestTheAgeOfTheArchiveDecidesAndErrorsExplain(t *testing.T) {
	base, old := &control.Base{Time: noon}, noon.Add(-2*time.Minute)
	for _, tt := range []struct {
		archiver    control.Status
		unavailable error
		reason      string
	}{
		{control.Status{LastBase: base, CurrentAsOf: noon}, errStarting, v1alpha1.ReasonArchiving},
		{control.Status{LastBase: base, CurrentAsOf: old}, errors.New("no pod"), v1alpha1.ReasonArchiverUnavailable},
		{control.Status{LastBase: base, CurrentAsOf: old, StoreError: "403"}, nil, v1alpha1.ReasonStoreFailing},
		{control.Status{LastBase: base, CurrentAsOf: old}, nil, v1alpha1.ReasonArchiveBehind},
		{control.Status{CurrentAsOf: noon}, nil, v1alpha1.ReasonNoBase},
	} {
		c := backedUp()
		reportArchive(c.Status.Backup, tt.archiver)
		reportArchive(c.Status.Backup, control.Status{}) // a restarted archiver erases nothing
		if got := judgeArchive(c, answer{Status: tt.archiver, unavailable: tt.unavailable}, noon); got.Reason != tt.reason {
			t.Errorf("got %+v, want %s", got, tt.reason)
		}
	}
}

func TestTheStatusPromisesOnlyWhatItsDestinationHolds(t *testing.T) {
	c, metrics := backedUp(), &Metrics{}
	reportArchive(c.Status.Backup, control.Status{LastBase: &control.Base{Time: noon}, Ranges: []control.Range{{From: noon.Add(time.Millisecond), To: noon.Add(2900 * time.Millisecond)}}})
	if r := c.Status.Backup.Ranges[0]; r.From.Second() != 1 || r.To.Second() != 2 {
		t.Errorf("the range is not rounded inwards: %v", r)
	}
	c.Spec.Backup.Destination = "gs://other"
	beginReport(c)
	metrics.observe(c)
	if st := c.Status.Backup; st.Ranges != nil || st.Location != "gs://other/demo" || testutil.CollectAndCount(metrics, "lockstep_operator_backup_current_timestamp_seconds") != 1 {
		t.Errorf("want no ranges, and a series to alert on: %+v", st)
	}
}

func TestAWorkingArchiverOutlastsItsBrokenSuccessors(t *testing.T) {
	archiver := func(secrets string, ready corev1.ConditionStatus) *corev1.Pod {
		pod := desired.ArchiverPod(backedUp(), desired.PodInputs{}, secrets)
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: desired.ComponentArchiver, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: ready}, {Type: corev1.ContainersReady, Status: corev1.ConditionTrue}}
		return pod
	}
	good, typo, lost, wanted := archiver("old", "True"), archiver("typo", "True"), archiver("new", "False"), archiver("new", "True")
	if current, outdated, useless := sortArchivers([]*corev1.Pod{good, typo, lost, wanted}, wanted, noon); current != wanted || outdated != good || !slices.Equal(useless, []*corev1.Pod{typo, lost}) {
		t.Errorf("current is right: %v, outdated: %v, %d are useless", current == wanted, outdated == good, len(useless))
	}
}

func TestSourcesAreReadyReplicasAndThenThePrimary(t *testing.T) {
	c, instances := backedUp(), map[string]*corev1.Pod{}
	c.Status.Primary, c.Status.Members = "a", []v1alpha1.Member{{Name: "a"}, {Name: "b", Role: "Replica", State: "Fenced"}, {Name: "c", Role: "Replica", State: "Ready"}}
	for _, m := range c.Status.Members {
		instances[m.Name] = &corev1.Pod{Status: corev1.PodStatus{PodIP: m.Name}}
	}
	if got := assignment(c, instances, "", nil); len(got.Sources) != 2 || got.Sources[0].Address != "c:6379" || got.SnapshotOnPrimary {
		t.Errorf("got %+v", got)
	}
	delete(instances, "c")
	if assignment(c, instances, "", nil).SnapshotOnPrimary || !assignment(c, instances, "", []control.BackupRequest{{Name: "now"}}).SnapshotOnPrimary {
		t.Error("without a replica, the primary is to supply a named backup, and only that")
	}
}

func TestOnlyThePodsThatReachTheStoreGetItsIdentity(t *testing.T) {
	c := backedUp()
	before := desired.Pod(c, "demo-1", desired.PodInputs{})
	c.Spec.Backup.Encryption = v1alpha1.StoreEncryption{Algorithm: "aws:kms", Key: "$(KEY)"}
	c.Spec.Backup.StoreAccess = v1alpha1.StoreAccess{
		ServiceAccountName: "uploader", CASecret: &corev1.SecretKeySelector{Key: "ca"},
		PodLabels: map[string]v1alpha1.LabelValue{"identity": "yes", v1alpha1.LabelCluster: "other"},
	}
	archiver := desired.ArchiverPod(c, desired.PodInputs{}, "")
	for _, pod := range []*corev1.Pod{archiver, desired.DrillPod(c, desired.PodInputs{})} {
		args := strings.Join(pod.Spec.Containers[0].Args, " ")
		if pod.Spec.ServiceAccountName != "uploader" || pod.Labels["identity"] != "yes" || pod.Labels[v1alpha1.LabelCluster] != "demo" ||
			!strings.Contains(args, "=s3://bucket/prefix/demo?region=r ") || !strings.Contains(args, control.FlagStoreCA) {
			t.Errorf("account %s, labels %v, arguments %s", pod.Spec.ServiceAccountName, pod.Labels, args)
		}
	}
	if args := archiver.Spec.Containers[0].Args; !slices.Contains(args, "--encryption-key=$$(KEY)") {
		t.Errorf("the key does not arrive as it was written: %q", args)
	}
	if after := desired.Pod(c, "demo-1", desired.PodInputs{}); !reflect.DeepEqual(after, before) {
		t.Error("an instance's pod has changed")
	}
}

func TestPodsRefuseClearTextUnlessTheSpecAcceptsIt(t *testing.T) {
	for _, consent := range []v1alpha1.Plaintext{"", v1alpha1.PlaintextAccepted} {
		c := backedUp()
		c.Spec.Backup.Plaintext = consent
		for _, pod := range []*corev1.Pod{desired.ArchiverPod(c, desired.PodInputs{}, ""), desired.DrillPod(c, desired.PodInputs{})} {
			env := pod.Spec.Containers[0].Env
			if refuses := slices.Contains(env, corev1.EnvVar{Name: control.EnvRefusePlaintext, Value: "true"}); refuses != (consent == "") {
				t.Errorf("with plaintext %q, the environment is %v", consent, env)
			}
		}
	}
}

func TestDrillsFollowTheScheduleAndAFailureIsRepeatedSooner(t *testing.T) {
	c, now := backedUp(), noon
	r := &Controller{Client: fake.NewClientBuilder().Build(), Now: func() time.Time { return now }}
	// after lets time pass. A drill that runs then ends with the message.
	after := func(wait time.Duration, message, wantReason string) {
		t.Helper()
		now = now.Add(wait)
		for range 4 {
			pods, err := listPods(t.Context(), r.Client, c, client.MatchingLabels{})
			if pod := pods.drill; pod != nil && !finished(pod) {
				pod.Status = corev1.PodStatus{Phase: corev1.PodFailed, ContainerStatuses: []corev1.ContainerStatus{{
					Name: desired.ComponentDrill, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: message, FinishedAt: *stamp(now)}},
				}}}
				err = r.Client.Status().Update(t.Context(), pod)
			}
			if err := errors.Join(err, r.drill(t.Context(), c, pods.drill)); err != nil {
				t.Fatal(err)
			}
		}
		if got := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionBackupVerified); got.Reason != wantReason {
			t.Fatalf("at %v: %v, want %s", now, got, wantReason)
		}
	}
	const good, bad = `{"outcome":"Verified"}`, `{"outcome":"DigestMismatch"}`
	after(0, good, v1alpha1.ReasonDrillPending)
	c.Status.Backup.LastBase = stamp(now)
	after(0, good, "Verified")
	after(15*time.Hour, bad, "Verified")
	after(time.Hour, bad, "DigestMismatch")
	if len(repairs(c)) != 1 {
		t.Error("no base is asked for after the damage")
	}
	after(time.Minute, good, "DigestMismatch")
	after(time.Hour, "killed before it had a result", "Failed")
	if got := c.Status.Backup.LastVerified; !got.Equal(stamp(noon)) {
		t.Errorf("last verified at %v, want %v", got, noon)
	}
	for _, c.Spec.Backup.DrillSchedule = range []string{"61 * * * *", "0 0 30 2 *"} {
		after(0, good, v1alpha1.ReasonInvalidSchedule)
	}
}

func TestAStatusIsWatchedOnlyUntilTheGivenTime(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	r, c := &Controller{Now: func() time.Time { return now }}, backedUp()
	for until, want := range map[string]bool{"2026-03-01T12:00:01Z": true, "2026-03-01T12:00:00Z": false, "soon": false} {
		c.Annotations = map[string]string{v1alpha1.AnnotationWatchBackup: until}
		if got := r.watched(c); got != want {
			t.Errorf("until %s: %v", until, got)
		}
	}
}
