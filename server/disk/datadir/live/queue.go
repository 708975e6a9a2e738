package live

import (
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// queue is a Log as commit.Log. Only the Core has it.
type queue struct{ *Log }

func (q queue) Append(p []byte) {
	q.files.Append(p)
	q.uncommitted += int64(len(p))
	q.pacing.gate.Spend(len(p))
}

func (q queue) Commit() (waiting int64, kept bool) {
	waiting, kept = q.files.Commit()
	committed := q.uncommitted
	q.uncommitted = 0
	q.spendRoom(committed)
	q.beginPacing()
	return waiting, kept
}

func (q queue) Flush()                 { q.files.Flush() }
func (q queue) Rename(at aof.Position) { q.files.Rename(at) }
func (q queue) Rotate(at aof.Position) { q.files.Rotate(at) }
func (q queue) SetPolicy(p aof.Policy) { q.files.SetPolicy(p) }
func (q queue) Waiting() int64         { return q.files.Waiting() }
func (q queue) Answered(offset int64)  { q.files.Answered(offset) }
func (q queue) Await()                 { q.files.Await() }

func (q queue) Confirmed(id string, offset int64) { q.receipt.Note(id, offset) }

func (q queue) Safe(id string, offset int64) { q.receipt.NoteSafe(id, offset) }

func (q queue) SetBuffered(on bool) {
	q.buffered = on
	q.files.SetBuffered(on)
}

func (q queue) Abandon() {
	q.uncommitted = 0
	q.releaseRoom()
	q.files.Abandon()
}

// OfferCopy gives the Log the file of a full resync that is loaded, for its next base. It returns false if it
// has no use for it.
func (l *Log) OfferCopy(file *snapshot.File) bool {
	if !l.On() || l.full.discarding {
		return false
	}
	l.copied = file
	return true
}

func (q queue) Adopt(job commit.Job, at aof.Position) bool {
	file := q.copied
	q.copied, q.unreadable = nil, false
	if file == nil {
		return false
	}
	q.releaseRoom()
	size, memory := file.Size(), q.host.DataMemory()
	q.rewrite.began, q.peaks.sinceCut = q.host.Elapsed(), memory
	q.files.Restart(file.TempPath(), at, func(err error) {
		file.Remove()
		q.host.Post(func() {
			switch {
			case !q.core.BaseDone(job, err, err != nil):
			case err != nil:
				q.logger.Warningf("The copy of the primary's data is not the log's base, and another one is made: %v", err)
			default:
				q.rewrite.baseBytes, q.rewrite.baseMemory, q.volume.asked = size, memory, 0
				q.peaks.sinceBase = q.peaks.sinceCut
			}
		})
	})
	return true
}
