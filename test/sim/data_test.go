package sim

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// data is the simplest data set that there is: a list of writes, in their order.
type data struct {
	writes       []int
	flaw         byte              // tells data that has gone wrong from all other; 0: it has not
	newest       servertest.Ticket // of the last of them, if this primary has made it; otherwise 0
	bypassed     bool              // some are in no stream
	loading      bool
	loadingSince time.Duration // of the load at the start
	abort        func()        // ends the snapshot under way; nil: there is none
	tail         *link.Tail    // what was set aside when another data set came
}

// writeSize is how many bytes of the stream a write has.
const writeSize = 26

// spell makes a snapshot.
func (s *server) spell() []byte {
	return withFlaw(spell(s.node.History().ID, s.node.Offset(), s.writes), s.flaw)
}

func spell(id string, offset int64, writes []int) []byte {
	p := binary.BigEndian.AppendUint64([]byte(id), uint64(offset))
	for _, w := range writes {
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

// host is a server as the core sees it.
type host struct{ thread }

var defaults = config.Default()

func settings(appendOnly bool, fsync string) config.Config {
	c := *defaults
	c.SharedMemory = "/dev/shm" // by name, which is the worse case: a primary buffers also without replicas
	c.Managed, c.ReplDisklessSyncDelay, c.ReplBacklogSize, c.AppendOnly, c.AppendFsync = true, 0, 1<<20, appendOnly, fsync
	return c
}

func (h host) Config() *config.Config { return &h.config }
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
func (h host) Now() time.Duration { return cmp.Or(h.staleNow, h.clock()) }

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

func (h host) Verbosef(string, ...any)            {}
func (h host) Noticef(format string, args ...any) { h.world.say(h.name+" logs: "+format, args...) }

func (h host) Warningf(format string, args ...any) {
	h.Noticef(format, args...)
	if text := fmt.Sprintf(format, args...); strings.Contains(text, "invariant") {
		h.world.fail("%s: %s", h.name, text)
	}
}

func (h host) Elapsed() time.Duration    { return h.clock() }
func (h host) TurnBegan() time.Duration  { return h.Now() }
func (h host) StreamDB() int             { return 0 }
func (h host) QuorumChanged()            { h.newest = 0 }
func (h host) PauseWrites(time.Duration) { h.paused = true }
func (h host) UnpauseWrites()            { h.paused = false }
func (h host) StoreEpoch(epoch uint64)   { h.Post(func() { h.storeEpoch(epoch, "", func(error) {}) }) }

// RoleChanged implements commit.Host.
func (h host) RoleChanged(change servertest.RoleChange) {
	h.followOrigin(change.Origin)
	if change.To == servertest.Primary {
		h.checker.state.Running = nil // the sums will never come
	}
	if change.To == servertest.Yielded {
		h.handedOverUntil = h.clock() + 2*time.Second
	}
	if change.To == servertest.Primary {
		h.inherited[h.node.History().ID], h.bypassed = slices.Clone(h.writes), false
	} else {
		h.slots.depose()
	}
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
		c.applied(n)
	case "MARK", "SUMS":
		c.followCheck(args)
	case "REPLCONF": // GETACK
		c.node.Uplink().AnswerGetAck(args[2])
		c.core.ApplySyncPolicy()
	}
	return nil
}

var errCancelled = errors.New("cancelled")

func (h host) MayBeginSnapshot() bool {
	return h.core.MaySnapshot(servertest.ForReplicas) && !h.loading
}
func (h host) BeginSnapshotFile(rdb.Dialect) error { return errors.New("there is no disk for that") }
func (h host) EmptySnapshot() []byte               { return nil }
func (h host) HasFieldTimes() bool                 { return false }

// BeginSnapshot implements link.Host. A copy of the data fills the network, so that an instance
// joins the cluster when messages are late.
func (h host) BeginSnapshot(sink link.Sink, dialect rdb.Dialect) (*link.Snapshot, error) {
	snapshot := h.spell()
	h.world.congest(time.Second + h.world.upTo(2*time.Second))
	timer := h.After(h.snapshotTime(), func() {
		sink.Take(snapshot)
		sink.Finish(h.snapshotEnded)
	})
	h.snapshotBegan(servertest.ForReplicas, func() {
		timer.Stop()
		sink.Abandon()
	})
	return &link.Snapshot{Offset: h.node.Offset(), Dialect: dialect}, nil
}

func (h host) snapshotBegan(purpose servertest.Purpose, abort func()) {
	if h.abort != nil {
		h.world.fail("%s makes two snapshots at once", h.name)
	}
	h.abort = abort
	h.core.SetSlot(purpose)
}

func (h host) snapshotEnded(err error) {
	h.abort = nil
	h.core.SetSlot(servertest.NoSnapshot)
	h.node.SnapshotEnded(0, err)
}

// AbortSnapshot implements link.Host.
func (h host) AbortSnapshot() {
	if abort := h.abort; abort != nil {
		h.abort = nil
		abort()
		h.snapshotEnded(errCancelled)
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

// Complete implements link.Intake. Without an AOF, a new process finds it from then on.
func (in *intake) Complete(tail *link.Tail, done func(error)) {
	in.tail = tail
	in.After(in.world.upTo(20*time.Millisecond), func() {
		if !in.gone {
			in.snapshot = in.snapshot[:len(in.snapshot)-rdbEnd]
			err := in.keepOldData(in.snapshot, tail)
			if err == nil && in.aof == nil {
				in.disk.snapshot = in.snapshot
			}
			done(err)
		}
	})
}

// rdbEnd is how many bytes end an RDB file: a mark and a checksum.
const rdbEnd = 9

// Replace implements link.Intake.
func (in *intake) Replace(done func(link.Loaded, error)) {
	in.noteResync()
	in.checkOverwrite(in.snapshot)
	in.checkReversible(in.snapshot, in.tail)
	in.loading, in.writes, in.bypassed = true, nil, false
	in.After(in.world.upTo(20*time.Millisecond), func() {
		in.loading = false
		_, _, in.writes = parse(in.snapshot)
		in.dataReplaced(in.snapshot)
		if in.applied(in.writes...); in.aof != nil {
			in.aof.Copy = in.snapshot
		}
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
		c.core.Acknowledged()
	case name == "REPLCONF":
		reply, refusal = c.feed.Introduce(words)
	case name == "PSYNC" && c.machine != nil && !c.machine.ActingPrimary() && !c.node.Follows():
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
