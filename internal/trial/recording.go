package trial

import (
	"cmp"
	"context"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// position is a place in a history: so many bytes of the stream with that replication ID.
type position struct {
	id     string
	offset int64
}

// recordedSnapshot is one of the two.
type recordedSnapshot struct {
	position
	scratchFile
	began time.Time // by this machine's clock
	keys  int64     // by INFO at about that time
}

// preview reads the snapshot's header. It is empty if the first key is of a kind that the load will refuse and report.
func (s *recordedSnapshot) preview() snapshot.Preview {
	preview, _ := snapshot.Peek(s.reader())
	return preview
}

// findUnsupported returns an *rdb.UnsupportedTypeError if the snapshot holds what Lockstep cannot store, and otherwise nil.
// Other faults are left to the load, which explains them.
func (s *recordedSnapshot) findUnsupported(ctx context.Context) error {
	for reader := rdb.NewReader(s.reader()); ctx.Err() == nil; {
		record, err := reader.Next()
		if _, unsupported := errors.AsType[*rdb.UnsupportedTypeError](err); unsupported {
			return err
		}
		if err != nil || record.Kind == rdb.KindEnd {
			return nil
		}
	}
	return ctx.Err()
}

// recording is all that a trial takes from the source.
type recording struct {
	first, second recordedSnapshot
	stream        scratchFile // from the first snapshot's offset to the second's, or a little further
	arrivals      []archive.Mark
}

func newRecording(dir string) (*recording, error) {
	r := &recording{}
	if err := cmp.Or(r.first.create(dir), r.second.create(dir), r.stream.create(dir)); err != nil {
		r.close()
		return nil, scratchFailure(err)
	}
	return r, nil
}

func (r *recording) close() {
	for _, f := range []*scratchFile{&r.first.scratchFile, &r.second.scratchFile, &r.stream} {
		_ = f.file.Close() // nothing in it is needed, and a load may have closed it
	}
}

// between is the stream from one snapshot to the other.
func (r *recording) between() io.Reader {
	return io.LimitReader(r.stream.reader(), r.second.offset-r.first.offset)
}

// nextCommand is the name of the command behind the second snapshot, in upper case; empty if that is long, or was not recorded.
func (r *recording) nextCommand() string {
	next := make([]byte, flushBytes)
	n, _ := r.stream.file.ReadAt(next, r.second.offset-r.first.offset) // less is as good as none
	var parser resp.Parser
	if args, _, _ := parser.Next(next[:n]); len(args) > 0 {
		return strings.ToUpper(string(args[0]))
	}
	return ""
}
