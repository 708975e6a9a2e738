package server

// The memory of replies is in package wire. This file is what that has to know of the server.

// Limits implements wire.Memory.
func (h linkHost) Limits() (container, clients int64) {
	return h.s.process.Heap.Container, h.s.clientSizes.limit
}

// Mapped implements wire.Memory.
func (h linkHost) Mapped() { h.s.boundHeap() }

// allowMapping lets the replies of a client with a socket leave the heap when they are large.
func (s *Server) allowMapping(c *conn) {
	c.out.HardLimit = func() int64 { return s.config.OutputLimits[outputClass(c)].Hard }
	c.out.Large = func() { s.buffers.Map(&c.out) }
}

// giveUpKeptPages is for a server that lacks memory for its clients. None may be evicted for pages that it does not use.
func (s *Server) giveUpKeptPages() {
	for _, c := range s.conns {
		if c.out.HasMapping() {
			s.buffers.Shrink(&c.out)
			s.measure(c)
		}
	}
}
