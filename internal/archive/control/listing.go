package control

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"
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
	Writes   []Write   `json:"writes"` // the first that match, up to FlagLimit
	Total    int64     `json:"total"`
	Last     time.Time `json:"last,omitzero"` // of the last that matches
	Warnings []string  `json:"warnings,omitempty"`
}

// Write is a command in the log, without its values. A restore until its time does not have it.
type Write struct {
	Time    time.Time `json:"time,omitzero"`   // unknown only for a lost write
	Shard   string    `json:"shard,omitempty"` // with FlagSet
	DB      int       `json:"db"`
	Command string    `json:"command"`
	// Keys are the first few that match. One with spaces or unprintable bytes is quoted, as in Go.
	Keys []string `json:"keys,omitempty"`
}

// String is the write's line in a listing.
func (w Write) String() string {
	at := stamp(w.Time)
	if w.Time.IsZero() {
		at = fmt.Sprintf("%-*s", len(at), "unknown time")
	}
	return fmt.Sprintf("%s  %s  %s %s", at, cmp.Or(w.Shard, fmt.Sprint("db ", w.DB)), w.Command, strings.Join(w.Keys, " "))
}

// Print writes the findings for people.
func (f Findings) Print(w io.Writer) {
	for _, write := range f.Writes {
		fmt.Fprintln(w, write)
	}
	fmt.Fprintf(w, "%d writes match in archive %s between %s and %s.\n", f.Total, f.Archive, stamp(f.Searched.From), stamp(f.Searched.To))
	if len(f.Writes) > 0 {
		fmt.Fprintf(w, "The first %d are shown; the last was at %s. For the state before them, use --until %s\n", len(f.Writes), stamp(f.Last), stamp(f.Writes[0].Time))
	}
	for _, warning := range f.Warnings {
		fmt.Fprintf(w, "warning: %s\n", warning)
	}
}
