// Package archive_test runs lockstep-archiver as a process, against real servers and stores.
package archive_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/child"
	"github.com/lockstep-db/lockstep/test/rig"
)

func TestMain(m *testing.M) { servertest.Main(m) }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startServer(t testing.TB, directives ...string) *servertest.Instance {
	t.Helper()
	return servertest.Start(t, append([]string{"--appendonly", "yes", "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "1", "--enable-debug-command", "yes"}, directives...)...)
}

func follow(t testing.TB, replica, primary *servertest.Instance) {
	t.Helper()
	c := replica.Client(t)
	c.Text("REPLICAOF", "127.0.0.1", strconv.Itoa(primary.Port))
	c.AwaitInfo("replication", "master_link_status", "up")
}

func offsetOf(t testing.TB, c *servertest.Client) int64 {
	t.Helper()
	offset, err := strconv.ParseInt(c.Info("replication")["master_repl_offset"], 10, 64)
	must(t, err)
	return offset
}

func catchUp(t testing.TB, replica, primary *servertest.Instance) {
	t.Helper()
	want, c := offsetOf(t, primary.Client(t)), replica.Client(t)
	servertest.Until(t, "the replica catches up", func() error { return unless(offsetOf(t, c) >= want, "it is behind") })
}

func unless(ok bool, seen any) error {
	if ok {
		return nil
	}
	return fmt.Errorf("%+v", seen)
}

// moment returns a time between the last write and the next, at the clock's resolution.
func moment() string {
	at := time.UnixMilli(streamclock.TickEnd(time.Now().UnixMilli()) + streamclock.Tick)
	time.Sleep(time.Until(at) + time.Millisecond)
	return at.Format(time.RFC3339Nano)
}

func freeAddress(t testing.TB) string {
	return net.JoinHostPort("127.0.0.1", strconv.Itoa(servertest.FreePort(t)))
}

// location is where a test archives to.
type location struct {
	t     testing.TB
	url   string
	env   map[string]string
	flags []string // for every subcommand
}

func newDirectory(t testing.TB) location { return location{t: t, url: t.TempDir()} }

func (l location) command(args ...string) *exec.Cmd {
	l.t.Helper()
	cmd := exec.CommandContext(l.t.Context(), rig.Program(l.t, control.Program), append(args, l.flags...)...)
	// Loopback bypasses a proxy, so this one gets exactly the requests that must not be made.
	fence := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		l.t.Errorf("the archiver tried to reach %s", r.Host)
		w.WriteHeader(http.StatusForbidden)
	}))
	l.t.Cleanup(fence.Close)
	cmd.Env = []string{"TMPDIR=" + l.t.TempDir(), "HTTP_PROXY=" + fence.URL, "HTTPS_PROXY=" + fence.URL} // none of the developer's credentials
	for name, value := range l.env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	return cmd
}

type process struct {
	t    testing.TB
	cmd  *exec.Cmd
	log  servertest.Output
	wait func() error
}

func (l location) start(flags ...string) *process {
	l.t.Helper()
	p := &process{t: l.t, cmd: l.command(append([]string{"run", "--to", l.url, "--interval", "100ms", "--schedule", "@every 24h"}, flags...)...)}
	p.cmd.Stderr, p.wait = &p.log, sync.OnceValue(p.cmd.Wait)
	must(l.t, child.Start(p.cmd))
	l.t.Cleanup(func() {
		if p.kill(); l.t.Failed() {
			l.t.Logf("archiver:\n%s", p.log.String())
		}
	})
	return p
}

func (l location) run(source *servertest.Instance, flags ...string) *process {
	l.t.Helper()
	return l.start(append(flags, "--source", "redis://"+source.Addr)...)
}

// begin is run for an archiver that takes a base.
func (l location) begin(source *servertest.Instance, flags ...string) *process {
	l.t.Helper()
	return l.run(source, flags...).await("base complete").await("following")
}

func (p *process) await(text string) *process {
	p.t.Helper()
	servertest.Until(p.t, "the archiver logs "+text, func() error { return unless(strings.Contains(p.log.String(), text), "it has not") })
	return p
}

func (p *process) kill() {
	_ = p.cmd.Process.Kill() // it may have ended
	_ = p.wait()
}

func (p *process) stop() {
	p.t.Helper()
	must(p.t, p.cmd.Process.Signal(syscall.SIGTERM))
	must(p.t, p.wait())
}

func (l location) list() ([]control.Listing, error) {
	var stderr bytes.Buffer
	cmd := l.command("list", "--json", "--from", l.url)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, &stderr)
	}
	var listings []control.Listing
	err = json.Unmarshal(out, &listings)
	return listings, err
}

// logPasses reports whether the archive's log goes beyond a time. A base alone does not count: it can
// be stored before the log that leads to it, and is a range of one instant until then.
func logPasses(ranges []control.Range, at time.Time) bool {
	last := ranges[len(ranges)-1]
	return last.To.After(at) && last.To.After(last.From)
}

// settle waits until the archive's log covers all writes to a primary so far.
func (l location) settle(primary *servertest.Client) (listing control.Listing) {
	l.t.Helper()
	now, err := time.Parse(time.RFC3339, moment())
	must(l.t, err)
	servertest.Until(l.t, "the archive is current", func() error {
		primary.Do("PUBLISH", "tick", "") // sooner than a heartbeat
		listings, err := l.list()
		if err != nil {
			return err
		}
		listing = listings[0]
		return unless(logPasses(listing.Ranges, now), listing)
	})
	return listing
}

// expect runs restore or verify, and checks its outcome and a part of its message.
func (l location) expect(outcome control.Outcome, message string, args ...string) control.Result {
	l.t.Helper()
	file := filepath.Join(l.t.TempDir(), "result")
	out, exit := l.command(append(args, "--from", l.url, "--result-file", file)...).CombinedOutput()
	data, _ := os.ReadFile(file) // ParseResult reports its absence
	result, err := control.ParseResult(string(data))
	if err != nil || result.Outcome != outcome || outcome.Succeeded() != (exit == nil) || !bytes.Contains(out, []byte(message)) {
		l.t.Fatalf("%q: %s (%v), want %s with %q:\n%s", args, result.Outcome, exit, outcome, message, out)
	}
	return result
}

// restore starts a server on the restored data.
func (l location) restore(flags ...string) *servertest.Client {
	l.t.Helper()
	dir := l.t.TempDir()
	l.expect(control.Restored, "", append([]string{"restore", dir}, flags...)...)
	return startServer(l.t, "--dir", dir).Client(l.t)
}

func (l location) objects(pattern string) []string {
	l.t.Helper()
	paths, err := filepath.Glob(filepath.Join(l.url, "*", pattern))
	must(l.t, err)
	return paths
}
