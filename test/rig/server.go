package rig

import (
	"math/rand/v2"
	"net"
	"os/exec"
	"strconv"
	"strings"
	"testing"
)

// ServerReady is what Lockstep, Redis and Valkey log when they have loaded their data, in whichever case.
const ServerReady = "eady to accept connections"

// Server is a process of Lockstep, Redis or Valkey.
type Server struct {
	*Process
	Port int
}

// Addr is its host:port on loopback.
func (s Server) Addr() string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(s.Port)) }

// StartServer runs a program in an empty directory until the test ends. Directives override Arguments' own.
func StartServer(t testing.TB, program string, directives ...string) Server {
	t.Helper()
	dir := t.TempDir()
	return StartOnFreePort(t, func(port int) *exec.Cmd { return exec.Command(program, Arguments(port, dir, directives)...) })
}

// StartOnFreePort is StartServer for a command of the caller's making.
func StartOnFreePort(t testing.TB, command func(port int) *exec.Cmd) (s Server) {
	t.Helper()
	// Between finding a free port and using it somebody else may take it.
	const tries = 5
	var err error
	for range tries {
		s.Port = FreePort(t)
		if s.Process, err = Launch(command(s.Port), ServerReady); err == nil {
			t.Cleanup(s.Kill)
			return s
		}
	}
	t.Fatal(err)
	return s
}

// Arguments puts what a test's server needs in front of the directives, and a
// configuration file, if they begin with one, in front of all.
func Arguments(port int, dir string, directives []string) []string {
	var args []string
	if len(directives) > 0 && !strings.HasPrefix(directives[0], "--") {
		args, directives = append(args, directives[0]), directives[1:]
	}
	args = append(args, "--port", strconv.Itoa(port), "--bind", "127.0.0.1", "--save", "", "--dir", dir)
	return append(args, directives...)
}

// FreePort reserves a TCP port on the loopback address until the test ends, so that a
// server may be stopped and started again there. It is below those that the kernel gives
// to outgoing connections, one of which could have it just when a server wants to listen;
// a UDP socket of the same number tells other processes that test.
func FreePort(t testing.TB) int {
	t.Helper()
	const lowest, highest = 10000, 29999
	var last error
	for range 100 {
		addr := net.JoinHostPort("127.0.0.1", strconv.Itoa(lowest+rand.IntN(highest-lowest+1)))
		mark, err := net.ListenPacket("udp4", addr)
		if err != nil {
			last = err
			continue
		}
		l, err := net.Listen("tcp4", addr)
		if err != nil {
			last = err
			mark.Close()
			continue
		}
		l.Close()
		t.Cleanup(func() { mark.Close() })
		return l.Addr().(*net.TCPAddr).Port
	}
	t.Fatalf("find free port: %v", last)
	return 0
}
