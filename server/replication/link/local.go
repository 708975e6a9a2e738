package link

import (
	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/log"
)

// LocalStream is what this server has of the stream: the name, the offset, and the newest
// bytes.
type LocalStream struct {
	history replication.History
	log     *log.Log // nil: nothing is kept, because no replica has ever needed it
	base    int64
	disk    Disk // nil: the stream is in memory only
	// replaying: the commands being applied come from the disk, and are in the stream
	// already.
	replaying bool
	// resumable: history and offset describe the data set, so a PSYNC may ask to continue
	// from them, and a snapshot may contain them.
	resumable bool
	// incomplete: the data set was given up for another one that has not been loaded
	// whole.
	incomplete bool
	// divergence describes the primary's command that could not be applied, so that the
	// data set differs from the primary's; nil: it does not.
	divergence *instance.Divergence
	// ownFrom is the number of the first byte that this server wrote itself as a primary
	// and that no later primary is known to have; 0 when there is none.
	ownFrom int64
}

// History names the stream.
func (s *LocalStream) History() replication.History { return s.history }

// Offset is the number of bytes of the stream that this server has written, or applied as a
// replica.
func (s *LocalStream) Offset() int64 {
	if s.log != nil {
		return s.log.End()
	}
	return s.base
}

// Log is the newest part of the stream, for reading; nil when none is kept.
func (s *LocalStream) Log() *log.Log { return s.log }

// Resumable reports whether history and offset describe the data set, so that a server
// with this data may continue from there.
func (s *LocalStream) Resumable() bool { return s.resumable }

// Incomplete reports whether the data set was given up for one that was not loaded whole.
func (s *LocalStream) Incomplete() bool { return s.incomplete }

// Divergence returns the command of the primary that could not be applied; nil: the data
// set equals the primary's up to the offset.
func (s *LocalStream) Divergence() *instance.Divergence { return s.divergence }

// Window is the part of the stream from which a replica can continue.
func (s *LocalStream) Window() replication.Window {
	if s.log == nil {
		return replication.Window{}
	}
	return replication.Window{Exists: true, First: s.log.First(), End: s.log.End()}
}

// append adds bytes to the stream. Every byte of it passes here, whether this server has
// written it or has applied it as a replica.
func (s *LocalStream) append(b []byte) {
	s.log.Append(b)
	if s.disk != nil {
		s.disk.Append(b)
	}
}

// Resize changes how many bytes are kept for replicas that come back.
func (s *LocalStream) Resize(capacity int64) {
	if s.log != nil {
		s.log.Resize(capacity)
	}
}

// Close frees the log's memory, when the server ends.
func (s *LocalStream) Close() {
	if s.log != nil {
		s.log.Close()
	}
}
