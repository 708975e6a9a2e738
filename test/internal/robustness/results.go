package robustness

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Results is a directory with the records of one commit, in a file for each episode and seed. A verdict is not stored, so a
// corrected judge reads earlier records anew.
type Results string

// Path is where the record of an episode is kept. Further files of the episode have another ending.
func (d Results) Path(e Episode, ending string) string {
	return filepath.Join(string(d), fmt.Sprintf("%s+%d%s", e.Name(), e.Seed, ending))
}

// Save keeps a record.
func (d Results) Save(r *Record) error {
	text, err := json.Marshal(r)
	if err := errors.Join(err, os.MkdirAll(string(d), 0o755)); err != nil {
		return err
	}
	return os.WriteFile(d.Path(r.Episode, ".json"), text, 0o644)
}

// Load returns the record of an episode, or nil if the episode has not been played.
func (d Results) Load(e Episode) (*Record, error) {
	r, err := load(d.Path(e, ".json"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return r, err
}

// All returns every record.
func (d Results) All() (all []*Record, err error) {
	paths, err := filepath.Glob(filepath.Join(string(d), "*.json"))
	for _, path := range paths {
		r, failed := load(path)
		all, err = append(all, r), errors.Join(err, failed)
	}
	return all, err
}

func load(path string) (*Record, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	r := &Record{}
	if err := json.Unmarshal(text, r); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return r, nil
}

// Summary is one line with the figures of an episode.
func (r *Record) Summary() string {
	return fmt.Sprintf("%s, seed %d: outage %s, %d writes lost; %.1f runnable threads a core, longest stall %s",
		r.Episode.Name(), r.Episode.Seed, seconds(r.Outage()), len(r.Lost()), r.Load.RunnablePerCore, seconds(r.Load.LongestStall))
}

// Timeline tells the story of an episode: the faults, the status, and each change in what a writer or the reader has seen.
func (r *Record) Timeline() string {
	type line struct {
		at   time.Duration
		text string
	}
	var lines []line
	for _, f := range r.Faults {
		lines = append(lines, line{f.From, "! " + f.Name}, line{f.Until, "! the end of: " + f.Name})
	}
	for _, at := range r.Consents {
		lines = append(lines, line{at, "! " + strings.Join(r.statusAt(at).Command(), " ")})
	}
	for _, s := range r.Statuses {
		lines = append(lines, line{s.At, fmt.Sprintf("status %s: %.300s", s.Phase, s.Message)})
	}
	last := map[string]string{}
	for _, q := range r.Requests {
		who, code := strings.TrimSpace(string(q.Client)+" "+q.Instance), ""
		if q.Outcome == Refused {
			code, _, _ = strings.Cut(q.Error, " ")
		}
		if what := fmt.Sprint(q.Outcome, " ", code); what != last[who] {
			last[who] = what
			lines = append(lines, line{q.Ended, fmt.Sprintf("  %s: %s %.80s", who, q.Outcome, q.Error)})
		}
	}
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Compare(a.at, b.at) })
	var out strings.Builder
	for _, l := range lines {
		fmt.Fprintf(&out, "%9s  %s\n", seconds(l.at), l.text)
	}
	return out.String()
}
