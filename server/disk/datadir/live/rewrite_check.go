package live

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// A rewrite and a consistency check both need the keyspace's cut, and under heavy writes rewrites follow each other
// without a pause. A replica cannot put a check off, because it must hash at the marker's offset. So a rewrite that
// only the growth of the AOF has asked for gives way, as does the repetition of a failed rewrite. One that the volume,
// a user or an incomplete AOF needs never does.

// rewritePatience is for how long after a rewrite was first put off further checks may begin ahead of it. Otherwise
// checks in a loop would let the AOF grow without bound.
const rewritePatience = time.Minute

var errCheckGoesFirst = fmt.Errorf("%w: a consistency check goes first", snapshot.ErrCancelled)

// precedence is what the rewrites remember of checks.
type precedence struct {
	optional bool          // the running rewrite may give way
	checking func() bool   // reports whether the check that goes first still needs the cut; nil: no check goes first
	putOff   bool          // a rewrite that was due has not ended yet
	putOffAt time.Duration // since when
}

// MakeWayForCheck is called just before a consistency check takes the cut. Optional rewrites wait while checking
// returns true.
func (l *Log) MakeWayForCheck(checking func() bool) {
	p := &l.rewrite.precedence
	if p.putOff && l.host.Now()-p.putOffAt >= rewritePatience {
		p.checking = nil
		return
	}
	p.checking = checking
	if p.optional && l.core.BaseRunning() && l.core.Slot() == commit.ForBase {
		p.postpone(l.host.Now())
		l.host.CancelSnapshot(errCheckGoesFirst)
	}
}

// waitsForCheck reports whether an optional rewrite that is due has to wait.
func (p *precedence) waitsForCheck(now time.Duration) bool {
	if p.checking == nil || !p.checking() {
		return false
	}
	p.postpone(now)
	return true
}

func (p *precedence) postpone(now time.Duration) {
	if !p.putOff {
		p.putOff, p.putOffAt = true, now
	}
}
