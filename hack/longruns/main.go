// Command longruns makes the runs that are too long for CI, and records their results by commit in dist/long.
// `make test-long` and `make long-record` run it from the repository's root; docs/internals/testing.md describes both.
//
// A run that has passed on this commit is not repeated, so the same command continues after an interruption.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"slices"
	"strings"
)

type options struct {
	only, since, cannotRun string
	again, list, check     bool
}

func main() {
	log.SetFlags(0)
	var opts options
	flag.StringVar(&opts.only, "only", "", "choose these targets, separated by commas")
	flag.StringVar(&opts.since, "since", "", "choose the runs that the changes since this commit call for")
	flag.StringVar(&opts.cannotRun, "cannot-run", "", "record this reason for the targets of -only, instead of running them")
	flag.BoolVar(&opts.again, "again", false, "also repeat the runs that have passed")
	flag.BoolVar(&opts.list, "list", false, "print the chosen runs, and make none")
	flag.BoolVar(&opts.check, "check", false, "print the record, and fail unless it is complete")
	flag.Parse()
	if err := testLong(os.Stdout, table, opts); err != nil {
		log.Fatal(err)
	}
}

func testLong(w io.Writer, runs []run, opts options) error {
	if opts.cannotRun != "" && opts.only == "" {
		return errors.New("CANNOT_RUN needs ONLY, to name the targets that the reason is for")
	}
	tree, err := treeName()
	if err != nil {
		return err
	}
	rec, err := readRecord(tree)
	if err != nil {
		return err
	}
	if opts.check {
		return rec.checkComplete(w, runs)
	}
	chosen, err := named(runs, opts.only)
	if err != nil {
		return err
	}
	var unaffected []run
	if opts.since != "" {
		unaffected, err = unaffectedSince(runs, opts.since)
		if err != nil {
			return err
		}
		chosen = slices.DeleteFunc(chosen, func(r run) bool { return hasTarget(unaffected, r.target) })
	}
	if opts.list {
		list(w, chosen)
		return nil
	}

	if err := os.MkdirAll(rec.path(""), 0o755); err != nil {
		return err
	}
	if opts.since != "" {
		if err := carryOver(rec, unaffected, opts.since); err != nil {
			return err
		}
	}
	for _, r := range chosen {
		if err := attempt(w, rec, r, opts); err != nil {
			return err
		}
	}
	if count := rec.print(w, chosen); count[failed] > 0 {
		return fmt.Errorf("not all runs have passed; their logs are in %s", rec.path(""))
	}
	return nil
}

func hasTarget(runs []run, target string) bool {
	return slices.ContainsFunc(runs, func(r run) bool { return r.target == target })
}

// named returns the runs of a list of targets, or all runs if the list is empty.
func named(runs []run, only string) ([]run, error) {
	targets := strings.Fields(strings.ReplaceAll(only, ",", " "))
	for _, target := range targets {
		if !hasTarget(runs, target) {
			return nil, fmt.Errorf("ONLY names %q, which is not a long run; `make test-long LIST=1` lists them", target)
		}
	}
	return slices.DeleteFunc(slices.Clone(runs), func(r run) bool { return len(targets) > 0 && !slices.Contains(targets, r.target) }), nil
}

func unaffectedSince(runs []run, revision string) ([]run, error) {
	commit, err := commitOf(revision)
	if err != nil {
		return nil, err
	}
	files, err := changedSince(commit)
	return slices.DeleteFunc(slices.Clone(runs), func(r run) bool { return slices.ContainsFunc(files, r.isCalledForBy) }), err
}

// carryOver fills the record's gaps with an earlier commit's results, so that a fix does not cost all runs again.
// Failures are carried over too: no change has addressed them.
func carryOver(rec record, unaffected []run, revision string) error {
	commit, err := commitOf(revision)
	if err != nil {
		return err
	}
	earlier, err := readRecord(commit)
	if err != nil {
		return err
	}
	for _, r := range unaffected {
		if res, ok := earlier.results[r.target]; ok && rec.outcome(r.target) == notRun {
			if err := rec.add(r.target, res); err != nil {
				return err
			}
		}
	}
	return nil
}

func list(w io.Writer, runs []run) {
	minutes := 0
	for _, r := range runs {
		var names []string
		for _, n := range r.needs {
			names = append(names, n.name)
		}
		line := fmt.Sprintf("  %-26s %4d min  %s", r.target, r.minutes, strings.Join(names, ", "))
		fmt.Fprintln(w, strings.TrimRight(line, " "))
		minutes += r.minutes
	}
	fmt.Fprintf(w, "Chosen: %d, for about %d minutes.\n", len(runs), minutes)
}
