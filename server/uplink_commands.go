package server

import (
	"fmt"
	"strings"
	"syscall"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/replication/batching"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// primaryStream executes the commands of the primary that this server follows.
type primaryStream struct {
	streamClient
	socket *primarySocket
	// missingDB is the database that the stream has selected, if it does not exist here;
	// otherwise 0, which always exists.
	missingDB int
}

// Execute implements link.Host.
func (h linkHost) Execute(primary string, from link.Socket) link.Commands {
	s := h.s
	p := &primaryStream{socket: from.(*primarySocket)}
	p.socket.batch = batching.NewReader(&batchedLink{socket: p.socket})
	local := "?:0"
	if name, err := syscall.Getsockname(p.socket.FD); err == nil {
		local = reactor.JoinSockaddr(name)
	}
	db := max(0, s.effects.db)
	if db >= s.keyspace.Databases() {
		db, p.missingDB = 0, db
	}
	p.streamClient = s.newStreamClient(primary, local, db)
	s.repl.primary = p
	return p
}

// Received implements link.Commands.
func (p *primaryStream) Received(bytes int) {
	p.c.lastUsed = p.s.clock.Mono
	p.c.netInput += int64(bytes)
	p.s.beginNow()
}

// Prefetch treats the stream as the pipeline that it is.
func (p *primaryStream) Prefetch(stream []byte) int { return p.s.prefetchPipeline(p.c, stream) }

// Execute implements link.Commands.
func (p *primaryStream) Execute(args [][]byte, size int, offset int64) error {
	p.s.saver.YieldToStream()
	p.socket.batch.Executed()
	if p.missingDB != 0 && !p.needsNoDB(args[0]) {
		return p.judge(&failedCommand{name: fmt.Sprintf("%.64q", args[0]), changes: true, reason: string(command.ErrDBOutOfRange),
			onShard: len(p.s.config.Slots) > 0}, offset)
	}
	if failed := p.execute(args, size); failed != nil {
		return p.judge(failed, offset)
	}
	return nil
}

// needsNoDB reports whether a command can run although the database that the stream has selected
// does not exist here.
func (p *primaryStream) needsNoDB(name []byte) bool {
	switch strings.ToLower(string(name)) {
	case "select":
		p.missingDB = 0
		return true
	case "ping", "replconf", "multi", "exec":
		return true
	}
	return false
}

// End implements link.Commands.
func (p *primaryStream) End() {
	p.s.effects.db = p.db() // in which the next link's stream continues
	p.socket.batch.Close()
	p.s.closeConn(p.c)
	p.s.repl.primary = nil
}

// db is the database that the stream has selected.
func (p *primaryStream) db() int { return max(p.c.db, p.missingDB) }

// streamDB is the database that the stream has selected; -1 when the next effect will select one
// anyway.
func (s *Server) streamDB() int {
	if s.repl.primary != nil {
		return s.repl.primary.db()
	}
	return s.effects.db
}
