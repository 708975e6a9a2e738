package resync

import (
	"errors"
	"fmt"
)

// Room keeps a follower from taking more data than it has memory for. A follower ignores maxmemory, so without this it
// would be OOM-killed, and its replicas with it. A nil Room admits everything.
type Room struct {
	MaxMemory func() int64 // in bytes; 0: there is no limit

	asked    bool // the source has been asked at least once, perhaps in vain
	answered bool // the last question has reached it
	source   int64
}

// Note takes in how much memory the source's data takes, in bytes. With 0 the source has not said.
func (r *Room) Note(bytes int64) {
	r.asked, r.answered = true, true
	if bytes > 0 {
		r.source = bytes
	}
}

// NoteUnreachable records that the source could not be asked.
func (r *Room) NoteUnreachable() { r.asked, r.answered = true, false }

// SourceBytes is the source's last figure; 0 when there is none.
func (r *Room) SourceBytes() int64 {
	if r == nil {
		return 0
	}
	return r.source
}

// Lack returns an error while the source has more data than fits. A sixteenth above maxmemory still does: a full cache
// goes back and forth across the same maxmemory, and the memory limit leaves an eighth for gaps between the data.
func (r *Room) Lack() error {
	if r == nil {
		return nil
	}
	if most := r.MaxMemory(); most > 0 && r.source > most+most/16 {
		return fmt.Errorf("its data takes %d MiB, and maxmemory here is %d MiB", r.source>>20, most>>20)
	}
	return nil
}

// holds lets a link try a source that does not answer, so that the link can report why.
func (r *Room) holds() bool { return r != nil && (!r.asked || r.Lack() != nil) }

func (r *Room) admit() error {
	if r != nil && !r.answered {
		return errors.New("the size of its data is not known yet")
	}
	return r.Lack()
}
