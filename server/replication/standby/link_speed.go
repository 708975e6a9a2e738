package standby

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// speedSpan is for how long the link is measured: many round trips, and many replies of the source.
const speedSpan = 3 * time.Second

// linkSpeed compares how fast the streams of source and standby grow. The source may be Redis, which would not tell.
type linkSpeed struct {
	from sample // the source's position when the present span began
	own  int64  // and the standby's
	slow string // both rates of the last span; empty when the link has kept up
}

func (p *linkSpeed) measure(source sample, own Own) {
	took, carried, written := source.asked-p.from.asked, own.Offset-p.own, source.offset-p.from.offset
	switch {
	case source.id != own.ID:
		*p = linkSpeed{}
	case source.id != p.from.id:
		*p = linkSpeed{from: source, own: own.Offset}
	case took >= speedSpan:
		*p = linkSpeed{from: source, own: own.Offset}
		if link, slow := instance.MeasureLink(carried, written, took); slow {
			p.slow = link.String()
		}
	}
}
