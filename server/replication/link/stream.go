package link

import (
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/process/repeated"
	"github.com/lockstep-db/lockstep/server/replication"
)

// promptAck is the shortest time between two acknowledgements in a cluster, where
// replicas acknowledge applied bytes without being asked. That keeps the lease; whoever waits for a write asks.
// Each one wakes the primary, at half the cost of a request.
const promptAck = 25 * time.Millisecond

// lateAck is how long after applying bytes a replica outside a cluster acknowledges them. FAILOVER of Redis and
// Valkey pauses writes until that happens, and does not ask for it: see test/findings/failover-waits-for-a-tick.sh.
const lateAck = 50 * time.Millisecond

// Diverged says that a command of the primary could not be applied. This server's data no
// longer equals the primary's, and only a full copy can repair it.
type Diverged struct {
	What instance.Divergence
	Text string // for the log: also where it happened, and what may help against it
}

func (d *Diverged) Error() string { return d.Text }

// applied is the stream of the primary on its way into the data set and the log.
type applied struct {
	*replication.Stream // how far it has come
	commands            Commands
	parser              resp.Parser
	raw                 []byte // raw[start:] are the bytes after Applied
	start               int

	ackTimer Timer
	ackedAt  time.Duration
	acked    int64 // the last offset acknowledged on this link; -1: none
	told     int64 // the last received offset reported on this link; -1: none
	atOnce   bool  // the primary has asked for acknowledgements of everything at once
	synced   bool  // and for a sync of everything
	batches  bool  // but other replicas are quicker, so writes may gather before they are applied
	kept     int64 // what was last told to be on the disk
}

func (s *applied) end() {
	stop(&s.ackTimer)
	s.commands.End()
}

// continued is called when the primary lets this server continue with its present data.
func (u *Uplink) continued(id string) {
	n := u.node
	n.Logger.Noticef("Successful partial resynchronization with master at offset %d", n.Offset())
	history, ownFrom := n.history, n.ownFrom
	if id != "" && id != n.history.ID {
		// This is the same stream under a new name. This server's replicas learn the name
		// when they come back.
		n.succeed(n.history, id, n.Offset())
		n.DropReplicas("the history has a new name")
	}
	n.Continuations++
	n.ownFrom = 0 // the primary has all that this server wrote itself
	if n.history != history || ownFrom != 0 {
		n.report(Renamed)
	}
	n.Keep()
	u.lastSync = instance.SyncPartial
	rest := u.in
	u.in = nil
	u.beginStream(rest)
}

// beginStream starts applying after the present offset. rest has arrived already.
func (u *Uplink) beginStream(rest []byte) {
	n := u.node
	u.phase, u.handshake, u.buf = streaming, nil, nil
	u.everUp, u.upSince = true, n.Clock.Now()
	u.heardAt = u.upSince // this server did not listen while it loaded a copy
	u.failure, u.lastError = repeated.Line{}, ""
	u.stream = &applied{Stream: replication.NewStream(n.Offset()), commands: n.Host.Execute(u.via.String(), u.socket), acked: -1, told: -1}
	u.stream.raw = append(u.stream.raw, rest...)
	n.Host.Changed()
	if u.to.Source != nil {
		// The snapshot has come from another replica; the stream comes from the primary
		// itself.
		u.to.Source = nil
		n.Logger.Noticef("Synchronized with %s; following the primary %s from offset %d", u.via, u.to, n.Offset())
		u.close()
		u.connect()
		return
	}
	u.arrived(len(rest))
}

func (u *Uplink) readStream() {
	s := u.stream
	have := len(s.raw)
	missing := max(0, s.parser.Need()-(have-s.parsed()))
	want := max(ReadSize, min(missing, 4<<20))
	if need := s.parser.Need(); need >= ReadSize/4 && need < usualBuffer {
		want = usualBuffer // or each such value would cost an iteration, an acknowledgement and a copy into the AOF's last frame
	}
	if cap(s.raw)-have < max(want, missing) {
		// A large value gets all its room at once, since a primary sends what it announces. The last read needs some more.
		s.compact(max(want, missing+ReadSize))
		have = len(s.raw)
	}
	n, errno := u.readPlain(s.raw[have : have+want])
	if errno == syscall.EAGAIN {
		return
	}
	if n <= 0 || errno != 0 {
		u.lost(replication.LinkLost, u.whyEnded())
		return
	}
	s.raw = s.raw[:have+n]
	u.heardAt = u.node.Clock.Now()
	u.arrived(n)
}

// readWaiting applies what is in the socket, without an event. It stops once it has read limit bytes.
func (u *Uplink) readWaiting(limit int64) {
	defer u.readFramesSoon()
	s := u.stream
	for from := s.Received; u.stream == s && s.Received-from < limit; {
		before := s.Received
		if u.readStream(); s.Received == before {
			return
		}
	}
}

// parsed is where in raw the next command begins: behind what is applied and what
// an open transaction has queued.
func (s *applied) parsed() int { return s.start + int(s.Read-s.Applied) }

// compact moves what is not applied yet to the front of a buffer with room.
func (s *applied) compact(room int) {
	rest := s.raw[s.start:]
	if cap(s.raw) < len(rest)+room {
		grown := make([]byte, len(rest), max(2*len(rest), len(rest)+room, 2*ReadSize))
		copy(grown, rest)
		s.raw = grown
	} else {
		s.raw = s.raw[:copy(s.raw[:cap(s.raw)], rest)]
	}
	s.start = 0
}

// arrived executes the commands that the last n bytes of raw complete.
func (u *Uplink) arrived(n int) {
	s := u.stream
	s.Receive(n)
	s.commands.Received(n)
	ahead, _ := s.commands.(prefetcher)
	for fetched := s.Read; ; {
		if ahead != nil && s.Read >= fetched {
			fetched = s.Read + int64(ahead.Prefetch(s.raw[s.parsed():]))
		}
		args, size, err := s.next()
		if err != nil {
			u.node.resumable = false // the position in the stream is no longer known
			u.lost(replication.CommandFailed, err)
			return
		}
		if size == 0 {
			break
		}
		var name []byte
		if len(args) > 0 {
			name = args[0]
			err := s.commands.Execute(args, size, s.Read)
			if u.stream != s {
				return // the command has ended the link
			}
			if err != nil {
				u.diverged(err)
				return
			}
		}
		u.took(name, size)
	}
	u.dropBuffer(largeBuffer)
	u.noteCaughtUp()
	u.acknowledgeSoon()
}

// The buffer that a large value has needed serves the next ones, until the next tick. One of more than
// largeBuffer bytes goes at once. That has room for a value of 16 MiB: new pages for each cost more than to fill them.
const (
	usualBuffer = 4 * ReadSize
	largeBuffer = 20 << 20
)

// dropBuffer lets the stream's buffer go if it is empty, and has room for more than so many bytes.
func (u *Uplink) dropBuffer(above int) {
	if s := u.stream; s != nil && s.start == len(s.raw) && cap(s.raw) > above {
		u.node.Host.Dropped(cap(s.raw))
		s.raw, s.start = nil, 0
	}
}

// next parses the next command in raw; size is 0 when it is not complete.
func (s *applied) next() (args [][]byte, size int, err error) {
	p := s.raw[s.parsed():]
	args, size, err = s.parser.Next(p)
	if err == nil && len(args) > 0 && p[0] != '*' {
		err = fmt.Errorf("an inline command: %q", p[:min(size, 128)])
	}
	if err != nil {
		return nil, 0, fmt.Errorf("read the primary's stream at offset %d: %w", s.Read, err)
	}
	return args, size, nil
}

// took counts an executed command, and appends the applied bytes to this server's log
// exactly as the primary has sent them, so that all servers agree on every offset.
func (u *Uplink) took(name []byte, size int) {
	s := u.stream
	u.node.Observe(name, s.raw[s.parsed():][:size])
	// Took may look at the name, which aliases raw: both stay as they are until here.
	if n := int(s.Took(name, size)); n > 0 {
		u.node.append(s.raw[s.start : s.start+n])
		s.start += n
	} else {
		u.node.noteWrite() // the commands of an open transaction are not in the stream yet, so they must not count as its end
	}
}

// diverged ends the link, because the following commands must not be applied to data that
// differs from the primary's. Only a full copy can repair it.
func (u *Uplink) diverged(err error) {
	var d *Diverged
	if errors.As(err, &d) {
		u.node.divergence = &d.What
	}
	u.node.resumable = false
	u.lost(replication.CommandFailed, fmt.Errorf("%w; this replica needs a full copy", err))
}

// Acknowledge tells the primary how much of the stream this server has applied. In a
// cluster that also extends the primary's lease, so it must not leave after this server
// has heard of a newer epoch.
func (u *Uplink) Acknowledge() {
	s := u.stream
	if s == nil {
		return
	}
	stop(&s.ackTimer)
	ack := replication.Ack{Applied: s.Applied, Synced: -1, Lease: -1}
	if disk := u.node.disk; disk != nil {
		if synced, has := disk.Synced(); has {
			ack.Synced, s.kept = synced, synced
		}
	}
	if hello := u.via.Hello; hello != nil {
		if !u.node.Role.MayAcknowledge(hello.Epoch, s.Received != s.told) {
			return
		}
		ack.Lease, s.told = s.Received, s.Received
	}
	var room [128]byte
	u.send(ack.Append(room[:0]))
	s.acked, s.ackedAt = s.Applied, u.node.Clock.Now()
}

// acknowledgeSoon acknowledges the bytes applied in this turn. In a cluster
// a quorum, the lease or a handover may wait for it.
func (u *Uplink) acknowledgeSoon() {
	s := u.stream
	if s == nil || s.Applied == s.acked || s.ackTimer != nil {
		return
	}
	if u.via.Hello == nil {
		s.ackTimer = u.node.Clock.After(lateAck, u.Acknowledge)
		return
	}
	wait := s.ackedAt + promptAck - u.node.Clock.Now()
	if wait <= 0 || s.atOnce {
		u.Acknowledge()
		return
	}
	s.ackTimer = u.node.Clock.After(wait, u.Acknowledge)
}

// prefetcher is Commands that can load the keys of several commands into the processor's cache at once.
type prefetcher interface {
	// Prefetch returns how many bytes at the front of stream it has looked at.
	Prefetch(stream []byte) int
}
