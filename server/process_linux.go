package server

import (
	"cmp"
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

// reservedFDs are descriptors that are not clients': listeners, files, links.
const reservedFDs = 32

// prepareProcess applies the settings that concern the whole process.
func (s *Server) prepareProcess() {
	s.log.Noticef("oO0OoO0OoO0Oo Lockstep is starting oO0OoO0OoO0Oo")
	s.log.Noticef("Lockstep version=%s, Redis version=%s, bits=64, pid=%d, just started", Version(), s.config.RedisVersion, os.Getpid())
	if s.embedded {
		return
	}
	if s.config.Daemonize {
		s.log.Warningf("daemonize yes is ignored: this server stays in the foreground; let a supervisor (systemd, Kubernetes) run it.")
	}
	// The reactor keeps one of Go's processors as long as there is work, and the log another while it syncs.
	// Unless a third is idle, the runtime takes the log's away in each sync, and checks for that every 20 µs.
	const leastProcessors = 3
	if runtime.GOMAXPROCS(0) < leastProcessors {
		runtime.GOMAXPROCS(leastProcessors)
	}
	s.raiseFileLimit()
	s.tuneCollector()
	if s.config.File() == "" {
		s.log.Noticef("No config file specified, using the default config. In order to specify a config file use lockstep-server /path/to/redis.conf")
	}
}

// logo is what always-show-logo puts at the beginning of the log. Scripts that start a server
// take its port and its process ID from there, so both are spelled as Redis does.
func (s *Server) logo() string {
	return fmt.Sprintf(`
   /\  /\
  /\  /\     Lockstep %s (Redis %s) 64 bit
 /\  /\      Port: %d
/\  /\       PID: %d

`, Version(), s.config.RedisVersion, cmp.Or(s.port, s.tls.port), os.Getpid())
}

var errNoPidFile = errors.New("it holds something else than a process ID and is left as it is")

func (s *Server) writePidFile() {
	path := s.config.PidFile
	if path == "" || s.embedded {
		return
	}
	_, err := pidIn(path)
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		err = os.WriteFile(path, []byte(strconv.Itoa(os.Getpid())+"\n"), 0o644)
	}
	if err != nil {
		s.log.Warningf("Writing the pidfile: %v", err)
	}
}

// removePidFile removes the file if it names this process.
func (s *Server) removePidFile() {
	if s.config.PidFile == "" || s.embedded {
		return
	}
	if pid, err := pidIn(s.config.PidFile); err == nil && pid == os.Getpid() {
		_ = os.Remove(s.config.PidFile) // readers must expect a stale number anyway, as after a crash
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

// raiseFileLimit raises the limit of open files to what maxclients needs, or lowers
// maxclients to the limit.
func (s *Server) raiseFileLimit() {
	reserved := reservedFDs
	if s.config.Managed {
		reserved += 3 * spareConnections // strangers, and as many handshakes with two each
	}
	want := uint64(s.config.MaxClients + reserved)
	var lim syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &lim); err != nil {
		s.log.Warningf("Unable to obtain the current NOFILE limit (%v), assuming 1024 and setting the max clients configuration accordingly.", err)
		s.config.MaxClients = 1024 - reserved
		return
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
	s.clientFDs = int(lim.Cur) - reserved
	if lim.Cur < want {
		s.config.MaxClients = s.clientFDs
		s.log.Warningf("You requested maxclients of %d requiring at least %d max file descriptors. Only %d are allowed, so maxclients has been reduced to %d. Raise the limit with 'ulimit -n'.",
			want-uint64(reserved), want, lim.Cur, s.config.MaxClients)
	}
}

// residentMemory is how much memory the process occupies, in bytes; 0 when unknown.
func residentMemory() int64 {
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

// processorTime is how much time all threads of the process have spent on a processor.
func processorTime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_PROCESS_CPUTIME_ID, &t) // Linux always has it
	return time.Duration(t.Nano())
}

// threadTime is how much time the calling thread has spent on a processor.
func threadTime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) // Linux always has it
	return time.Duration(t.Nano())
}

// shortTimeSlice is how long the reactor's thread may run at once while replicas catch up and
// another thread wants to run. From Linux 6.12 on, a thread that wakes goes before one with a longer
// time slice.
const shortTimeSlice = 200 * time.Microsecond

// applyTimeSlice has clients wait less for a processor while snapshots and replicas that catch up
// keep all of them busy. At other times a longer time slice is better, since more requests come
// together.
func (s *Server) applyTimeSlice() {
	short := s.snapshotRunning() || s.repl.Copying() || s.repl.ReadingBack()
	if s.embedded || short == s.shortSlice {
		return
	}
	if s.shortSlice = short; short {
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

// systemMemory is how much memory the machine has, in bytes; 0 when unknown.
func systemMemory() int64 {
	var info syscall.Sysinfo_t
	if err := syscall.Sysinfo(&info); err != nil {
		return 0
	}
	return int64(info.Totalram) * int64(info.Unit)
}
