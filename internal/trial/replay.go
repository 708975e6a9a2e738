package trial

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/internal/human"
	"github.com/lockstep-db/lockstep/internal/keycopy"
	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// replayAndCompare needs no source any more.
func (t *trial) replayAndCompare(ctx context.Context, r *recording) error {
	followed := t.report.Followed
	var applied atomic.Int64   // bytes
	var loaded time.Time       // zero: the first snapshot is not loaded
	var names map[string]int64 // calls by the name of the command, as it was sent
	t.progress.begin("4/5 Loading the first snapshot into Lockstep, and applying the writes", func() string {
		return fmt.Sprintf("%s of %s of stream", human.ShortBytes(applied.Load()), human.ShortBytes(followed.To-followed.From))
	})
	err := server.StreamTrial{
		Snapshot: r.first.file, DB: r.first.preview().Position.DB, Stream: r.between(),
		Loaded: func() { loaded, names = time.Now(), map[string]int64{} },
		Executed: func(args [][]byte, size int) {
			names[string(args[0])]++
			t.report.Databases = max(t.report.Databases, databasesOf(args))
			applied.Add(int64(size))
		},
		MayBuffer: t.roomForWrites(r),
		Failed:    t.report.noteFailure,
		Visit: func(keyspace *store.Keyspace, libraries [][]byte, db int) error {
			followed.AppliedSeconds = time.Since(loaded).Seconds()
			followed.Writes, followed.Commands = countWrites(names)
			if movesSlots(names) {
				t.report.FailedWrites = nil
				return errSlotsMoved
			}
			return t.compare(ctx, r, keyspace, libraries, db)
		},
	}.Run(ctx)
	if err == nil || !loaded.IsZero() || ctx.Err() != nil || isFileError(err) {
		return err
	}
	// There is nothing to compare, but the second snapshot still shows all other obstacles.
	t.report.RefusedSnapshot = &Refusal{Detail: reasonOf(err, r.first.file.Name())}
	_, err = t.readSnapshot(ctx, comparing, &r.second, nothingToCompare{})
	return err
}

// roomForWrites returns the check of a large write, which is in memory twice. It goes by what is free before the data is loaded.
func (t *trial) roomForWrites(r *recording) func(bytes int) error {
	space, err := t.Space(t.Scratch)
	if err != nil {
		return nil // it could be measured at the start, and then sufficed for the data
	}
	space = space.besideFiles(r.first.size.Load() + r.stream.size.Load() + r.second.size.Load())
	return func(bytes int) error { return space.lacksMemory(t.report.Memory.SourceBytes+int64(bytes), 0) }
}

// notWrites are the commands of a stream that change no data.
var notWrites = []string{"ping", "replconf", "select", "multi", "exec", "publish", "spublish"}

func countWrites(calls map[string]int64) (writes int64, commands int) {
	seen := map[string]bool{}
	for name, n := range calls {
		if name = strings.ToLower(name); !slices.Contains(notWrites, name) {
			writes, seen[name] = writes+n, true
		}
	}
	return writes, len(seen)
}

// reasonOf is the text of a load's error, without the name that the file has lost long ago.
func reasonOf(err error, file string) string {
	_, reason, named := strings.Cut(err.Error(), file+": ")
	if !named {
		return err.Error()
	}
	return reason
}

func (t *trial) compare(ctx context.Context, r *recording, keyspace *store.Keyspace, libraries [][]byte, db int) error {
	// Both sides are judged at one moment by the source's clock. The snapshot has its time in whole seconds.
	moment := r.second.preview().Created
	if moment.IsZero() {
		moment = r.second.began
	}
	memory := int64(keyspace.MemoryStats().Used())
	c := newComparison(keyspace, libraries, moment.Add(time.Second).UnixMilli())
	complete, err := t.readSnapshot(ctx, comparing, &r.second, c)
	if complete {
		c.allowFlush(r.nextCommand(), db)
		t.report.Compared = c.finish()
		t.report.Memory.LockstepBytes = memory
	}
	return err
}

const comparing = "5/5 Comparing with the second snapshot"

// readSnapshot shows a snapshot to visit, and notes what Lockstep cannot take of it.
func (t *trial) readSnapshot(
	ctx context.Context, step string, s *recordedSnapshot, visit keycopy.SnapshotVisitor,
) (complete bool, _ error) {
	counting := &countingVisitor{SnapshotVisitor: visit}
	t.progress.begin(step, func() string {
		return fmt.Sprintf("%s of about %s", count(counting.keys.Load()), counted(s.keys, "key"))
	})
	found, err := keycopy.CheckSnapshot(ctx, s.file, counting)
	t.report.noteSnapshot(found)
	if _, unknown := errors.AsType[*rdb.UnsupportedTypeError](err); unknown { // of a kind that cannot even be skipped
		t.report.RefusedSnapshot = &Refusal{Detail: reasonOf(err, s.file.Name())}
		return false, nil
	}
	if err == nil {
		found.Needs = t.report.Needs
		t.report.Memory.PodLimit, t.report.Memory.Volume = found.PodSize()
	}
	return err == nil, err
}

type countingVisitor struct {
	keycopy.SnapshotVisitor
	keys atomic.Int64
}

func (c *countingVisitor) Next(db int, key []byte) {
	c.keys.Add(1)
	c.SnapshotVisitor.Next(db, key)
}

type nothingToCompare struct{}

func (nothingToCompare) Next(int, []byte)        {}
func (nothingToCompare) Entry(int, store.Entry)  {}
func (nothingToCompare) Unsupported(int, []byte) {}
func (nothingToCompare) Library(string)          {}
