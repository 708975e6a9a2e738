package live

import "github.com/lockstep-db/lockstep/server/disk/aof"

// Data that a full resync replaces may be set aside on the volume. It gets the space that the present data can spare.

// LacksSpaceToSetAside reports whether the volume cannot hold a snapshot of the data beside the one of a full resync,
// even without the backlog and with so many more bytes.
func (l *Log) LacksSpaceToSetAside(freed int64) bool {
	return l.volume.size > 0 && l.volume.free+l.backlogBytes()+freed < 2*l.likelySnapshot()+l.spareRoom()
}

// NeedsSpace reports whether the AOF or the next snapshot does not fit, although the backlog has given way.
func (l *Log) NeedsSpace() bool {
	if aof.NoRoom(l.core.Failure()) || l.full.reserveOnly {
		return true
	}
	// From a full resync until the next look at the volume, the figures are about files that are gone.
	measured := l.files == nil || l.files.Progress().Complete
	left, known := l.roomLeft()
	return known && measured && l.rewrite.needs == 0 && !l.node.Receiving() && left+l.nextSnapshot()-l.likelySnapshot() <= 0
}
