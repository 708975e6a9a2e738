package live

import "github.com/lockstep-db/lockstep/api/instance"

// replayUnit is the precision of ReplayMemory. A status in which that changes is sent whole.
const replayUnit = 8 << 20

// peaks are the most memory that the data has taken, in bytes. A start replays the AOF, and so reaches the peak since
// its base again, although the keys were deleted later.
type peaks struct {
	sinceBase int64
	sinceCut  int64                // of the base that is being written, or was last
	bound     instance.ReplayBound // zero: none
}

// SampleMemory is called periodically, also while the data set is being loaded.
func (l *Log) SampleMemory() {
	memory := l.host.DataMemory()
	l.peaks.sinceBase, l.peaks.sinceCut = max(l.peaks.sinceBase, memory), max(l.peaks.sinceCut, memory)
}

// ReplayMemory is about the most memory that the data would take during a start from the AOF; 0 while that is off.
func (l *Log) ReplayMemory() int64 {
	if !l.On() {
		return 0
	}
	return l.peaks.sinceBase / replayUnit * replayUnit
}

// BoundReplay has the AOF rewritten as soon as that brings ReplayMemory within the bound.
func (l *Log) BoundReplay(bound instance.ReplayBound) { l.peaks.bound = bound }

// rewriteMeetsBound reports whether the AOF exceeds the bound, and a rewrite now would end that.
func (l *Log) rewriteMeetsBound() bool {
	bound := l.peaks.bound
	wouldHelp := bound.Bytes > 0 && l.ReplayMemory() > bound.Bytes && l.host.DataMemory() <= bound.Bytes
	return wouldHelp && !l.node.RetainsFlushedSince(bound.SinceUnixMillis)
}
