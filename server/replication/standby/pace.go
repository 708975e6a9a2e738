package standby

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// paceSpan is for how long the link is measured: many round trips, and many replies of the source.
const paceSpan = 3 * time.Second

// pace compares how fast the streams of source and standby grow. The source may be Redis, which would not tell.
type pace struct {
	from sample // the source's position when the present span began
	own  int64  // and the standby's
	slow string // both rates of the last span; empty when the link has kept up
}

func (p *pace) measure(source sample, own Own) {
	took, carried, written := source.asked-p.from.asked, own.Offset-p.own, source.offset-p.from.offset
	switch {
	case source.id != own.ID:
		*p = pace{}
	case source.id != p.from.id:
		*p = pace{from: source, own: own.Offset}
	case took >= paceSpan:
		*p = pace{from: source, own: own.Offset}
		if link, slow := instance.MeasureLink(carried, written, took); slow {
			p.slow = link.String()
		}
	}
}
