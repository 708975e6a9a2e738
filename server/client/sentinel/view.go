package sentinel

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// ViewOf reads a commit core, on its thread. self is where clients reach this instance.
func ViewOf(core *commit.Core, self Address, now time.Duration) View {
	node, m := core.Node(), core.Machine()
	if m.MayReply(now) {
		v := View{Primary: self, Epoch: m.RoleEpoch()}
		for _, f := range node.Feeds() {
			if host, port := f.Address(); f.InstanceID() != "" && f.Online() && now-f.Progress().HeardAt < node.Lease() && !slices.Contains(v.Replicas, Address{host, port}) {
				v.Replicas, v.Peers = append(v.Replicas, Address{host, port}), append(v.Peers, host)
			}
		}
		return v
	}
	// A primary sends a heartbeat at least twice within a lease.
	if to, follows := core.Followed(); follows && !m.Fenced() && !node.Stale() && now-node.Uplink().HeardAt() < node.Lease() {
		host := cmp.Or(to.Name, to.Host)
		return View{Primary: Address{host, to.Port}, Epoch: m.RoleEpoch(), Replicas: []Address{self}, Peers: []string{host}}
	}
	return View{}
}

// Behind returns the View for clients that reach the primary only at one address, such as a load balancer's.
func (v View) Behind(front Address) View {
	if !v.known() {
		return v
	}
	return View{Primary: front, Epoch: v.Epoch}
}
