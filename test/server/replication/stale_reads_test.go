package replication_test

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// readPace is the pause between two reads of a test that watches for seconds.
const readPace = 100 * time.Millisecond

// isTooOld also requires that the error names the setting which turns it off.
func isTooOld(reply any) bool {
	text := fmt.Sprint(reply)
	return strings.HasPrefix(text, "MASTERDOWN") && strings.Contains(text, "replica-serve-stale-data")
}

func followAt(t *testing.T, address string, directives ...string) *servertest.Client {
	t.Helper()
	following := []string{"--replicaof", strings.Replace(address, ":", " ", 1), "--repl-diskless-sync-delay", "0"}
	c := servertest.Start(t, append(following, directives...)...).Client(t)
	c.AwaitInfo("replication", "master_link_status", "up")
	return c
}

func TestAReplicaAnswersNoReadBeforeItsFirstCopy(t *testing.T) {
	t.Parallel()
	gate := proxy.Start(t, servertest.Start(t).Addr)
	gate.Cut()
	host, port, _ := strings.Cut(gate.Addr(), ":")
	byFlag, byCommand := servertest.Start(t, "--replicaof", host, port).Client(t), servertest.Start(t).Client(t)
	byCommand.Must("OK", "REPLICAOF", host, port)
	for _, c := range []*servertest.Client{byFlag, byCommand} {
		for _, read := range [][]string{{"GET", "key"}, {"DBSIZE"}, {"EVAL", "return redis.call('GET', 'key')", "0"}} {
			if reply := c.Do(read...); !isTooOld(reply) {
				t.Errorf("%s is answered with %v", read[0], reply)
			}
		}
		c.Must("PONG", "PING") // for Sentinel
	}
	byFlag.Must("OK", "CONFIG", "SET", "replica-serve-stale-data", "yes")
	byCommand.Must("OK", "REPLICAOF", "NO", "ONE")
	byFlag.Must("0", "DBSIZE")
	byCommand.Must("0", "DBSIZE")
}

// All replicas are watched at once, because each case takes more than 10 s.
func TestAStandaloneReadIsFreshOrRefused(t *testing.T) {
	t.Parallel()
	noDelay := []string{"--repl-diskless-sync-delay", "0"}
	fresh, stale := map[string]*servertest.Client{}, map[string]*servertest.Client{}
	var writers []*servertest.Client
	var cutLinks []*proxy.Proxy
	login := []string{"--masteruser", "copy", "--masterauth", "secret"}
	for kind, start := range map[string]func(testing.TB, ...string) *servertest.Instance{
		"Lockstep": servertest.Start, "Redis": servertest.StartRedis,
	} {
		idle, busy := start(t, noDelay...), start(t, noDelay...)
		idle.Client(t).Must("OK", "ACL", "SETUSER", "copy", "on", ">secret", "+ping", "+replconf", "+psync")
		slow, cut := proxy.Start(t, busy.Addr), proxy.Start(t, idle.Addr)
		slow.SetDistance(proxy.Distance{BytesPerSecond: 20_000})
		writers, cutLinks = append(writers, busy.Client(t)), append(cutLinks, cut)
		fresh["of an idle "+kind], fresh["of a busy "+kind] = followAt(t, idle.Addr), followAt(t, busy.Addr)
		stale["behind a slow link to "+kind] = followAt(t, slow.Addr(), "--lockstep-repl-compression", "no")
		middle := followAt(t, cut.Addr())
		stale["cut off from "+kind] = middle
		stale["behind one that is cut off from "+kind] = followAt(t, middle.Conn().RemoteAddr().String())
		if kind == "Redis" {
			stale["that may not ask Redis"] = followAt(t, idle.Addr, login...)
		} else {
			fresh["without +info"] = followAt(t, idle.Addr, login...)
		}
	}
	for _, link := range cutLinks {
		link.Freeze()
	}
	random, filler := rand.NewChaCha8([32]byte{}), make([]byte, 50_000)
	began := time.Now()
	for ; len(stale) > 0 || time.Since(began) < instance.StaleAfter+time.Second; time.Sleep(readPace) {
		if time.Since(began) > time.Minute {
			t.Fatalf("%d replicas still answer reads", len(stale))
		}
		for _, writer := range writers {
			_, _ = random.Read(filler) // never fails
			writer.Must("OK", "MSET", "filler", string(filler), "time", strconv.FormatInt(time.Now().UnixMilli(), 10))
		}
		for name, c := range fresh {
			if reply := c.Do("GET", "time"); isTooOld(reply) {
				t.Fatalf("the replica %s answers after %v: %v", name, time.Since(began), reply)
			}
		}
		for name, c := range stale {
			asked, current := time.Now(), began
			reply := c.Do("GET", "time")
			if millis, err := strconv.ParseInt(fmt.Sprint(reply), 10, 64); err == nil {
				current = time.UnixMilli(millis)
			}
			switch age := asked.Sub(current); {
			case isTooOld(reply):
				delete(stale, name)
			case age > instance.StaleAfter+time.Second: // the value itself may have been the newest for a while
				t.Fatalf("the replica %s gives an answer that is %v old", name, age)
			}
		}
	}
}

func TestARestartedReplicaAnswersOnceItHasCaughtUp(t *testing.T) {
	t.Parallel()
	for _, start := range []func(testing.TB, ...string) *servertest.Instance{servertest.Start, servertest.StartRedis} {
		primary, dir := start(t, "--repl-diskless-sync-delay", "0"), t.TempDir()
		primary.Client(t).Must("OK", "SET", "key", "value")
		gate := proxy.Start(t, primary.Addr)
		directives := []string{"--dir", dir, "--appendonly", "yes", "--replicaof", strings.Replace(gate.Addr(), ":", " ", 1)}
		replica := servertest.Start(t, directives...)
		replica.Client(t).AwaitInfo("replication", "master_link_status", "up")
		replica.Stop(t)
		gate.Cut()
		c := servertest.Start(t, directives...).Client(t)
		if reply := c.Do("GET", "key"); !isTooOld(reply) {
			t.Errorf("data of an unknown age is served: %v", reply)
		}
		gate.Heal()
		c.AwaitInfo("replication", "master_link_status", "up")
		c.Must("value", "GET", "key")
	}
}
