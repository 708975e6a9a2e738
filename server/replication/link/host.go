package link

import (
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// Host is the server around a Node: it has the data, and does everything that takes time.
// It calls the functions that it is given later, on the Node's thread.
type Host interface {
	Config() *config.Config
	// ListeningPort is the port that this server announces to its primary.
	ListeningPort() int
	// Loading reports whether a data set is being loaded. The Node waits for its end,
	// because the loaded data decides what to ask the primary for.
	Loading() bool
	// Changed is called when something has changed that the server's status shows.
	Changed()
	// Dropped counts bytes of buffers that the Node has left to the garbage collector.
	Dropped(bytes int)

	// Dial connects to another server, and calls then once, unless cancel is called
	// before.
	Dial(to Target, then func(Socket, error)) (cancel func())

	// Select sets the database that the stream has selected at its present end; -1: the
	// next write has to select one.
	Select(db int)
	// Execute begins to execute the commands of a primary, which arrive from a socket
	// that Dial has made.
	Execute(primary string, from Socket) Commands
	// Receive begins to receive a snapshot. It calls failed as soon as the snapshot turns
	// out to be unusable, unless the Node has abandoned it.
	Receive(failed func(error)) Intake

	// MayBeginSnapshot reports whether a snapshot for replicas can begin now. If a save is due, it
	// begins that instead, and the replicas get it as well.
	MayBeginSnapshot() bool
	// BeginSnapshot begins one that goes to a Sink, and BeginSnapshotFile one that goes to a file.
	// The host calls Node.SnapshotEnded when it has ended.
	BeginSnapshot(Sink, rdb.Dialect) (*Snapshot, error)
	BeginSnapshotFile(rdb.Dialect) error
	// HasFieldTimes reports whether any field of a hash has an expiry time.
	HasFieldTimes() bool
	// AbortSnapshot ends the snapshot that is being made.
	AbortSnapshot()
	// EmptySnapshot returns the snapshot of a data set without keys.
	EmptySnapshot() []byte
}

// Role is this server's role in a cluster with an operator. It decides whether an
// introduction is accepted and whether an acknowledgement counts.
type Role interface {
	// Introduced handles the introduction of another instance that wants to follow this
	// one, and returns this one's epoch.
	Introduced(epoch uint64, instanceID string) (HelloAnswer, uint64)
	// Acknowledged is called when an instance has acknowledged bytes that were sent at
	// sentAt. epoch is the one with which the instance has introduced itself.
	Acknowledged(instanceID string, epoch uint64, sentAt time.Duration)
	// MayAcknowledge reports whether the Node may send an acknowledgement on a link that
	// began in an epoch. extends says that it covers bytes that none before has covered, and
	// so extends the primary's lease.
	MayAcknowledge(epoch uint64, extends bool) bool
}

// HelloAnswer is the answer to an introduction.
type HelloAnswer uint8

// The answers of Role.Introduced.
const (
	HelloSame  HelloAnswer = iota // equal epochs: the two may work together
	HelloNewer                    // the other one's is newer: this server is fenced now
	HelloStale                    // the other one's is outdated
)

// Commands executes what a primary sends.
type Commands interface {
	// Received counts bytes that have arrived, before their commands are executed.
	Received(bytes int)
	// Execute executes one command, which was sent as size bytes behind offset.
	// After an error, which is a *Diverged, the data no longer equals the primary's.
	Execute(args [][]byte, size int, offset int64) error
	// End is called when the link has ended.
	End()
}

// Intake is a snapshot on its way from a primary's socket into the data set. Until
// Replace is called, the old data set stays.
type Intake interface {
	// Write takes a part of it, without waiting. p belongs to the Intake from then on.
	Write(p []byte)
	// Full reports whether the Node must pause, because the disk is behind. The Intake
	// then calls resume once.
	Full(resume func()) bool
	// Complete is called after the last Write. The Intake checks the snapshot and saves
	// the tail, which the primary does not have (nil: there is none), and then calls
	// done: with an error if the snapshot cannot be loaded.
	Complete(tail *Tail, done func(error))
	// Replace gives up the present data set for the snapshot. There is no way back: it
	// calls done even if the Node has left the primary meanwhile.
	Replace(done func(Loaded, error))
	// Abandon discards the snapshot, before Replace.
	Abandon()
}

// Loaded describes a data set that was received.
type Loaded struct {
	Keys int64
	DB   int // that the stream had selected when the snapshot was taken
}

// Socket is a connection to another server. Its methods never wait.
type Socket interface {
	// Read returns EAGAIN when nothing has arrived, and 0 bytes without an error at the end.
	// p must have room for ReadSize bytes.
	Read(p []byte) (int, syscall.Errno)
	// Write takes as many bytes as there is room for, and returns EAGAIN when there is none.
	Write(p []byte) (int, syscall.Errno)
	// Pending is how many bytes Write has taken that wait for room. Another Write, which may
	// be one of nothing, sends them.
	Pending() int
	// SetReadable makes the host call f whenever there is something to read; nil ends
	// that.
	SetReadable(f func()) error
	// SetWritable makes the host call f whenever there is room to write; nil ends that.
	SetWritable(f func()) error
	Close()
}

// ReadSize is the least room for one read, in bytes.
const ReadSize = 64 << 10

// Clock is the time on the Node's thread.
type Clock interface {
	// Now is the time on a monotonic clock. It may stand still within one turn of the loop.
	Now() time.Duration
	After(d time.Duration, f func()) Timer
}

// Timer is a function that will be called, unless it is stopped before.
type Timer interface{ Stop() }

// stop ends a timer, if there is one.
func stop(t *Timer) {
	if *t != nil {
		(*t).Stop()
		*t = nil
	}
}

// Logger writes the server's log.
type Logger interface {
	Verbosef(format string, args ...any)
	Noticef(format string, args ...any)
	Warningf(format string, args ...any)
}
