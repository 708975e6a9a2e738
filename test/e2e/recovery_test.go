package e2e

import (
	"fmt"
	"os/exec"
	"regexp"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// TestUndoAFlushall takes the steps that docs/backup-recovery.md describes: it asks when the data was
// emptied, and has a new cluster begin with what was there before.
func TestUndoAFlushall(t *testing.T) {
	t.Parallel()
	old := newCluster(t, "undo", nil)
	const keys = 100
	rdb := redis.NewClient(&redis.Options{Addr: old.service("rw"), Password: old.password()})
	defer func() { _ = rdb.Close() }()
	for i := range keys {
		if err := rdb.Set(t.Context(), fmt.Sprint("key:", i), i, 0).Err(); err != nil {
			t.Fatal(err)
		}
	}
	if err := rdb.FlushAll(t.Context()).Err(); err != nil {
		t.Fatal(err)
	}

	primary := old.get().Status.Primary
	report, err := exec.Command("kubectl", "--namespace", old.namespace, "exec", primary, "--", "lockstep-server", "check", "/data").CombinedOutput()
	found := regexp.MustCompile(`FLUSHALL at (\S+)`).FindSubmatch(report)
	if err != nil || found == nil {
		t.Fatalf("nothing says when it was: %v\n%s", err, report)
	}

	// The storage of this Kubernetes cannot copy volumes, so the old cluster has to let go of its own.
	if err := kubectl("--namespace", old.namespace, "delete", "lockstepcluster", old.name, "--cascade=foreground", "--timeout", settle.String()); err != nil {
		t.Fatal(err)
	}
	before := &cluster{t: t, name: "before", namespace: old.namespace}
	before.create(func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{ClaimName: primary + "-data", Until: string(found[1])}}
	})
	again := redis.NewClient(&redis.Options{Addr: before.service("rw"), Password: before.password()})
	defer func() { _ = again.Close() }()
	if n, err := again.DBSize(t.Context()).Result(); err != nil || n != keys {
		t.Errorf("%d of %d keys are back: %v", n, keys, err)
	}
}
