package routes

import (
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

// readable are the replicas to which the readers' services lead, by their names.
type readable map[string]servedBy

type servedBy struct {
	boot   string    // of the process that served last
	lostAt time.Time // when it was first seen not to serve any more; zero while it does
}

// lostLinkKept is how long readers are led to a replica that has lost its link. It says so at once, often before
// the operator knows that the primary was killed. A kube-proxy takes changes in once a second by default, so the
// writers would have to wait if the readers' services changed first. After a failover, most replicas have a new
// link within that time.
const lostLinkKept = 2 * time.Second

// keeps reports whether to lead readers to a replica, which serves or does not at this moment.
func (r readable) keeps(m decide.Member, serves bool, now time.Time) bool {
	if !m.View.Open() || m.Pod.Deleting || m.View.Status.Stopping {
		return false
	}
	boot := m.View.Status.BootID
	last := r[m.Name]
	switch {
	case serves:
		last = servedBy{boot: boot}
	case last.boot != boot:
		return false
	case last.lostAt.IsZero():
		last.lostAt = now
	}
	r[m.Name] = last
	return serves || now.Sub(last.lostAt) < lostLinkKept
}
