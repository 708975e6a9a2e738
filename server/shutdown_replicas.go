package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/replication/link"
)

// A shutdown blocks writes so that replicas can catch up. This file tells when that would be in vain.

// standstill is the time for which replicas have lacked writes and acknowledged none of them. Writers need not be held for
// replicas that have stood still all through the wait for a successor.
type standstill struct {
	confirmed int64 // the sum of the replicas' offsets
	since     time.Duration
}

func (w *standstill) observe(replicas []*link.Feed, behind bool, now time.Duration) {
	var confirmed int64
	for _, replica := range replicas {
		confirmed += replica.Progress().Confirmed
	}
	if !behind || confirmed != w.confirmed {
		*w = standstill{confirmed: confirmed, since: now}
	}
}

func (w *standstill) hasLasted(limit, now time.Duration) bool { return now-w.since >= limit }

// headway measures how fast the cluster's replicas get on while their primary waits for a successor.
type headway struct {
	since     time.Duration
	end       int64 // of the stream, at that time
	confirmed map[*link.Feed]int64
}

func measureHeadway(replicas []*link.Feed, end int64, now time.Duration) headway {
	h := headway{since: now, end: end, confirmed: map[*link.Feed]int64{}}
	for _, replica := range replicas {
		h.confirmed[replica] = replica.Progress().Confirmed
	}
	return h
}

// isTooLittle reports whether no replica of the cluster could reach the end of the stream within limit, even at twice the speed
// that the replica has shown for at least that long.
func (h headway) isTooLittle(replicas []*link.Feed, end int64, limit, now time.Duration) bool {
	anySlow := false
	for _, replica := range replicas {
		if replica.InstanceID() == "" {
			continue
		}
		before, wasConnected := h.confirmed[replica]
		confirmed := replica.Progress().Confirmed
		// Only a replica that has had writes waiting all the time has shown its full speed.
		hasShownSpeed := wasConnected && now-h.since >= limit && confirmed < h.end
		if !hasShownSpeed || end-confirmed <= 2*(confirmed-before) {
			return false
		}
		anySlow = true
	}
	return anySlow
}

// replicasMayCatchUp reports whether blocking writes for shutdown-timeout can help a replica.
func (s *Server) replicasMayCatchUp() bool {
	st, limit, now := s.stopping, s.shutdownTimeout(), s.clock.Elapsed()
	inVain := st.standstill.hasLasted(limit, now) || st.headway.isTooLittle(s.repl.Replicas(), s.repl.Offset(), limit, now)
	return s.repl.Behind() && !inVain
}

// logReplicas logs which replicas have everything at the end.
func logReplicas(noticef func(format string, args ...any), all []*link.Feed, end int64) {
	if len(all) == 0 {
		return
	}
	synced := 0
	for _, f := range all {
		p := f.Progress()
		if p.Holds(end) {
			synced++
			continue
		}
		noticef("Lagging replica %s does not have everything: %d of %d", f, p.Confirmed, end)
	}
	noticef("%d of %d replicas are in sync when shutting down.", synced, len(all))
}
