package server

import (
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/net/wire"
)

// streamClient executes the commands of a stream: the primary's, or the one in the log on disk. To
// the server they come from a connection that has no socket and passes all gates.
type streamClient struct {
	s           *Server
	c           *conn
	failed      *failedCommand // the first in the request that is being executed; nil: none
	dirtyBefore int64          // env.Stats.Dirty when the request began
}

// newStreamClient calls the two ends of the stream as CLIENT LIST shows them. Its replies borrow large values, so that a pop
// does not copy one for nobody.
func (s *Server) newStreamClient(peer, local string, db int) streamClient {
	s.nextClientID++
	return streamClient{s: s, c: &conn{server: s, Socket: wire.Socket{FD: -1}, id: s.nextClientID, flags: flagPrimary | flagAuthenticated, db: db, peer: peer, local: local,
		created: s.clock.Mono, lastUsed: s.clock.Mono, out: wire.Output{Writer: resp.Writer{Proto: 2, Borrows: true}}}}
}

// execute executes a request, which was sent as size bytes, and returns the command that has failed in
// it; nil: none. It discards the replies, because nobody expects one.
func (t *streamClient) execute(args [][]byte, size int) *failedCommand {
	t.dirtyBefore = t.s.env.Stats.Dirty
	t.s.request(t.c, command.Untolerated(args), size)
	t.s.buffers.Cut(&t.c.out, 0)
	if cap(t.c.out.Buf) > wire.KeepOut {
		t.c.out.Buf = nil // the cron does not visit this connection
	}
	failed := t.failed
	t.failed = nil
	return failed
}
