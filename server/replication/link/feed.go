package link

import (
	"fmt"
	"net"
	"strconv"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/compression"
	"github.com/lockstep-db/lockstep/server/replication/log"
)

// Conn is the connection of a replica. It has come in like any client's, and the server
// executes what the replica sends as a client's commands. All output to the replica comes
// from its Feed.
type Conn interface {
	// Detach is called when the connection becomes a replica's.
	Detach()
	// Write takes as many bytes as there is room for, and returns EAGAIN when there is none.
	Write(p []byte) (int, syscall.Errno)
	// WriteParts is Write of one or more pieces, of which none is empty. It may take less than there is room for.
	WriteParts(parts [][]byte) (int, syscall.Errno)
	// Pending is how many bytes Write has taken that wait for room. Another Write, which may
	// be one of nothing, sends them.
	Pending() int
	// AwaitRoom begins or ends the calls of the Feed's Send whenever there is room to
	// write.
	AwaitRoom(bool)
	// Close ends the connection at once, and calls the Feed's Closed.
	Close()
	IsClosed() bool
	// Peer is host:port, or the path of a Unix socket.
	Peer() string
	// HeardAt is when anything was last received, on the Node's clock.
	HeardAt() time.Duration
}

// Feed is a primary's side of one replica. It exists from the first REPLCONF on, and is
// attached by PSYNC or SYNC. From then on it sends, in this order: head, then a snapshot,
// which is either in body or in file, then the stream.
type Feed struct {
	node *Node
	conn Conn
	out  compression.Socket // conn, or frames before that

	// What the replica has said before PSYNC.
	port           int
	ip             string
	eof            bool
	psync2         bool
	wantsFreshness bool // see replication.TellsFreshness
	wantsPosition  bool // see replication.TellsPosition; until the reply
	rdbOnly        bool
	archiver       bool // it holds no data, and counts for nothing
	fieldTimes     fieldTimes
	offer          compression.Offer
	noData         bool               // rdb-filter-only excludes all data that exists here
	hello          *replication.Hello // of an instance of our cluster; nil otherwise

	attached bool
	resynced bool // the link has begun with a full resync
	legacy   bool // SYNC: no FULLRESYNC line
	progress replication.Progress
	diskNext int64         // the first byte of the stream that it does not have on disk; 0: it has not mentioned a disk
	received int64         // the offset up to which a replica of the cluster has said that it has received the stream
	since    time.Duration // when it asked for a snapshot

	promptness promptness

	head     []byte    // lines of the handshake
	snapshot *Snapshot // the snapshot that is being made for it
	sockets  *sockets  // sends that snapshot to this replica and others; nil: it comes as a file
	body     [][]byte  // parts of the snapshot that wait for the socket
	bodyLen  int64
	burst    func() int64 // the Burst of the snapshot in body; nil: there is none
	bodyDone bool         // nothing follows the body
	garbage  int          // bytes of the body's buffers for large values
	file     PieceReader
	filePart []byte // taken from file, and not sent
	fileLeft int64
	framed   bool // the snapshot's header is in head or written: no newlines any more

	past    *pastCursor // its position while that is read back from the disk; nil: it is not
	cursor  *log.Cursor // its position in the stream; nil until the snapshot's moment is known
	parts   [][]byte    // scratch of one write from the cursor
	blocked bool        // the socket is full, or the replica has had its budget
	fresh   int64       // bytes that were appended since the last attempt to send
	movedAt time.Duration
	sent    int64               // bytes, before compression
	frames  *compression.Writer // nil: the link is plain
	speed   linkSpeed
	catchUp *catchUp // nil: it has what it had missed, or is to fetch that at any speed

	congestion compression.Congestion
	postponed  int64 // bytes that were fresh, and too many to be compressed at once
	// missedThrough is the stream's end when a partial resync began.
	missedThrough int64
	// yielded says that the last Send has ended on its budget, and idleThen is how long the event loop had been idle by then.
	yielded  bool
	idleThen time.Duration
	// attachedAt is when the connection became a replica's.
	attachedAt time.Duration
	softSince  time.Duration // since when more bytes wait than the soft limit allows; 0: fewer do
}

// budget is how many bytes one replica gets at a time, besides the fresh ones: they go before the replies do.
const budget = 1 << 20

// retryAfter is how many bytes may be appended before a blocked replica is tried again. The event that says that
// there is room comes only once in a turn, and a turn can append many times the budget. Yet a replica that is
// really slow must not cost a system call for each small write.
const retryAfter = 256 << 10

// NewFeed makes the Feed of a connection that introduces itself as a replica's.
func (n *Node) NewFeed(c Conn) *Feed { return &Feed{node: n, conn: c, out: c} }

// Attached reports whether the replica has asked for the stream, so that all output of its
// connection comes from here.
func (f *Feed) Attached() bool { return f != nil && f.attached }

// SnapshotOnly reports whether the client has said that it wants no stream.
func (f *Feed) SnapshotOnly() bool { return f.rdbOnly }

// Online reports whether the replica has its data set, and gets the stream.
func (f *Feed) Online() bool { return f.attached && f.progress.Phase == replication.Online }

// Progress returns how far the replica has come.
func (f *Feed) Progress() replication.Progress { return f.progress }

// Waiting is how many bytes of a snapshot wait for the replica's socket.
func (f *Feed) Waiting() int64 { return f.bodyLen }

// Conn is the replica's connection.
func (f *Feed) Conn() Conn { return f.conn }

// InstanceID is the ID of an instance of the same cluster; "" for any other replica.
func (f *Feed) InstanceID() string {
	if f.hello == nil {
		return ""
	}
	return f.hello.InstanceID
}

// Address is the address that the replica has announced for itself.
func (f *Feed) Address() (host string, port int) {
	host = f.ip
	if host == "" {
		var err error
		if host, _, err = net.SplitHostPort(f.conn.Peer()); err != nil {
			host = f.conn.Peer() // a Unix socket
		}
	}
	return host, f.port
}

func (f *Feed) String() string {
	host, port := f.Address()
	return net.JoinHostPort(host, strconv.Itoa(port))
}

// attach turns the connection into a replica's.
func (f *Feed) attach() {
	n, now := f.node, f.node.Clock.Now()
	f.attached = true
	f.attachedAt, f.movedAt, f.progress.HeardAt = now, now, now
	f.conn.Detach()
	f.negotiate()
	n.feeds = append(n.feeds, f)
	if f.fieldTimes != timesInAnyManner && !f.rdbOnly && !f.legacy {
		n.others = true
	}
}

// Closed is called when the connection has ended.
func (f *Feed) Closed() {
	if !f.attached {
		return
	}
	n := f.node
	for i, o := range n.feeds {
		if o == f {
			n.feeds = append(n.feeds[:i], n.feeds[i+1:]...)
			break
		}
	}
	if f.cursor != nil {
		f.cursor.Close()
	}
	if f.past != nil {
		f.past.from.Close()
	}
	if f.file != nil {
		f.file.Close()
	}
	if f.Compressed() {
		f.frames.Close()
	}
	f.body, f.head = nil, nil
	f.rememberSlowLink()
	n.Logger.Noticef("Connection with replica %s lost.", f)
	if len(n.feeds) == 0 {
		n.quietSince = n.Clock.Now()
	}
	if f.sockets != nil {
		f.sockets.leave(f)
	}
	n.Host.Changed()
}

func (f *Feed) drop(why string) {
	f.node.Logger.Noticef("Disconnecting replica %s: %s", f, why)
	f.conn.Close()
}

// kick sends, unless the socket is probably full.
func (f *Feed) kick() {
	if !f.blocked || f.fresh >= retryAfter {
		f.Send()
	}
}

// Send writes what waits for the replica, as far as its socket takes it.
func (f *Feed) Send() {
	if f.conn.IsClosed() {
		return
	}
	f.noteWaitForRoom()
	if f.Compressed() {
		f.frames.Effort = f.effort()
	}
	left := f.allowance()
	f.blocked = false
	if f.past != nil {
		f.past.earn(f.node.Clock.Now(), f.node.Offset())
		left = f.past.budget()
	}
	for left > 0 {
		n, errno, more := f.sendPiece()
		if n > 0 {
			f.movedAt = f.node.Clock.Now()
			f.sent += int64(n)
			left -= n
		}
		switch {
		case errno == syscall.EAGAIN:
			f.noteFullSocket()
			f.awaitRoom(true)
			return
		case errno != 0:
			f.node.Logger.Verbosef("Error writing to replica %s: %v", f, errno)
			f.conn.Close()
			return
		case f.conn.IsClosed():
			return
		case !more:
			f.congestion.Drained()
			f.awaitRoom(f.out.Pending() > 0)
			return
		}
	}
	f.yielded, f.idleThen = true, f.node.idle()
	f.awaitRoom(true) // the other replicas have their turn first
}

// roomTakes is more than the event loop counts as idle while a socket has room.
const roomTakes = 10 * time.Millisecond

// noteWaitForRoom finds a socket that is full although it has refused nothing. The kernel reports room only when a third of the
// buffer is free, and a budget may fit into that each time.
func (f *Feed) noteWaitForRoom() {
	if f.yielded && f.node.idle()-f.idleThen >= roomTakes {
		f.noteFullSocket()
	}
	f.yielded = false
}

func (f *Feed) noteFullSocket() {
	_, wire := f.Sent()
	f.congestion.Full(f.node.Clock.Now(), wire)
}

func (f *Feed) awaitRoom(on bool) {
	f.blocked = on
	f.conn.AwaitRoom(on)
}

// sendPiece sends as much as one system call takes. more is false when nothing is left to
// send.
func (f *Feed) sendPiece() (n int, errno syscall.Errno, more bool) {
	switch {
	case f.out.Pending() > 0:
		_, errno = f.out.Write(nil)
	case len(f.head) > 0:
		if n, errno = f.out.Write(f.head); errno == 0 {
			f.head = f.head[n:]
		}
	case len(f.body) > 0:
		if n, errno = f.out.Write(f.body[0]); errno == 0 {
			f.bodyWritten(n)
		}
	case f.file != nil:
		return f.sendFile()
	case f.bodyDone:
		f.bodyDone = false
		f.snapshotSent()
	case f.past != nil && f.Online() && !f.progress.Gated:
		return f.sendPast()
	case f.cursor != nil && f.Online() && !f.progress.Gated && f.sendable() > 0:
		f.parts = f.cursor.Peek(f.parts[:0], min(budget, f.sendable()))
		if n, errno = f.writeStream(f.parts); errno == 0 {
			f.cursor.Advance(int64(n))
		}
	default:
		return 0, 0, false
	}
	return max(n, 0), errno, true
}

func (f *Feed) bodyWritten(n int) {
	before := f.bodyLen
	f.bodyLen -= int64(n)
	if f.body[0] = f.body[0][n:]; len(f.body[0]) == 0 {
		f.body[0] = nil
		f.body = f.body[1:]
	}
	if f.sockets != nil {
		f.sockets.wrote(f, before)
	}
}

func (f *Feed) sendFile() (n int, errno syscall.Errno, more bool) {
	if len(f.filePart) == 0 {
		var err error
		if f.filePart, err = f.file.Take(); err != nil {
			f.drop(fmt.Sprintf("read its snapshot: %v", err))
			return 0, 0, false
		}
		if len(f.filePart) == 0 {
			return 0, 0, false // the reader calls when there is more
		}
	}
	if n, errno = f.out.Write(f.filePart); errno != 0 {
		return n, errno, true
	}
	f.filePart = f.filePart[n:]
	if f.fileLeft -= int64(n); f.fileLeft == 0 {
		f.file.Close()
		f.file = nil
		f.bodyDone = true
	}
	return n, 0, true
}

// snapshotSent is called when the last byte of the snapshot is in the socket.
func (f *Feed) snapshotSent() {
	f.node.Host.Dropped(f.garbage)
	f.garbage, f.burst = 0, nil
	if f.rdbOnly {
		f.drop("it has the snapshot, which is all it asked for")
		return
	}
	f.goOnline()
	f.node.Logger.Noticef("Synchronization with replica %s succeeded", f)
}

func (f *Feed) goOnline() {
	f.progress.GoOnline(f.node.Clock.Now())
	if f.node.quorum.terms.prompt() {
		f.node.askForPromptAcks(true)
	}
	f.node.Host.Changed()
}

// overLimit checks the bytes that wait for a replica against client-output-buffer-limit.
// A limit below the backlog's size makes no sense, since the backlog is kept anyway.
func (f *Feed) overLimit() bool {
	c, now := f.node.Host.Config(), f.node.Clock.Now()
	limit, pending := c.OutputLimits[config.ClassReplica], f.pending()
	if f.node.overHardLimit(pending) {
		return true
	}
	if limit.Soft == 0 || pending <= limit.Soft {
		f.softSince = 0
		return false
	}
	if f.softSince == 0 {
		f.softSince = now
	}
	return now-f.softSince > config.Seconds(limit.SoftSeconds)
}

// pending is how many bytes wait for a replica: of the stream, and of a snapshot. The
// snapshot also contains the old values of entries that are changed before the snapshot
// reaches them.
func (f *Feed) pending() int64 { return f.cursor.Pending() + f.pendingBody(0) }

// pendingBody is how many bytes of a snapshot count against the limits, with those that are coming.
// Its largest step does not: no replica is fast enough for that, so it could never get its copy.
func (f *Feed) pendingBody(coming int64) int64 {
	if f.burst == nil {
		return 0
	}
	return max(0, f.bodyLen+coming-f.burst())
}
