package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

type outcome string

const (
	notRun    outcome = "not run"
	passed    outcome = "passed"
	failed    outcome = "FAILED"
	cannotRun outcome = "cannot run"
)

type result struct {
	Outcome outcome
	// Tree is what the run has tested. It is an earlier commit if no change since then calls for the run.
	Tree     string
	Seconds  int      `json:",omitempty"`
	Settings []string `json:",omitempty"` // such as SEEDS=100
	Reason   string   `json:",omitempty"` // why it cannot run
	// Skips counts the skipped tests that the log shows. Go shows them only with -v.
	Skips int `json:",omitempty"`
	// EarlierFailures keeps a run that passed at the second attempt from looking reliable.
	EarlierFailures int `json:",omitempty"`
}

// A record has the results for one tree, by target.
type record struct {
	tree    string
	results map[string]result
}

func (rec record) path(file string) string { return filepath.Join("dist/long", rec.tree, file) }

func readRecord(tree string) (record, error) {
	rec := record{tree: tree, results: map[string]result{}}
	text, err := os.ReadFile(rec.path("record.json"))
	if err == nil {
		err = json.Unmarshal(text, &rec.results)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return rec, fmt.Errorf("read %s: %w", rec.path("record.json"), err)
	}
	return rec, nil
}

// add stores a result. The file is replaced by a rename, so that an interruption loses no earlier result.
func (rec record) add(target string, res result) error {
	rec.results[target] = res
	text, err := json.MarshalIndent(rec.results, "", "  ")
	if err != nil {
		return err
	}
	if err := os.WriteFile(rec.path("record.new"), text, 0o644); err != nil {
		return err
	}
	return os.Rename(rec.path("record.new"), rec.path("record.json"))
}

func (rec record) outcome(target string) outcome { return cmp.Or(rec.results[target].Outcome, notRun) }

// print writes a line for each run, and returns how many runs have each outcome.
func (rec record) print(w io.Writer, runs []run) map[outcome]int {
	count := map[outcome]int{}
	fmt.Fprintf(w, "\nThe record in %s\n", rec.path(""))
	for _, r := range runs {
		count[rec.outcome(r.target)]++
		line := fmt.Sprintf("  %-26s %-10s  %s", r.target, rec.outcome(r.target), strings.Join(rec.remarks(r.target), "; "))
		fmt.Fprintln(w, strings.TrimRight(line, " "))
	}
	fmt.Fprintf(w, "%d passed, %d failed, %d cannot run here, %d not run.\n", count[passed], count[failed], count[cannotRun], count[notRun])
	return count
}

func (rec record) remarks(target string) []string {
	res, ok := rec.results[target]
	if !ok {
		return nil
	}
	remarks := []string{cmp.Or(res.Reason, (time.Duration(res.Seconds) * time.Second).String())}
	if len(res.Settings) > 0 {
		remarks = append(remarks, "not the default run: "+strings.Join(res.Settings, " "))
	}
	if res.Skips > 0 {
		remarks = append(remarks, fmt.Sprintf("skipped tests: %d", res.Skips))
	}
	if res.EarlierFailures > 0 {
		remarks = append(remarks, fmt.Sprintf("earlier failures: %d", res.EarlierFailures))
	}
	if res.Tree != rec.tree {
		remarks = append(remarks, "carried over from "+res.Tree)
	}
	return remarks
}

// checkComplete prints the record, and fails unless it is enough for a release.
func (rec record) checkComplete(w io.Writer, runs []run) error {
	count := rec.print(w, runs)
	switch {
	case count[failed]+count[notRun] > 0:
		return errors.New("the record is not complete; `make test-long` makes the runs that have not passed")
	case strings.Contains(rec.tree, dirty):
		return errors.New("this is the record of uncommitted changes; a release needs that of a commit")
	}
	fmt.Fprintln(w, "The record is complete.")
	return nil
}
