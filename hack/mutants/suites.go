package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"

	"github.com/lockstep-db/lockstep/test/rig"
)

// suites builds each package's test program when it is first needed.
type suites struct {
	scratch, overlay string
	built            map[string]*suite // by directory
}

type suite struct {
	dir, program string
	args         []string
	reached      string        // the directory for reachedVariable
	patience     time.Duration // after which a run counts as hung
}

var failedTest = regexp.MustCompile(`--- FAIL: (\S+)`)

// try returns what has caught a mutant; empty when nothing has.
func (all *suites) try(ctx context.Context, dir string, args []string, m mutant) (string, error) {
	if all.built[dir] == nil {
		s, err := all.build(ctx, dir, args)
		if err != nil {
			return "", err
		}
		all.built[dir] = s
	}
	s := all.built[dir]
	if _, err := os.Stat(filepath.Join(s.reached, m.id)); err != nil {
		return "", nil // no test runs that code
	}
	limited, cancel := context.WithTimeout(ctx, s.patience)
	defer cancel()
	out, err := s.run(limited, mutantVariable+"="+m.id)
	switch failed := failedTest.FindSubmatch(out); {
	case err == nil || ctx.Err() != nil:
		return "", ctx.Err()
	case failed != nil:
		return string(failed[1]), nil
	case limited.Err() != nil:
		return "a timeout", nil
	}
	return "a crash", nil
}

// build also runs the tests without a mutant. If they failed then, every mutant would count as caught.
func (all *suites) build(ctx context.Context, dir string, args []string) (*suite, error) {
	home, err := os.MkdirTemp(all.scratch, "suite")
	if err != nil {
		return nil, err
	}
	s := &suite{dir: dir, program: filepath.Join(home, "test"), args: args, reached: home}
	compile := exec.CommandContext(ctx, "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay", all.overlay,
		"-o", s.program, "./"+dir)
	if out, err := compile.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("build the tests of %s: %w\n%s", dir, err, out)
	}
	start := time.Now()
	if out, err := s.run(ctx, reachedVariable+"="+s.reached); err != nil {
		return nil, fmt.Errorf("the tests of %s fail without a mutant: %w\n%s", dir, err, out)
	}
	s.patience = 30*time.Second + 4*time.Since(start)
	return s, nil
}

// mostMemory ends a mutant that allocates in an endless loop, before it harms the machine.
const mostMemory = 2 << 30

func (s *suite) run(ctx context.Context, variable string) ([]byte, error) {
	var out bytes.Buffer
	command := exec.CommandContext(ctx, s.program, append([]string{"-test.failfast"}, s.args...)...)
	command.Dir, command.Env, command.WaitDelay = s.dir, append(os.Environ(), variable), time.Second
	command.Stdout, command.Stderr = &out, &out
	if err := command.Start(); err != nil {
		return nil, err
	}
	ended := make(chan error)
	go func() { ended <- command.Wait() }()
	for look := time.Tick(200 * time.Millisecond); ; {
		select {
		case err := <-ended:
			return out.Bytes(), err
		case <-look:
			if used, err := rig.ResidentBytes(command.Process.Pid); err == nil && used > mostMemory {
				_ = command.Process.Kill() // it may have ended meanwhile
			}
		}
	}
}
