package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/test/rig"
)

// process is an operator, or a real server, of which only the pid is known.
type process struct {
	*rig.Process
	pid     int
	metrics string // host:port
}

func startProcess(logFile string, env []string, program string, args ...string) (*process, error) {
	log, err := os.OpenFile(logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }() // the child has its own descriptor
	cmd := exec.Command(program, args...)
	cmd.Stdout, cmd.Stderr, cmd.Env = log, log, append(os.Environ(), env...)
	p, err := rig.Launch(cmd, "")
	if err != nil {
		return nil, err
	}
	return &process{Process: p, pid: cmd.Process.Pid}, nil
}

func killAll(processes []*process) {
	for _, p := range processes {
		p.Kill()
	}
}

// cpu is the user and system time of the processes so far. The 10 ms ticks of /proc are too coarse for idle ones.
func cpu(processes []*process) (sum time.Duration, err error) {
	for _, p := range processes {
		used, err := rig.CPUTime(p.pid)
		if err != nil {
			return 0, err
		}
		sum += used
	}
	return sum, nil
}

// millicores measures each set of processes over the same span of time.
func millicores(ctx context.Context, span time.Duration, sets ...[]*process) ([]float64, error) {
	used := make([]float64, len(sets))
	add := func(sign float64) error {
		for i, set := range sets {
			t, err := cpu(set)
			if err != nil {
				return err
			}
			used[i] += sign * 1000 * t.Seconds() / span.Seconds()
		}
		return nil
	}
	if err := add(-1); err != nil {
		return nil, err
	}
	if err := pause(ctx, span); err != nil {
		return nil, err
	}
	return used, add(1)
}

// mebibytes sums up the resident memory of the processes.
func mebibytes(processes []*process) (sum float64, err error) {
	for _, p := range processes {
		resident, err := rig.ResidentBytes(p.pid)
		if err != nil {
			return 0, err
		}
		sum += float64(resident) / (1 << 20)
	}
	return sum, nil
}

// loadAverage is that of the last minute.
func loadAverage() string {
	text, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return "unknown"
	}
	load, _, _ := strings.Cut(string(text), " ")
	return load
}

// demoteChildren lets the stand-ins go before all processes that this one has started. Real servers have nodes of their
// own: they do not all fall silent because the control plane is busy.
func demoteChildren() {
	const niceness = 10
	ours := fmt.Sprintf("\nPPid:\t%d\n", os.Getpid())
	// Errors are of threads that have exited meanwhile.
	threads, _ := filepath.Glob("/proc/[0-9]*/task/*")
	for _, thread := range threads {
		status, _ := os.ReadFile(thread + "/status")
		if id, err := strconv.Atoi(filepath.Base(thread)); err == nil && strings.Contains(string(status), ours) {
			_ = unix.Setpriority(unix.PRIO_PROCESS, id, niceness)
		}
	}
}
