// Command stages runs make targets one after the other, also after one has failed. It ends with the time of
// each, and with the tests that failed or were skipped.
//
//	stages [-continue] [-no-skips] [-meanwhile 'TARGET...'] TARGET...
//
// Those of the targets that -meanwhile names begin immediately, and get the processors that the others leave idle.
// A target leaves the events of `go test -json` in dist/stages/TARGET.json.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const (
	directory = "dist/stages"
	journal   = directory + "/journal"
)

type stage struct {
	Target    string
	Meanwhile bool          // it runs beside the other stages
	Took      time.Duration // for a stage that runs meanwhile, only what was left when its turn came
	Failed    bool
}

func (s stage) events() string { return filepath.Join(directory, s.Target+".json") }

func main() {
	log.SetFlags(0)
	resume := flag.Bool("continue", false, "keep the other stages of the last run in the report")
	noSkips := flag.Bool("no-skips", false, "fail if a test was skipped for want of something")
	meanwhile := flag.String("meanwhile", "", "the `targets` that depend on no clock, and so can run beside the others")
	flag.Parse()
	stages, err := run(flag.Args(), strings.Fields(*meanwhile), *resume)
	if err != nil {
		log.Fatal(err)
	}
	r, err := newReport(stages)
	if err != nil {
		log.Fatal(err)
	}
	text, passed := r.summary(*noSkips)
	if fmt.Print(text); !passed {
		os.Exit(1)
	}
}

func run(targets, meanwhile []string, resume bool) (stages []stage, err error) {
	if resume {
		text, err := os.ReadFile(journal)
		if err == nil {
			err = json.Unmarshal(text, &stages)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("read %s: %w", journal, err)
		}
	}
	planned := make([]stage, len(targets))
	for i, target := range targets {
		planned[i] = stage{Target: target, Meanwhile: slices.Contains(meanwhile, target)}
		if err := errors.Join(os.MkdirAll(directory, 0o755), os.WriteFile(planned[i].events(), nil, 0o644)); err != nil {
			return nil, err
		}
	}
	finish := make([]func() error, len(planned))
	for i, s := range planned {
		finish[i] = s.prepare()
	}
	for i, s := range planned {
		fmt.Printf("\n=== make %s\n", s.Target)
		began := time.Now()
		s.Failed = finish[i]() != nil
		s.Took = time.Since(began).Round(time.Second)
		stages = append(slices.DeleteFunc(stages, func(old stage) bool { return old.Target == s.Target }), s)
		text, err := json.Marshal(stages)
		if err := errors.Join(err, os.WriteFile(journal, text, 0o644)); err != nil {
			return nil, err
		}
	}
	return stages, nil
}

// prepare returns the function to call in the stage's turn. A stage that runs meanwhile starts now, and keeps its output until then.
func (s stage) prepare() (finish func() error) {
	if !s.Meanwhile {
		cmd := exec.Command("make", s.Target)
		cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
		return cmd.Run
	}
	var output bytes.Buffer
	cmd := atLowestPriority("make", s.Target)
	cmd.Stdout, cmd.Stderr = &output, &output
	done := make(chan error, 1)
	go func() { done <- cmd.Run() }()
	return func() error {
		err := <-done
		fmt.Print(&output)
		return err
	}
}

// atLowestPriority prefers the scheduler's idle class, because a server lowers its own priority to near that of nice.
func atLowestPriority(command ...string) *exec.Cmd {
	if exec.Command("chrt", "--idle", "0", "true").Run() == nil {
		return exec.Command("chrt", append([]string{"--idle", "0"}, command...)...)
	}
	return exec.Command("nice", append([]string{"-n", "19"}, command...)...)
}
