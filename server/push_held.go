package server

import (
	"bytes"
	"slices"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// In quorum mode nothing tells of a write before it is safe. A push waits here until then, and not in its receiver's output. So
// it keeps neither the receiver's replies nor the messages of other senders back, and counts towards no output limit.
//
// The pushes that a command causes wait for what its client has written or read. That keeps the order of each sender. The
// pushes of expiry and eviction, and broadcast invalidations, wait for all clients' writes.

// mostHeldPushBytes is from how many bytes of held pushes on a client's requests wait for its held replies.
const mostHeldPushBytes = 8 << 20

// heldPushes are the pushes that wait. The reactor owns them.
type heldPushes struct {
	server *Server

	all       []*heldPush   // the oldest first
	settled   int           // so many at the front have their ticket; the writes of the others are not in the stream yet
	earliest  commit.Ticket // the smallest of those tickets
	bytes     int
	receivers []*conn // those whose heldPushes are among all
	passing   bool    // the pushes of this moment tell only of safe writes
}

// heldPush is one message, which all its receivers share.
type heldPush struct {
	begun, last []byte // as for PushShared; last is nil if begun is the whole message
	forShards   bool   // begun is a channel and last a payload, which are to be forwarded to the other shards
	ticket      commit.Ticket
	isSafe      bool
}

func (p *heldPush) size() int {
	const overhead = 128
	return len(p.begun) + len(p.last) + overhead
}

// holds reports whether a new push has to wait.
func (h *heldPushes) holds() bool { return h.server.observers.Revealed.Recording() && !h.passing }

func (h *heldPushes) isFull() bool { return h.bytes >= mostHeldPushBytes }

// beginCommand lets the message of a client whose writes are safe go straight to its subscribers.
func (h *heldPushes) beginCommand(sender *conn, class admit.Class) {
	s := h.server
	h.settle(nil)
	if class&admit.Publishes != 0 && s.effects.depth == 0 && s.core.Settled(max(sender.session.Wrote, sender.session.Seen)) {
		h.release() // the sender's earlier messages go first
		h.passing = true
	}
}

// endCommand settles the pushes that a client's command has caused.
func (h *heldPushes) endCommand(sender *conn) {
	h.passing = false
	h.settle(sender)
}

// add keeps a push for c.
func (h *heldPushes) add(c *conn, begun, last []byte) {
	if c.has(noPushes) {
		return
	}
	if len(c.heldPushes) == 0 {
		h.receivers = append(h.receivers, c)
	}
	c.heldPushes = append(c.heldPushes, h.keep(heldPush{begun: begun, last: last}))
}

// keep returns a lasting copy of a push. The receivers of one message get the same copy.
func (h *heldPushes) keep(p heldPush) *heldPush {
	if len(h.all) > h.settled {
		newest := h.all[len(h.all)-1]
		if !p.forShards && !newest.forShards && bytes.Equal(newest.begun, p.begun) && bytes.Equal(newest.last, p.last) {
			return newest
		}
	}
	kept := &heldPush{begun: bytes.Clone(p.begun), last: bytes.Clone(p.last), forShards: p.forShards}
	h.all, h.bytes = append(h.all, kept), h.bytes+kept.size()
	return kept
}

// forward passes a client's PUBLISH on to the other shards, which know nothing of the sender's writes. It reports whether this
// server is to deliver the message too.
func (h *heldPushes) forward(call *command.Call) (deliver bool) {
	if !h.holds() {
		return h.server.shard.Forward(call.Args[1], call.Args[2])
	}
	h.keep(heldPush{begun: call.Args[1], last: call.Args[2], forShards: true})
	return true
}

// settle gives the new pushes their ticket, unless a transaction or a script is running. sender is nil if no client has caused them.
func (h *heldPushes) settle(sender *conn) {
	s := h.server
	if h.settled == len(h.all) || s.effects.depth > 0 {
		return
	}
	s.settleChanges()
	told := s.observers.Revealed.Newest()
	if sender != nil {
		told = max(sender.session.Wrote, sender.session.Seen)
	}
	if h.settled == 0 || told < h.earliest {
		h.earliest = told
	}
	for ; h.settled < len(h.all); h.settled++ {
		h.all[h.settled].ticket = told
	}
}

// release sends the pushes whose writes are safe, and reports whether there were any. It sends none into the middle of a reply to
// a transaction or a script.
func (h *heldPushes) release() (some bool) {
	s := h.server
	if h.settled == 0 || s.effects.depth > 0 || !s.core.Settled(h.earliest) {
		return false
	}
	h.earliest = s.core.End()
	for _, p := range h.all[:h.settled] {
		p.isSafe = s.core.Settled(p.ticket)
		if !p.isSafe {
			h.earliest = min(h.earliest, p.ticket)
			continue
		}
		h.bytes, h.settled = h.bytes-p.size(), h.settled-1
		if p.forShards && s.shard != nil {
			s.shard.Forward(p.begun, p.last)
		}
	}
	isSafe := func(p *heldPush) bool { return p.isSafe }
	h.all = slices.DeleteFunc(h.all, isSafe)
	h.receivers = slices.DeleteFunc(h.receivers, func(c *conn) bool {
		for _, p := range c.heldPushes {
			if p.isSafe {
				h.send(c, p)
			}
		}
		c.heldPushes = slices.DeleteFunc(c.heldPushes, isSafe)
		return len(c.heldPushes) == 0
	})
	return true
}

// releaseAfterReady is release for the end of an event-loop iteration. It also has the AOF wake the server, if pushes wait for that.
func (h *heldPushes) releaseAfterReady() (some bool) {
	if h.settled > 0 {
		h.server.core.Check(h.earliest, commit.Need{Quorum: true, Log: true})
	}
	return h.release()
}

func (h *heldPushes) send(c *conn, p *heldPush) {
	h.passing = true
	if p.last == nil {
		c.Push(p.begun)
	} else {
		c.PushShared(p.begun, p.last)
	}
	h.passing = false
}

// makeWayFor moves c's pushes to its output if they must not come behind the reply to a command, after which c may no longer
// expect them. That reply then waits for their writes.
func (h *heldPushes) makeWayFor(c *conn, spec *command.Spec) {
	class := h.server.classes[spec.ID()]
	changesSubscriptions := class&admit.ForSubscribers != 0 && class&admit.Ping == 0
	if !changesSubscriptions && spec.Name != "hello" {
		return
	}
	h.settle(nil)
	for _, p := range c.heldPushes {
		c.pin(p.ticket)
		h.send(c, p)
	}
	c.heldPushes = nil
}

// giveUp is called at a change of role, after which the server will not learn whether the writes are safe. It disconnects the
// receivers, because the writes may last, and a cache must not miss an invalidation.
func (h *heldPushes) giveUp() {
	for _, c := range h.receivers {
		if len(c.heldPushes) > 0 {
			c.heldPushes, c.flags = nil, c.flags|flagCloseNow
			h.server.wantWrite(c)
		}
	}
	*h = heldPushes{server: h.server}
}
