package link

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/server/replication"
)

// A full resync repairs the data after a command that could not be applied, but it does not keep the source from sending
// that command again. Each resync makes the source fork, so a replica gives up instead of asking for ever.

const (
	// futileAttempts is how many such failures end the attempts. The first may be an accident, and so may the second.
	futileAttempts = 3
	// futileMemory is how long a failure counts. A daily job that uses an unknown command must reach the limit.
	futileMemory = 48 * time.Hour
)

// futility counts the attempts that a command of the source has spoilt. The zero value is ready for use.
type futility struct {
	failures int
	lastAt   time.Duration
}

// note takes the end of an attempt, and reports whether to give up. diverged says that the data still awaits its repair:
// a snapshot that is refused then most likely holds what the command has made.
func (f *futility) note(how replication.Ending, diverged bool, now time.Duration) (giveUp bool) {
	if !diverged || (how != replication.CommandFailed && how != replication.SnapshotRejected) {
		return false
	}
	if now-f.lastAt > futileMemory {
		f.failures = 0
	}
	f.failures++
	f.lastAt = now
	return f.gaveUp()
}

func (f *futility) gaveUp() bool { return f.failures >= futileAttempts }

// giveUp leaves the link down until Hurry. The last attempt has failed with err, in the phase was.
func (u *Uplink) giveUp(was phase, err error) {
	n := u.node
	if was == streaming {
		u.lostAt = n.Clock.Now()
	} else {
		u.lastError = fmt.Sprintf("%s; then %v", n.divergence, err)
	}
	u.lastError += ". Full resyncs have not helped, so no more are tried: remove the cause at the source, " +
		"and then repeat REPLICAOF or restart this server"
	n.Logger.Warningf("Synchronization with master %s: %s", u.via, u.lastError)
	n.Host.Changed()
}
