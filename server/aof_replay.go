package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/client/revealed"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// aofReplay executes the commands of the log, as a replica does those of its primary: a
// goroutine reads, and the reactor executes between its events.
type aofReplay struct {
	streamClient
	found   *aof.Stored
	from    int64 // the length of the snapshot before the commands
	parser  resp.Parser
	tokens  chan struct{}
	spares  chan []byte // the memory of pieces that were executed
	broken  atomic.Bool // the reactor has given up
	err     error
	began   time.Duration
	count   int64
	passed  int64 // commands that have failed on data of this server's own
	done    func(error)
	already bool // the stream has the commands (DEBUG LOADAOF)
	orderly bool // the last process ended in order

	read, total int64 // bytes of commands that were executed, and of the files with them
}

func (s *Server) replayLog(found *aof.Stored, from int64, already bool, done func(error)) {
	r := &aofReplay{streamClient: s.newStreamClient("?:0", "?:0", 0), found: found, from: from, tokens: make(chan struct{}, 2), done: done, began: s.clock.Elapsed(), already: already}
	r.spares = make(chan []byte, cap(r.tokens)+2) // also the piece that is executed, and the one that is read
	s.replay = r
	ctx, managed, runFile := s.repl.ctx, s.config.Managed, s.dataPath(live.LastRunFile)
	r.orderly = s.loader.LastRun().Orderly
	if !already {
		s.observers.Tail = revealed.TailBehind(s.aof.WasSafe())
	}
	claim := s.core.Claimed()
	cuts, layout := s.config.AOFLoadTruncated && !already, s.loader.Layout()
	s.repl.work.Go(func() {
		total := sizeOf(found.Files())
		s.reactor.Post(func() { r.total = total - from })
		end, err := found.ReplayReusing(from, r.spare, func(p aof.Piece) error { return r.give(ctx, p) })
		if err == nil && !already {
			err = s.loader.Heed(layout.StartFromLog(found, end))
		}
		if err == nil && cuts && end.Torn != nil && end.Torn.Doubtful {
			s.keepTornEnd(found, end.Torn)
		}
		switch { // before this process writes, or the next one would not know
		case err != nil || !managed || already:
		case r.mayLackWrites(end):
			err = live.NoteClaim(runFile, commit.ClaimsNothing)
		case r.orderly:
			err = live.NoteClaim(runFile, claim)
		}
		s.reactor.Post(func() { r.ended(end, err) })
	})
}

// keepTornEnd saves what the start is about to cut. It runs outside the reactor. A failure does not
// end the start, which has to work on a full disk.
func (s *Server) keepTornEnd(found *aof.Stored, torn *aof.TornEnd) {
	path, err := found.Keep(torn)
	if err != nil {
		s.log.Warningf("No copy is kept of the torn end of %s: %v", torn.File, err)
		return
	}
	s.log.Warningf("The torn end of the log is kept as %s. If Redis or Valkey ran here last, writes of theirs may be in it; otherwise remove it", path)
}

// mayLackWrites reports whether the log may have less than the last process had answered, whatever that
// one has noted. A process that ends in order leaves no torn end.
func (r *aofReplay) mayLackWrites(end aof.End) bool {
	return end.Missing != nil || end.Altered || r.orderly && end.Torn != nil
}

// lacksOnlySharedMemory reports whether the AOF's files are as the last process has left them, and its buffer is gone, on which
// no quorum has counted.
func (r *aofReplay) lacksOnlySharedMemory(end aof.End) bool {
	return errors.Is(end.Missing, os.ErrNotExist) && !end.Altered && !r.orderly && !r.s.loader.LastRun().InPod
}

// sizeOf is the size of files, as far as it can be known.
func sizeOf(paths []string) (total int64) {
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			total += info.Size()
		}
	}
	return total
}

var errReplayBroken = errors.New("replay was given up")

// largePiece is the size from which on the memory of a piece matters more than reading ahead, in bytes.
const largePiece = 4 << 20

// give passes a piece to the reactor, and waits while it has not executed the one before
// the last. After a large piece it waits for that one: four of them at once may not fit beside the data.
func (r *aofReplay) give(ctx context.Context, p aof.Piece) error {
	select {
	case r.tokens <- struct{}{}:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if r.broken.Load() {
		return errReplayBroken
	}
	size, executed := len(p.Commands), make(chan struct{})
	r.s.reactor.Post(func() {
		defer close(executed)
		<-r.tokens
		if r.err == nil {
			r.err = r.replay(p)
			r.broken.Store(r.err != nil)
		}
		r.keepSpare(p.Commands)
	})
	if size < largePiece {
		return nil
	}
	select {
	case <-executed:
		r.s.process.Heap.Discarded(size)
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (r *aofReplay) keepSpare(memory []byte) {
	if cap(memory) < largePiece {
		select {
		case r.spares <- memory:
		default:
		}
	}
}

func (r *aofReplay) spare() []byte {
	select {
	case memory := <-r.spares:
		return memory
	default:
		return nil
	}
}

func (r *aofReplay) replay(p aof.Piece) error {
	s := r.s
	s.beginNow()
	r.read += int64(len(p.Commands))
	unfetched := len(p.Commands) // how many bytes at the end have keys that were not prefetched
	for rest := p.Commands; len(rest) > 0; {
		if len(rest) <= unfetched {
			unfetched = len(rest) - s.prefetchPipeline(r.c, rest)
		}
		args, n, err := r.parser.Next(rest)
		if err != nil || n == 0 {
			return fmt.Errorf("the append-only file has what is no command: %w", err)
		}
		raw, offset := rest[:n], p.Offset+int64(len(p.Commands)-len(rest))
		rest = rest[n:]
		if len(args) == 0 {
			continue
		}
		if tail := s.observers.Tail; p.Offset >= 0 && tail.ContinuesAt(offset) {
			spec, _ := s.commands.Resolve(args, true) // the execution reports an error
			tail.Add(spec, args, n, r.c.db)
		}
		s.repl.Observe(args[0], raw)
		if _, timestamp := streamclock.Parse(raw); timestamp {
			continue
		}
		r.count++
		if failed := r.execute(args, n); failed != nil {
			if err := r.judge(failed, r.read-int64(len(rest)+n)); err != nil {
				return err
			}
		}
	}
	if len(p.Commands) >= largePiece {
		r.parser.Release()
	}
	if p.Offset >= 0 && !r.already {
		s.repl.Replay(p.Commands, p.Offset)
		if s.aof.MarkIsDue() {
			s.aof.MarkStream(r.c.db)
		}
	}
	return nil
}

// passedLogged is how many failed commands are logged one by one.
const passedLogged = 10

// judge returns an error if the log cannot go on behind the last command, which has failed. It had
// succeeded on the primary. before is how many bytes of commands precede it.
func (r *aofReplay) judge(f *failedCommand, before int64) error {
	s := r.s
	meaning := f.meaning(s.mayHaveOwnData())
	if meaning == failedOnOwnData {
		s.core.Bypass() // the base has changes that the stream has not
		if r.passed++; r.passed <= passedLogged {
			s.log.Warningf("A command of the append-only file, %s, fails: %s; "+
				"the configuration lets this server's data differ from a primary's, so it continues",
				f.name, f.reason)
		}
	}
	if meaning != failedApart {
		return nil
	}
	// The load is over, so nobody minds that this waits for the disk.
	return fmt.Errorf("the command %s %s fails: %s; %s", f.name, r.found.Locate(r.from, before), f.reason, f.remedyInLog(s.config.Managed))
}

// remedyInLog says how to get at the data of a log with this command in it.
func (f *failedCommand) remedyInLog(managed bool) string {
	switch {
	case f.refused:
		return "a newer server or a module has written it: have that server rewrite the file (BGREWRITEAOF), or use a version that knows the command"
	case f.reason == string(command.ErrDBOutOfRange) && f.onShard:
		return "a shard has only database 0: start without lockstep-slots, MOVE the keys there, and send BGREWRITEAOF"
	case f.reason == string(command.ErrDBOutOfRange):
		return "set the directive databases to the value with which the file was written"
	case managed:
		return "delete this instance's volume claim and pod, if another instance has the data"
	}
	return "to skip commands that fail, as Redis does, start with replica-read-only no (once; a primary too), and send BGREWRITEAOF"
}

func (r *aofReplay) ended(end aof.End, err error) {
	s := r.s
	db := r.c.db
	s.closeConn(r.c)
	s.replay = nil
	if r.err != nil {
		err = r.err
	}
	if r.passed > passedLogged {
		s.log.Warningf("%d commands of the append-only file have failed in all", r.passed)
	}
	if r.already {
		r.done(err)
		return
	}
	if err == nil && end.Torn != nil {
		if !s.config.AOFLoadTruncated {
			err = fmt.Errorf("%s; set aof-load-truncated to yes to have them cut", end.Torn)
		} else {
			s.log.Warningf("%s; they are cut now", end.Torn)
		}
	}
	var damage *aof.DamageError
	if errors.As(err, &damage) {
		err = fmt.Errorf("%w. Nothing was changed. Start a replica's data anew, or restore a copy of the directory; "+
			"to discard everything after that byte, run: lockstep-server check --repair %s", err, s.aof.Where().Dir)
	}
	if err != nil {
		r.done(err)
		return
	}
	s.log.Noticef("DB loaded from append only file: %d commands behind its base, up to offset %d, in %.3f seconds",
		r.count, end.Offset, (s.clock.Elapsed() - r.began).Seconds())
	if r.lacksOnlySharedMemory(end) {
		s.core.FoundNoSharedMemory()
	} else if r.mayLackWrites(end) {
		s.core.FoundLoss()
	}
	if end.Missing != nil {
		s.log.Warningf("The last writes that the process before had answered may be missing: %v", end.Missing)
	}
	s.env.Stats.Dirty = 0
	s.observers.Blocked.SignalAll(keys.All)
	s.repl.ResumeFrom(end.History, end.Offset, db, end.OwnFrom)
	s.aof.Continue(r.found, end, r.done)
}

// loadedBytes is how much of the present file, or of the log behind it, has been loaded, and its
// size; 0 when the server loads nothing, or when the size is not known.
func (s *Server) loadedBytes() (done, total int64) {
	if l := s.loader.Snapshot(); l != nil {
		return l.Consumed, l.Size
	}
	if r := s.replay; r != nil {
		return r.read, max(r.total, r.read)
	}
	return 0, 0
}
