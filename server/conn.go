package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/client/pubsub"
	"github.com/lockstep-db/lockstep/server/client/watch"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/net/wire"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/report/waits"
)

const (
	readChunk = 32 << 10 // bytes taken from a socket per event, so that no client starves the others
)

// connFlags are the special states of a connection.
type connFlags uint32

const (
	flagClosed          connFlags = 1 << iota // closed; it must not be used any more
	flagCloseAfterReply                       // read no more, close when out is empty
	flagCloseNow                              // close at the end of this batch, without writing
	flagPrimary                               // the stream of our primary: no replies, no gates
	flagReplica                               // a replica; its output comes from its feed
	flagMonitor
	flagMulti     // between MULTI and EXEC
	flagDirtyExec // a command could not be queued: EXEC fails
	flagAuthenticated
	flagPaused        // is held back: see conn_hold.go and conn_leave.go
	flagReplyOff      // CLIENT REPLY OFF
	flagReplySkip     // CLIENT REPLY SKIP: the reply of this command
	flagReplySkipNext // set by SKIP itself, for the next command
	flagNoEvict
	flagNoTouch
	flagImporting // CLIENT IMPORT-SOURCE ON
	flagReadonly
	flagUnix        // came in by the Unix socket
	flagReadStopped // EPOLLIN is off
	flagPushReply   // the command's reply is a push, which CLIENT REPLY OFF does not silence
	flagRestricted  // its user may not do everything
	flagRedirect    // CLIENT CAPA redirect: understands -REDIRECT
	flagStranger    // accepted above maxclients: only a replica may stay
	flagPassword    // has given a right password of the default user
	flagPassed      // what it sends is for the successor of this primary: see managed_passing.go
	flagPutOff      // is in s.unfinished
	flagShard       // forwards the messages of another shard
	flagSource      // and may bring its slots
	flagMoved       // a replica has answered it with MOVED
	flagShardLink   // is from another node of a fixed map, and does not count towards maxclients
)

// conn is one client. The reactor owns it.
type conn struct {
	wire.Socket // FD is -1 for the commands of a stream or a script
	server      *Server
	id          int64
	flags       connFlags
	ahead       ahead // what will probably come next
	nagles      bool  // it waits for acknowledgements within a request: see conn_nagle.go

	parser   resp.Parser
	in       []byte // received but not consumed; nil when empty
	arriving arrivingValues
	out      wire.Output
	replied  int // about how many bytes its last batches of requests have added to out

	db        int
	user      *acl.User // nil: the stream of a primary, which may do anything
	name      string
	libName   string
	libVer    string
	peer      string        // address:port, or the socket's path and :0
	local     string        // the same of the server's side; of a TCP client only after localAddress
	created   time.Duration // on the server's clock, like the next two
	lastUsed  time.Duration // when the last byte was received or sent, or its wait ended
	softSince time.Duration // since when out is above the soft limit; 0: it is not
	lastCmd   *command.Spec

	tx      *transaction // MULTI's queue; nil when unused
	watches watch.Set    // WATCH's keys
	files   *filesMet    // what its request needs from files; nil: nothing
	blocked *blocking    // waits for something (WAIT, pause); nil when not
	inLine  placeInLine  // among those that are held back
	wait    waits.Wait   // see noteWait

	netInput, netOutput int64 // bytes, for CLIENT LIST
	commands            int64
	reading             int   // bytes of requests that are being executed
	measured            int64 // its size in bytes when last measured; see clientSizes

	subs pubsub.Subscriber

	replica *link.Feed // its side of replication, when this is a replica
	session commit.Session

	published  commit.Ticket // of its last message in quorum mode, for which WAIT waits, but no reply
	pinned     commit.Ticket // the part of session.Seen that withdrawReads cannot take back
	heldPushes []*heldPush
	catchUp    catchUp

	sendsMuch bool // see noteSender
	departure
}

func (c *conn) has(f connFlags) bool { return c.flags&f != 0 }

// closeConn closes a connection at once. Closing it twice is harmless.
func (s *Server) closeConn(c *conn) {
	if c.has(flagClosed) {
		return
	}
	if c.blocked != nil {
		s.unblock(c, unblockClosed)
	}
	if c.isHeld() {
		c.countDropped()
	}
	c.flags |= flagClosed
	s.core.Forget(&c.session)
	s.noteWait(c)
	s.endTransaction(c)
	if c.files != nil {
		s.forgetFiles(c)
	}
	s.monitors.remove(c)
	s.pubsub.UnsubscribeAll(&c.subs)
	s.observers.Tracking.Stop(c.id)
	s.stopMeasuring(c)
	if c.sendsMuch {
		s.process.Heap.Senders--
	}
	s.line.leave(c)
	delete(s.managed.users.doubted.until, c)
	if c.FD >= 0 {
		s.clients[c.FD] = nil
		s.reactor.Forget(c.FD)
		c.Close()
		delete(s.conns, c.id)
		if c.has(flagReplica) {
			s.replicaConns--
		}
		s.log.Debugf("Client closed connection %s", c.peer)
	}
	if c.replica != nil {
		s.replicaClosed(c)
	}
	if c.has(flagPassed) {
		s.proxy.End(c)
	}
	s.dropped += cap(c.in) + c.out.Size() + c.parser.Memory()
	c.in, c.heldPushes = nil, nil
	s.valuesUsed(c)
	s.buffers.Discard(&c.out)
	c.out.HardLimit = nil // nothing would release another mapping
}

// detachForReplication turns c into a replica's connection: the server still parses and executes
// what it sends (REPLCONF ACK), but everything that c gets comes from its feed.
func (s *Server) detachForReplication(c *conn) {
	s.monitors.remove(c)
	if s.conns[c.id] == c && !c.has(flagReplica) {
		s.replicaConns++
	}
	c.flags = c.flags&^flagMonitor | flagReplica
	c.session.Wrote, c.session.Seen = 0, 0 // the stream waits for no write
	c.session.Drained()
	s.stopMeasuring(c)
	s.endTransaction(c)
}

func (c *conn) set(f connFlags, on bool) {
	if on {
		c.flags |= f
	} else {
		c.flags &^= f
	}
}
