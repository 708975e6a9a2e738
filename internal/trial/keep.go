package trial

import (
	"context"
	"errors"
	"os"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/archiver"
	"github.com/lockstep-db/lockstep/internal/archive/bucket/directory"
)

// keep writes the recording as an archive. A failure is no reason to do without the comparison.
func (t *trial) keep(ctx context.Context, r *recording) {
	t.progress.begin("Writing the recording as an archive", func() string { return "still writing" })
	dir, err := os.MkdirTemp(t.Scratch, "lockstep-trial-") // with mode 0700
	if err == nil {
		if err = r.store(ctx, dir); err != nil {
			err = errors.Join(err, os.RemoveAll(dir))
		}
	}
	if err != nil {
		t.report.NotKept = &Refusal{Detail: err.Error()}
		return
	}
	t.report.Kept = dir
	t.progress.say("    The archive is in %s", dir)
}

func (r *recording) store(ctx context.Context, dir string) error {
	bucket, err := directory.Open(dir, false)
	if err != nil {
		return err
	}
	defer bucket.Close()
	// The whole stream belongs to the second snapshot's history, also after a failover.
	whole := archiver.Recording{
		ID: r.second.id, First: r.first.asBase(), Last: r.second.asBase(), Stream: r.between(), Arrivals: r.arrivals,
	}
	return whole.Store(ctx, archive.Archive{Bucket: bucket, Name: "default"})
}

func (s *recordedSnapshot) asBase() archiver.RecordedSnapshot {
	// A base's time is later than all its writes.
	mark := archive.Mark{Offset: s.offset, Time: s.began.UnixMilli() + 1}
	return archiver.RecordedSnapshot{Mark: mark, Keys: s.keys, DB: s.preview().Position.DB, Data: s.reader()}
}
