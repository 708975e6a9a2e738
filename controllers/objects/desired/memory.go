package desired

import (
	"cmp"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
)

// memoryPlan divides a container's memory, in bytes. Even if all parts are full at the
// same time, the kernel has no reason to end the process.
type memoryPlan struct {
	data    int64 // maxmemory
	clients int64 // replies and requests of all clients together
	replica int64 // the part of the stream that waits for a slow replica
	disk    int64 // the part that waits for a slow disk: the server allows it a quarter of replica, and 4 MiB at least

	backlog     int64 // repl-backlog-size
	diskBacklog int64 // lockstep-disk-backlog-size, which takes no memory; 0: the server's default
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

const (
	// smallPod is the limit up to which there is no buffer to spare. Larger pods get at least the buffers of this one.
	smallPod = 512 << 20
	// denseBacklog is more than the sockets of a link hold, so a failover or a reconnect seldom reads the disk.
	denseBacklog = 8 << 20
)

// planMemory divides a memory limit. Without one, limited is false and the plan has only the backlogs.
//
//	1Gi        server  backlog  clients  replicas and disk  gaps  data
//	Buffered   48      64 + 8   128      128                81    567
//	Dense      48      8 + 1    64       96                 101   706
func planMemory(c *v1alpha1.LockstepCluster) (plan memoryPlan, limited bool) {
	spec, limit := &c.Spec, c.Spec.Resources.Limits.Memory().Value()
	plan = memoryPlan{backlog: spec.BacklogBytes(), diskBacklog: spec.Replication.Backlog.Disk.Value()}
	if limit <= 0 {
		return plan, false
	}
	buffered := plan.divide(spec, limit, limit)
	if limit <= smallPod || c.MemoryPlan() == v1alpha1.MemoryBuffered {
		return buffered, true
	}
	if KeepsAOF(c) && spec.Replication.Backlog.Memory.IsZero() {
		plan.backlog, plan.diskBacklog = denseBacklog, cmp.Or(plan.diskBacklog, plan.backlog)
	}
	dense := plan.divide(spec, max(limit/2, smallPod), max(limit/4*3, smallPod))
	if size := spec.Storage.Size.Value(); size > 0 && !spec.Storage.Ephemeral {
		dense.data = min(dense.data, size/3)
	}
	if dense.data <= buffered.data {
		return buffered, true
	}
	return dense, true
}

// divide gives the clients an eighth of clientBase, and replicas and disks that are behind an eighth of streamBase. The
// backlog's last blocks take up to an eighth more than its size. Of what is left, an eighth is for gaps between the data.
func (p memoryPlan) divide(spec *v1alpha1.LockstepClusterSpec, clientBase, streamBase int64) memoryPlan {
	limit := spec.Resources.Limits.Memory().Value()
	p.clients, p.replica = clientBase/8, streamBase/8
	rest := limit - v1alpha1.ServerMemory - p.backlog - p.backlog/8 - p.clients - p.replica
	if spec.LogFsync() != "" {
		p.replica = streamBase / 10
		p.disk = p.replica / 4
	}
	// A limit that leaves nothing for data is a mistake, but must not result in "no limit":
	// the server refuses the first writes, and says why.
	p.data = max(rest-rest/8, limit/16)
	return p
}

// BacklogInMemory is the instances' repl-backlog-size, in bytes.
func BacklogInMemory(c *v1alpha1.LockstepCluster) int64 {
	plan, _ := planMemory(sized.InForce(c))
	return plan.backlog
}
