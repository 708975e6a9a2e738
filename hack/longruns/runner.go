package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"
)

// withheld are the variables that do not reach a run. Several runs have an ONLY of their own, RELEASE would test another
// commit than the record's, and make's own variables would bring both back.
var withheld = []string{"ONLY", "RELEASE", "UPGRADE_FROM", "MAKEFLAGS", "MAKEOVERRIDES", "MFLAGS", "MAKELEVEL"}

// attempt makes the run, unless it cannot be made, and records the result.
func attempt(w io.Writer, rec record, r run, opts options) error {
	previous := rec.results[r.target]
	res := result{Outcome: cannotRun, Tree: rec.tree, Reason: opts.cannotRun, EarlierFailures: previous.EarlierFailures}
	hasFailed := previous.Outcome == failed || previous.Outcome == mended
	if hasFailed {
		res.EarlierFailures++
	}
	if res.Reason == "" {
		res.Reason = r.obstacle()
		if res.Reason != "" && previous.Outcome == failed {
			return nil // repeating a failed run without root must not excuse it
		}
	}
	if res.Reason != "" {
		return rec.add(r.target, res)
	}

	logFile := rec.path(r.target + ".log")
	if hasFailed {
		err := os.Rename(logFile, rec.path(fmt.Sprintf("%s.failure-%d.log", r.target, res.EarlierFailures)))
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	fmt.Fprintf(w, "=== make %s (about %d min) >%s\n", r.target, r.minutes, logFile)
	began := time.Now()
	var err error
	res.Outcome, err = execute(r, logFile)
	if err != nil {
		return err
	}
	res.Seconds, res.Settings = int(time.Since(began).Seconds()), r.settingsInEffect()
	output, err := os.ReadFile(logFile)
	if err != nil {
		return err
	}
	res.Skips = bytes.Count(output, []byte("--- SKIP: "))
	tree, err := treeName()
	if err != nil {
		return err
	}
	if tree != rec.tree {
		return fmt.Errorf("the source changed from %s to %s during make %s, so its result is not recorded", rec.tree, tree, r.target)
	}
	fmt.Fprintf(w, "    %s\n", res.Outcome)
	return rec.add(r.target, res)
}

// execute writes to a file and not to a pipe, which a process that outlives make would hold open.
func execute(r run, logFile string) (outcome, error) {
	output, err := os.Create(logFile)
	if err != nil {
		return notRun, err
	}
	defer output.Close()
	// A signal to the process group also reaches make. Wait until the run has removed what it started.
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(interrupted)

	err = runMake(r.target, output)
	var exit *exec.ExitError
	switch {
	case err == nil && len(interrupted) == 0:
		return passed, nil
	case len(interrupted) > 0, errors.As(err, &exit) && !exit.Exited():
		return notRun, fmt.Errorf("make %s was interrupted; the same command continues with it", r.target)
	case exit == nil:
		return notRun, fmt.Errorf("start make %s: %w", r.target, err)
	}
	return failed, nil
}

func runMake(target string, output *os.File) error {
	cmd := exec.Command("make", target)
	cmd.Stdout, cmd.Stderr = output, output
	cmd.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(withheld, name)
	})
	return cmd.Run()
}

// settingsInEffect reads the environment, where make also puts the variables of its command line.
func (r run) settingsInEffect() []string {
	var set []string
	for _, name := range strings.Fields(r.settings) {
		if value, ok := os.LookupEnv(name); ok {
			set = append(set, name+"="+value)
		}
	}
	return set
}
