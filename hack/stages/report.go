package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	module = "github.com/lockstep-db/lockstep/"
	// notApplicable begins the reason of a skip that nothing could be installed against, such as a missing CPU feature.
	notApplicable = "not applicable"
	// examples is how many tests are named for each reason.
	examples = 3
	// quotedLines is how much of a failed test's log is repeated. The beginning has the cause, and the end what the cleanup has seen.
	quotedLines = 12
)

var (
	logLine     = regexp.MustCompile(`^\s+\w+\.go:\d+: (.*)`)
	namedTarget = regexp.MustCompile("(?:run|:) `?make ([a-z0-9-]+)")
)

// failure is a test that has failed. In the output of its stage, its log lies among those of the tests that ran beside it.
type failure struct {
	test string
	log  []string
}

type report struct {
	stages  []stage
	failed  map[string][]failure // by target
	ran     map[string]bool      // by test
	skipped map[string]string    // reasons by test
}

func newReport(stages []stage) (*report, error) {
	r := &report{stages: stages, failed: map[string][]failure{}, ran: map[string]bool{}, skipped: map[string]string{}}
	for _, s := range stages {
		events, err := os.ReadFile(s.events())
		if err != nil {
			return nil, err
		}
		r.read(s.Target, events)
	}
	return r, nil
}

func (r *report) read(target string, events []byte) {
	lastLogged, logs := map[string]string{}, map[string][]string{}
	for line := range bytes.Lines(events) {
		var e struct{ Action, Package, Test, Output string }
		if json.Unmarshal(line, &e) != nil || e.Test == "" { // the go command's own messages, or a package's
			continue
		}
		test := strings.TrimPrefix(e.Package, module) + " " + e.Test
		switch e.Action {
		case "output":
			if m := logLine.FindStringSubmatch(e.Output); m != nil {
				lastLogged[test] = m[1]
			}
			if strings.HasPrefix(e.Output, "  ") && len(logs[test]) < quotedLines {
				logs[test] = append(logs[test], strings.TrimSpace(e.Output))
			}
		case "skip":
			r.skipped[test] = cmp.Or(lastLogged[test], "no reason was given")
		case "fail":
			r.failed[target], r.ran[test] = append(r.failed[target], failure{test, logs[test]}), true
		case "pass":
			r.ran[test] = true
		}
	}
}

// excused holds for a test that does not apply, or that belongs to a target which was not asked for.
func (r *report) excused(reason string) bool {
	if m := namedTarget.FindStringSubmatch(reason); m != nil {
		return !slices.ContainsFunc(r.stages, func(s stage) bool { return s.Target == m[1] })
	}
	return strings.HasPrefix(reason, notApplicable)
}

// skips returns the tests that ran in no stage, by reason.
func (r *report) skips() map[string][]string {
	tests := map[string][]string{}
	for _, test := range slices.Sorted(maps.Keys(r.skipped)) {
		if reason := r.skipped[test]; !r.ran[test] {
			tests[reason] = append(tests[reason], test)
		}
	}
	return tests
}

func (r *report) summary(noSkips bool) (text string, passed bool) {
	var b strings.Builder
	skips, refused := r.skips(), 0
	if len(skips) > 0 {
		fmt.Fprint(&b, "\nSkipped\n")
	}
	for _, reason := range slices.Sorted(maps.Keys(skips)) {
		tests := skips[reason]
		if noSkips && !r.excused(reason) {
			reason, refused = "NOT ALLOWED: "+reason, refused+len(tests)
		} else if len(tests) > examples {
			tests = append(tests[:examples], fmt.Sprintf("and %d more", len(tests)-examples))
		}
		fmt.Fprintf(&b, "  %s\n      %s\n", reason, strings.Join(tests, "\n      "))
	}

	fmt.Fprint(&b, "\nStages\n")
	var total time.Duration
	passed = refused == 0
	for _, s := range r.stages {
		outcome := "ok"
		if s.Failed {
			outcome, passed = "FAILED", false
		}
		if s.Meanwhile {
			outcome += ", begun beside the stages above"
		}
		fmt.Fprintf(&b, "  make %-20s %8v  %s\n", s.Target, s.Took, outcome)
		for _, failed := range r.failed[s.Target] {
			fmt.Fprintf(&b, "      %s\n", failed.test)
			for _, line := range failed.log {
				fmt.Fprintf(&b, "          %.300s\n", line)
			}
		}
		total += s.Took
	}
	fmt.Fprintf(&b, "%d tests and subtests ran in %v. Their events are in %s.\n", len(r.ran), total, directory)
	if refused > 0 {
		fmt.Fprintf(&b, "FAILED: %d were skipped that have to run.\n", refused)
	}
	return b.String(), passed
}
