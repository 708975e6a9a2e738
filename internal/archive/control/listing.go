package control

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/human"
)

// TimeFormat is how times are printed, in UTC. FlagUntil takes it.
const TimeFormat = "2006-01-02T15:04:05.000Z"

func stamp(t time.Time) string { return t.UTC().Format(TimeFormat) }

// Listing is what one archive can restore.
type Listing struct {
	Archive   string    `json:"archive"`
	Namespace string    `json:"namespace,omitempty"`
	Parent    string    `json:"parent,omitempty"` // the archive whose data this one began with
	Set       Set       `json:"set,omitzero"`
	Shard     string    `json:"shard,omitempty"` // with FlagSet
	Ranges    []Range   `json:"ranges"`
	Histories []History `json:"histories,omitempty"` // oldest first
	Bases     []Base    `json:"bases"`
	Flushes   []Flush   `json:"flushes,omitempty"` // the newest of each command, oldest first
	// MoreFlushes says that there may be others, which search finds.
	MoreFlushes bool     `json:"moreFlushes,omitempty"`
	Damage      []string `json:"damage,omitempty"` // that the listing came across
}

// History is a line of writes that FlagHistory can choose.
type History struct {
	ID    string       `json:"id"` // its last replication ID
	State HistoryState `json:"state"`
	Range
}

// HistoryState is how a history relates to the newest one.
type HistoryState string

// The states of a History.
const (
	Newest    HistoryState = NewestHistory
	Abandoned HistoryState = "abandoned" // a failover or a restart went on without its last writes
	Unrelated HistoryState = "unrelated"
)

// Flush is a FLUSHALL or FLUSHDB. A restore until its time has exactly the writes before it.
type Flush struct {
	Command string    `json:"command"`
	Time    time.Time `json:"time"`
}

// Print writes the listing for people.
func (l Listing) Print(w io.Writer) {
	fmt.Fprintf(w, "archive %s\n", l.Archive)
	if l.Namespace != "" {
		fmt.Fprintf(w, "  source  namespace %s\n", l.Namespace)
	}
	if l.Set.Name != "" {
		fmt.Fprintf(w, "  set     %s  %s\n", l.Set.Name, l.Set.ID)
	}
	if l.Shard != "" {
		fmt.Fprintf(w, "  shard   %s\n", l.Shard)
	}
	if l.Parent != "" {
		fmt.Fprintf(w, "  parent  %s\n", l.Parent)
	}
	for _, r := range l.Ranges {
		fmt.Fprintf(w, "  range   %s to %s\n", stamp(r.From), stamp(r.To))
	}
	if len(l.Histories) > 1 {
		for _, h := range l.Histories {
			fmt.Fprintf(w, "  history %s to %s  %.12s  %s\n", stamp(h.From), stamp(h.To), h.ID, h.State)
		}
	}
	for _, b := range l.Bases {
		fmt.Fprintf(w, "  base    %s  %d keys, %d bytes  %s\n", stamp(b.Time), b.Keys, b.Bytes, b.Name)
	}
	for _, f := range l.Flushes {
		fmt.Fprintf(w, "  flush   %s  %s\n", stamp(f.Time), f.Command)
	}
	if l.MoreFlushes {
		fmt.Fprintln(w, "  There are more flushes: search with --command FLUSHALL --command FLUSHDB.")
	}
	for _, damage := range l.Damage {
		fmt.Fprintf(w, "  damage  %s\n", damage)
	}
}

// Findings are the result of a search.
type Findings struct {
	Archive  string    `json:"archive"`
	Searched Range     `json:"searched"`
	Writes   []Write   `json:"writes"`           // the first that match, up to FlagLimit
	Latest   bool      `json:"latest,omitempty"` // Writes are the last that match instead
	Total    int64     `json:"total"`
	First    time.Time `json:"first,omitzero"`   // of the first that matches
	Last     time.Time `json:"last,omitzero"`    // of the last that matches
	AtLast   int64     `json:"atLast,omitempty"` // how many of the matching writes have that time
	Warnings []string  `json:"warnings,omitempty"`
}

// Write is a command in the log. A restore until its time does not have it.
type Write struct {
	Time    time.Time `json:"time,omitzero"`   // unknown only for a lost write
	Shard   string    `json:"shard,omitempty"` // with FlagSet
	DB      int       `json:"db"`
	Command string    `json:"command"`
	// Keys are the first few that match. One with spaces or unprintable bytes is quoted, as in Go.
	Keys []string `json:"keys,omitempty"`
	// Arguments follow the command's name, with FlagValues. They are quoted like Keys, and cut if they are long or many.
	Arguments []string `json:"arguments,omitempty"`
}

// String is the write's line in a listing.
func (w Write) String() string {
	at := stamp(w.Time)
	if w.Time.IsZero() {
		at = fmt.Sprintf("%-*s", len(at), "unknown time")
	}
	words := w.Keys
	if len(w.Arguments) > 0 {
		words = w.Arguments
	}
	return fmt.Sprintf("%s  %s  %s %s", at, cmp.Or(w.Shard, fmt.Sprint("db ", w.DB)), w.Command, strings.Join(words, " "))
}

// Print writes the findings for people.
func (f Findings) Print(w io.Writer) {
	for _, write := range f.Writes {
		fmt.Fprintln(w, write)
	}
	fmt.Fprintf(w, "%s in archive %s between %s and %s.\n",
		human.Count(f.Total, "write matches", "writes match"), f.Archive, stamp(f.Searched.From), stamp(f.Searched.To))
	if len(f.Writes) > 0 {
		f.printOptions(w)
		f.printAdvice(w)
	}
	for _, warning := range f.Warnings {
		fmt.Fprintf(w, "warning: %s\n", warning)
	}
}

// printOptions names the flags that would show more.
func (f Findings) printOptions(w io.Writer) {
	if shown := int64(len(f.Writes)); shown < f.Total {
		which, other := "first", fmt.Sprintf(", and --%s the last ones", FlagLatest)
		if f.Latest {
			which, other = "last", ""
		}
		are := fmt.Sprint(shown, " are")
		if shown == 1 {
			are = "one is"
		}
		fmt.Fprintf(w, "Only the %s %s shown; --%s shows more%s.\n", which, are, FlagLimit, other)
	}
	if !slices.ContainsFunc(f.Writes, func(write Write) bool { return len(write.Arguments) > 0 }) {
		fmt.Fprintf(w, "To see what was written, add --%s.\n", FlagValues)
	}
}

// printAdvice offers two times. An overwritten key needs the one before the last write, and a mass deletion the one before the first.
func (f Findings) printAdvice(w io.Writer) {
	switch {
	case f.Total == 1:
		fmt.Fprintf(w, "For the state before it, use --until %s\n", stamp(f.First))
		return
	case f.AtLast == f.Total:
		fmt.Fprintln(w, "They have the same time, so no restore can part them.")
	case f.AtLast == 1:
		fmt.Fprintf(w, "For the state before the last write, use --until %s\n", stamp(f.Last))
	default:
		fmt.Fprintf(w, "For the state before the last %d writes, which have the same time, use --until %s\n", f.AtLast, stamp(f.Last))
	}
	fmt.Fprintf(w, "For the state before all of them, use --until %s\n", stamp(f.First))
}

// Count adds n writes that have the same time. They may come in any order.
func (f *Findings) Count(at time.Time, n int64) {
	if f.Total == 0 || at.Before(f.First) {
		f.First = at
	}
	if at.After(f.Last) {
		f.Last, f.AtLast = at, 0
	}
	if at.Equal(f.Last) {
		f.AtLast += n
	}
	f.Total += n
}

// Cut keeps only so many writes: the first ones, or the last ones if Latest is set.
func (f *Findings) Cut(limit int) {
	switch surplus := len(f.Writes) - limit; {
	case surplus <= 0:
	case f.Latest:
		f.Writes = f.Writes[surplus:]
	default:
		f.Writes = f.Writes[:limit]
	}
}
