package desired

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// memoryPlan divides a container's memory, in bytes. Even if all parts are full at the
// same time, the kernel has no reason to end the process.
type memoryPlan struct {
	data    int64 // maxmemory
	clients int64 // replies and requests of all clients together
	replica int64 // the part of the stream that waits for a slow replica
	disk    int64 // the part that waits for a slow disk: the server allows it a quarter of replica, and 4 MiB at least
}

// trackedKeys is tracking-table-max-keys: as many keys as take half of what clients may have.
// Reads fill that table, so maxmemory does not stop it, and a replica has it on top of all
// of its primary's data.
func (p memoryPlan) trackedKeys() int64 {
	const keyBytes = 128                // with a name of 36 bytes and one reader
	return max(p.clients/2/keyBytes, 1) // 0 would be no limit
}

// defaultTrackedKeys is the server's own tracking-table-max-keys.
const defaultTrackedKeys = 1_000_000

// planMemory divides a memory limit; ok is false when the pod has none.
//
// The backlog counts once, and its last blocks up to an eighth more. An eighth of the limit
// each is for clients and for replicas and disks that are behind; of what is left, an eighth is
// for gaps between the data. With a limit of 1Gi and a backlog of 64Mi:
// (1024 - 32 - 16 - 72 - 128 - 128) * 7/8 = 567Mi of data.
func planMemory(c *v1alpha1.LockstepCluster) (plan memoryPlan, ok bool) {
	quantity, ok := c.Spec.Resources.Limits[corev1.ResourceMemory]
	limit, backlog := quantity.Value(), c.Spec.BacklogBytes()
	if !ok || limit <= 0 {
		return memoryPlan{}, false
	}
	plan = memoryPlan{clients: limit / 8, replica: limit / 8}
	rest := limit - v1alpha1.ServerMemory - backlog - backlog/8 - plan.clients - plan.replica
	if c.Spec.LogFsync() != "" {
		plan.replica = limit / 10
		plan.disk = plan.replica / 4
	}
	// A limit that leaves nothing for data is a mistake, but must not result in "no limit":
	// the server refuses the first writes, and says why.
	plan.data = max(rest-rest/8, limit/16)
	return plan, true
}
