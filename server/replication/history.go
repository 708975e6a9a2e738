package replication

import "github.com/lockstep-db/lockstep/api/instance/history"

// NoHistory is how the protocol and the RDB file write "there is no second history".
const NoHistory = "0000000000000000000000000000000000000000"

// History names the stream of commands that made a data set. At any moment there
// is one stream; a promotion gives it a new name and remembers the old one.
type History struct {
	ID     string // 40 lower-case hex digits
	Second string // the name before the last promotion; NoHistory when there is none
	// SecondNext is the largest Next still accepted under Second: the bytes shared with
	// it, plus one. -1 when there is no Second. A primary promoted after 100 bytes has
	// SecondNext 101: a replica with exactly those 100 bytes asks for 101.
	SecondNext int64
}

// NewHistory starts a history without a past.
func NewHistory(id string) History {
	return History{ID: id, Second: NoHistory, SecondNext: -1}
}

// Promoted gives the stream a new name from byte offset+1 on. A primary that has loaded
// its own snapshot does the same: the bytes up to offset stay valid under the old name.
func (h History) Promoted(id string, offset int64) History {
	return History{ID: id, Second: h.ID, SecondNext: offset + 1}
}

// stream is the history as the rule about histories takes it, which the operator
// follows as well.
func (h History) stream() history.Stream {
	s := history.Stream{ID: h.ID}
	if h.Second != NoHistory {
		s.Second, s.SecondThrough = h.Second, h.SecondNext-1
	}
	return s
}

// Includes reports whether the stream up to an offset in the history id is a part of this one, as far as this one goes.
func (h History) Includes(id string, offset int64) bool {
	return h.stream().Relation(id, offset).Belongs()
}

// ValidID reports whether s can be a replication ID.
func ValidID(s string) bool {
	if len(s) != len(NoHistory) || s == NoHistory {
		return false
	}
	for _, c := range []byte(s) {
		if (c < '0' || c > '9') && (c < 'a' || c > 'f') && (c < 'A' || c > 'F') {
			return false
		}
	}
	return true
}

// Window is the part of the stream that can still be sent.
type Window = history.Window

// Continuation reports whether a replica may continue with its present data, and if not,
// why.
type Continuation uint8

// The outcomes of Decide.
const (
	ContinueSameHistory   Continuation = iota + 1 // the ID is ours
	ContinueSecondHistory                         // the ID is ours of before the promotion
	FullAsked                                     // it has no history ("?")
	FullOtherHistory                              // neither ID is the one it has
	FullPastSecondHistory                         // it continued under the old name after the histories had parted
	FullNoWindow                                  // nothing is kept
	FullBeforeWindow                              // the bytes it needs are gone
	FullAheadOfStream                             // it has more than this server
)

// Partial reports whether the stream may continue.
func (c Continuation) Partial() bool {
	return c == ContinueSameHistory || c == ContinueSecondHistory
}

func (c Continuation) String() string {
	switch c {
	case ContinueSameHistory:
		return "continue: same history"
	case ContinueSecondHistory:
		return "continue: history of before the promotion"
	case FullAsked:
		return "full: the replica has no history"
	case FullOtherHistory:
		return "full: the replica has another history"
	case FullPastSecondHistory:
		return "full: the replica went on after the promotion"
	case FullNoWindow:
		return "full: no backlog is kept"
	case FullBeforeWindow:
		return "full: the bytes it needs have left the backlog"
	case FullAheadOfStream:
		return "full: the replica is ahead of this stream"
	}
	return "undecided"
}

// Decide answers PSYNC id next. With a window of bytes 50 to 100, a replica can continue with
// next from 50 to 101: 101 is the normal case, a replica that has missed nothing; 102 would be a
// replica with a byte that this server has never written.
func (h History) Decide(id string, next int64, w Window) Continuation {
	if id == "?" {
		return FullAsked
	}
	c := ContinueSameHistory
	switch h.stream().Relation(id, next-1) {
	case history.Foreign:
		return FullOtherHistory
	case history.Parted:
		return FullPastSecondHistory
	case history.Before:
		c = ContinueSecondHistory
	}
	switch w.Reach(next - 1) {
	case history.Closed:
		return FullNoWindow
	case history.Passed:
		return FullBeforeWindow
	case history.Ahead:
		return FullAheadOfStream
	}
	return c
}
