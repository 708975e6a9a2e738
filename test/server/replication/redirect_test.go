package replication_test

import (
	"fmt"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

func TestAReplicaRedirectsClientsThatUnderstandIt(t *testing.T) {
	primary := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	replica := rig.StartReplicaOf(t, primary)
	redirect := fmt.Sprintf("REDIRECT 127.0.0.1:%d", primary.Port)
	c := replica.Client(t)
	for _, step := range []struct {
		want string
		args []string
	}{
		{"ERR This instance has cluster support disabled", []string{"READONLY"}},
		{"<nil>", []string{"GET", "k"}},
		{"READONLY You can't write against a read only replica.", []string{"SET", "k", "v"}},
		{"OK", []string{"CLIENT", "CAPA", "something", "redirect"}},
		{redirect, []string{"GET", "k"}},
		{redirect, []string{"SET", "k", "v"}},
		{redirect, []string{"DBSIZE"}},
		{"PONG", []string{"PING"}},
		{"0", []string{"PUBLISH", "a", "b"}},
		{"OK", []string{"MULTI"}},
		{redirect, []string{"GET", "k"}},
		{"EXECABORT Transaction discarded because of previous errors.", []string{"EXEC"}},
		{"OK", []string{"READONLY"}},
		{"<nil>", []string{"GET", "k"}},
		{redirect, []string{"SET", "k", "v"}},
		{"OK", []string{"MULTI"}},
		{"QUEUED", []string{"GET", "k"}},
		{"[<nil>]", []string{"EXEC"}},
		{"OK", []string{"MULTI"}},
		{"QUEUED", []string{"GET", "k"}},
		{"OK", []string{"DISCARD"}},
		{"OK", []string{"READWRITE"}},
		{redirect, []string{"GET", "k"}},
	} {
		c.Must(step.want, step.args...)
	}
	c.Must("OK", "REPLICAOF", "NO", "ONE")
	c.Must("OK", "SET", "k", "v")
	// A transaction that was begun on a primary is not executed on a replica.
	c.Must("OK", "MULTI")
	c.Must("QUEUED", "SET", "k", "w")
	replica.Client(t).Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(primary.Port))
	c.Must(redirect, "EXEC")
	c.Must("ERR EXEC without MULTI", "EXEC")
}

func TestARedirectedClientLosesNoCommandToAFailover(t *testing.T) {
	primary := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	replica := rig.StartReplicaOf(t, primary)
	c, waiting := primary.Client(t), primary.Client(t)
	c.Must("OK", "CLIENT", "CAPA", "redirect")
	waiting.Must("OK", "CLIENT", "CAPA", "redirect")
	waiting.Send("XREAD", "BLOCK", "0", "STREAMS", "s", "$")
	c.AwaitBlocked(1)
	primary.Client(t).Must("OK", "FAILOVER")
	redirect := fmt.Sprintf("REDIRECT 127.0.0.1:%d", replica.Port)
	servertest.Until(t, "the primary has handed over", func() error {
		if got := fmt.Sprint(c.Do("SET", "k", "v")); got != redirect {
			return fmt.Errorf("SET: %s", got)
		}
		return nil
	})
	if got := fmt.Sprint(waiting.Receive()); got != redirect {
		t.Errorf("the client that waited was told %s, want %s", got, redirect)
	}
	replica.Client(t).Must("OK", "SET", "k", "v")
}

// Until the target leads, it would send redirected clients back, and it may still refuse.
func TestClientsThatWaitForKeysStayUntilTheTargetOfAFailoverLeads(t *testing.T) {
	primary := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	replica := servertest.StartProcess(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(primary.Port))
	c, popping, reading, plain := primary.Client(t), primary.Client(t), primary.Client(t), primary.Client(t)
	popping.Must("OK", "CLIENT", "CAPA", "redirect")
	popping.Send("BLPOP", "l", "0")
	reading.Must("OK", "CLIENT", "CAPA", "redirect")
	reading.Must("OK", "READONLY")
	reading.Send("XREAD", "BLOCK", "0", "STREAMS", "s", "0")
	plain.Send("BLPOP", "l", "0")
	replica.Client(t).AwaitInfo("replication", "master_link_status", "up")
	c.AwaitBlocked(3)
	replica.Signal(t, syscall.SIGSTOP)
	c.Must("OK", "FAILOVER", "TO", "127.0.0.1", strconv.Itoa(replica.Port), "TIMEOUT", "1", "FORCE")
	c.AwaitInfo("replication", "master_failover_state", "failover-in-progress")
	if got := c.Info("clients")["blocked_clients"]; got != "3" {
		t.Errorf("blocked_clients is %s while the target does not answer, want 3", got)
	}
	replica.Signal(t, syscall.SIGCONT)
	c.AwaitInfo("replication", "master_failover_state", "no-failover")
	if got, want := fmt.Sprint(popping.Receive()), fmt.Sprintf("REDIRECT 127.0.0.1:%d", replica.Port); got != want {
		t.Errorf("the client that waits for an element was told %s, want %s", got, want)
	}
	if got := fmt.Sprint(plain.Receive()); !strings.HasPrefix(got, "UNBLOCKED ") {
		t.Errorf("the client that does not understand redirects was told %s", got)
	}
	replica.Client(t).Must("1-0", "XADD", "s", "1-0", "f", "v")
	if got := fmt.Sprint(reading.Receive()); got != "[[s [[1-0 [f v]]]]]" {
		t.Errorf("the client that reads from replicas got %s", got)
	}
}

func TestWhatAFailoverHasHeldBackGoesOnWhenTheTargetRefuses(t *testing.T) {
	primary := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	replica := servertest.StartProcess(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(primary.Port))
	admin, c, popping, pushing := replica.Client(t), primary.Client(t), primary.Client(t), primary.Client(t)
	admin.AwaitInfo("replication", "master_link_status", "up")
	admin.Must("OK", "ACL", "SETUSER", "default", "-psync")
	popping.Send("BLPOP", "l", "0")
	c.AwaitBlocked(1)
	replica.Signal(t, syscall.SIGSTOP)
	c.Must("OK", "SET", "k", "v")
	c.Must("OK", "FAILOVER", "TO", "127.0.0.1", strconv.Itoa(replica.Port))
	pushing.Send("RPUSH", "l", "a")
	c.AwaitBlocked(2)
	replica.Signal(t, syscall.SIGCONT)
	c.AwaitInfo("replication", "master_failover_state", "no-failover")
	if got := fmt.Sprint(pushing.Receive(), popping.Receive()); got != "1 [l a]" {
		t.Errorf("the clients got %s", got)
	}
	c.Must("OK", "SET", "k", "w")
}
