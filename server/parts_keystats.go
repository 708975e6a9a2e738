package server

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// The server as package keystats sees it. Its Host interface describes the methods.

func (h partsHost) Leads() bool {
	state := h.s.state()
	if state&admit.Managed == 0 {
		return state&admit.Following == 0
	}
	return state&(admit.Unassigned|admit.Fenced|admit.Replica) == 0
}

func (h partsHost) HasClusterReplica() bool {
	return slices.ContainsFunc(h.s.repl.Replicas(), func(f *link.Feed) bool { return f.Online() && f.InstanceID() != "" })
}
