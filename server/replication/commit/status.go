package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/disk/aof"
)

// Describe fills in the parts of the instance's status on which elections are based: the stream, the AOF and, under an operator,
// the role. Each call gives the status a new sequence number, by which the operator's orders refer to the status.
func (c *Core) Describe(st *instance.Status, now time.Duration) {
	c.node.Describe(st, now)
	if c.log.queue != nil {
		c.describeLog(st)
	}
	m := c.machine
	if m == nil {
		return
	}
	st.Seq, st.InstanceID = m.StatusMade(now), c.ledger.InstanceID()
	st.Role, st.RoleEpoch, st.Epoch, st.ObeyedEpoch = m.Role(), m.RoleEpoch(), m.Epoch(), c.fencing.obeyed
	st.Writes, st.Intact, st.FilesIntact = m.Verdict(now), c.Intact(), c.log.claim.filesIntact
	c.describeLag(st.Recency, now)
	c.describeReplicaLags(st.Replicas, now)
	c.describePacing(&st.Pacing)
	if lease, ok := m.Lease(now); ok {
		st.Lease = &lease
	}
	if st.Sync != nil {
		st.Sync.Stuck, st.Sync.Buffered = c.Stuck(), c.node.Sync().Buffered || c.Claimed() == ClaimsInPod
	}
	if st.Sync != nil && c.bounded() {
		st.Sync.Settled = st.Sync.Settled && !c.quorum.phasesIn()
		// Under a loss bound a write is safe only when the AOF's file has it too.
		st.Sync.HeldOffset = min(st.Sync.HeldOffset, max(0, c.tickets.offset(c.inFile())))
	}
	shouldFollow := st.Role == instance.RoleReplica || st.Writes == instance.WritesOrigin
	if !shouldFollow {
		st.Upstream = nil
	} else if st.Upstream == nil { // the instance should follow a server, but has no link at the moment
		st.Upstream = &instance.Upstream{State: instance.LinkNone}
	}
}

// describeLog fills in how far the AOF has the stream, and which part of the stream replicas can read back from the
// disk. There must be a Log.
func (c *Core) describeLog(st *instance.Status) {
	p := c.log.queue.Progress()
	if p.Complete {
		st.Log = &instance.Log{WrittenOffset: p.Written, SyncedOffset: p.Synced, AnswersUnsynced: c.SyncPolicy() != aof.Always}
		st.Log.HeartbeatBytes = max(0, p.Written-max(p.Synced, c.tickets.offset(c.log.lastChange)))
	}
	if first := c.log.queue.First(); first > 0 {
		st.Window.Disk = &instance.DiskWindow{FirstOffset: first, Bytes: max(0, c.node.Offset()-first+1), CapacityBytes: c.host.Config().DiskBacklogSize}
	}
	kept := p.InFile
	if c.alone() {
		kept = p.Synced
	}
	if st.Sync != nil && c.quorum.on && c.tickets.of(kept) < c.quorum.began {
		st.Sync.Settled = false // writes that were acknowledged before the mode began are not in the AOF yet
	}
}
