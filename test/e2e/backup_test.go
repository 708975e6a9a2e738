package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/storetest"
)

func (c *cluster) admitTo(store storetest.Store) {
	c.t.Helper()
	if err := kube.Create(c.t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "s3"}, StringData: store.Env}); err != nil {
		c.t.Fatal(err)
	}
}

// storeAccess goes with admitTo. The tests' store is outside Kubernetes, and has no TLS.
func storeAccess() v1alpha1.StoreAccess {
	return v1alpha1.StoreAccess{CredentialsSecret: &corev1.LocalObjectReference{Name: "s3"}, Plaintext: v1alpha1.PlaintextAccepted}
}

func (c *cluster) backUpTo(store storetest.Store) {
	c.t.Helper()
	c.admitTo(store)
	c.update(func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Backup = &v1alpha1.BackupSpec{Destination: v1alpha1.StoreURL(store.URL("prod"))}
		lc.Spec.Backup.StoreAccess = storeAccess()
	})
	c.waitTrue(v1alpha1.ConditionBackupCurrent)
}

// writeThroughFailovers sets the keys 1 to n, each until it is acknowledged, while three primaries are killed.
func (c *cluster) writeThroughFailovers() (n int64) {
	rdb := redis.NewClient(&redis.Options{Addr: c.service("rw"), Password: c.password(), DialTimeout: time.Second, ReadTimeout: time.Second})
	defer rdb.Close()
	var acknowledged atomic.Int64
	var enough atomic.Bool
	var writer sync.WaitGroup
	defer writer.Wait()
	ctx, cancel := context.WithTimeout(c.t.Context(), 5*settle)
	defer cancel()
	writer.Go(func() {
		for pace := time.Tick(5 * time.Millisecond); ctx.Err() == nil; <-pace {
			next := acknowledged.Load() + 1
			if rdb.Set(ctx, strconv.FormatInt(next, 10), next, 0).Err() == nil {
				if acknowledged.Store(next); enough.Load() {
					return
				}
			}
		}
	})
	for range 3 {
		before := c.waitReady().Status
		killProcess(c, c.pod(before.Primary))
		goal := acknowledged.Load() + 200
		eventually(c.t, settle, "writes on the next primary", func() (bool, string) {
			return c.get().Status.Epoch > before.Epoch && acknowledged.Load() > goal, fmt.Sprint(acknowledged.Load())
		})
	}
	enough.Store(true)
	writer.Wait()
	return acknowledged.Load()
}

func TestBackupOutlivesFailoversAFlushAndItsNamespace(t *testing.T) {
	needPlugin(t, "test-nodes")
	store := storetest.S3(t, controlPlane)
	var acknowledged int64
	var image string
	var archiveID string
	if !t.Run("the life and the deletion of a namespace", func(t *testing.T) {
		c := newCluster(t, "shop", func(lc *v1alpha1.LockstepCluster) { lc.Spec.Durability.Mode = v1alpha1.DurabilityQuorum })
		c.waitTrue(v1alpha1.ConditionQuorumSatisfied)
		primary := c.pod(c.get().Status.Primary)
		image = primary.Spec.Containers[0].Image
		snapshots := func() string { return c.infoField(c.address(primary.Name), "stats", "sync_full") }
		before := snapshots()
		c.backUpTo(store)
		if after := snapshots(); c.pod(primary.Name).UID != primary.UID || after != before {
			t.Errorf("the backup has replaced the primary, or cost it a snapshot: sync_full %s, then %s", before, after)
		}
		acknowledged = c.writeThroughFailovers()
		c.succeeds("cli shop FLUSHALL", "OK")
		c.succeeds("cli shop SET after flush", "OK")
		written := time.Now()
		eventually(t, settle, "the archive to have everything", func() (bool, string) {
			st := c.get().Status.Backup
			return st.CurrentAsOf.After(written) && len(st.Ranges) == 1, fmt.Sprintf("%+v", st)
		})
		c.succeeds("status shop", "Restorable:")
		archiveID = desired.ArchiveID(c.get())
	}) {
		return
	}

	c := &cluster{t: t, name: "shop", namespace: "e2e-elsewhere"}
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: c.namespace, Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"}}}
	if err := kube.Create(t.Context(), ns); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { removeNamespace(t, ns) })
	c.admitTo(store)
	restore := "restore shop --credentials-secret s3 --accept-plaintext --archive " + archiveID + " --from " + store.URL("prod")
	c.succeeds("archives shop --credentials-secret s3 --image "+image+" --from "+store.URL("prod"), "(?s)namespace e2e-shop.*FLUSHALL")
	c.fails(restore+" --until 2020-01-01T00:00:00Z", `TargetUnreachable.*`+time.Now().UTC().Format("2006-"))
	c.succeeds(restore+" --before-flush", fmt.Sprintf("(?s)Done.*FLUSHALL.*Warning.*e2e-shop.*%d keys restored, 0 evicted", acknowledged))
	keys := make([]string, acknowledged)
	for i := range keys {
		keys[i] = strconv.Itoa(i + 1)
	}
	for _, m := range c.waitReady().Status.Members {
		rdb := redis.NewClient(&redis.Options{Addr: c.address(m.Name), Password: c.password()})
		size, values := rdb.DBSize(t.Context()), rdb.MGet(t.Context(), keys...)
		if size.Val() != acknowledged || fmt.Sprint(values.Val()) != fmt.Sprint(keys) {
			t.Errorf("%s does not have exactly the %d acknowledged writes: %v, %v", m.Name, acknowledged, size, values.Err())
		}
		_ = rdb.Close()
	}
	t.Logf("compared %d acknowledged writes", acknowledged)
}

func TestBackupIsDrilledAndRestoredToEachKindOfTarget(t *testing.T) {
	needPlugin(t, "test-nodes")
	store := storetest.S3(t, controlPlane)
	c := newCluster(t, "cache", func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Instances, lc.Spec.Storage.Ephemeral, lc.Spec.TLS = 1, true, &v1alpha1.TLSSpec{}
	})
	c.backUpTo(store)
	c.waitTrue(v1alpha1.ConditionBackupVerified)
	c.succeeds("cli cache SET state named", "OK")
	c.succeeds("backup cache --name release", "Done: 1 keys")
	c.succeeds("cli cache SET state timed", "OK")
	until, first := time.Now(), c.get().Status.Backup.LastVerified

	// The retention needs a new archiver, which has to continue the archive.
	c.update(func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Backup.DrillSchedule, lc.Spec.Backup.Retention = "@every 15s", "7d"
	})
	eventually(t, settle, "the next drill", func() (bool, string) {
		st := c.get().Status
		return first.Before(st.Backup.LastVerified), fmt.Sprint(st.Conditions)
	})
	c.succeeds("status cache", "BackupVerified +True.*digest")
	c.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.Backup.DrillSchedule = v1alpha1.ScheduleNever })
	c.succeeds("cli cache SET state latest", "OK")

	durable := filepath.Join(t.TempDir(), "durable.yaml")
	if err := os.WriteFile(durable, []byte("spec: {instances: 1}"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ name, flags string }{
		{"named", "--backup release -f " + durable},
		{"timed", "--until " + until.Format(time.RFC3339Nano) + " -f " + durable},
		{"latest", ""},
	} {
		c.succeeds("restore "+tt.name+" --from cache "+tt.flags, "Done")
		c.succeeds("cli "+tt.name+" GET state", "^"+tt.name+"\n$")
	}
	c.fails("restore-keys cache --match state --backup typo", "typo")
	c.succeeds("restore-keys cache --match state --backup release --replace", "")
	c.succeeds("cli cache GET state", "^named\n$")
	(&cluster{t: t, name: "fresh", namespace: c.namespace}).create(func(lc *v1alpha1.LockstepCluster) {
		b := c.get().Spec.Backup
		lc.Spec.Instances, lc.Spec.Bootstrap = 1, &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{
			Archive: &v1alpha1.ArchiveSource{Source: b.Destination, StoreAccess: b.StoreAccess, IfEmpty: v1alpha1.IfEmptyCreate},
		}}
	})
}
