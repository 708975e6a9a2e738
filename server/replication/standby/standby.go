// Package standby judges the source of a standby cluster by what its INFO replication says:
// whether following it would lose data, and how far behind the standby is.
//
// Watch asks on a goroutine of its own. The reactor owns the Tracker, which has no connection and no clock.
package standby

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/history"
	"github.com/lockstep-db/lockstep/internal/lineage"
)

// DemotedField is in INFO replication, as 1, while a primary has stopped its stream to become a standby.
const DemotedField = "lockstep_demoted"

// AncestorsField is in INFO replication of a cluster's instances, in the text form of package lineage.
const AncestorsField = "lockstep_ancestors"

// Source is one reply of the source.
type Source struct {
	Stream  history.Stream
	Offset  int64
	Replica bool
	Demoted bool
	// Ancestors is nil unless the source is an instance of a cluster. Others are judged by their Uptime.
	Ancestors []lineage.Ancestor
	Uptime    time.Duration
	// Full is the harm that a link would do, because the source has no room for a backlog; nil: none is known.
	Full error
}

// ParseSource reads the fields of INFO replication.
func ParseSource(info map[string]string) (Source, error) {
	s := Source{Replica: info["role"] != "master", Demoted: info[DemotedField] == "1"}
	var err error
	if s.Offset, err = strconv.ParseInt(info["master_repl_offset"], 10, 64); err != nil {
		return s, fmt.Errorf("INFO replication: master_repl_offset: %w", err)
	}
	s.Stream = history.Stream{ID: info["master_replid"], SecondThrough: -1}
	if next, err := strconv.ParseInt(info["second_repl_offset"], 10, 64); err == nil && next > 0 {
		s.Stream.Second, s.Stream.SecondThrough = info["master_replid2"], next-1
	}
	if s.Ancestors, err = lineage.ParseAncestors(info[AncestorsField]); err != nil {
		return s, fmt.Errorf("INFO replication: %s: %w", AncestorsField, err)
	}
	return s, nil
}

// Own is the data of this instance.
type Own struct {
	ID     string // empty while the data is at no position
	Offset int64
	Empty  bool // no keys and no functions
}

// mostSamples is a quarter of an hour of replies. Beyond it the lag is overstated.
const mostSamples = 3600

type sample struct {
	id     string
	offset int64
	asked  time.Duration
}

// Tracker remembers the replies of one source. Times are readings of one monotonic clock, so
// the clocks of two regions need not agree. The zero value knows nothing.
type Tracker struct {
	last    *Source
	askedAt time.Duration // for last
	parent  sample        // the last reply under the replication ID before that of last
	failure error         // of the last question
	ahead   []sample      // positions that have not been reached, oldest first
	reached *sample       // the newest that has
	speed   linkSpeed
}

// Note records the reply to a question that was sent at asked, or its failure.
func (t *Tracker) Note(s Source, failure error, asked time.Duration) {
	if t.failure = failure; failure == nil {
		if t.last != nil && t.last.Stream.ID != s.Stream.ID {
			t.parent = sample{t.last.Stream.ID, t.last.Offset, t.askedAt}
		}
		t.last, t.askedAt = &s, asked
		t.ahead = append(t.ahead[:min(len(t.ahead), mostSamples-1)], sample{s.Stream.ID, s.Offset, asked})
	}
}

// History is that of the last reply, of which there must be one.
//
// Redis describes a restart from an old snapshot just like a failover. It was a failover if the process already ran
// while the earlier history was served; a second is added because its uptime is rounded.
func (t *Tracker) History() lineage.History {
	s := t.last
	h := lineage.FromStream(s.Stream, s.Offset)
	if s.Ancestors != nil {
		h.Ancestors = s.Ancestors
	} else if h.Ancestors != nil {
		h.Ancestors[0].Reloaded = t.parent.id != s.Stream.Second || t.askedAt-s.Uptime+time.Second > t.parent.asked
	}
	return h
}

// Obstacle says why an instance that has to keep its data must not follow yet; empty when it may.
func (t *Tracker) Obstacle(own Own, discard string) (why string, diverged bool) {
	switch s := t.last; {
	case t.failure != nil:
		return "it does not answer: " + t.failure.Error(), false
	case s == nil:
		return "it has not answered yet", false
	case own.Empty && own.Offset == 0:
		return "", false
	case s.Replica || s.Demoted:
		// It may be following this instance, and still need the end of its stream.
		return "that source has not been promoted yet", false
	}
	// Unlike a follower, a former primary does not give up a lost tail: those writes were its own.
	switch v := lineage.Judge(lineage.Copy{History: lineage.History{ID: own.ID, Offset: own.Offset}}, t.History()); {
	case own.Empty, discard != "" && own.ID == discard, v.Relation == lineage.Continues:
		return "", false
	case v.Relation != lineage.Unrelated && own.ID != t.last.Stream.ID:
		return fmt.Sprintf("it lacks the last %d bytes of this cluster's stream", v.Lost), true
	}
	return "its data is not known to contain this cluster's", true
}

// Lag is how long before now the source last had nothing that the instance lacks.
func (t *Tracker) Lag(own Own, now time.Duration) (lag time.Duration, known bool) {
	for i, s := range slices.Backward(t.ahead) {
		if s.id == own.ID && s.offset <= own.Offset {
			t.reached, t.ahead = &s, t.ahead[i+1:]
			break
		}
	}
	if t.reached == nil {
		return 0, false
	}
	return max(0, now-t.reached.asked), true
}

// State is how far the instance is behind at now.
func (t *Tracker) State(own Own, now time.Duration) (st instance.StandbyState) {
	if lag, known := t.Lag(own, now); known {
		st.LagMillis = new(lag.Milliseconds())
	}
	if t.last != nil && t.last.Stream.ID == own.ID {
		st.LagBytes = new(max(0, t.last.Offset-own.Offset))
	}
	if t.last != nil && t.failure == nil {
		t.speed.measure(sample{t.last.Stream.ID, t.last.Offset, t.askedAt}, own)
		st.TooSlow = t.speed.slow
	}
	st.SourceDemoted = t.last != nil && t.failure == nil && t.last.Demoted
	return st
}
