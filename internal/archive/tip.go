package archive

import "context"

// Tip is what a segment records about the archive as a whole. Only the Tip of the last segment is current.
// The zero value, which archivers before 0.6.0 write, is the cautious one: all bytes are writes, and a base has existed.
type Tip struct {
	// IdleBytes counts the bytes between the last write and the segment's end, also those in earlier segments. They are
	// heartbeats and messages, which an AOF does not sync, so a volume that lacks only these bytes has lost nothing.
	IdleBytes int64 `json:"idleBytes,omitempty"`
	// NoBaseYet says that the archive's first base was not complete when the segment was cut. The log is uploaded
	// during that base, so a log without any base can be unfinished as well as damaged.
	NoBaseYet bool `json:"noBaseYet,omitempty"`
}

// ReadTip returns the Tip at the End of a catalog that was loaded from the store. It returns the zero Tip if no readable
// segment ends there; whoever needs a damaged segment's data reports the damage.
func (a Archive) ReadTip(ctx context.Context, c *Catalog) (Tip, error) {
	last := c.lastAdded
	if last.Timeline == nil || last.Timeline != c.Head() || last.To < c.End().Offset {
		return Tip{}, nil
	}
	index, _, err := a.readObject(ctx, last.Key())
	if IsDamage(err) {
		return Tip{}, nil
	}
	return index.Tip, err
}
