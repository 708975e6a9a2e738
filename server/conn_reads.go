package server

import (
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// In quorum mode a read waits for the writes that it shows. Once the replicas count as silent, that wait has no end in sight. A
// read has had no effect, so the server can take its reply back and answer with an error, which keeps the connection usable.

// noteRead is called for a command that has written nothing, but may have read an unsafe write. Its reply begins at before.
func (c *conn) noteRead(before int) {
	s := c.server
	switch saw := s.executing.saw; {
	case s.core.Settled(saw), c.has(flagClosed | flagCloseNow):
	case c.blocked != nil, s.executing.published: // its reply comes later, or an error would have it repeat its message
		c.pin(saw)
	default:
		c.see(saw) // withdrawReads may have run in the middle of a slow script
		c.out.MarkWithdrawable(before)
		c.withdrawReads()
	}
}

// pin makes c's replies wait for the stream up to t, whatever withdrawReads takes back.
func (c *conn) pin(t commit.Ticket) {
	c.pinned, c.session.Seen = max(c.pinned, t), max(c.session.Seen, t)
}

// withdrawReads replaces c's replies to reads of unsafe writes by errors, if the replicas are silent and c waits for nothing else.
func (c *conn) withdrawReads() {
	s := c.server
	if !s.core.Unconfirmable(c.session.Seen) || s.core.Unconfirmable(max(c.session.Wrote, c.pinned)) {
		return
	}
	refusal := []byte("-" + admit.ErrUnconfirmed + "\r\n")
	for range s.buffers.Withdraw(&c.out, refusal) {
		s.stats.CountError(refusal, false)
	}
	s.core.Withdraw(c.asSession(), c.pinned)
}
