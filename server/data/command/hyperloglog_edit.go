package command

// An hllEdit is a series of changes to one sparse HyperLogLog. It marks runs that it has come by, so
// that the search for the next register need not begin at the first one.
type hllEdit struct {
	limit int // how long the sparse form may become, in bytes
	marks [hllZones]hllMark
}

// hllMark is the beginning of a run.
type hllMark struct {
	at    int // in bytes; 0: there is no mark
	first int // register
}

const (
	// An edit has one mark for each zone of registers. With the usual limit, a zone has up to 190 bytes.
	hllZones = 16
	hllZone  = hllCount / hllZones

	// hllReach is how many bytes a change may rewrite, from the run before the changed one on: two runs of two
	// bytes, and the runs that joinRuns looks at.
	hllReach = 16
)

// markBefore returns the nearest run that is known to end before register i, or else the first run.
// A change needs the run before its own, to join them.
func (e *hllEdit) markBefore(h hyperLogLog, i int) hllMark {
	for zone := i / hllZone; zone >= 0; zone-- {
		if m := e.marks[zone]; m.at != 0 && m.first+h.run(m.at).n <= i {
			return m
		}
	}
	return hllMark{at: hllHeader}
}

// note marks the run before that of register i, unless the zone has an earlier mark, which serves more registers.
func (e *hllEdit) note(i int, m hllMark) {
	if old := &e.marks[i/hllZone]; old.at == 0 || m.at < old.at {
		*old = m
	}
}

// changed is called when runs from a place on were rewritten, and all behind them have moved by so many bytes.
func (e *hllEdit) changed(from, moved int) {
	for zone := range e.marks {
		switch m := &e.marks[zone]; {
		case m.at >= from+hllReach:
			m.at += moved
		case m.at > from:
			m.at = 0
		}
	}
}
