// Package trial_test runs the trial beside real servers of Redis and Valkey. Most tests run it in their own process, and
// act when it announces a step, so that they wait for nothing. program_test.go runs lockstep-archiver.
package trial_test

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9/logging"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/trial"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// The beginnings of the lines that announce the steps.
const (
	firstSnapshot  = "1/5"
	following      = "2/5"
	secondSnapshot = "3/5"
	loading        = "4/5"
	comparing      = "5/5"
)

func TestMain(m *testing.M) {
	logging.Disable() // go-redis logs each connection that fails
	os.Exit(m.Run())
}

// source is a server with a client.
type source struct {
	rig.Server
	*servertest.Client
	t *testing.T
}

var quickSnapshots = []string{"--repl-diskless-sync-delay", "0", "--repl-backlog-size", "16mb", "--enable-debug-command", "yes"}

func start(t *testing.T, peer string, directives ...string) *source {
	t.Helper()
	server := rig.StartServer(t, rig.Peer(t, peer), slices.Concat(quickSnapshots, directives)...)
	return &source{Server: server, Client: servertest.Dial(t, server.Addr()), t: t}
}

func (s *source) startReplica(peer string, directives ...string) *source {
	s.t.Helper()
	replica := start(s.t, peer, append(directives, "--replicaof", "127.0.0.1", strconv.Itoa(s.Port))...)
	replica.AwaitInfo("replication", "master_link_status", "up")
	return replica
}

// run sends commands, one a line, which have to succeed.
func (s *source) run(lines string) {
	s.t.Helper()
	for line := range strings.Lines(lines) {
		if err, failed := s.Do(strings.Fields(line)...).(error); failed {
			s.t.Fatalf("%s: %v", line, err)
		}
	}
}

// runUnreplicated is run, but replicas get nothing of it.
func (s *source) runUnreplicated(lines string) {
	s.t.Helper()
	const script = "redis.set_repl(redis.REPL_NONE) redis.call(unpack(ARGV)) return 'done'"
	for line := range strings.Lines(lines) {
		s.Must("done", append([]string{"EVAL", script, "0"}, strings.Fields(line)...)...)
	}
}

// awaitStream waits until the source has accepted the trial's connection for the stream.
func (s *source) awaitStream() { s.AwaitInfo("stats", "sync_partial_ok", "1") }

// awaitCaughtUp waits until a replica has all that its primary has written by now.
func (s *source) awaitCaughtUp(primary *source) {
	goal := primary.number("master_repl_offset")
	rig.Until(s.t, "the replica catches up", func() error {
		return unless(s.number("master_repl_offset") >= goal, s.Info("replication"))
	})
}

func (s *source) number(field string) int {
	s.t.Helper()
	n, err := strconv.Atoi(s.Info("everything")[field])
	if err != nil {
		s.t.Fatalf("%s: %v", field, err)
	}
	return n
}

// mustBeAlone fails unless all connections but the test's own are closed.
func (s *source) mustBeAlone() {
	s.t.Helper()
	rig.Until(s.t, "the trial has left no connection", func() error {
		clients := s.Text("CLIENT", "LIST")
		return unless(strings.Count(clients, "\n") == 1, clients)
	})
}

func unless(ok bool, seen any) error {
	if ok {
		return nil
	}
	return fmt.Errorf("%v", seen)
}

// steps has what to do when the trial announces a step. The trial waits for that.
type steps map[string]func()

func (s steps) Write(line []byte) (int, error) {
	if act := s[string(line[:len(firstSnapshot)])]; act != nil {
		act()
	}
	return len(line), nil
}

func (s *source) try(at steps, changes ...func(*trial.Options)) trial.Report {
	s.t.Helper()
	return try(s.t.Context(), s.t, s.Addr(), at, changes...)
}

// try runs a trial whose second step ends at once, and checks that it leaves no file.
func try(ctx context.Context, t *testing.T, address string, at steps, changes ...func(*trial.Options)) trial.Report {
	t.Helper()
	o := trial.Options{Source: control.Source{Address: address}, Scratch: t.TempDir(), Progress: at}
	for _, change := range changes {
		change(&o)
	}
	report := trial.Run(ctx, o)
	if report.Kept == "" {
		mustBeEmpty(t, o.Scratch)
	}
	return report
}

// mustBeEmpty also looks for files that are open and have no name.
func mustBeEmpty(t *testing.T, dir string) {
	t.Helper()
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("the scratch directory has %v (%v)", left, err)
	}
	open, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		t.Fatal(err)
	}
	for _, fd := range open {
		if path, _ := os.Readlink("/proc/self/fd/" + fd.Name()); strings.HasPrefix(path, dir+"/") {
			t.Errorf("%s is still open", path)
		}
	}
}

// expect checks the verdict, and that the report has some texts.
func expect(t *testing.T, report trial.Report, verdict trial.Verdict, texts ...string) {
	t.Helper()
	if report.Verdict != verdict {
		t.Fatalf("want the verdict %s:\n%v", verdict, report)
	}
	mustContain(t, report.String(), texts...)
}

func mustContain(t *testing.T, output string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(output, text) {
			t.Errorf("%q is missing in:\n%s", text, output)
		}
	}
}
