package interop

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

const (
	lockstep = "lockstep" // our server
	real     = "redis"    // Redis 7.0
)

// node is one server process.
type node struct {
	t       *testing.T
	kind    string
	dir     string
	port    int
	args    []string
	process *rig.Process
	client  *redis.Client
}

// start runs a server. Its data directory survives restart.
func start(t *testing.T, kind string, args ...string) *node {
	t.Helper()
	n := &node{t: t, kind: kind, dir: t.TempDir(), port: rig.FreePort(t), args: args}
	n.launch()
	return n
}

// binaryOf returns the program of a kind of server: lockstep, real, arm64, or one that hack/get-peer unpacks.
func binaryOf(t *testing.T, kind string) string {
	t.Helper()
	switch kind {
	case lockstep:
		return rig.Program(t, "lockstep-server")
	case real:
		return rig.Peer(t, rig.Redis)
	case arm64:
		return emulatedServer(t)
	}
	return rig.Peer(t, kind)
}

func (n *node) launch(more ...string) {
	n.t.Helper()
	directives := slices.Concat([]string{"--repl-diskless-sync-delay", "0", "--enable-debug-command", "yes"}, n.args, more)
	process := rig.Start(n.t, exec.Command(binaryOf(n.t, n.kind), rig.Arguments(n.port, n.dir, directives)...), "")
	n.process = process
	n.t.Cleanup(func() {
		n.kill()
		for _, bad := range []string{"== CRITICAL ==", "DATA RACE", "panic:"} {
			if strings.Contains(process.Output.String(), bad) {
				n.t.Errorf("%s on port %d logged %q", n.kind, n.port, bad)
			}
		}
	})
	n.client = dial(n, 0)
	n.until("answers PING", func() (bool, string) {
		err := n.client.Ping(context.Background()).Err()
		return err == nil, fmt.Sprint(err)
	})
}

// dial makes a client that sends everything once and waits as long as a test does: a
// command that it had given up would be executed after what the test believes to be the
// last one.
func dial(n *node, db int) *redis.Client {
	return redis.NewClient(&redis.Options{Addr: n.addr(), DB: db, Protocol: 2, DisableIdentity: true, MaxRetries: -1,
		DialTimeout: patience, ReadTimeout: patience, WriteTimeout: patience, PoolTimeout: patience})
}

func (n *node) addr() string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(n.port)) }

// kill ends the process at once, as kill -9 does.
func (n *node) kill() {
	_ = n.client.Close() // fails only the second time
	n.process.Kill()
}

// shutdown ends the process in order, with a snapshot.
func (n *node) shutdown() {
	n.t.Helper()
	err := n.client.ShutdownSave(context.Background()).Err()
	if err != nil && !errors.Is(err, syscall.ECONNRESET) && !strings.Contains(err.Error(), "EOF") {
		n.t.Fatalf("SHUTDOWN SAVE: %v", err)
	}
	select {
	case <-n.process.Ended():
	case <-time.After(20 * time.Second):
		n.t.Fatalf("%s did not end after SHUTDOWN", n.kind)
	}
	_ = n.client.Close()
}

func (n *node) do(args ...any) any {
	n.t.Helper()
	v, err := n.client.Do(context.Background(), args...).Result()
	if err != nil && !errors.Is(err, redis.Nil) {
		n.t.Fatalf("%v on %s: %v", args, n.kind, err)
	}
	return v
}

// info returns one field of INFO.
func (n *node) info(field string) string {
	text, err := n.client.Info(context.Background(), "everything").Result()
	if err != nil {
		return "error: " + err.Error()
	}
	for _, line := range strings.Split(text, "\r\n") {
		if v, ok := strings.CutPrefix(line, field+":"); ok {
			return v
		}
	}
	return "no such field"
}

func (n *node) number(field string) int64 {
	n.t.Helper()
	v, err := strconv.ParseInt(n.info(field), 10, 64)
	if err != nil {
		n.t.Fatalf("INFO %s of %s: %v", field, n.kind, err)
	}
	return v
}

const patience = 30 * time.Second

// until polls for a condition and tells the last observation when it does not come.
func (n *node) until(what string, cond func() (bool, string)) {
	n.t.Helper()
	deadline := time.Now().Add(patience)
	for {
		ok, seen := cond()
		if ok {
			return
		}
		if time.Now().After(deadline) {
			n.t.Fatalf("%s on port %d: waited for %q, last seen: %s", n.kind, n.port, what, seen)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func (n *node) untilField(field, want string) {
	n.t.Helper()
	n.until(field+":"+want, func() (bool, string) {
		v := n.info(field)
		return v == want, v
	})
}

// follow makes n a replica of the server on port, and waits for the link.
func (n *node) follow(port int) {
	n.t.Helper()
	n.do("REPLICAOF", "127.0.0.1", port)
	n.untilField("master_link_status", "up")
}

// handOverTo has n and its replica change roles, without a full copy.
func (n *node) handOverTo(replica *node) {
	n.t.Helper()
	before := replica.counters()
	n.do("FAILOVER", "TO", "127.0.0.1", replica.port, "TIMEOUT", patience.Milliseconds())
	replica.untilField("role", "master")
	n.untilField("master_link_status", "up")
	n.untilField("master_failover_state", "no-failover")
	replica.assertSyncs(before, 0, 1)
}

// caughtUp waits until n has applied everything that the primary has written.
func (n *node) caughtUp(primary *node) {
	n.t.Helper()
	if n.kind == arm64 {
		n.advancesTo(primary.number("master_repl_offset"))
	}
	n.until("the offset of "+primary.kind, func() (bool, string) {
		a, b := primary.info("master_repl_offset"), n.info("master_repl_offset")
		return a == b, b + " of " + a
	})
}

// counters are how synchronizations went, as the primary counts them.
type counters struct{ full, partial int64 }

func (n *node) counters() counters {
	n.t.Helper()
	return counters{n.number("sync_full"), n.number("sync_partial_ok")}
}

func (n *node) assertSyncs(before counters, full, partial int64) {
	n.t.Helper()
	after := n.counters()
	if got := (counters{after.full - before.full, after.partial - before.partial}); got != (counters{full, partial}) {
		n.t.Fatalf("%s counted %d full and %d partial synchronizations, want %d and %d", n.kind, got.full, got.partial, full, partial)
	}
}

// newProxy stands between a replica and its primary, so that a test can cut the link.
func newProxy(t *testing.T, target *node) *proxy.Proxy { return proxy.Start(t, target.addr()) }
