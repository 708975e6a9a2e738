package process

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

var errNoPidFile = errors.New("it holds something else than a process ID and is left as it is")

// WritePidFile does nothing without a path.
func (p *Process) WritePidFile(path string) {
	if path == "" || p.Embedded {
		return
	}
	_, err := pidIn(path)
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		err = os.WriteFile(path, []byte(strconv.Itoa(os.Getpid())+"\n"), 0o644)
	}
	if err != nil {
		p.Log.Warningf("Writing the pidfile: %v", err)
	}
}

// RemovePidFile removes the file if it names this process.
func (p *Process) RemovePidFile(path string) {
	if path == "" || p.Embedded {
		return
	}
	if pid, err := pidIn(path); err == nil && pid == os.Getpid() {
		_ = os.Remove(path) // readers must expect a stale number anyway, as after a crash
	}
}

// pidIn reads a pidfile; an empty one holds 0.
func pidIn(path string) (int, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}
	text := strings.TrimSpace(string(content))
	if text == "" {
		return 0, nil
	}
	pid, err := strconv.Atoi(text)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", path, errNoPidFile)
	}
	return pid, nil
}

// RaiseFileLimit raises the limit of open files for so many clients beside reserved descriptors, and returns
// how many of these clients it allows.
func (p *Process) RaiseFileLimit(clients, reserved int) int {
	want := uint64(clients + reserved)
	var lim syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &lim); err != nil {
		p.Log.Warningf("Unable to obtain the current NOFILE limit (%v), assuming 1024 and setting the max clients configuration accordingly.", err)
		return 1024 - reserved
	}
	// The kernel does not say how many it would allow, so the server bisects.
	for try, refused := want, want+1; try > lim.Cur; try = (lim.Cur + refused) / 2 {
		next := syscall.Rlimit{Cur: try, Max: max(lim.Max, try)}
		if syscall.Setrlimit(syscall.RLIMIT_NOFILE, &next) == nil {
			lim = next
		} else {
			refused = try
		}
	}
	p.ClientFDs = int(lim.Cur) - reserved
	if lim.Cur < want {
		clients = p.ClientFDs
		p.Log.Warningf("You requested maxclients of %d requiring at least %d max file descriptors. Only %d are allowed, so maxclients has been reduced to %d. Raise the limit with 'ulimit -n'.",
			want-uint64(reserved), want, lim.Cur, clients)
	}
	return clients
}

// ResidentMemory is how much memory the process occupies, in bytes; 0 when unknown.
func ResidentMemory() int64 {
	raw, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return 0
	}
	fields := strings.Fields(string(raw))
	if len(fields) < 2 {
		return 0
	}
	pages, err := strconv.ParseInt(fields[1], 10, 64)
	if err != nil {
		return 0
	}
	return pages * int64(os.Getpagesize())
}

// ProcessorTime is how much time all threads of the process have spent on a processor.
func ProcessorTime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_PROCESS_CPUTIME_ID, &t) // Linux always has it
	return time.Duration(t.Nano())
}

// ThreadTime is how much time the calling thread has spent on a processor.
func ThreadTime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) // Linux always has it
	return time.Duration(t.Nano())
}

// shortTimeSlice is how long the reactor's thread may run at once while replicas catch up and
// another thread wants to run. From Linux 6.12 on, a thread that wakes goes before one with a longer
// time slice.
const shortTimeSlice = 200 * time.Microsecond

// SetShortSlice has clients wait less for a processor while snapshots and replicas that catch up
// keep all of them busy. At other times a longer time slice is better, since more requests come
// together.
func (p *Process) SetShortSlice(short bool) {
	if p.Embedded || short == p.shortSlice {
		return
	}
	if p.shortSlice = short; short {
		runtime.LockOSThread() // the slice is a thread's, so the reactor keeps this one also while it rests
	} else {
		defer runtime.UnlockOSThread()
	}
	attributes, err := unix.SchedGetAttr(0, 0)
	if err != nil || attributes.Policy != unix.SCHED_NORMAL {
		return // somebody has decided otherwise
	}
	attributes.Runtime = 0
	if short {
		attributes.Runtime = uint64(shortTimeSlice)
	}
	_ = unix.SchedSetAttr(0, attributes, 0) // it only makes waiting shorter
}

// SystemMemory is how much memory the machine has, in bytes; 0 when unknown.
func SystemMemory() int64 {
	var info syscall.Sysinfo_t
	if err := syscall.Sysinfo(&info); err != nil {
		return 0
	}
	return int64(info.Totalram) * int64(info.Unit)
}
