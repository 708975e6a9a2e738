package replication

import (
	"strconv"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/instance/history"
)

// Lineage describes the stream of a primary to a replica of the same cluster that
// introduces itself. With it a replica that needs a full copy knows which of its own
// bytes the primary does not have.
type Lineage struct {
	History History
	End     int64
	// FreshFor is for how much longer the primary would answer reads without new evidence, which is negative if it refuses
	// them. It is NoLimit if the primary has not said.
	FreshFor time.Duration
}

// TellsFreshness is the capability by which a replica asks for Lineage.FreshFor. Replicas of 0.8.0 take no further word.
const TellsFreshness = "lockstep-freshness"

// TellsPosition is the capability by which a standalone replica asks for a Lineage in the reply to its capabilities.
const TellsPosition = "lockstep-position"

// The extremes of Lineage.FreshFor, some 35 years. They are whole milliseconds, as the wire form is.
const (
	NoLimit    = time.Millisecond << 40
	NeverFresh = -NoLimit // nothing is known of the data's age
)

// SpellLineage is the wire form, behind the OK of the introduction.
func SpellLineage(h History, end int64) string {
	return h.ID + " " + h.Second + " " + strconv.FormatInt(h.SecondNext, 10) + " " + strconv.FormatInt(end, 10)
}

// SpellFreshness is what follows SpellLineage for a replica with the capability TellsFreshness.
func SpellFreshness(freshFor time.Duration) string {
	return " " + strconv.FormatInt(freshFor.Milliseconds(), 10)
}

func parseLineage(s string) (l Lineage, ok bool) {
	words, freshFor := strings.Fields(s), NoLimit
	if len(words) == 5 {
		millis, err := strconv.ParseInt(words[4], 10, 64)
		if err != nil {
			return l, false
		}
		words = words[:4]
		freshFor = time.Duration(min(max(millis, NeverFresh.Milliseconds()), NoLimit.Milliseconds())) * time.Millisecond
	}
	if len(words) != 4 || !ValidID(words[0]) || len(words[1]) != len(NoHistory) {
		return l, false
	}
	next, err1 := strconv.ParseInt(words[2], 10, 64)
	end, err2 := strconv.ParseInt(words[3], 10, 64)
	if err1 != nil || err2 != nil || end < 0 {
		return l, false
	}
	return Lineage{History: History{ID: words[0], Second: words[1], SecondNext: next}, End: end, FreshFor: freshFor}, true
}

// SharedThrough is the number of the last byte that this lineage has in common with data that
// ends at offset under id. known is false when the lineage does not reach back to id.
func (l Lineage) SharedThrough(id string, offset int64) (through int64, known bool) {
	switch l.History.stream().Relation(id, offset) {
	case history.Same:
		return min(offset, l.End), true
	case history.Before, history.Parted:
		return min(offset, l.History.SecondNext-1), true
	}
	return 0, false
}
