// Command stages runs make targets one after the other, also after one has failed. It ends with the time of
// each, and with the tests that failed or were skipped.
//
//	stages [-continue] [-no-skips] TARGET...
//
// A target leaves the events of `go test -json` in dist/stages/TARGET.json.
package main

import (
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
	"time"
)

const (
	directory = "dist/stages"
	journal   = directory + "/journal"
)

type stage struct {
	Target string
	Took   time.Duration
	Failed bool
}

func (s stage) events() string { return filepath.Join(directory, s.Target+".json") }

func main() {
	log.SetFlags(0)
	resume := flag.Bool("continue", false, "keep the other stages of the last run in the report")
	noSkips := flag.Bool("no-skips", false, "fail if a test was skipped for want of something")
	flag.Parse()
	stages, err := run(flag.Args(), *resume)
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

func run(targets []string, resume bool) (stages []stage, err error) {
	if resume {
		text, err := os.ReadFile(journal)
		if err == nil {
			err = json.Unmarshal(text, &stages)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("read %s: %w", journal, err)
		}
	}
	for _, target := range targets {
		s, began := stage{Target: target}, time.Now()
		if err := errors.Join(os.MkdirAll(directory, 0o755), os.WriteFile(s.events(), nil, 0o644)); err != nil {
			return nil, err
		}
		fmt.Printf("\n=== make %s\n", target)
		cmd := exec.Command("make", target)
		cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
		s.Failed = cmd.Run() != nil
		s.Took = time.Since(began).Round(time.Second)
		stages = append(slices.DeleteFunc(stages, func(old stage) bool { return old.Target == target }), s)
		text, err := json.Marshal(stages)
		if err := errors.Join(err, os.WriteFile(journal, text, 0o644)); err != nil {
			return nil, err
		}
	}
	return stages, nil
}
