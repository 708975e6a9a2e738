package rig

import (
	"bytes"
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest/child"
)

// Process is a running program. It does not outlive this one.
type Process struct {
	Cmd    *exec.Cmd
	Output Output // what it writes, unless Cmd.Stdout was set

	ended chan struct{}
	err   error // valid after ended
}

// Launch starts a process, and waits until its output contains ready, which may be empty.
func Launch(cmd *exec.Cmd, ready string) (*Process, error) {
	p := &Process{Cmd: cmd, ended: make(chan struct{})}
	if cmd.Stdout == nil {
		cmd.Stdout, cmd.Stderr = &p.Output, &p.Output
	}
	if err := child.Start(cmd); err != nil {
		return nil, fmt.Errorf("start %s: %w", cmd.Path, err)
	}
	go func() {
		p.err = cmd.Wait()
		close(p.ended)
	}()
	for deadline := time.After(Deadline); !strings.Contains(p.Output.String(), ready); {
		select {
		case <-p.ended:
			return nil, fmt.Errorf("%s ended while starting: %v\n%s", cmd.Path, cmd.ProcessState, &p.Output)
		case <-deadline:
			p.Kill()
			return nil, fmt.Errorf("%s is not ready after %v\n%s", cmd.Path, Deadline, &p.Output)
		case <-time.After(pollInterval):
		}
	}
	return p, nil
}

// Start is Launch for a process that is killed when the test ends. A failed test shows its output.
func Start(t testing.TB, cmd *exec.Cmd, ready string) *Process {
	t.Helper()
	p, err := Launch(cmd, ready)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if p.Kill(); t.Failed() {
			t.Logf("output of %v:\n%s", cmd, &p.Output)
		}
	})
	return p
}

// Ended is closed when the process has exited.
func (p *Process) Ended() <-chan struct{} { return p.ended }

// Wait returns how the process has exited.
func (p *Process) Wait() error {
	<-p.ended
	return p.err
}

// Kill sends SIGKILL and waits.
func (p *Process) Kill() {
	_ = p.Cmd.Process.Kill() // fails only when it has exited
	<-p.ended
}

// Terminate sends SIGTERM, and SIGKILL after the grace period. It reports whether the first was enough.
func (p *Process) Terminate(grace time.Duration) bool {
	_ = p.Cmd.Process.Signal(syscall.SIGTERM) // fails only when it has exited
	_ = p.Cmd.Process.Signal(syscall.SIGCONT) // a stopped process would never notice
	select {
	case <-p.ended:
		return true
	case <-time.After(grace):
		p.Kill()
		return false
	}
}

// Stop fails the test unless the process exits on SIGTERM.
func (p *Process) Stop(t testing.TB) {
	t.Helper()
	if !p.Terminate(Deadline) {
		t.Errorf("%v did not stop\n%s", p.Cmd, &p.Output)
	}
}

// Output may be read while a process still writes to it. The zero value is ready to use.
type Output struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

// Write implements io.Writer; it does not fail.
func (o *Output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.buf.Write(b)
}

// String returns what was written so far.
func (o *Output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.buf.String()
}
