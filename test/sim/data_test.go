package sim

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/resp"
	"github.com/lockstep-db/lockstep/server/role"
)

// data is the simplest data set that there is: a list of writes, in their order.
type data struct {
	writes       []int
	loading      bool
	loadingSince time.Duration // of the load at the start
	sink         link.Sink     // takes the snapshot under way; nil: there is none
	tail         *link.Tail    // what was set aside when another data set came
	waiting      []unanswered
}

// disk is what survives the process: a snapshot, with its place in the stream.
type disk struct {
	state    role.State
	snapshot []byte        // nil: there is none
	intact   bool          // it has everything that the last process had: a log
	loadTime time.Duration // how long a new process takes to read it
}

// Save implements role.Store.
func (d *disk) Save(s role.State) error {
	d.state = s
	return nil
}

// save is a snapshot reaching the disk.
func (s *server) save() {
	if s.alive && !s.stopped() && s.node.Whole() && s.node.Resumable() {
		s.disk.snapshot = s.spell()
	}
}

// restore loads it.
func (s *server) restore() {
	if s.disk.snapshot == nil {
		s.node.Keep()
		return
	}
	id, offset, writes := parse(s.disk.snapshot)
	s.writes = writes
	s.node.Resume(id, offset, 0)
}

// writeSize is how many bytes of the stream a write has.
const writeSize = 26

// take executes a write of a client.
func (s *server) take(write int) {
	s.writes = append(s.writes, write)
	s.node.Append(resp.AppendCommand(nil, []byte("W"), []byte(fmt.Sprintf("%09d", write))))
	s.waiting = append(s.waiting, unanswered{write, s.node.Offset()})
	if s.world.mutation.syncsWrites {
		s.save()
	}
	s.node.FeedReplicas()
	s.thread().answer()
}

// spell makes a snapshot.
func (s *server) spell() []byte {
	p := append([]byte(nil), s.node.History().ID...)
	p = binary.BigEndian.AppendUint64(p, uint64(s.node.Offset()))
	for _, w := range s.writes {
		p = binary.BigEndian.AppendUint32(p, uint32(w))
	}
	return p
}

func position(snapshot []byte) (id string, offset int64) {
	return string(snapshot[:replication.MarkLen]), int64(binary.BigEndian.Uint64(snapshot[replication.MarkLen:]))
}

func parse(snapshot []byte) (id string, offset int64, writes []int) {
	id, offset = position(snapshot)
	for p := snapshot[replication.MarkLen+8:]; len(p) >= 4; p = p[4:] {
		writes = append(writes, int(binary.BigEndian.Uint32(p)))
	}
	return id, offset, writes
}

// host is a server as package link sees it.
type host struct{ thread }

var settings = func() *config.Config {
	c := config.Default()
	c.Managed, c.ReplDisklessSyncDelay, c.ReplBacklogSize = true, 0, 1<<20
	return c
}()

func (h host) Config() *config.Config { return settings }
func (h host) ListeningPort() int     { return 6379 }
func (h host) Loading() bool          { return h.loading }
func (h host) Changed()               {}
func (h host) Dropped(int)            {}
func (h host) Select(int)             {}

// Dial implements link.Host.
func (h host) Dial(to link.Target, then func(link.Socket, error)) func() {
	return h.dial(to.String(), then)
}

// Now implements link.Clock.
func (h host) Now() time.Duration { return h.clock() }

type timer struct{ stopped bool }

// Stop implements link.Timer.
func (t *timer) Stop() { t.stopped = true }

// After implements link.Clock.
func (h host) After(d time.Duration, f func()) link.Timer {
	t := &timer{}
	h.world.after(d, func() {
		if !t.stopped {
			h.run(func() {
				if !t.stopped {
					f()
				}
			})
		}
	})
	return t
}

func (h host) Verbosef(string, ...any)             {}
func (h host) Noticef(format string, args ...any)  { h.world.say(h.name+" logs: "+format, args...) }
func (h host) Warningf(format string, args ...any) { h.world.say(h.name+" logs: "+format, args...) }

// Introduced implements link.Role.
func (h host) Introduced(epoch uint64, _ string) (link.HelloAnswer, uint64) {
	switch ours := h.machine.Epoch(); {
	case epoch < ours:
		return link.HelloStale, ours
	case epoch > ours:
		h.machine.ObserveEpoch(epoch)
		h.After(0, h.noticeFencing)
		return link.HelloNewer, epoch
	}
	return link.HelloSame, epoch
}

// Acknowledged implements link.Role.
func (h host) Acknowledged(instanceID string, epoch uint64, sentAt time.Duration) {
	h.machine.AckedBy(instanceID, epoch, sentAt)
}

// MayAcknowledge implements link.Role.
func (h host) MayAcknowledge(epoch uint64, news bool) bool {
	may := h.machine.Acknowledges(epoch)
	if may && news {
		h.lastAck, h.hasAcked = h.clock(), true
	}
	return may
}

// commands applies what a primary sends.
type commands struct{ *server }

// Execute implements link.Host.
func (h host) Execute(string, link.Socket) link.Commands { return commands{h.server} }

func (commands) Received(int) {}
func (commands) End()         {}

// Execute implements link.Commands.
func (c commands) Execute(args [][]byte, _ int, _ int64) error {
	switch string(args[0]) {
	case "W":
		n, err := strconv.Atoi(string(args[1]))
		if err != nil {
			return err
		}
		c.writes = append(c.writes, n)
	case "REPLCONF": // GETACK
		c.node.Uplink().AnswerGetAck(args[2])
	}
	return nil
}

var errCancelled = errors.New("cancelled")

func (h host) MayBeginSnapshot() bool              { return h.sink == nil && !h.loading }
func (h host) BeginSnapshotFile(rdb.Dialect) error { return errors.New("there is no disk for that") }
func (h host) EmptySnapshot() []byte               { return nil }
func (h host) HasFieldTimes() bool                 { return false }

// BeginSnapshot implements link.Host. A copy of the data fills the network, so that an instance
// joins the cluster when messages are late.
func (h host) BeginSnapshot(sink link.Sink, dialect rdb.Dialect) (*link.Snapshot, error) {
	snapshot := h.spell()
	h.world.congest(time.Second + h.world.upTo(2*time.Second))
	h.sink = sink
	h.After(0, func() {
		if h.sink == sink {
			sink.Take(snapshot)
			sink.Finish(func(err error) {
				h.sink = nil
				h.node.SnapshotEnded(0, err)
			})
		}
	})
	return &link.Snapshot{Offset: h.node.Offset(), Dialect: dialect}, nil
}

// AbortSnapshot implements link.Host.
func (h host) AbortSnapshot() {
	if sink := h.sink; sink != nil {
		h.sink = nil
		sink.Abandon()
		h.node.SnapshotEnded(0, errCancelled)
	}
}

// intake is a snapshot that arrives.
type intake struct {
	host
	snapshot []byte
	gone     bool
}

// Receive implements link.Host.
func (h host) Receive(func(error)) link.Intake { return &intake{host: h} }

func (in *intake) Write(p []byte)   { in.snapshot = append(in.snapshot, p...) }
func (in *intake) Full(func()) bool { return false }
func (in *intake) Abandon()         { in.gone = true }

// Complete implements link.Intake. From then on a new process finds it.
func (in *intake) Complete(tail *link.Tail, done func(error)) {
	in.tail = tail
	in.After(in.world.upTo(20*time.Millisecond), func() {
		if !in.gone {
			in.snapshot = in.snapshot[:len(in.snapshot)-rdbEnd]
			in.disk.snapshot = in.snapshot
			done(nil)
		}
	})
}

// rdbEnd is how many bytes end an RDB file: a mark and a checksum.
const rdbEnd = 9

// Replace implements link.Intake.
func (in *intake) Replace(done func(link.Loaded, error)) {
	in.loading, in.writes = true, nil
	in.After(in.world.upTo(20*time.Millisecond), func() {
		in.loading = false
		_, _, in.writes = parse(in.snapshot)
		done(link.Loaded{Keys: int64(len(in.writes))}, nil)
	})
}

// client is a connection that has come in. All of them are replicas'.
type client struct {
	host
	socket  *socket
	feed    *link.Feed
	parser  resp.Parser
	in      []byte
	heardAt time.Duration
}

func (s *server) accept(k *socket) {
	c := &client{host: host{s.thread()}, socket: k}
	c.feed = s.node.NewFeed(c)
	_ = k.SetReadable(c.readable) // never fails
}

func (c *client) readable() {
	buf := make([]byte, 4096)
	n, errno := c.socket.Read(buf)
	if errno == syscall.EAGAIN {
		return
	}
	if n == 0 {
		c.Close()
		return
	}
	c.heardAt = c.clock()
	c.in = append(c.in, buf[:n]...)
	for !c.IsClosed() {
		args, used, err := c.parser.Next(c.in)
		if err != nil {
			c.world.fail("%s was sent what is no command: %v", c.name, err)
		}
		if used == 0 {
			return
		}
		if len(args) > 0 {
			c.execute(strings.ToUpper(string(args[0])), args[1:])
		}
		c.in = c.in[used:]
	}
}

func (c *client) execute(name string, words [][]byte) {
	reply, refusal := "", ""
	switch {
	case name == "PING":
		reply = "PONG"
	case name == "REPLCONF" && string(words[0]) == "ACK":
		c.feed.Acknowledge(words[1:])
	case name == "REPLCONF":
		reply, refusal = c.feed.Introduce(words)
	case name == "PSYNC" && !c.machine.ActingPrimary() && !c.node.Follows():
		refusal = "NOMASTERLINK this instance is not the primary"
	case name == "PSYNC":
		next, _ := resp.ParseInt(words[1])
		refusal = c.feed.PSync(replication.Ask{ID: string(words[0]), Next: next})
	default:
		c.world.fail("%s was sent the command %s", c.name, name)
	}
	switch {
	case refusal != "":
		c.Write([]byte("-" + refusal + "\r\n"))
	case reply != "":
		c.Write([]byte("+" + reply + "\r\n"))
	}
}

func (c *client) Detach()                             {}
func (c *client) Write(p []byte) (int, syscall.Errno) { return c.socket.Write(p) }
func (c *client) Pending() int                        { return 0 }
func (c *client) IsClosed() bool                      { return c.socket.closed }
func (c *client) Peer() string                        { return c.socket.peer.on.ip + ":1" }
func (c *client) HeardAt() time.Duration              { return c.heardAt }

// WriteParts implements link.Conn.
func (c *client) WriteParts(parts [][]byte) (int, syscall.Errno) {
	return c.Write(slices.Concat(parts...))
}

// AwaitRoom implements link.Conn. There always is room; the others have their turn first.
func (c *client) AwaitRoom(on bool) {
	if on {
		c.After(0, c.feed.Send)
	}
}

// Close implements link.Conn.
func (c *client) Close() {
	if !c.IsClosed() {
		c.socket.Close()
		c.feed.Closed()
	}
}
