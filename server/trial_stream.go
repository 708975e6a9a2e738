package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication/contenthash"
)

// StreamTrial does what a replica would have done with a full resync that was recorded. Unlike a replica it goes on
// behind a command that fails, so that one failure does not hide the next. Run calls the functions, one at a time.
type StreamTrial struct {
	Snapshot *os.File  // Run closes it
	DB       int       // that the stream has selected at the snapshot
	Stream   io.Reader // whole commands

	// Loaded is called between the snapshot and the stream.
	Loaded func()
	// Executed gets each command as it was sent, and its size in bytes.
	Executed func(args [][]byte, size int)
	// MayBuffer, unless nil, is asked before a large command takes so many bytes beside the data. Its error ends the run.
	MayBuffer func(bytes int) error
	// Failed gets each command whose failure would have stopped a replica. The reason may name keys.
	Failed func(command, reason string)
	// Visit borrows the data at the end, expired keys included, and may change it. The stream has selected db there.
	Visit func(keyspace *store.Keyspace, libraries [][]byte, db int) error
}

// Run takes as much memory as a server would, opens no port and changes no file.
func (t StreamTrial) Run(ctx context.Context) error {
	stop := func() bool { return false }
	defer func() { stop() }()
	_, err := tryLoad(func(s *Server, done func(error)) {
		stop = context.AfterFunc(ctx, func() { _ = t.Snapshot.Close() }) // the load fails at its next read
		s.loader.LoadFile(t.Snapshot, func(err error) {
			if err != nil {
				done(cmp.Or(context.Cause(ctx), err))
				return
			}
			t.Loaded()
			s.replay = &aofReplay{streamClient: s.newStreamClient("?:0", "?:0", t.DB)}
			r := &recordedStream{StreamTrial: t, client: &s.replay.streamClient, done: done}
			r.parser.Limits = resp.DefaultLimits()
			r.parser.Limits.MaxBulk = math.MaxInt32
			r.turn(ctx)
		})
	})
	return err
}

// recordedStream is the state of a StreamTrial behind its snapshot. The reactor owns it.
type recordedStream struct {
	StreamTrial
	client  *streamClient
	parser  resp.Parser
	pending []byte // read, and not executed yet
	done    func(error)
}

// recordedPiece is how many bytes are executed before the reactor has a turn for its other work, such as freeing memory.
const recordedPiece = 256 << 10

func (r *recordedStream) turn(ctx context.Context) {
	s := r.client.s
	err := cmp.Or(context.Cause(ctx), r.executePiece())
	if err == nil {
		s.reactor.Post(func() { r.turn(ctx) })
		return
	}
	db := r.client.c.db
	s.closeConn(r.client.c)
	s.replay = nil
	switch {
	case !errors.Is(err, io.EOF):
	case len(r.pending) > 0:
		err = fmt.Errorf("read the stream's last command: %w", io.ErrUnexpectedEOF)
	default:
		err = r.Visit(s.keyspace, s.functions.Sources(), db)
	}
	r.done(err)
}

// executePiece returns io.EOF at the end of the stream.
func (r *recordedStream) executePiece() error {
	buffer := r.pending
	if cap(buffer)-len(buffer) < recordedPiece { // room for all of a large argument, or its earlier buffers stay as garbage
		if need := r.parser.Need(); need > recordedPiece && r.MayBuffer != nil {
			if err := r.MayBuffer(need); err != nil {
				return err
			}
		}
		buffer = slices.Grow(buffer, max(0, r.parser.Need()-len(buffer))+2*recordedPiece)
	}
	n, err := r.Stream.Read(buffer[len(buffer) : len(buffer)+recordedPiece])
	buffer = buffer[:len(buffer)+n]
	r.client.s.beginNow()
	for rest := buffer; ; {
		args, size, malformed := r.parser.Next(rest)
		if malformed != nil {
			return fmt.Errorf("parse the stream: %w", malformed)
		}
		if size == 0 {
			r.pending = buffer
			if len(rest) < len(buffer) { // a large command is not copied for each of its pieces
				r.pending = buffer[:copy(buffer, rest)]
			}
			return err
		}
		rest = rest[size:]
		if len(args) == 0 {
			continue
		}
		r.Executed(args, size)
		if f := r.client.execute(args, size); f != nil && f.meaning(false) == failedApart {
			r.Failed(strings.Trim(f.name, `"`), f.reason)
		}
	}
}

// ValueHash is what HashValue makes of a key. Its numbers may change from release to release.
type ValueHash = contenthash.Value

// HashValue hashes the value of a key as consistency checks do: regardless of its encoding, and without the fields
// that have expired by now, in Unix milliseconds.
func HashValue(e store.Entry, now int64) ValueHash { return contenthash.OfValue(e, now) }
