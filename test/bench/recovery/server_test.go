package recovery

import (
	"errors"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// patience bounds each step. It is ample for gigabytes on a busy machine.
const patience = 15 * time.Minute

// directives give every server an AOF that only BGREWRITEAOF rewrites, and let a full resync begin at once.
var directives = []string{"--appendonly", "yes", "--auto-aof-rewrite-percentage", "0", "--repl-diskless-sync-delay", "0",
	"--repl-timeout", "900"}

// quickest is what each peer gets for its quickest recovery with compressed files. Redis then sends a replica its
// snapshot without compression.
var quickest = map[string][]string{
	"valkey-server": {"--repl-diskless-load", "swapdb", "--rdbcompression", "lz4"},
	"redis-server":  {"--repl-diskless-load", "swapdb"},
}

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// await polls until done reports true. The pause grows with the wait, so that polling takes neither the server's
// time nor more than 2 % of the result.
func await(b *testing.B, what string, done func() bool) {
	b.Helper()
	for began := time.Now(); !done(); time.Sleep(max(time.Millisecond, time.Since(began)/50)) {
		if time.Since(began) > patience {
			b.Fatalf("%s takes more than %v", what, patience)
		}
	}
}

// launch starts a program that ends with the benchmark at the latest.
func launch(b *testing.B, program string, args ...string) *rig.Process {
	return rig.Start(b, exec.Command(program, args...), "")
}

// awaitOutput waits until a process has written the text.
func awaitOutput(b *testing.B, p *rig.Process, text string) {
	b.Helper()
	await(b, fmt.Sprintf("%q of %s", text, p.Cmd.Path), func() bool {
		select {
		case <-p.Ended():
			b.Fatalf("%s has exited: %v", p.Cmd.Path, p.Cmd.ProcessState)
		default:
		}
		return strings.Contains(p.Output.String(), text)
	})
}

// A server is a process of Lockstep, Valkey or Redis that has loaded its data.
type server struct {
	rig.Server
	b      *testing.B
	client *respclient.Client
}

func start(b *testing.B, program, dir string) *server {
	s := &server{b: b}
	s.Port = rig.FreePort(b)
	s.Process = launch(b, program, rig.Arguments(s.Port, dir, slices.Concat(directives, quickest[filepath.Base(program)]))...)
	awaitOutput(b, s.Process, rig.ServerReady)
	conn, err := net.Dial("tcp", s.Addr())
	must(b, err)
	s.client = respclient.New(conn, 64<<10)
	return s
}

// stop is an orderly shutdown, which leaves nothing in shared memory. Without FORCE, a peer that has just become a
// replica refuses to exit until it has written its first AOF.
func (s *server) stop() {
	must(s.b, s.client.Conn.SetDeadline(time.Now().Add(patience)))
	_, _ = s.client.Ask("SHUTDOWN", "NOSAVE", "NOW", "FORCE") // a success has no reply
	must(s.b, s.client.Conn.Close())
	select {
	case <-s.Ended():
	case <-time.After(patience):
		s.b.Fatalf("%s does not shut down", s.Cmd.Path)
	}
}

func (s *server) ask(command ...string) string {
	s.b.Helper()
	errDeadline := s.client.Conn.SetDeadline(time.Now().Add(patience))
	reply, err := s.client.Ask(command...)
	must(s.b, errors.Join(errDeadline, err))
	return fmt.Sprint(reply)
}

// info is a field of INFO.
func (s *server) info(section, field string) string {
	_, rest, _ := strings.Cut(s.ask("INFO", section), "\n"+field+":")
	value, _, _ := strings.Cut(rest, "\r")
	return value
}

// dataBytes is the memory of the data, without the backlog and the buffers.
func (s *server) dataBytes() int64 {
	used, err := strconv.ParseInt(s.info("memory", "used_memory_dataset"), 10, 64)
	must(s.b, err)
	return used
}

func (s *server) rewriteAOF() {
	s.ask("BGREWRITEAOF")
	s.awaitAOF()
}

// awaitAOF waits until no rewrite of the AOF is under way or due.
func (s *server) awaitAOF() {
	await(s.b, "the AOF rewrite", func() bool {
		return s.info("persistence", "aof_rewrite_scheduled") == "0" && s.info("persistence", "aof_rewrite_in_progress") == "0"
	})
	if status := s.info("persistence", "aof_last_bgrewrite_status"); status != "ok" {
		s.b.Fatalf("the AOF rewrite of %s ends with %q", s.Cmd.Path, status)
	}
}
