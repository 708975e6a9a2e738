package store

import "math"

// A stream is loaded in the order of a snapshot: its nodes, its state, and for each group first
// the pending entries and then the consumers that have them.

// noConsumer stands in a delivery whose consumer has yet to come.
const noConsumer = math.MaxUint32

// LoadNode adds a node that has been checked: to what its IDs are relative, and
// its bytes, which are copied. It reports whether the ID was free.
func (s *Stream) LoadNode(master StreamID, node []byte) bool {
	if _, taken := s.nodes.find(master); taken {
		return false
	}
	n := s.allocNode(len(node))
	n.size = uint32(len(node))
	copy(s.bytes(&n), node)
	s.nodes.insert(master, n)
	return true
}

// LoadState sets what a stream remembers, after its nodes. Unless complete, only
// Length and LastID are known.
func (s *Stream) LoadState(state StreamState, complete bool) {
	s.StreamState = state
	if !complete {
		s.Added = s.Length
		s.findFirst()
	}
}

// LoadPending adds a pending entry of a group, and reports whether the ID was free.
func (g *StreamGroup) LoadPending(id StreamID, time, count int64) bool {
	if _, taken := g.pending.find(id); taken {
		return false
	}
	g.pending.insert(id, StreamDelivery{Time: max(time, 0), Count: count, consumer: noConsumer})
	g.hold(pendingBytes)
	return true
}

// LoadOwned says that a pending entry is one of a consumer's, and reports whether
// it is pending and nobody's yet.
func (g *StreamGroup) LoadOwned(id StreamID, c *StreamConsumer) bool {
	d := g.Delivery(id)
	if d == nil || d.consumer != noConsumer {
		return false
	}
	d.consumer = c.number
	c.pending.insert(id, struct{}{})
	return true
}

// LoadReleased says that a pending entry was given back, after those that this was said of
// before. It reports whether the entry is pending and nobody's yet.
func (g *StreamGroup) LoadReleased(id StreamID) bool {
	if !g.LoadOwned(id, g.toNobody()) {
		return false
	}
	at, _ := g.pending.find(id)
	time := firstRelease + g.releases
	g.pending.val(at).Time = time
	g.delivered(at, time)
	g.releases++
	return true
}

// Loaded reports whether each pending entry has a consumer, or was given back. It must be asked before
// a group is used.
func (g *StreamGroup) Loaded() bool {
	owned := 0
	for c := range g.consumers.each {
		owned += c.pending.count
	}
	if g.released != nil {
		owned += g.released.pending.count
	}
	return owned == g.pending.count
}
