package freshness

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/replication/role"
)

// Origin is the server outside the cluster from which a relay replicates.
type Origin interface {
	// Lag is how long ago the origin last had nothing that this instance lacks.
	Lag() (lag time.Duration, known bool)
	// StaleAfter is the lag from which reads are refused.
	StaleAfter() time.Duration
}

// A replica asks its primary when less than askBelow is left, and from doubtBelow on it needs the operator. With timestamps
// in the stream, a replica that keeps up comes to neither.
const (
	askBelow   = instance.StaleAfter * 6 / 10
	doubtBelow = instance.StaleAfter / 2
)

// The pause between two questions doubles while they do not help.
const (
	shortestPause = 50 * time.Millisecond
	longestPause  = 2 * time.Second
)

// Keeper gathers the evidence about one instance's data.
type Keeper struct {
	node    *link.Node
	machine *role.Machine // nil: the server is standalone
	origin  Origin

	tracker
	copies  int64         // the full resyncs that tracker knows of
	ledAt   time.Duration // when this instance last had a lease, with the present data; 0: never
	askedAt time.Duration
	pause   time.Duration
}

// New returns a Keeper without evidence, and has node pass on what its primary says.
func New(node *link.Node, machine *role.Machine, origin Origin) *Keeper {
	k := &Keeper{node: node, machine: machine, origin: origin}
	node.Freshness = k
	return k
}

// Fresh reports whether reads may be answered. It looks for new evidence only if they may not.
func (k *Keeper) Fresh(now time.Duration) bool {
	if k.proven && now < k.until && k.copies == k.node.FullCopies && k.node.Divergence() == nil {
		return true
	}
	k.update(now)
	return k.proven && now < k.until
}

// WasFresh reports whether anything is known about the age of the present data.
func (k *Keeper) WasFresh() bool { return k.proven }

// Reads is the verdict for the status.
func (k *Keeper) Reads(now time.Duration) instance.ReadVerdict {
	switch left := k.Left(now); {
	case left <= 0:
		return instance.ReadsStale
	case left < doubtBelow:
		return instance.ReadsDoubtful
	}
	return instance.ReadsFresh
}

// Left implements link.Freshness.
func (k *Keeper) Left(now time.Duration) time.Duration {
	k.update(now)
	if !k.proven {
		return replication.NeverFresh
	}
	return k.until - now
}

// Told implements link.Freshness.
func (k *Keeper) Told(primary replication.Lineage, askedAt time.Duration) {
	limit := instance.StaleAfter
	if k.followsOrigin() {
		limit = k.origin.StaleAfter()
	}
	if primary.FreshFor != replication.NeverFresh {
		k.await(proof{primary.History.ID, primary.End, askedAt + min(limit, primary.FreshFor)})
	}
}

// WasCurrent records the operator's word that the data was current at a time. A promotion is such a word, too.
func (k *Keeper) WasCurrent(at, now time.Duration) {
	k.update(now)
	k.extend(at + instance.StaleAfter)
}

// Demoted is for a standalone primary that becomes a replica. Its data was current until now. But a server that awaits its
// first copy has none, and nil would say that the primary's keys do not exist.
func (k *Keeper) Demoted(now time.Duration, awaitsCopy bool) {
	k.WasCurrent(now, now)
	if awaitsCopy {
		k.forget()
	}
}

func (k *Keeper) followsOrigin() bool { return k.machine != nil && k.machine.FollowsOrigin() }

// isCurrent reports whether no other server has newer data. A standalone primary knows of no other.
func (k *Keeper) isCurrent(now time.Duration) bool {
	if k.machine == nil {
		return k.node.Leads()
	}
	return k.machine.MayReply(now)
}

// Tick has a replica ask its primary if the evidence runs out.
func (k *Keeper) Tick(now time.Duration) {
	if k.Left(now) >= askBelow {
		k.pause = 0
		return
	}
	if u := k.node.Uplink(); u != nil && now-k.askedAt >= k.pause && u.AskFreshness() {
		k.askedAt, k.pause = now, min(max(2*k.pause, shortestPause), longestPause)
	}
}

func (k *Keeper) update(now time.Duration) {
	n := k.node
	if k.copies != n.FullCopies || !n.Whole() {
		k.copies, k.ledAt = n.FullCopies, 0
		k.forget()
	}
	switch {
	case !n.Whole():
	case k.followsOrigin():
		k.reach(position{history: n.History().ID, offset: n.Offset()}, now)
		if lag, known := k.origin.Lag(); known {
			k.extend(now - lag + k.origin.StaleAfter())
		}
		if k.ledAt != 0 { // a cluster that has been demoted
			k.extend(k.ledAt + k.origin.StaleAfter())
		}
	case k.isCurrent(now):
		k.ledAt = now
		k.extend(now + instance.StaleAfter)
	case n.Follows():
		k.reach(position{n.History().ID, n.Offset(), n.StreamTime()}, now)
	}
}
