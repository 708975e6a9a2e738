package backpressure

import "slices"

// A script that has had an effect cannot wait any more, and runs to its end as on any full server. Nothing is evicted
// during a wait, so such scripts could fill the container. But at its first effect nobody can tell a rate limiter, which
// deletes and then adds, from the release of a lock. So every script runs until it has been seen to add data.

const (
	// overdraftPart is the part of maxmemory that scripts may add during one wait. The plan of a pod leaves far more.
	overdraftPart = 16
	// firstRunsPart is the part up to which a script that was not yet seen to add data may do so once.
	firstRunsPart = 8
	// mostOverdrafts is more than an application has scripts, unless it generates their text.
	mostOverdrafts = 64
)

// overdraft is a script that has added data during a wait, and the command that was its first effect in that run. One
// script may both take and renew a lock, but not by the same first command.
type overdraft struct {
	script      string
	firstEffect int
}

// Overdrawn reports whether scripts have added all that they may during this wait.
func (g *Gate) Overdrawn() bool { return g.hasGrownBy(overdraftPart) }

// hasGrownBy reports whether the data has grown by more than that part of maxmemory during this wait.
func (g *Gate) hasGrownBy(part int64) bool {
	used, limit := g.host.Memory()
	return g.waiting && used-g.used > limit/part
}

// NoteOverdraft is told of a script that has added data during a wait: its fingerprint, and the ID of its first effect.
func (g *Gate) NoteOverdraft(script string, firstEffect int) {
	if len(g.overdrafts) < mostOverdrafts && !g.HasOverdrawn(script, firstEffect) {
		g.overdrafts = append(g.overdrafts, overdraft{script, firstEffect})
	}
}

// AnyEffect stands for all commands in HasOverdrawn.
const AnyEffect = -1

// HasOverdrawn reports whether NoteOverdraft was told of such a run since the last step of growth.
func (g *Gate) HasOverdrawn(script string, firstEffect int) bool {
	return slices.ContainsFunc(g.overdrafts, func(o overdraft) bool {
		return o.script == script && (firstEffect == AnyEffect || o.firstEffect == firstEffect)
	})
}

// TooManyOverdrafts reports whether the Gate cannot afford to learn of further scripts by letting them run. Their text must decide then.
func (g *Gate) TooManyOverdrafts() bool {
	return len(g.overdrafts) == mostOverdrafts || g.hasGrownBy(firstRunsPart)
}
