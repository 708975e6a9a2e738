package lifecycle_test

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/child"
)

// TestSignalsThatDoNotEndTheServer: a closed terminal, or a script that rotates logs,
// killed it without a snapshot.
func TestSignalsThatDoNotEndTheServer(t *testing.T) {
	i := servertest.StartProcess(t, "--save", "3600 1")
	c := i.Client(t)
	c.Must("OK", "SET", "k", "v")
	for _, sig := range []syscall.Signal{syscall.SIGHUP, syscall.SIGPIPE, syscall.SIGUSR1, syscall.SIGUSR2, syscall.SIGALRM} {
		i.Signal(t, sig)
	}
	i.Signal(t, syscall.SIGTERM) // is delivered after the others
	if text := awaitExit(t, i); !strings.Contains(text, "bye bye") {
		t.Errorf("it did not end in order:\n%s", text)
	}
	if _, err := os.Stat(filepath.Join(i.Dir, "dump.rdb")); err != nil {
		t.Error(err)
	}
}

// TestASecondSIGINTEndsAScriptThatDoesNotEnd: signals wait for the script, so Ctrl-C could never end the server.
func TestASecondSIGINTEndsAScriptThatDoesNotEnd(t *testing.T) {
	for _, first := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM} {
		t.Run(first.String(), func(t *testing.T) {
			i := servertest.StartProcess(t, "--save", "3600 1", "--appendonly", "yes", "--busy-reply-threshold", "1")
			defer i.Kill()
			c := i.Client(t)
			c.Must("OK", "SET", "k", "whole")
			c.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
			c.Send("EVAL", "redis.call('SET', 'k', 'half') while true do end", "0")
			awaitLine := func(text string) {
				servertest.Until(t, "the log says: "+text, func() error {
					if !strings.Contains(i.Log(), text) {
						return errors.New(i.Log())
					}
					return nil
				})
			}
			awaitLine("Slow script detected")
			i.Signal(t, first)
			awaitLine("The shutdown waits for the script")
			i.Signal(t, syscall.SIGINT)
			if text := awaitExit(t, i); strings.Contains(text, "Saving the final") {
				t.Errorf("it has saved half of the script's work:\n%s", text)
			}
			if i.Err() == nil {
				t.Error("its exit status says that it has ended in order")
			}
			servertest.Start(t, "--dir", i.Dir, "--appendonly", "yes").Client(t).Must("whole", "GET", "k")
		})
	}
}

func TestASignalMayComeBeforeTheServerRuns(t *testing.T) {
	cfg, err := config.Load([]string{"--port", "0", "--bind", "127.0.0.1", "--save", "", "--dir", t.TempDir()}, nil)
	if err != nil {
		t.Fatal(err)
	}
	s, err := server.New(server.Options{Config: cfg, Output: io.Discard, EphemeralPort: true, Embedded: true})
	if err != nil {
		t.Fatal(err)
	}
	signalling := make(chan struct{})
	go func() {
		close(signalling)
		s.Signal("SIGTERM")
	}()
	<-signalling
	if err := s.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// TestALogCollectorMayEnd: the next line of the log killed the server.
func TestALogCollectorMayEnd(t *testing.T) {
	port := servertest.FreePort(t)
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	server := servertest.Command(t, port, "--loglevel", "debug")
	server.Stdout = w
	if err := child.Start(server); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = server.Process.Kill() // it may have ended
		_ = server.Wait()         // killed, as intended
	}()
	_ = w.Close() // the server has its own
	_ = r.Close() // "| head -n 0"
	address := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	for range 2 { // each connection is a line in the log
		servertest.Until(t, "the server answers", func() error {
			c, err := net.Dial("tcp", address)
			if err != nil {
				return err
			}
			return c.Close()
		})
		servertest.Dial(t, address).Must("PONG", "PING")
	}
}

// TestSystemdIsTold: units with Type=notify, as of Debian's packages, were started
// again and again, because nothing said that the server was ready.
func TestSystemdIsTold(t *testing.T) {
	path := filepath.Join(t.TempDir(), "notify")
	systemd, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: path, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer systemd.Close()
	await := func(want string) {
		t.Helper()
		if err := systemd.SetReadDeadline(time.Now().Add(servertest.Deadline)); err != nil {
			t.Fatal(err)
		}
		p := make([]byte, 4096)
		for heard := ""; ; {
			n, err := systemd.Read(p)
			if err != nil {
				t.Fatalf("%s was not said, but\n%s(%v)", want, heard, err)
			}
			heard += string(p[:n]) + "\n"
			if strings.HasPrefix(string(p[:n]), want+"\n") {
				return
			}
		}
	}
	t.Setenv("NOTIFY_SOCKET", path)
	for _, kind := range []string{"systemd", "auto"} {
		i := servertest.StartProcess(t, "--supervised", kind)
		await("READY=1")
		i.Client(t).Must("PONG", "PING")
		i.Signal(t, syscall.SIGTERM)
		await("STOPPING=1")
		awaitExit(t, i)
	}
}

// TestASecondStartLeavesThePidfile: it was replaced, and removed when the second server
// found the port busy.
func TestASecondStartLeavesThePidfile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "server.pid")
	i := servertest.StartProcess(t, "--pidfile", file)
	if out, err := servertest.Command(t, i.Port, "--pidfile", file).CombinedOutput(); err == nil || !strings.Contains(string(out), "address already in use") {
		t.Fatalf("the second server: %v\n%s", err, out)
	}
	if got, err := os.ReadFile(file); err != nil || string(got) != fmt.Sprintln(i.PID()) {
		t.Errorf("the pidfile holds %q (%v); the server is %d", got, err, i.PID())
	}
	i.Stop(t)
	if _, err := os.Stat(file); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("after the end: %v", err)
	}
}

func TestAPidfileReplacesNothingElse(t *testing.T) {
	file := filepath.Join(t.TempDir(), "notes")
	if err := os.WriteFile(file, []byte("important"), 0o600); err != nil {
		t.Fatal(err)
	}
	i := servertest.StartProcess(t, "--pidfile", file)
	i.Stop(t)
	if got, err := os.ReadFile(file); err != nil || string(got) != "important" {
		t.Errorf("the file holds %q (%v)", got, err)
	}
	if !strings.Contains(i.Log(), "it holds something else than a process ID") {
		t.Errorf("not a word in the log:\n%s", i.Log())
	}
}

// TestASocketInUseIsNotTaken: a second server removed the first one's socket, which
// nobody could reach any more.
func TestASocketInUseIsNotTaken(t *testing.T) {
	path := filepath.Join(t.TempDir(), "s")
	servertest.Start(t, "--unixsocket", path)
	if err := servertest.TryStart(t, "--unixsocket", path); err == nil || !strings.Contains(err.Error(), "another process listens on "+path) {
		t.Errorf("the second server: %v", err)
	}
	c, err := net.Dial("unix", path)
	if err != nil {
		t.Fatalf("the first server: %v", err)
	}
	_ = c.Close() // nothing was said
}
