package server

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// settle lets an instance that has nothing to do run its periodic work only with the lease's heartbeats, for which it
// wakes up anyway. A client's request or a change of the status wakes it at once.
func (s *Server) settle(st *instance.Status) {
	lease := s.repl.Lease()
	if !atRest(st, lease) || s.awaitsExpiry() {
		s.periodic.Wake()
	}
	s.periodic.Settle(s.clock.Elapsed(), min(lease/4, announceEvery))
}

// atRest reports whether an instance exchanges heartbeats in time, and nothing else. One that misses a heartbeat wakes
// up, so a failover finds its statuses as fresh as those of a busy one.
func atRest(st *instance.Status, lease time.Duration) bool {
	if !st.Window.Idle() || st.Stopping || st.DiskError != "" {
		return false
	}
	if u := st.Upstream; u != nil {
		return u.State == instance.LinkConnected && u.LastIOMillis != nil && *u.LastIOMillis < (lease*3/8).Milliseconds()
	}
	return st.Lease != nil && st.Lease.Sustained
}

// awaitsExpiry reports whether this server has to remove keys or fields on time.
func (s *Server) awaitsExpiry() bool {
	if !s.repl.Leads() {
		return false
	}
	for i := range s.keyspace.Databases() {
		db := s.keyspace.DB(i)
		if _, _, timed := db.NextTimed(); timed || db.VolatileLen() > 0 {
			return true
		}
	}
	return false
}
