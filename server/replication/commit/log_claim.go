package commit

import "github.com/lockstep-db/lockstep/server/disk/aof"

// Claim is what an instance of a cluster stores on its volume to tell its next process whether the AOF has all
// acknowledged writes. If the AOF has them all, the operator can elect a primary without asking a person. A larger
// Claim promises more.
type Claim uint8

// The claims.
const (
	ClaimsNothing Claim = iota // the AOF may lack acknowledged writes
	ClaimsInPod                // as ClaimsWritten, but the writes that the quorum keeps may be in shared memory too
	ClaimsWritten              // the AOF has all acknowledged writes, unless the machine has gone down
	ClaimsSynced               // the AOF has all acknowledged writes, even after a power loss
)

// claim is what the Core knows of the stored Claim, which must never promise more than the AOF delivers. So a larger
// Claim is stored only when it is true of all earlier writes. And when the configuration is weakened, the AOF keeps to
// the old Claim until the smaller Claim is on the disk.
type claim struct {
	stored  Claim // the largest Claim that may be on the disk
	unsure  bool  // the disk may have a smaller Claim than stored, or none
	writing bool  // a Log.Note is under way

	intact       bool   // when this process started, the AOF had all that earlier processes had written
	filesIntact  bool   // that was true but for the shared memory
	hasAllWrites bool   // this instance lacks no acknowledged write
	wasInPod     bool   // this process has counted shared memory in quorum mode
	mustReach    Ticket // the AOF must reach this ticket before a larger Claim is true of earlier writes
}

// FoundIntact is called at startup if the last process has claimed that the AOF has all its writes.
func (c *Core) FoundIntact() {
	c.log.claim = claim{stored: c.ConfiguredClaim(), unsure: true, intact: true, hasAllWrites: true}
}

// FoundLoss undoes FoundIntact, because the AOF has turned out to lack writes.
func (c *Core) FoundLoss() { c.log.claim.intact, c.log.claim.hasAllWrites = false, false }

// FoundNoSharedMemory is FoundLoss if only the writes are missing that had waited in shared memory, and the last process has
// claimed more than ClaimsInPod.
func (c *Core) FoundNoSharedMemory() {
	c.log.claim.filesIntact = c.log.claim.intact
	c.FoundLoss()
}

// noteAcknowledgement precedes each acknowledgement of a replica. If the replica is then killed and restarts in its pod, it can prove
// that it has lost nothing, and its vote counts at once.
func (c *Core) noteAcknowledgement() {
	if c.log.queue == nil {
		return
	}
	c.Commit()
	var offset int64
	if c.node.CaughtUp() {
		offset = c.node.Offset()
	}
	c.log.queue.Confirmed(c.node.History().ID, offset)
}

// noteSafe lets a primary that restarts in its pod answer reads of old keys before any replica is back.
func (c *Core) noteSafe() {
	if safe := min(c.quorum.held, c.log.safe); c.log.queue != nil && safe > c.tickets.floor {
		c.log.queue.Safe(c.node.History().ID, c.tickets.offset(safe))
	}
}

// Unvouch records that acknowledged writes may be missing. KeepClaim then stores ClaimsNothing, unless the AOF is
// complete and the instance has caught up with its primary.
func (c *Core) Unvouch() { c.log.claim.hasAllWrites = false }

// Intact reports whether, when this process started, the AOF had all that earlier processes had written.
func (c *Core) Intact() bool { return c.log.claim.intact }

// Claimed returns the largest Claim that may be on the disk.
func (c *Core) Claimed() Claim { return c.log.claim.stored }

// ConfiguredClaim returns the largest Claim that appendonly, appendfsync and the operator's terms allow.
func (c *Core) ConfiguredClaim() Claim {
	switch cfg := c.host.Config(); {
	case !cfg.AppendOnly:
		return ClaimsNothing
	case cfg.AppendFsync == "always", c.alone():
		return ClaimsSynced
	case c.node.Sync().Buffered:
		return ClaimsInPod
	}
	return ClaimsWritten
}

// quorumCountsMemory reports whether shared memory counts as written although replies wait for replicas. That begins only when
// no Claim on the disk says otherwise.
func (c *Core) quorumCountsMemory() bool {
	return c.node.Sync().Buffered && c.log.claim.stored <= ClaimsInPod
}

// AppendOnly returns the effective value of appendonly. The AOF stays on after CONFIG SET appendonly no for as long as
// the stored Claim promises anything.
func (c *Core) AppendOnly() bool {
	return c.log.claim.stored > ClaimsNothing || c.host.Config().AppendOnly
}

// SyncPolicy returns the effective value of appendfsync, which may be stricter than the configured value. Every write
// is synced while the stored Claim promises that, while this replica's primary counts only synced bytes, and
// while this primary is alone.
func (c *Core) SyncPolicy() aof.Policy {
	switch configured := c.host.Config().AppendFsync; {
	case configured == "always", c.log.claim.stored == ClaimsSynced, c.node.OwesSyncs(), c.alone():
		return aof.Always
	case configured == "no" && !c.log.keepSyncing:
		return aof.Never
	}
	return aof.EverySecond
}

// KeepSyncing makes appendfsync no count as everysec. A shard needs that, because the operator has to know when the
// shard's record of its hash slots is synced.
func (c *Core) KeepSyncing() {
	if !c.log.keepSyncing {
		c.log.keepSyncing = true
		c.ApplySyncPolicy()
	}
}

// ApplySyncPolicy passes the present SyncPolicy to the Log.
func (c *Core) ApplySyncPolicy() {
	if c.log.queue != nil {
		c.log.queue.SetPolicy(c.SyncPolicy())
		c.watchDiskForAck()
	}
}

// Reconfigured is called when anything has changed that ConfiguredClaim or SyncPolicy depend on.
// Reconfigured applies the new policy, and brings the stored Claim in line.
func (c *Core) Reconfigured() {
	c.ApplySyncPolicy()
	if c.node.Sync().Buffered || c.log.claim.wasInPod {
		c.applyBuffering()
	}
	c.log.claim.mustReach = c.log.lastChange // the writes so far may have been acknowledged under a weaker policy
	c.KeepClaim()
}

// KeepClaim keeps the stored Claim up to date. The host calls it periodically.
//
// The instance claims what its configuration allows once it lacks no acknowledged write: it is a primary or has caught
// up with its primary, and its AOF is complete. Until then the instance claims nothing. A smaller Claim is stored at
// once, and a larger Claim only when the AOF has all earlier writes.
//
// After a failed sync the kernel may drop unsynced writes, so the instance may lack acknowledged writes. That does not
// apply while ClaimsSynced is stored: SyncPolicy is then aof.Always, so a write is acknowledged only after its sync.
func (c *Core) KeepClaim() {
	l, state := &c.log, &c.log.claim
	if c.machine == nil || l.queue == nil || state.writing {
		return
	}
	p := c.poll()
	if p.SyncFailed && state.stored != ClaimsSynced {
		state.hasAllWrites = false // the kernel may drop writes that were acknowledged
	}
	if !state.hasAllWrites && c.node.CaughtUp() && p.Complete {
		state.hasAllWrites, state.mustReach = true, l.lastChange
	}
	want, reached := ClaimsNothing, p.Written
	if state.hasAllWrites {
		want = c.ConfiguredClaim()
	}
	switch {
	case want == ClaimsSynced:
		reached = p.Synced
	case want == ClaimsWritten && state.wasInPod:
		reached = p.InFile
	}
	isTrue := p.Complete && c.tickets.of(reached) >= state.mustReach
	diskMayClaimLess := want > state.stored || state.unsure
	raises := isTrue && diskMayClaimLess
	lowers := want < state.stored
	if lowers || raises {
		state.stored, state.writing = max(state.stored, want), true
		l.queue.Note(want)
	}
}

// Noted takes the outcome of Log.Note, which was to store noted. missing says that the disk now has no Claim at all,
// because the volume is full. After an error or a missing Claim, KeepClaim tries again.
func (c *Core) Noted(noted Claim, missing bool, err error) {
	state := &c.log.claim
	state.writing = false
	state.unsure = missing || err != nil
	if err != nil {
		return
	}
	lowered := noted < state.stored
	state.stored = noted
	// The stored Claim affects the effective appendonly and appendfsync. Reconfigured also calls KeepClaim, which
	// would retry a missing Claim in a tight loop, so that retry is left to the periodic call.
	if lowered || !missing {
		c.Reconfigured()
	}
}
