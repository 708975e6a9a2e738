package server

// surge has clients wait with their writes while the stream is too far ahead of those who read it.
//
// Disk and replicas get the stream at the end of a turn, and some dozen clients with large values can add more in one
// turn than may wait for either. And in quorum mode a pipeline can run ahead of all replicas. The server would
// then disconnect the replicas, however fast they are, although its clients wait for them.
type surge struct {
	inTurn bool // one turn has added as much as may be handed over at once
	unheld bool // in quorum mode, too much has not been acknowledged
}

func (u *surge) holds() bool { return u.inTurn || u.unheld }

// limitSurge is called after a request that may have added to the stream.
func (s *Server) limitSurge() {
	u, q, most := &s.surge, &s.quorum, s.mayAwaitDisk()
	if s.turnIsFull() {
		u.inTurn = true
		s.reactor.Again()
	}
	if q.on && !u.unheld && s.unheld() > most {
		u.unheld = true
		q.beginWait(s.clock.Mono) // perhaps no reply waits, and the writers must not wait for ever either
	}
}

// endSurge lets the writes go on when they may. It is called just before waiting clients resume. Any earlier, those
// whose requests have only just arrived would take the room each time.
func (s *Server) endSurge() {
	u := &s.surge
	if u.inTurn = s.turnIsFull(); u.inTurn {
		s.reactor.Again()
	}
	u.unheld = u.unheld && s.unheld() > s.mayAwaitDisk()/2
	s.resumeWrites()
}

// turnIsFull allows a turn half of what may wait for the disk. With the other half waiting, commitLog holds writes.
func (s *Server) turnIsFull() bool { return s.repl.Unfed() > s.mayAwaitDisk()/2 }

// unheld is for how many bytes of the stream new writes have to wait in quorum mode. While the server refuses
// writes, they need not wait for that answer.
func (s *Server) unheld() int64 {
	q := &s.quorum
	if !q.on || q.stuck {
		return 0
	}
	return q.newest - max(s.repl.Held(), q.began)
}
