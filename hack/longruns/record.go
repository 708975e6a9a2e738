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
	notDue    outcome = "not due"
	mended    outcome = "mended" // the run has failed, and a later commit passes what has failed
	passed    outcome = "passed"
	failed    outcome = "FAILED"
	cannotRun outcome = "cannot run"
)

type result struct {
	Outcome outcome
	// Tree is what the run has tested.
	Tree     string
	MendedIn string   `json:",omitempty"` // a commit
	Seconds  int      `json:",omitempty"`
	Settings []string `json:",omitempty"` // such as SEEDS=100
	Reason   string   `json:",omitempty"` // why it cannot run, or what shows the mend
	// Skips counts the skipped tests that the log shows. Go shows them only with -v.
	Skips int `json:",omitempty"`
	// EarlierFailures keeps a run that passed at the second attempt from looking reliable.
	EarlierFailures int `json:",omitempty"`
}

// A record has the results since the last release, by target.
type record struct {
	released string         // the commit of the last release
	tree     string         // what is checked out
	ages     map[string]int // see history
	results  map[string]result
	// changed has the runs whose own files or versions differ from those of their last pass, or else from the last release.
	// A run without files of its own is not in the map.
	changed map[string]bool
}

// path keeps the results of uncommitted changes apart, so that those replace no result of a commit.
func (rec record) path(file string) string {
	if strings.Contains(rec.tree, dirty) {
		return filepath.Join("dist/long", rec.tree, file)
	}
	return filepath.Join("dist/long", "after-"+rec.released, file)
}

func readRecord(lastRelease string, runs []run) (record, error) {
	released, errOfRelease := commitOf(lastRelease)
	tree, errOfTree := treeName()
	ages, errOfHistory := history()
	rec := record{released: released, tree: tree, ages: ages, results: map[string]result{}, changed: map[string]bool{}}
	if err := cmp.Or(errOfRelease, errOfTree, errOfHistory); err != nil {
		return rec, err
	}
	text, err := os.ReadFile(rec.path("record.json"))
	if err == nil {
		err = json.Unmarshal(text, &rec.results)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return rec, fmt.Errorf("read %s: %w", rec.path("record.json"), err)
	}
	for _, r := range runs {
		if r.own == "" {
			continue
		}
		rec.changed[r.target], err = r.ownChangedSince(rec.lastTried(r.target))
		if err != nil {
			return rec, err
		}
	}
	return rec, nil
}

// result returns what the record has of the run in the history of this tree. A result of another branch says nothing here.
func (rec record) result(target string) (result, bool) {
	res := rec.results[target]
	if res.Outcome == mended && !rec.descendsFrom(res.MendedIn) {
		res.Outcome, res.MendedIn, res.Reason = failed, "", ""
	}
	return res, rec.descendsFrom(res.Tree)
}

func (rec record) descendsFrom(tree string) bool {
	_, isAncestor := rec.ages[tree]
	return isAncestor || tree == rec.tree
}

// lastTried is the commit with which the run's own files are compared.
func (rec record) lastTried(target string) string {
	res, ok := rec.result(target)
	if !ok || strings.Contains(res.Tree, dirty) {
		return rec.released
	}
	return cmp.Or(res.MendedIn, res.Tree)
}

func (rec record) outcome(target string) outcome {
	res, ok := rec.result(target)
	changed, hasOwn := rec.changed[target]
	switch {
	case !ok && hasOwn && !changed:
		return notDue
	case !ok:
		return notRun
	case changed && res.Outcome != failed && cmp.Or(res.MendedIn, res.Tree) != rec.tree:
		return notRun
	}
	return res.Outcome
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

// print writes a line for each run, and returns how many runs have each outcome.
func (rec record) print(w io.Writer, runs []run) map[outcome]int {
	count := map[outcome]int{}
	fmt.Fprintf(w, "\nThe record in %s\n", rec.path(""))
	for _, r := range runs {
		count[rec.outcome(r.target)]++
		line := fmt.Sprintf("  %-26s %-10s  %s", r.target, rec.outcome(r.target), strings.Join(rec.remarks(r.target), "; "))
		fmt.Fprintln(w, strings.TrimRight(line, " "))
	}
	fmt.Fprintf(w, "%d passed, %d mended, %d failed, %d cannot run here, %d not due, %d not run.\n",
		count[passed], count[mended], count[failed], count[cannotRun], count[notDue], count[notRun])
	return count
}

func (rec record) remarks(target string) []string {
	res, _ := rec.result(target)
	tested := "on " + res.Tree
	if age := rec.ages[res.Tree]; age > 0 {
		tested += fmt.Sprintf(" (%d behind HEAD)", age)
	}
	var remarks []string
	switch rec.outcome(target) {
	case notDue:
		return []string{"its files and versions are those of " + rec.released}
	case notRun:
		if rec.changed[target] {
			return []string{"its files or versions have changed since " + rec.lastTried(target)}
		}
		return nil
	case cannotRun:
		remarks = []string{res.Reason}
	case mended:
		remarks = []string{"failed " + tested, "mended in " + res.MendedIn + ": " + res.Reason}
	case passed, failed:
		remarks = []string{tested, (time.Duration(res.Seconds) * time.Second).String()}
	}
	if len(res.Settings) > 0 {
		remarks = append(remarks, "not the default run: "+strings.Join(res.Settings, " "))
	}
	if res.Skips > 0 {
		remarks = append(remarks, fmt.Sprintf("skipped tests: %d", res.Skips))
	}
	if res.EarlierFailures > 0 {
		remarks = append(remarks, fmt.Sprintf("earlier failures: %d", res.EarlierFailures))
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
