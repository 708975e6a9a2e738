// Package pause keeps CLIENT PAUSE, and the pauses of a switchover and of a shutdown. Until they end,
// writes (or all commands) of clients wait, and the server neither expires nor evicts keys: package
// admit sees to that. The reactor owns the Pauses.
package pause

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Purpose is why clients wait, as INFO calls it. Each has a pause of its own. Otherwise CLIENT UNPAUSE
// would let writes through that the next primary never gets.
type Purpose string

// The purposes.
const (
	ByClient    Purpose = "client_pause"
	ForFailover Purpose = "failover_in_progress"
	ForShutdown Purpose = "shutdown_in_progress"
)

// Host is the server as the Pauses see it.
type Host interface {
	Elapsed() time.Duration
	After(d time.Duration, f func()) link.Timer
	// Unpaused is called when a pause has ended. Another one may last.
	Unpaused()
}

// Pauses are those in force.
type Pauses struct {
	Host  Host
	of    map[Purpose]terms
	state admit.State // of all together
}

type terms struct {
	state admit.State
	until time.Duration
	timer link.Timer
}

// State is WritesPaused, with AllPaused if reads wait as well; 0 without a pause.
func (p *Pauses) State() admit.State { return p.state }

// Begin makes clients wait. A pause that is already in force for that purpose is extended, never
// shortened, and WRITE does not weaken ALL, as in Redis.
func (p *Pauses) Begin(d time.Duration, all bool, why Purpose) {
	if p.of == nil {
		p.of = map[Purpose]terms{}
	}
	t, now := p.of[why], p.Host.Elapsed()
	if t.timer != nil {
		t.timer.Stop()
	}
	if t.state |= admit.WritesPaused; all {
		t.state |= admit.AllPaused
	}
	t.until = max(now+d, t.until)
	t.timer = p.Host.After(t.until-now, func() { p.End(why) })
	p.of[why], p.state = t, p.state|t.state
}

// End ends the pauses of some purposes.
func (p *Pauses) End(purposes ...Purpose) {
	p.state = 0
	for why, t := range p.of {
		if slices.Contains(purposes, why) {
			t.timer.Stop()
			delete(p.of, why)
		} else {
			p.state |= t.state
		}
	}
	p.Host.Unpaused()
}

// Info returns what INFO shows: the purpose and the time left of the pause that ends last, and what waits.
func (p *Pauses) Info() (why, what string, left time.Duration) {
	why, what = "none", "none"
	var until time.Duration
	for purpose, t := range p.of {
		if t.until >= until {
			why, what, until = string(purpose), "write", t.until
		}
	}
	if p.state.Any(admit.AllPaused) {
		what = "all"
	}
	return why, what, max(0, until-p.Host.Elapsed())
}
