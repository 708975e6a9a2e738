package servertest

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/servertest/scratch"
	"github.com/lockstep-db/lockstep/test/rig"
)

// Deadline bounds every wait in this package. It is long, because tests share
// small machines; nothing waits for it unless it fails.
const Deadline = rig.Deadline

// Instance is a running server.
type Instance struct {
	Addr string // host:port
	Port int
	Dir  string

	Server *server.Server // nil unless it runs in this process

	output  *rig.Output
	process *rig.Process // nil when it runs in this process
	cancel  context.CancelFunc
	ended   <-chan struct{} // closed when it has ended
	err     error           // why one in this process has; valid after ended
}

// Start runs the server in this process. Directives are arguments as the binary
// takes them: "--requirepass", "secret"; the first may be the path of a
// configuration file. Save rules are off, and the AOF may buffer in shared
// memory, unless the directives say otherwise.
func Start(t testing.TB, directives ...string) *Instance {
	t.Helper()
	return StartOn(t, nil, directives...)
}

// StartOn is Start with a disk for the log that may fail; nil is the machine's.
func StartOn(t testing.TB, disk *Disk, directives ...string) *Instance {
	t.Helper()
	ended := make(chan struct{})
	i := &Instance{Dir: dirOf(t, directives), output: &rig.Output{}, ended: ended}
	cfg, err := load(rig.Arguments(0, i.Dir, directives), strings.NewReader(""))
	if err != nil {
		t.Fatalf("configure server: %v", err)
	}
	options := server.Options{Config: cfg, Output: i.output, EphemeralPort: true, Embedded: true}
	if disk != nil {
		options.LogDisk = disk
	}
	i.Server, err = server.New(options)
	if err != nil {
		t.Fatalf("make server: %v", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	i.cancel = cancel
	go func() {
		i.err = i.Server.Run(ctx)
		close(ended)
	}()
	t.Cleanup(func() { i.Stop(t) })
	select {
	case <-i.Server.Ready():
	case <-i.ended:
		t.Fatalf("server ended while starting: %v\n%s", i.err, i.Log())
	case <-time.After(Deadline):
		t.Fatalf("server is not ready\n%s", i.Log())
	}
	i.Port = i.Server.Port()
	i.Addr = net.JoinHostPort("127.0.0.1", strconv.Itoa(i.Port))
	return i
}

// TryStart starts a server with these directives and stops it at once. It returns why
// that was not possible.
func TryStart(t testing.TB, directives ...string) error {
	t.Helper()
	cfg, err := load(rig.Arguments(0, dirOf(t, directives), directives), strings.NewReader(""))
	if err != nil {
		return err
	}
	s, err := server.New(server.Options{Config: cfg, Output: &Output{}, EphemeralPort: true, Embedded: true})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return s.Run(ctx)
}

// dirOf is the directory that the directives name, or a new one.
func dirOf(t testing.TB, directives []string) string {
	for k := 0; k+1 < len(directives); k++ {
		if directives[k] == "--dir" {
			return directives[k+1]
		}
	}
	return t.TempDir()
}

// OneThreadVariable, when it is set, has the reactor of StartProcess stay on one thread also while it rests, so
// that a trace of system calls can tell it from other goroutines.
const OneThreadVariable = "LOCKSTEP_SERVERTEST_ONE_THREAD"

// childVariable makes the test binary be a server; see Main.
const childVariable = "LOCKSTEP_SERVERTEST_CHILD"

// memoryVariable has the directory for the shared memory of servers. What killed ones leave there is
// removed with it.
const memoryVariable = "LOCKSTEP_SERVERTEST_MEMORY"

func load(args []string, stdin io.Reader) (*config.Config, error) {
	cfg, err := config.Load(args, stdin)
	if err == nil && cfg.SharedMemory == config.SharedMemoryAuto && !slices.Contains(args, "--lockstep-shared-memory") {
		cfg.SharedMemory = cmp.Or(os.Getenv(memoryVariable), cfg.SharedMemoryDir())
	}
	return cfg, err
}

// runTests runs the tests with shared memory of their own, where the machine has any.
func runTests(m *testing.M) int {
	if dir, remove, err := scratch.Memory(); err == nil {
		defer remove()
		_ = os.Setenv(memoryVariable, dir) // fails only for a wrong name
	}
	return m.Run()
}

// Main is TestMain for packages that use StartProcess: the test binary is the
// server as well, so that nothing has to be built.
func Main(m *testing.M) {
	if os.Getenv(childVariable) == "" {
		os.Exit(runTests(m))
	}
	if os.Getenv(OneThreadVariable) != "" {
		runtime.LockOSThread()
	}
	cfg, err := load(os.Args[1:], os.Stdin)
	if err == nil {
		var s *server.Server
		if s, err = server.New(server.Options{Config: cfg}); err == nil {
			s.ObeySignals() // until the process ends
			err = s.Run(context.Background())
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// StartProcess runs the server as a process. The package's TestMain must be
// Main.
func StartProcess(t testing.TB, directives ...string) *Instance {
	t.Helper()
	return Loopback().StartProcess(t, directives...)
}

// StartProcess runs the server as a process on this host. The directives have to bind it there.
func (h Host) StartProcess(t testing.TB, directives ...string) *Instance {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatalf("find test binary: %v", err)
	}
	return h.startCommand(t, self, []string{childVariable + "=1"}, directives)
}

// StartBinary runs the server from its binary at path.
func StartBinary(t testing.TB, path string, directives ...string) *Instance {
	t.Helper()
	return Loopback().startCommand(t, path, nil, directives)
}

// StartRedis runs the real Redis 7.0, and skips the test where that version is missing.
func StartRedis(t testing.TB, directives ...string) *Instance {
	t.Helper()
	return StartBinary(t, rig.Peer(t, rig.Redis), directives...)
}

func (h Host) startCommand(t testing.TB, path string, env, directives []string) *Instance {
	t.Helper()
	dir := dirOf(t, directives)
	s := rig.StartOnFreePort(t, func(port int) *exec.Cmd { return command(h, path, env, rig.Arguments(port, dir, directives)) })
	i := &Instance{Addr: net.JoinHostPort(h.IP, strconv.Itoa(s.Port)), Port: s.Port, Dir: dir, output: &s.Output, process: s.Process, ended: s.Ended()}
	t.Cleanup(func() { i.Stop(t) })
	return i
}

func command(h Host, path string, env, args []string) *exec.Cmd {
	cmd := h.Command(path, args...)
	cmd.Env = append(os.Environ(), env...)
	return cmd
}

// Command prepares the server as a process at a port, for tests of how it starts and
// ends and of what it is connected to. The caller starts it and sees that it ends. The
// package's TestMain must be Main.
func Command(t testing.TB, port int, directives ...string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatalf("find test binary: %v", err)
	}
	return command(Loopback(), self, []string{childVariable + "=1"}, rig.Arguments(port, dirOf(t, directives), directives))
}

// PID is the process ID of a server that has a process of its own.
func (i *Instance) PID() int { return i.process.Cmd.Process.Pid }

// Log is what the server has written so far.
func (i *Instance) Log() string { return i.output.String() }

// Ended is closed when the server has ended.
func (i *Instance) Ended() <-chan struct{} { return i.ended }

// Err is the error with which the server has ended. Ask only after Ended.
func (i *Instance) Err() error {
	if i.process != nil {
		return i.process.Wait()
	}
	return i.err
}

// Stop ends the server in order and waits for it. It may be called more than
// once.
func (i *Instance) Stop(t testing.TB) {
	t.Helper()
	if i.process != nil {
		i.process.Stop(t)
		return
	}
	i.cancel()
	select {
	case <-i.ended:
	case <-time.After(Deadline):
		t.Errorf("server at %s did not stop\n%s", i.Addr, i.Log())
	}
}

// Kill ends the server's process at once (SIGKILL) and waits for it. A server in
// this process cannot be killed.
func (i *Instance) Kill() {
	if i.process != nil {
		i.process.Kill()
	}
}

// Signal sends a signal to the server's process. After SIGSTOP it waits until the process stands still: on a
// busy machine, its other threads go on until one of them has got the signal.
func (i *Instance) Signal(t testing.TB, sig syscall.Signal) {
	t.Helper()
	if err := rig.Signal(i.process.Cmd.Process, sig); err != nil {
		t.Fatalf("signal process %d: %v", i.PID(), err)
	}
}

// FreePort reserves a TCP port on the loopback address until the test ends, so that a
// server may be stopped and started again there.
func FreePort(t testing.TB) int {
	t.Helper()
	return rig.FreePort(t)
}

// Until polls check until it returns nil; the test fails with its last error.
func Until(t testing.TB, what string, check func() error) {
	t.Helper()
	rig.Until(t, what, check)
}

// Output collects what a server writes, for the report of a failed test. It may be
// read while the server still writes. The zero value is ready to use.
type Output struct{ output rig.Output }

// Write implements io.Writer; it does not fail.
func (o *Output) Write(b []byte) (int, error) { return o.output.Write(b) }

// String returns what was written so far.
func (o *Output) String() string { return o.output.String() }
