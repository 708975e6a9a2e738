package control

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/test/rig"
)

func backedUpShards(t *testing.T, shards int32) v1alpha1.LockstepShardSetSpec {
	rig.Program(t, "kubectl-lockstep")
	spec := shardsOf(shards, 1)
	spec.Template.Backup = backedUp(t, 1).Backup
	return spec
}

// plugin runs kubectl lockstep, and checks a part of what it prints.
func (c *cluster) plugin(want string, args ...string) {
	c.t.Helper()
	config := filepath.Join(c.t.TempDir(), "config")
	c.succeeds(os.WriteFile(config, stage.api.Kubeconfig, 0o600))
	args = append(args, "--kubeconfig", config, "-n", c.namespace, "--timeout", patience.String())
	out, err := exec.CommandContext(c.t.Context(), rig.Program(c.t, "kubectl-lockstep"), args...).CombinedOutput()
	if c.t.Logf("%s:\n%s", args[:2], out); !strings.Contains(string(out), want) {
		c.t.Fatalf("want %q (%v)", want, err)
	}
}

// backUp returns when the archives have every write so far.
func (s *shardSet) backUp(name string) {
	s.t.Helper()
	s.says(v1alpha1.ConditionBackupCurrent, v1alpha1.ReasonArchiving, "")
	s.home.plugin("Done", "backup", s.name, "--name", name)
}

func TestOneManifestInstallsASetAndRecoversItTwice(t *testing.T) {
	t.Parallel()
	spec := backedUpShards(t, 2)
	spec.Template.Storage.WhenDeleted = v1alpha1.DeleteClaims
	spec.Template.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{
		Archive: &v1alpha1.ArchiveSource{Source: spec.Template.Backup.Destination, IfEmpty: v1alpha1.IfEmptyCreate},
	}}
	s := newSet(t, spec)
	s.says(v1alpha1.ConditionStalled, v1alpha1.ReasonRestoreFailing, "open location") // a missing bucket is not an empty one
	s.home.succeeds(os.MkdirAll(filepath.Join(s.home.kubelet.Dir, "buckets", "backups"), 0o700))
	for _, round := range []string{"first", "second"} {
		lost := s.balanced().UID
		s.put(round, lowKey, highKey)
		s.backUp(round)
		s.delete()
		rig.Until(t, "only the bucket is left", func() error {
			var pods corev1.PodList
			if s.home.succeeds(stage.client.List(t.Context(), &pods, client.InNamespace(s.home.namespace))); len(pods.Items) > 1 { // the plan's stays
				return fmt.Errorf("there is %s", pods.Items[0].Name)
			}
			return nil
		})
		s = s.home.addSet("big", spec)
		if st := s.balanced().Status; st.Recovery == nil || st.Recovery.ID != string(lost) || st.LastLoss != nil {
			t.Fatalf("restored %+v, want %s; loss %+v", st.Recovery, lost, st.LastLoss)
		}
		s.mustHold(round, lowKey, highKey)
	}
}

func TestAShardHealsFromItsArchiveTwice(t *testing.T) {
	t.Parallel()
	s := newSet(t, backedUpShards(t, 2))
	s.balanced()
	for _, round := range []string{"first", "second"} {
		s.put(round, lowKey, highKey)
		s.backUp(round)
		app, hit := s.client(), s.shard("big-1")
		epoch := hit.get().Status.Epoch
		s.home.succeeds(stage.client.Delete(t.Context(), &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: hit.namespace, Name: "big-1-1-data"}}))
		s.home.succeeds(stage.client.Delete(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: hit.namespace, Name: "big-1-1"}}))
		hit.eventually("restored, while the other shard serves", func(o *v1alpha1.LockstepCluster) bool {
			s.home.succeeds(app.Get(t.Context(), lowKey).Err())
			r := o.Status.Recovery
			return r != nil && r.Epoch >= epoch && r.Phase == v1alpha1.RecoveryRestored
		})
		rig.Until(t, "it serves again", func() error { return app.Exists(t.Context(), highKey).Err() })
		s.balanced()
		s.mustHold(round, lowKey, highKey)
		restoredAt := hit.get().Status.Recovery.CompletedAt.UTC().Format(time.RFC3339)
		s.says(v1alpha1.ConditionSlotsIntact, v1alpha1.ReasonSlotsLost, "shard big-1 went back to an older copy at "+restoredAt)
	}
}

func TestASetIsRestoredIntoAMoveOfAShardThatIsGone(t *testing.T) {
	t.Parallel()
	spec := backedUpShards(t, 1)
	s := newSet(t, spec)
	s.balanced()
	s.put("before", lowKey, highKey)
	s.scale(2)
	s.eventually("both shards have the slots, and the source waits for the target's archive", func(set *v1alpha1.LockstepShardSet) bool {
		return set.Status.Move != nil && set.Status.Move.Phase == string(shardset.Done)
	})
	s.put("during", lowKey, highKey)
	until := time.Now().Add(20 * time.Millisecond) // the next tick of the stream's clock
	s.balanced()
	s.scale(1)
	s.balanced()
	s.put("after", lowKey, highKey)
	s.backUp("named")

	manifest := filepath.Join(t.TempDir(), "set.json")
	text, err := json.Marshal(v1alpha1.LockstepShardSet{TypeMeta: metav1.TypeMeta{Kind: v1alpha1.ShardSetKind}, Spec: shardsOf(2, 1)})
	s.home.succeeds(err)
	s.home.succeeds(os.WriteFile(manifest, text, 0o600))
	restore := []string{"restore", "earlier", "--from", string(spec.Template.Backup.Destination), "--source-name", "big", "-f", manifest, "--until"}
	s.home.plugin("16384 slots of set big have no data", append(restore, "2020-01-01T00:00:00Z")...)
	s.home.plugin("big-0 has 8192, big-1 has 8192", append(restore, until.Format(time.RFC3339Nano))...)
	earlier := &shardSet{t, "earlier", s.home}
	earlier.mustHold("during", lowKey, highKey)
	if keys, err := earlier.client().DBSize(t.Context()).Result(); keys != 2 || earlier.balanced().Status.LastLoss != nil {
		t.Errorf("%d keys (%v), loss %+v", keys, err, earlier.get().Status.LastLoss)
	}

	s.home.plugin("big-0 has 16384", "restore", "named", "--from", "big", "--backup", "named")
	(&shardSet{t, "named", s.home}).mustHold("after", lowKey, highKey)
	s.home.plugin("OneShard", "restore", "alone", "--from", "big-0", "--backup", "named.big-0")
}
