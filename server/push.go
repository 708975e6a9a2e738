package server

// Messages that a connection gets without a request: those of channels, and invalidations
// of keys that it caches.

// heldPushes are messages for the connection whose command is being executed. They must not come
// before or within its reply, so they leave after it.
type heldPushes struct {
	invalid  [][]byte // keys; nil stands for all keys
	messages []byte
}

func (h *heldPushes) any() bool { return len(h.invalid)+len(h.messages) > 0 }

// push sends an encoded message, which begins with the type byte of a push (RESP3). For a
// connection that speaks RESP2 it becomes an array of the same parts.
func (s *Server) push(c *conn, message []byte) {
	if c == s.executing.client {
		s.hold(c, message)
		return
	}
	s.pushNow(c, message)
}

// hold keeps a message for c until its command has been answered. The output limit applies to it,
// because a script can publish without end.
func (s *Server) hold(c *conn, message []byte) {
	if c.has(flagCloseNow) {
		return
	}
	s.executing.pushes.messages = appendPush(s.executing.pushes.messages, message, c)
	if len(s.executing.pushes.messages) > outputCheck {
		s.checkOutputLimit(c)
	}
}

func (s *Server) pushNow(c *conn, message []byte) {
	if c.flags&(flagClosed|flagCloseNow|flagCloseAfterReply|flagReplica) != 0 {
		return
	}
	c.out.Buf = appendPush(c.out.Buf, message, c)
	s.pushed(c)
}

func appendPush(dst, message []byte, c *conn) []byte {
	from := len(dst)
	dst = append(dst, message...)
	if !c.out.RESP3() {
		dst[from] = '*'
	}
	return dst
}

// pushed schedules the writing of what was appended to c's output.
func (s *Server) pushed(c *conn) {
	s.wantWrite(c)
	if c.waiting() > outputCheck {
		s.checkOutputLimit(c)
	}
}

// releasePushes sends the held messages to c, whose command has been answered.
func (s *Server) releasePushes(c *conn) {
	h := &s.executing.pushes
	if len(h.invalid) > 0 {
		keys := h.invalid
		h.invalid = nil
		s.releaseInvalid(c, keys)
	}
	if len(h.messages) > 0 {
		if c.flags&(flagClosed|flagCloseNow|flagCloseAfterReply) == 0 {
			c.out.Buf = append(c.out.Buf, h.messages...)
			s.pushed(c)
		}
		h.messages = s.emptyScratch(h.messages)
	}
}
