package plugin

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestARestoreCountsWhatWasEvicted(t *testing.T) {
	for info, want := range map[string]string{
		"evicted_keys:0\r\ndb0:keys=2,expires=0\r\ndb9:keys=3,expires=1\r\n": "5 keys restored, 0 evicted",
		"evicted_keys:282\r\ndb0:keys=1118,expires=0\r\n":                    "1400 keys restored, 282 evicted.\nWarning",
		"used_memory:9\r\nmaxmemory:8\r\ndb0:keys=1,expires=0\r\n":           "1 keys restored, 0 evicted.\nWarning",
	} {
		if got, _, _ := strings.Cut(countKeys(info), ":"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestARestoreWaitsOnlyForWhatCanEndByItself(t *testing.T) {
	for reason, fails := range map[string]bool{v1alpha1.ReasonPodsCanNotStart: true, v1alpha1.ReasonPodsUnschedulable: false} {
		c := &v1alpha1.LockstepCluster{}
		c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionTrue, Reason: reason}}
		if err := hopelessStall(c); (err != nil) != fails {
			t.Errorf("%s: %v", reason, err)
		}
	}
}

func TestARestoreKeepsTheManifestsWayToTheStore(t *testing.T) {
	path := filepath.Join(t.TempDir(), "demo.yaml")
	if err := os.WriteFile(path, []byte("spec: {bootstrap: {recovery: {archive: {source: 'azblob://c', podLabels: {identity: mine}}}}}"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, out, errOut := invoke(t, "kubectl-lockstep restore new --dry-run --from azblob://c --service-account reader -f "+path)
	if !strings.Contains(out, "identity: mine") || !strings.Contains(out, "serviceAccountName: reader") {
		t.Error(out, errOut)
	}
}

func TestATimeBeforeTheClusterIsLookedForInEarlierArchives(t *testing.T) {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.Unix(1e9, 0)}}
	for until, own := range map[string]bool{"": true, "2002-01-01T00:00:00Z": true, "2001-01-01T00:00:00Z": false} {
		if got := archiveAt(c, until); (got != "") != own {
			t.Errorf("until %q: archive %q", until, got)
		}
	}
}

func TestHibernateWaitsForTheArchiveAndWarns(t *testing.T) {
	for status, want := range map[metav1.ConditionStatus]string{
		metav1.ConditionTrue: "", metav1.ConditionUnknown: "demo is hibernated",
		metav1.ConditionFalse: "demo is hibernated.\nWarning: the archive of demo is not current: why",
	} {
		c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Name: "demo"}}
		c.Status.Phase, c.Status.Conditions = v1alpha1.PhaseHibernated, []metav1.Condition{{Type: v1alpha1.ConditionBackupCurrent, Status: status, Message: "why"}}
		if got, err := hibernated(c); got != want || err != nil {
			t.Errorf("%s: %q, %v", status, got, err)
		}
	}
}
