package e2e

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/storetest"
)

// mostAtStake is what a loss of all volumes may cost: the RPO of ten seconds, and as much for a busy machine.
const mostAtStake = 20 * time.Second

// journal is an application that adds the time to a set until the test ends, always with the same address and password.
type journal struct {
	*redis.Client
	t *testing.T

	mu           sync.Mutex
	acknowledged []int64 // Unix microseconds, ascending
}

func (c *cluster) dial(service string) *redis.Client {
	rdb := redis.NewClient(&redis.Options{Addr: c.service(service), Password: c.password(), DialTimeout: time.Second})
	c.t.Cleanup(func() { _ = rdb.Close() })
	return rdb
}

func (c *cluster) startJournal() *journal {
	j, ctx := &journal{Client: c.dial("rw"), t: c.t}, c.t.Context()
	var writer sync.WaitGroup
	c.t.Cleanup(writer.Wait)
	writer.Go(func() {
		for pace := time.Tick(20 * time.Millisecond); ctx.Err() == nil; <-pace {
			if now := time.Now().UnixMicro(); j.SAdd(ctx, "journal", now).Err() == nil {
				j.mu.Lock()
				j.acknowledged = append(j.acknowledged, now)
				j.mu.Unlock()
			}
		}
	})
	return j
}

// since returns the writes that were acknowledged from a time on, once they span a period.
func (j *journal) since(from time.Time, span time.Duration) (entries []int64) {
	j.t.Helper()
	eventually(j.t, settle, "writes", func() (bool, string) {
		j.mu.Lock()
		defer j.mu.Unlock()
		i, _ := slices.BinarySearch(j.acknowledged, from.UnixMicro())
		entries = slices.Clone(j.acknowledged[i:])
		return len(entries) > 0 && entries[len(entries)-1]-entries[0] >= span.Microseconds(), fmt.Sprint(len(entries))
	})
	return entries
}

// entriesAt is a server's journal, ascending.
func entriesAt(t *testing.T, rdb *redis.Client) (entries []int64) {
	t.Helper()
	eventually(t, settle, "the journal", func() (bool, string) {
		err := rdb.SMembers(t.Context(), "journal").ScanSlice(&entries)
		return err == nil, fmt.Sprint(err)
	})
	slices.Sort(entries)
	return entries
}

func missingAt(t *testing.T, rdb *redis.Client, want []int64) []int64 {
	t.Helper()
	have := entriesAt(t, rdb)
	return slices.DeleteFunc(slices.Clone(want), func(entry int64) bool {
		_, found := slices.BinarySearch(have, entry)
		return found
	})
}

// archiver waits until there is only one.
func (c *cluster) archiver() *corev1.Pod {
	c.t.Helper()
	list := &corev1.PodList{}
	eventually(c.t, settle, "one archiver", func() (bool, string) {
		err := kube.List(c.t.Context(), list, client.InNamespace(c.namespace), client.MatchingLabels(desired.Labels(c.get(), desired.ComponentArchiver)))
		list.Items = slices.DeleteFunc(list.Items, func(pod corev1.Pod) bool { return pod.DeletionTimestamp != nil })
		return err == nil && len(list.Items) == 1 && list.Items[0].Status.Phase == corev1.PodRunning, fmt.Sprint(len(list.Items), err)
	})
	return &list.Items[0]
}

var restoreOffered = regexp.MustCompile(`the backup.* ` + v1alpha1.AnnotationAcceptLoss + `=\S+`)

// acceptRestore waits until the cluster offers to restore its backup, and gives the consent.
func (c *cluster) acceptRestore() {
	c.t.Helper()
	var offer string
	eventually(c.t, settle, "the cluster to ask", func() (bool, string) {
		stalled := meta.FindStatusCondition(c.get().Status.Conditions, v1alpha1.ConditionStalled)
		if stalled == nil {
			return false, "no status"
		}
		offer = restoreOffered.FindString(stalled.Message)
		return offer != "", stalled.Message
	})
	followAdvice(c.t, offer)
}

func (c *cluster) loseAllVolumes() {
	c.t.Helper()
	epoch := c.get().Status.Epoch
	for _, kind := range []client.Object{&corev1.PersistentVolumeClaim{}, &corev1.Pod{}} {
		err := kube.DeleteAllOf(c.t.Context(), kind, client.InNamespace(c.namespace), client.MatchingLabels{v1alpha1.LabelCluster: c.name}, client.GracePeriodSeconds(1))
		if err != nil {
			c.t.Fatal(err)
		}
	}
	c.acceptRestore()
	eventually(c.t, 2*settle, "the restore", func() (bool, string) {
		r := c.get().Status.Recovery
		return r != nil && r.Epoch >= epoch && r.Phase == v1alpha1.RecoveryRestored, fmt.Sprintf("%+v", r)
	})
	c.waitReady()
}

// awaitVerdict waits until a standby has new writes of its source, or names the history that it will not give up.
func (c *cluster) awaitVerdict(rdb *redis.Client, fresh []int64) (diverged string) {
	c.t.Helper()
	eventually(c.t, settle, "the standby to follow or to stall", func() (bool, string) {
		stalled := meta.FindStatusCondition(c.get().Status.Conditions, v1alpha1.ConditionStalled)
		if stalled.Reason == v1alpha1.ReasonHistoryDiverged {
			c.t.Log(stalled.Message)
			diverged = regexp.MustCompile(`[0-9a-f]{40}`).FindString(stalled.Message)
		}
		return diverged != "" || len(missingAt(c.t, rdb, fresh)) == 0, stalled.String()
	})
	return diverged
}

func TestBackupAndStandbyKeepTheLastCopy(t *testing.T) {
	needPlugin(t, "test-nodes")
	store := storetest.S3(t, controlPlane)
	c := newCluster(t, "demo", nil)
	c.backUpTo(store)
	west := &cluster{t: t, name: "west", namespace: c.namespace}
	west.create(func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Instances, lc.Spec.Standby = 1, &v1alpha1.StandbySpec{OriginSpec: *originNamed(c.name)}
		lc.Spec.Config = map[string]v1alpha1.DirectiveValue{"replica-serve-stale-data": "yes"} // it is read after it has stalled
	})
	app, standby := c.startJournal(), west.dial("r")

	// A frozen archiver uploads nothing more, which leaves the standby ahead. One that gets SIGTERM may upload everything.
	for _, frozen := range []bool{true, false} {
		began, earlier := time.Now(), entriesAt(t, app.Client)
		app.since(began, mostAtStake+5*time.Second)
		if frozen {
			signal(t, processOf(t, c.archiver(), control.Program), syscall.SIGSTOP)
			app.since(time.Now(), 300*time.Millisecond)
		}
		copied, lostAt := entriesAt(t, standby), time.Now()
		c.loseAllVolumes()
		fresh := app.since(time.Now(), time.Second)

		want := append(earlier, app.since(began, 0)...)
		lost := missingAt(t, app.Client, want)
		t.Logf("back after %v without %d of %d acknowledged writes", time.Since(lostAt).Round(time.Second), len(lost), len(want))
		if len(lost) > 0 && lostAt.Sub(time.UnixMicro(lost[0])) > mostAtStake {
			t.Errorf("a write from %v before the loss is missing", lostAt.Sub(time.UnixMicro(lost[0])))
		}
		diverged := west.awaitVerdict(standby, fresh)
		if gone := missingAt(t, standby, copied); len(gone) > 0 {
			t.Fatalf("the standby has lost %d of its %d writes", len(gone), len(copied))
		}
		if diverged != "" {
			west.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.Standby.DiscardHistory = diverged })
		}
		west.waitTrue(v1alpha1.ConditionStandbyInSync)
	}
	c.succeeds("status demo", "Recovery: +Restored")
	c.undoDeletions(app)
	c.succeeds("hibernate demo", "Done: demo is hibernated.\n$") // under writes too, the archive ends with the last one
}

// undoDeletions follows "Undo a mistake" in docs/backup-recovery.md.
func (c *cluster) undoDeletions(app *journal) {
	t, ctx, began := c.t, c.t.Context(), time.Now()
	each := func(do func(key string) error) {
		for i := range 300 {
			if err := do("user:" + strconv.Itoa(i)); err != nil {
				t.Fatal(err)
			}
		}
	}
	each(func(key string) error { return app.HSet(ctx, key, "name", key).Err() })
	app.since(time.Now(), 100*time.Millisecond) // the stream's clock has steps of 10 ms
	each(func(key string) error { return app.Del(ctx, key).Err() })
	c.succeeds("cli demo HSET user:7 name user:7 newer yes", "2")

	c.succeeds("archives demo", "range ")
	until := c.succeeds("search demo --match user:* --command DEL --command UNLINK --since 1h --limit 2", `(?s)DEL user:0\n.*300 writes match.*(--until \S+)`)
	c.succeeds("restore-keys demo --match user:* "+until+" --dry-run", "299")
	c.succeeds("cli demo DBSIZE", "^2\n")
	c.succeeds("restore-keys demo --match user:* "+until, "299")
	each(func(key string) error {
		if name := app.HGet(ctx, key, "name"); name.Val() != key {
			return fmt.Errorf("got %v", name)
		}
		return nil
	})
	c.succeeds("cli demo HGET user:7 newer", "yes")
	if lost := missingAt(t, app.Client, app.since(began, 0)); len(lost) > 0 {
		t.Errorf("%d writes to another key are lost", len(lost))
	}
}

func TestBackupGoesOnWithoutItsArchiverAndEndsWholeAtHibernation(t *testing.T) {
	needPlugin(t, "test-nodes")
	store := storetest.S3(t, controlPlane)
	c := newCluster(t, "solo", func(lc *v1alpha1.LockstepCluster) { lc.Spec.Instances = 1 })
	c.backUpTo(store)
	c.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.Paused = true })
	silent, began := c.archiver(), time.Now()
	signal(t, processOf(t, silent, control.Program), syscall.SIGSTOP)
	eventually(t, settle, "another archiver", func() (bool, string) { return c.archiver().UID != silent.UID, silent.Name })
	t.Logf("a silent archiver was replaced after %v", time.Since(began))
	if nodes := []string{c.pod("solo-1").Spec.NodeName, silent.Spec.NodeName, c.archiver().Spec.NodeName}; nodes[1] == nodes[0] || nodes[1] == nodes[2] {
		t.Errorf("the primary and the two archivers are on %v", nodes)
	}
	c.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.Paused = false })
	c.succeeds("cli solo SET last write", "OK")
	c.succeeds("hibernate solo", "Done: solo is hibernated.\n$")
	c.succeeds("restore copy --from solo", "1 keys restored, 0 evicted")
}

// recreate deletes the cluster, with or without its volumes, and creates it again.
func (c *cluster) recreate(withVolumes bool, manifest func(*v1alpha1.LockstepCluster)) {
	c.t.Helper()
	ctx, in, its := c.t.Context(), client.InNamespace(c.namespace), client.MatchingLabels{v1alpha1.LabelCluster: c.name}
	err := kube.Delete(ctx, c.get())
	if withVolumes {
		err = errors.Join(err, kube.DeleteAllOf(ctx, &corev1.PersistentVolumeClaim{}, in, its))
	}
	if err != nil {
		c.t.Fatal(err)
	}
	eventually(c.t, settle, "the cluster to be gone", func() (bool, string) {
		pods, claims := &corev1.PodList{}, &corev1.PersistentVolumeClaimList{}
		err := errors.Join(kube.List(ctx, pods, in, its), kube.List(ctx, claims, in, its))
		return err == nil && len(pods.Items) == 0 && (!withVolumes || len(claims.Items) == 0), fmt.Sprint(len(pods.Items), len(claims.Items), err)
	})
	c.create(manifest)
	c.waitTrue(v1alpha1.ConditionBackupCurrent)
}

func TestBackupOfEarlierClustersIsFound(t *testing.T) {
	needPlugin(t, "test-nodes")
	store := storetest.S3(t, controlPlane)
	c := newCluster(t, "git", func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Instances, lc.Spec.Config = 1, map[string]v1alpha1.DirectiveValue{"databases": "32"}
	})
	c.backUpTo(store)
	spec := c.get().Spec
	for i, withVolumes := range []bool{true, true, false} {
		c.succeeds("cli git --db 20 INCR lives", fmt.Sprintf("^%d\n", i+1))
		c.succeeds("backup git", "Done")
		c.recreate(withVolumes, func(lc *v1alpha1.LockstepCluster) {
			lc.Spec = *spec.DeepCopy()
			lc.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{
				Archive: &v1alpha1.ArchiveSource{Source: spec.Backup.Destination, StoreAccess: spec.Backup.StoreAccess, IfEmpty: v1alpha1.IfEmptyCreate},
			}}
		})
	}
	before := time.Now().Format(time.RFC3339Nano)
	c.succeeds("backup git", "Done")

	c.recreate(true, func(lc *v1alpha1.LockstepCluster) { lc.Spec = spec })
	eventually(t, settle, "a warning of the earlier archive", func() (bool, string) { return len(c.events("ArchiveWarning")) > 0, fmt.Sprint(c.get().Status.Backup) })
	c.succeeds("archives git", "(?s)(parent .*){3}")
	c.succeeds("restore-keys git --match * --until "+before, "restored 1 key of")
	c.succeeds("cli git --db 20 GET lives", "^3\n")

	t.Chdir(t.TempDir())
	if err := os.WriteFile("defaults.yaml", []byte("spec: {instances: 1}"), 0o600); err != nil {
		t.Fatal(err)
	}
	c.fails("restore old --from git -f defaults.yaml --until "+before, "kubectl-lockstep: .*databases")
}
