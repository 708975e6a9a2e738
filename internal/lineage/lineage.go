// Package lineage has the rule that protects the last copy: no copy with data gives
// way to an unrelated or rolled-back history unless a person says so.
//
// Standby, migration, archiver and restore all ask Judge. It is a pure function of
// replication IDs and offsets. An offset counts the bytes of a stream.
package lineage

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/api/instance/history"
)

// Ancestor is an earlier replication ID of a history, and the fork at which it was left.
type Ancestor struct {
	ID      string `json:"id"`
	Through int64  `json:"through"` // the bytes that both have in common
	// Reloaded says that the fork was made from data that came from a disk or an archive,
	// which can be of any age. Otherwise a replica that was following has been promoted.
	Reloaded bool `json:"reloaded,omitempty"`
}

// History is a replication stream, as far as one holder has it.
type History struct {
	ID        string
	Offset    int64
	Ancestors []Ancestor // oldest first; the oldest may have been forgotten
}

// FromStream returns what PSYNC and INFO tell of a history: one ancestor at most, which is taken for a failover's.
func FromStream(s history.Stream, offset int64) History {
	h := History{ID: s.ID, Offset: offset}
	if s.Second != "" {
		h.Ancestors = []Ancestor{{ID: s.Second, Through: s.SecondThrough}}
	}
	return h
}

// Copy is data that would be replaced.
type Copy struct {
	History
	Empty bool  // it has no keys and no functions
	Quiet int64 // bytes at its end that are known to change no data, such as heartbeats
}

// Relation is how an offered history relates to a copy.
type Relation string

// The outcomes of Judge.
const (
	NothingToLose Relation = "NothingToLose" // the copy is empty
	Continues     Relation = "Continues"     // the history has every write of the copy
	LostTail      Relation = "LostTail"      // a failover has left the copy's last writes behind
	RolledBack    Relation = "RolledBack"    // the history is, or went on from, an older state of the copy
	Unrelated     Relation = "Unrelated"     // no common past is known
)

// Verdict is the result of Judge.
type Verdict struct {
	Relation Relation
	Shared   int64 // the offset up to which both have the same bytes
	Lost     int64 // the copy's bytes behind Shared
}

// MayGiveWay reports whether the copy may be replaced without asking a person.
func (v Verdict) MayGiveWay() bool {
	return v.Relation == NothingToLose || v.Relation == Continues || v.Relation == LostTail
}

// String describes the offered history, for people.
func (v Verdict) String() string {
	switch v.Relation {
	case NothingToLose:
		return "it replaces no data"
	case Continues:
		return "it has every write of this copy"
	case LostTail:
		return fmt.Sprintf("it lost the last %d bytes of this copy's stream in a failover", v.Lost)
	case RolledBack:
		return fmt.Sprintf("it went back to an older state, and lacks the last %d bytes of this copy's stream", v.Lost)
	default:
		return "its history is not known to be related to this copy's"
	}
}

// Judge says what it would mean for own to give way to offered.
//
// A replica that lags behind the copy is RolledBack until it has caught up, so callers ask again.
func Judge(own Copy, offered History) Verdict {
	v := compare(own, offered)
	if own.Empty {
		v.Relation = NothingToLose
	}
	return v
}

func compare(own Copy, offered History) Verdict {
	ours, theirs := own.line(), offered.line()
	for i, a := range slices.Backward(ours) {
		j := slices.IndexFunc(theirs, func(b Ancestor) bool { return a.ID != "" && strings.EqualFold(a.ID, b.ID) })
		if j < 0 {
			continue
		}
		v := Verdict{Relation: LostTail, Shared: min(earliest(ours[i:]).Through, earliest(theirs[j:]).Through)}
		switch v.Lost = own.Offset - v.Shared; {
		case v.Lost <= own.Quiet:
			v.Relation = Continues
		case j == len(theirs)-1, earliest(theirs[j:]).Reloaded:
			// Without a fork there was no failover: it is behind the copy, or a primary that was deposed.
			v.Relation = RolledBack
		}
		return v
	}
	return Verdict{Relation: Unrelated, Lost: own.Offset}
}

// line is the ancestors, and then the history itself.
func (h History) line() []Ancestor {
	return append(slices.Clip(h.Ancestors), Ancestor{ID: h.ID, Through: h.Offset})
}

// earliest returns the first of the forks with the lowest offset. If C left B at 80 and
// B left A at 100, then C has only 80 bytes of A, and the second fork is the reason.
func earliest(line []Ancestor) Ancestor {
	first := line[0]
	for _, a := range line {
		if a.Through < first.Through {
			first = a
		}
	}
	return first
}
