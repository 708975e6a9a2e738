package replication

import (
	"bytes"
	"strconv"

	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Stream counts the bytes that a replica has received and applied.
//
// Invariant: Applied <= Read <= Received. A later PSYNC continues from Applied, so it
// moves at command boundaries only, and not inside a transaction: a replica that loses
// the link between MULTI and EXEC gets the whole transaction again.
type Stream struct {
	Received int64 // bytes that arrived
	Read     int64 // bytes of commands taken from them, those of an open transaction included
	Applied  int64 // bytes whose effect is in the data
	inMulti  bool
}

// NewStream begins after offset bytes.
func NewStream(offset int64) *Stream {
	return &Stream{Received: offset, Read: offset, Applied: offset}
}

// Receive counts n bytes that arrived.
func (s *Stream) Receive(n int) { s.Received += int64(n) }

// Took counts a command of n bytes that was executed, or queued in a transaction. It
// returns how many bytes have become part of the applied stream: none inside a
// transaction, all of it with EXEC.
func (s *Stream) Took(name []byte, n int) (applied int64) {
	s.Read += int64(n)
	switch {
	case bytes.EqualFold(name, []byte("multi")):
		s.inMulti = true
	case bytes.EqualFold(name, []byte("exec")), bytes.EqualFold(name, []byte("discard")):
		s.inMulti = false
	}
	if s.inMulti {
		return 0
	}
	applied = s.Read - s.Applied
	s.Applied = s.Read
	return applied
}

// Ack is how a replica tells its primary how far it is, in bytes of the stream. A value of -1 is
// not sent.
type Ack struct {
	// Applied, in an answer to GETACK, does not include the GETACK itself: one that ends at byte
	// 1083 and has 37 bytes is answered with 1046.
	Applied int64
	Synced  int64 // on the replica's disk, for WAITAOF at the primary
	Lease   int64 // received, between servers of a cluster: it keeps the primary's lease
}

// Append spells the acknowledgement. It allocates nothing: in quorum mode there may be one for each write.
func (a Ack) Append(dst []byte) []byte {
	var digits [3][20]byte
	words, n := [7][]byte{[]byte("REPLCONF"), []byte("ACK"), strconv.AppendInt(digits[0][:0], a.Applied, 10)}, 3
	if a.Synced >= 0 {
		words[n], words[n+1], n = []byte("FACK"), strconv.AppendInt(digits[1][:0], a.Synced, 10), n+2
	}
	if a.Lease >= 0 {
		words[n], words[n+1], n = []byte("LEASE"), strconv.AppendInt(digits[2][:0], a.Lease, 10), n+2
	}
	return resp.AppendCommand(dst, words[:n]...)
}

// GetAck is the command that a primary puts into the stream to get an acknowledgement at
// once.
var GetAck = command("REPLCONF", "GETACK", "*")

// Words of GETACK that only this server knows. Others answer as to any GETACK.
const (
	Always = "always" // acknowledge from now on whatever is applied, at once
	Seldom = "seldom" // no longer
	Synced = "synced" // after Always: sync whatever is applied, since only that counts
	// InBatches, after Always, is followed by the ID of an instance, which may read its writes in batches.
	InBatches = "batch:"
)

// GetAckAlways, GetAckSeldom and GetAckSynced are GetAck with these words.
var (
	GetAckAlways = command("REPLCONF", "GETACK", Always)
	GetAckSeldom = command("REPLCONF", "GETACK", Seldom)
	GetAckSynced = command("REPLCONF", "GETACK", Synced)
)

// GetAckInBatches is GetAck with the word InBatches.
func GetAckInBatches(instanceID string) []byte {
	return command("REPLCONF", "GETACK", InBatches+instanceID)
}

// Ping is the heartbeat of a stream without writes.
var Ping = command("ping")

// IsHeartbeat reports whether a command is Ping or a timestamp, which change no data.
func IsHeartbeat(command []byte) bool {
	return len(command) <= streamclock.Size && isPing(command) // most writes are spared the call
}

func isPing(command []byte) bool {
	_, timestamp := streamclock.Parse(command)
	return timestamp || bytes.Equal(command, Ping)
}
