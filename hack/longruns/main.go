// Command longruns makes the runs that are too long for CI, and records their results in dist/long.
// `make test-long` and `make long-record` run it from the repository's root; docs/internals/testing.md describes both.
//
// Each run is made once for a release: a pass stands through later commits, and the record names its commit.
// So the same command continues after an interruption or a mend.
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
	released, only, cannotRun, mended string
	again, list, check                bool
}

func main() {
	log.SetFlags(0)
	var opts options
	flag.StringVar(&opts.only, "only", "", "choose these targets, separated by commas")
	flag.StringVar(&opts.released, "released", "", "the commit of the last release, after which the record begins")
	flag.StringVar(&opts.mended, "mended", "", "record that HEAD mends the failure of the target of -only, as these tests and seeds show")
	flag.StringVar(&opts.cannotRun, "cannot-run", "", "record this reason for the targets of -only, instead of running them")
	flag.BoolVar(&opts.again, "again", false, "also repeat the runs that have passed")
	flag.BoolVar(&opts.list, "list", false, "print the runs that are due, and make none")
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
	chosen, err := named(runs, opts.only)
	if err != nil {
		return err
	}
	rec, err := readRecord(opts.released, runs)
	if err != nil {
		return err
	}
	switch {
	case opts.check:
		return rec.checkComplete(w, runs)
	case opts.mended != "":
		return recordMend(w, rec, chosen, opts)
	}
	due := slices.DeleteFunc(slices.Clone(chosen), func(r run) bool { return !opts.asksFor(rec.outcome(r.target)) })
	if opts.list {
		list(w, due)
		return nil
	}

	if err := os.MkdirAll(rec.path(""), 0o755); err != nil {
		return err
	}
	for _, r := range due {
		if err := attempt(w, rec, r, opts); err != nil {
			return err
		}
	}
	if count := rec.print(w, chosen); count[failed] > 0 {
		return fmt.Errorf("not all runs have passed; their logs are in %s", rec.path(""))
	}
	return nil
}

// asksFor reports whether a chosen run with this outcome is to be made.
func (opts options) asksFor(o outcome) bool {
	switch o {
	case passed, mended:
		return opts.again
	case notDue:
		return opts.only != ""
	case notRun, failed, cannotRun:
	}
	return true
}

// recordMend closes the failure of one run, without making the whole run again.
func recordMend(w io.Writer, rec record, chosen []run, opts options) error {
	if len(chosen) != 1 {
		return errors.New("MENDED needs ONLY, to name the one run whose failure is mended")
	}
	target := chosen[0].target
	res := rec.results[target]
	switch {
	case strings.Contains(rec.tree, dirty):
		return errors.New("commit the mend first, so that the record can name its commit")
	case rec.outcome(target) != failed:
		return fmt.Errorf("make %s has no failure to mend: the record says %q", target, rec.outcome(target))
	case res.Tree == rec.tree:
		return fmt.Errorf("make %s has failed on this very commit; commit a mend first", target)
	}
	res.Outcome, res.MendedIn, res.Reason = mended, rec.tree, opts.mended
	if err := rec.add(target, res); err != nil {
		return err
	}
	rec.print(w, chosen)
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
	fmt.Fprintf(w, "Due: %d, for about %d minutes.\n", len(runs), minutes)
}
