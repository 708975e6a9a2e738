package replication_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

func TestACommandThatCanNotBeAppliedEndsTheStream(t *testing.T) {
	for _, tc := range []struct {
		name   string
		failed []string // and what comes before it
		log    string   // has the command, the reason and the remedy
	}{
		{"a command that nobody knows here", []string{"SELECT 0", "INVENTED k secret"}, `"INVENTED" of the primary's stream failed at offset 23, in database 0: unknown command; the primary is of a newer version`},
		{"a subcommand that nobody knows here", []string{"SELECT 0", "XGROUP INVENTED secret"}, `"XGROUP" of the primary's stream failed at offset 23, in database 0: unknown subcommand`},
		{"a command in a new form", []string{"SELECT 0", "GETDEL k secret"}, "ERR wrong number of arguments for 'getdel' command; the primary is of a newer version"},
		{"a database that does not exist here", []string{"SELECT 20"}, "SELECT of the primary's stream failed at offset 0, in database 0: ERR DB index is out of range; set the directive databases"},
		{"a value of another type", []string{"SELECT 0", "LPUSH k secret"}, "LPUSH of the primary's stream failed at offset 23, in database 0: WRONGTYPE"},
		{"a value of another type in a transaction", []string{"SELECT 0", "MULTI", "LPUSH k secret", "EXEC"}, "LPUSH of the primary's stream failed"},
		{"a function library that does not load", []string{"SELECT 0", "FUNCTION LOAD secret"}, "FUNCTION LOAD of the primary's stream failed at offset 23, in database 0: ERR Missing library metadata"},
		{"a script that only the primary knows", []string{"SELECT 0", "EVALSHA " + rig.HistoryB + " 0"}, "EVALSHA of the primary's stream failed at offset 23, in database 0: NOSCRIPT"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			p := rig.ListenPrimary(t)
			i := rig.StartReplica(t, p)
			l := p.Follows(i)
			// In one write: nothing behind the failure may be applied.
			l.Send(streamOf(append(tc.failed, "SET k bad")...))
			l, psync := p.Accept()
			if psync != "PSYNC ? -1" {
				t.Errorf("the replica says %q, but it has no place in the stream any more", psync)
			}
			c := i.Client(t)
			c.Must("good", "GET", "k")
			info := c.Info("replication", "lockstep", "stats")
			for field, want := range map[string]string{"master_link_status": "down", "lockstep_diverged": "1", "slave_priority": "0", "unexpected_error_replies": "1"} {
				if info[field] != want {
					t.Errorf("%s:%s, want %s", field, info[field], want)
				}
			}
			if log := i.Log(); !strings.Contains(log, tc.log) || strings.Contains(log, "secret") {
				t.Errorf("the log should have %q, and no arguments:\n%s", tc.log, log)
			}

			l.Feed(rig.HistoryA, 500, rig.SnapshotWith("k=mended"))
			l.Ack(500)
			c.Must("mended", "GET", "k")
			info = c.Info("replication", "lockstep")
			for field, want := range map[string]string{"master_link_status": "up", "lockstep_diverged": "0", "slave_priority": "100"} {
				if info[field] != want {
					t.Errorf("after a full copy %s:%s, want %s", field, info[field], want)
				}
			}
		})
	}
}

func streamOf(commands ...string) string {
	all := ""
	for _, c := range commands {
		all += rig.StreamBytes(c)
	}
	return all
}

// A snapshot notes which database the stream has selected. That one may hold no key, and
// not exist here.
func TestTheStreamMayBeInADatabaseThatDoesNotExistHere(t *testing.T) {
	snapshot := rdb.AppendAux(rdb.AppendHeader(nil), "repl-stream-db", "20")
	snapshot = append(rdb.AppendSelectDB(snapshot, 0, 1, 0), rig.StringEntry("k", "good")...)
	snapshot = rdb.AppendEOF(snapshot, rdb.Checksum(0, snapshot))
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 0, snapshot)
	l.Ack(l.Stream("PING"))
	_ = l.C.Close()
	l, _ = p.Accept()
	l.Send("+CONTINUE\r\n")
	l.Stream("SET k bad")
	if l, psync := p.Accept(); psync != "PSYNC ? -1" {
		t.Errorf("the replica says %q", psync)
	} else {
		i.Client(t).Must("good", "GET", "k")
		l.Feed(rig.HistoryA, 0, snapshot)
		l.Ack(l.Stream("PING", "SELECT 0", "SET k better"))
	}
	i.Client(t).Must("better", "GET", "k")
}

// Some errors are the primary's as well, or say nothing about the data.
func TestErrorsThatDoNotPartTheDataLeaveTheLinkAlone(t *testing.T) {
	for _, tc := range []struct {
		name       string
		directives []string
		command    []string
	}{
		{"a script that failed at the primary, too, after it had written", nil,
			[]string{"EVAL", "redis.call('SET', 'written', 1) redis.call('NOSUCH')", "0"}},
		{"a call within a script that goes on", nil, []string{"EVAL", "redis.pcall('LPUSH', 'k', 1) redis.call('SET', 'written', 1)", "0"}},
		{"an option of the protocol that is new", nil, []string{"REPLCONF", "invented", "1"}},
		{"a value that a client of this replica has written", []string{"--replica-read-only", "no"}, []string{"LPUSH", "k", "x"}},
		{"a key that this replica may have evicted", []string{"--replica-ignore-maxmemory", "no", "--maxmemory", "1gb"}, []string{"RENAME", "gone", "other"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			p := rig.ListenPrimary(t)
			i := rig.StartReplica(t, p, tc.directives...)
			l := p.Follows(i)
			l.Stream("SELECT 0")
			l.Send(string(servertest.Request(tc.command...)))
			n := l.Stream("SET k behind")
			l.Ack(n)
			servertest.Until(t, "what comes behind it is applied", func() error {
				if got := i.Client(t).Text("GET", "k"); got != "behind" {
					return fmt.Errorf("k is %q", got)
				}
				return nil
			})
			if info := i.Client(t).Info("replication", "lockstep"); info["master_link_status"] != "up" || info["lockstep_diverged"] != "0" {
				t.Errorf("link %s, diverged %s\n%s", info["master_link_status"], info["lockstep_diverged"], i.Log())
			}
		})
	}
}

func TestPropagationErrorBehaviorEndsTheServer(t *testing.T) {
	for _, tc := range []struct {
		name       string
		directives []string
		ends       bool
	}{
		{"panic", []string{"--propagation-error-behavior", "panic"}, true},
		{"panic-on-replicas", []string{"--propagation-error-behavior", "panic-on-replicas"}, true},
		{"panic on a replica that takes writes", []string{"--propagation-error-behavior", "panic", "--replica-read-only", "no"}, false},
		{"ignore", []string{"--propagation-error-behavior", "ignore"}, false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			p := rig.ListenPrimary(t)
			i := rig.StartReplica(t, p, tc.directives...)
			l := p.Follows(i)
			l.Stream("SELECT 0", "INVENTED k")
			if !tc.ends {
				p.Accept() // it wants a full copy
				return
			}
			select {
			case <-i.Ended():
			case <-time.After(servertest.Deadline):
				t.Fatalf("the server goes on\n%s", i.Log())
			}
			if !strings.Contains(i.Log(), "propagation-error-behavior") {
				t.Errorf("the log does not say why:\n%s", i.Log())
			}
		})
	}
}

// A replica whose user makes it a primary is nobody's copy any more: it takes writes
// and saves them, and nobody can continue from the history that it has left.
func TestAReplicaThatDivergedCanBeMadeAPrimary(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	p.Follows(i).Stream("SELECT 0", "INVENTED k")
	p.Accept()
	c := i.Client(t)
	c.Must("OK", "REPLICAOF", "NO", "ONE")
	c.Must("OK", "SET", "k", "mine")
	c.Must("OK", "SAVE")
	info := c.Info("replication", "lockstep")
	if info["lockstep_diverged"] != "0" || info["master_replid"] == rig.HistoryA || info["master_replid2"] == rig.HistoryA {
		t.Errorf("diverged %s, history %s and %s", info["lockstep_diverged"], info["master_replid"], info["master_replid2"])
	}
	if log := i.Log(); !strings.Contains(log, "becomes a primary with data that is not that of master") {
		t.Errorf("no warning in\n%s", log)
	}
}

func TestAnInstanceThatDivergedIsNoCandidate(t *testing.T) {
	p := rig.ListenPrimary(t)
	m := rig.StartMembers(t, "demo-0")[0]
	port := p.L.Addr().(*net.TCPAddr).Port
	st := m.Status()
	if _, err := m.API.Follow(context.Background(), instance.FollowRequest{Epoch: 1, BootID: st.BootID, StatusSeq: st.Seq, Primary: instance.Endpoint{Host: "127.0.0.1", Port: port}, LeaseMillis: rig.TestLease}); err != nil {
		t.Fatal(err)
	}
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 0, rig.SnapshotWith("k=good"))
	l.CommandAfterNewlines()
	l.Send(streamOf("SELECT 0", "SET k better", "INVENTED k"))
	p.Accept()
	st = m.Status()
	if st.Divergence == nil || st.Divergence.Command != `"INVENTED"` || st.Offset != nil {
		t.Errorf("the status tells of divergence %v and offset %v", st.Divergence, st.Offset)
	}
	_, err := m.API.Promote(context.Background(), instance.PromoteRequest{Epoch: 2, Members: 1, LeaseMillis: rig.TestLease})
	if err == nil || !strings.Contains(err.Error(), "INVENTED") {
		t.Errorf("promoted: %v", err)
	}
	// The snapshot on disk knows its place in the stream; this data has none.
	before, err := os.ReadFile(filepath.Join(m.Dir, "dump.rdb"))
	if err != nil {
		t.Fatal(err)
	}
	m.Stop(t)
	if after, err := os.ReadFile(filepath.Join(m.Dir, "dump.rdb")); err != nil || string(after) != string(before) {
		t.Errorf("the snapshot was replaced (%v)", err)
	}
}
