package sizingsim

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// baseTime is how long a base backup takes.
const baseTime = 20 * time.Second

// archiver keeps the archive of a cluster with spec.backup.
type archiver struct {
	// replay is the most data that a restore of the newest base and the log after it would hold.
	replay int64
	// request is the status.size.awaitedBase whose base has been under way since startedAt.
	request   string
	startedAt time.Time
}

// archive is the archiver, and the controller that reports on it.
func (w *world) archive() {
	a, primary, st := &w.archiver, w.primary(), w.cluster.Status
	if primary == nil || w.cluster.Spec.Backup == nil {
		return
	}
	a.replay = max(a.replay, primary.disk.data)
	switch awaited := st.Size.AwaitedBase; {
	case st.Backup == nil:
		a.replay = primary.disk.data
		w.change(func(c *v1alpha1.LockstepCluster) {
			c.Status.Backup = &v1alpha1.BackupStatus{LastBase: new(metav1.NewTime(w.now))}
		})
	case awaited == "" || awaited == st.Backup.SizeBase:
	case awaited != a.request:
		a.request, a.startedAt, w.busy = awaited, w.now, true
	case w.now.Sub(a.startedAt) < baseTime:
		w.busy = true
	default:
		w.tell("the archive has a new base of %s", spell(primary.disk.data))
		a.replay = primary.disk.data
		w.change(func(c *v1alpha1.LockstepCluster) { c.Status.Backup.SizeBase = awaited })
	}
}
