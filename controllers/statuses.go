package controllers

import "github.com/lockstep-db/lockstep/api/instance"

// statuses is the memory for the statuses of one listener. Most are replaced before anybody has looked at them, so two
// buffers take turns, and a heartbeat allocates nothing. A status that has left the shard's mutex never changes again.
type statuses struct {
	buffers [2]*instance.StatusBuffer
	held    [2]*instance.Status // by each of them
}

// keep copies a status into memory that holds none of those in use.
func (s *statuses) keep(st, present, lastBoot *instance.Status) *instance.Status {
	i := 0
	if present != nil && s.held[0] == present {
		i = 1
	}
	if s.buffers[i] == nil || s.held[i] == lastBoot {
		s.buffers[i] = &instance.StatusBuffer{}
	}
	s.held[i] = s.buffers[i].Set(st)
	return s.held[i]
}

// giveAway leaves statuses to whoever gets them now.
func (s *statuses) giveAway(present, lastBoot *instance.Status) {
	for i, held := range s.held {
		if held == present || held == lastBoot {
			s.buffers[i], s.held[i] = nil, nil
		}
	}
}
