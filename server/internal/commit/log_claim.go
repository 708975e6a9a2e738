package commit

import "github.com/lockstep-db/lockstep/server/log/aof"

// Claim is what an instance of a cluster tells its next process about the acknowledged writes. If they are all in
// the AOF, the operator can elect a primary without asking a person. A larger Claim says more.
type Claim uint8

// The claims.
const (
	ClaimsNothing Claim = iota
	ClaimsWritten       // the AOF has them, unless the machine has gone down
	ClaimsSynced        // it has them in any case
)

// claim is what the Core knows of the stored Claim, which must never say more than the AOF keeps. So a larger one
// is noted when it holds for all earlier writes, and the AOF keeps to the old one, whatever the configuration
// says, until a smaller one is on the disk.
type claim struct {
	stored  Claim // the most that the disk may say
	unsure  bool  // it may say less
	writing bool

	intact  bool   // the AOF had all that earlier processes had written
	vouched bool   // no acknowledged write is missing here
	owed    Ticket // writes up to here may have been acknowledged on weaker terms than the present ones
}

// FoundIntact is called at a start if the last process has claimed that the AOF has all its writes.
func (c *Core) FoundIntact() {
	c.log.claim = claim{stored: c.ConfiguredClaim(), unsure: true, intact: true, vouched: true}
}

// FoundLoss takes that back, because the AOF has turned out to lack something.
func (c *Core) FoundLoss() { c.log.claim.intact, c.log.claim.vouched = false, false }

// Unvouch has nothing claimed until the AOF is complete and the instance has caught up.
func (c *Core) Unvouch() { c.log.claim.vouched = false }

// Intact reports whether the AOF had all that earlier processes had written.
func (c *Core) Intact() bool { return c.log.claim.intact }

// Claimed is the most that the stored Claim may say.
func (c *Core) Claimed() Claim { return c.log.claim.stored }

// ConfiguredClaim is what the configuration allows to claim.
func (c *Core) ConfiguredClaim() Claim {
	switch cfg := c.host.Config(); {
	case !cfg.AppendOnly:
		return ClaimsNothing
	case cfg.AppendFsync == "always":
		return ClaimsSynced
	}
	return ClaimsWritten
}

// AppendOnly is the value of that directive which is in force.
func (c *Core) AppendOnly() bool {
	return c.log.claim.stored > ClaimsNothing || c.host.Config().AppendOnly
}

// SyncPolicy is the value of appendfsync which is in force.
func (c *Core) SyncPolicy() aof.Policy {
	switch word := c.host.Config().AppendFsync; {
	case word == "always", c.log.claim.stored == ClaimsSynced, c.node.OwesSyncs():
		return aof.Always
	case word == "no" && !c.log.pinned:
		return aof.Never
	}
	return aof.EverySecond
}

// KeepSyncing makes appendfsync no count as everysec. The operator has to know when a shard's ledger is on disk.
func (c *Core) KeepSyncing() {
	if !c.log.pinned {
		c.log.pinned = true
		c.ApplySyncPolicy()
	}
}

// ApplySyncPolicy has the Log follow SyncPolicy.
func (c *Core) ApplySyncPolicy() {
	if c.log.queue != nil {
		c.log.queue.SetPolicy(c.SyncPolicy())
		c.tellPrimary()
	}
}

// Reconfigured is called when appendonly or appendfsync have changed.
func (c *Core) Reconfigured() {
	c.ApplySyncPolicy()
	c.log.claim.owed = c.log.due
	c.KeepClaim()
}

// KeepClaim is called periodically. It notes that no write is missing here any more, as soon as this instance
// has caught up with a primary, or is one, and the AOF has everything.
func (c *Core) KeepClaim() {
	l, n := &c.log, &c.log.claim
	if c.machine == nil || l.queue == nil || n.writing {
		return
	}
	p := c.poll()
	if p.SyncFailed && n.stored != ClaimsSynced {
		n.vouched = false // the kernel may drop writes that were acknowledged
	}
	if !n.vouched && c.node.CaughtUp() && p.Complete {
		n.vouched, n.owed = true, l.due
	}
	want, reached := ClaimsNothing, p.Written
	if n.vouched {
		want = c.ConfiguredClaim()
	}
	if want == ClaimsSynced {
		reached = p.Synced
	}
	holds := p.Complete && c.tickets.of(reached) >= n.owed
	if want < n.stored || holds && (want > n.stored || n.unsure) {
		n.stored, n.writing = max(n.stored, want), true
		l.queue.Note(want)
	}
}

// Noted takes the outcome of Log.Note. missing says that the disk has no claim at all now, for want of space.
func (c *Core) Noted(noted Claim, missing bool, err error) {
	n := &c.log.claim
	if n.writing, n.unsure = false, missing || err != nil; err != nil {
		return
	}
	lowered := noted < n.stored
	if n.stored = noted; lowered || !missing { // otherwise the next KeepClaim tries again
		c.Reconfigured()
	}
}
