package server

import (
	"os"

	"github.com/lockstep-db/lockstep/internal/cgroup"
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
	"github.com/lockstep-db/lockstep/server/report/waits"
)

// noteWait is called whenever c may have begun or ceased to wait, with its request or with its replies.
func (s *Server) noteWait(c *conn) {
	cause := waits.None
	switch {
	case c.has(flagClosed):
	case c.has(flagPaused) && !c.catchUp.waits:
		cause = s.causeOfHold()
	case c.session.AwaitsQuorum():
		cause = waits.Replicas
	case c.session.Held():
		cause = waits.Disk
	}
	s.stats.Waits.Set(&c.wait, cause, s.clock.Mono)
}

// causeOfHold says why requests are held back now. A wait for the next event-loop iteration or for MIGRATE has no cause of its own.
func (s *Server) causeOfHold() waits.Cause {
	switch state := s.state(); {
	case state.Any(admit.WritesPaused | admit.HandedOver):
		return waits.Pause
	case state.Any(admit.LeaseExpired):
		return waits.Lease
	case state.Any(admit.AwaitsGrowth) || s.eviction.HoldsWrites():
		return waits.Memory
	case state.Any(admit.AwaitsDisk), state.Any(admit.Congested) && s.migrating == 0:
		return waits.Disk
	case state.Any(admit.Paced):
		return waits.Replicas
	case state.Any(admit.RepliesLag):
		return waits.Disk
	}
	return waits.None
}

// infoWaits writes what clients and the event loop have waited for. The section is shown only when asked for by name, because it reads
// the files of the control groups.
func (s *Server) infoWaits(b *telemetry.Info) {
	b.Section("Waits")
	totals := s.stats.Waits
	for _, c := range s.conns {
		totals.Include(c.wait, s.clock.Mono)
	}
	for cause := waits.None + 1; int(cause) < len(totals); cause++ {
		total, prefix := totals[cause], "lockstep_wait_"+cause.String()
		b.Field(prefix+"_clients", total.Clients)
		b.Field(prefix+"_count", total.Count)
		b.Field(prefix+"_usec", total.Time.Microseconds())
		b.Field(prefix+"_long_usec", total.LongTime.Microseconds())
	}
	b.Field("lockstep_eventloop_busy_usec", (s.clock.Elapsed() - s.reactor.Idle()).Microseconds())
	if limit := cgroup.ContainerCPULimit(os.DirFS("/")); limit.Cores > 0 {
		b.Fraction("lockstep_cpu_limit", limit.Cores, 3)
		b.Field("lockstep_cpu_throttled_periods_usec", limit.Throttled.Microseconds())
	}
}
