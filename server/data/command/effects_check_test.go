package command_test

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig/checks"
)

var (
	checkCount = flag.Int("checks", 100, "how many consistency checks TestChecksRaiseNoFalseAlarm runs")
	checkSeed  = flag.Uint64("check-seed", 1, "the seed of its commands and faults")
)

// checkedServer can be killed and started again from its AOF.
type checkedServer struct {
	*servertest.Instance
	client     *servertest.Client
	directives []string
}

func (s *checkedServer) start(t *testing.T, more ...string) {
	s.Instance = servertest.StartProcess(t, slices.Concat(s.directives, more)...)
	s.client = s.Client(t)
}

// chain is a primary, its replica, and that one's replica.
type chain struct {
	t       *testing.T
	servers []*checkedServer
	random  *rand.Rand
	next    func() [][][]byte
	recent  []string // the requests since the last check that agreed
}

func startChain(t *testing.T) *chain {
	c := &chain{t: t, random: rand.New(rand.NewPCG(*checkSeed, 1)), next: command.RandomRequests(*checkSeed)}
	for _, encodings := range []string{
		"",
		"--hash-max-listpack-entries 0 --set-max-listpack-entries 0 --set-max-intset-entries 0 --zset-max-listpack-entries 0",
		"--list-max-listpack-size 1 --stream-node-max-entries 2", // not hll-sparse-max-bytes: APPEND to a HyperLogLog shows its encoding
	} {
		s := &checkedServer{directives: strings.Fields("--appendonly yes --enable-debug-command yes --repl-diskless-sync-delay 0 --lockstep-repl-compression yes " +
			"--maxmemory 16mb --maxmemory-policy volatile-random --repl-backlog-size 1mb --dir " + t.TempDir() + " " + encodings)}
		s.start(t)
		c.servers = append(c.servers, s)
	}
	t.Cleanup(func() {
		for i, s := range c.servers {
			if t.Failed() {
				log := s.Log()
				t.Logf("the log of server %d ends with:\n%s", i, log[max(0, len(log)-1500):])
			}
		}
	})
	c.link()
	return c
}

// link has each server follow the one before it.
func (c *chain) link() {
	c.servers[0].client.Must("OK", "REPLICAOF", "NO", "ONE")
	for i, s := range c.servers[1:] {
		s.client.Text("REPLICAOF", "127.0.0.1", strconv.Itoa(c.servers[i].Port))
	}
	// A link may still be up that its other end is about to drop for a full resync.
	token := fmt.Sprint(c.random.Uint64())
	c.servers[0].client.Must("OK", "SELECT", "0")
	c.servers[0].client.Must("OK", "SET", "token", token)
	last := c.servers[2].client
	last.Must("OK", "SELECT", "0")
	servertest.Until(c.t, "a write has reached the last server", func() error {
		if got := last.Do("GET", "token"); got != token {
			return fmt.Errorf("it has %v", got)
		}
		return nil
	})
	for _, s := range c.servers[1:] {
		s.client.AwaitInfo("replication", "master_link_status", "up")
	}
}

// disturb makes servers whose data comes from a snapshot or an AOF, and changes the primary.
func (c *chain) disturb() {
	i := 1 + c.random.IntN(2)
	s := c.servers[i]
	switch c.random.IntN(4) {
	case 0:
		c.servers[0], c.servers[i] = s, c.servers[0]
	case 1:
		s.Kill()
		s.start(c.t, "--replicaof", "127.0.0.1 "+strconv.Itoa(c.servers[i-1].Port))
	case 2:
		s.client.Must("OK", "REPLICAOF", "NO", "ONE") // a full resync follows
		s.client.Must("OK", "SET", "own", "v")
	case 3:
		s.client.Do("BGREWRITEAOF") // one may be under way
	}
	c.link()
}

// write sends random requests with the start of a check in their middle, and returns the ID of that.
func (c *chain) write() (id string) {
	var pipeline []byte
	sent, start := 0, 0
	add := func(args ...[]byte) {
		pipeline = resp.AppendCommand(pipeline, args...)
		c.recent = append(c.recent, fmt.Sprintf("%.60q", args))
		sent++
	}
	line := func(text string) { add(bytes.Fields([]byte(text))...) }
	for i := range 120 {
		for _, args := range c.next() {
			add(args...)
		}
		switch ttl := 1 + c.random.IntN(5); c.random.IntN(20) {
		case 0:
			line(fmt.Sprintf("PEXPIRE %s%d %d", []string{"key", "hash", "list", "set", "zset", "stream"}[c.random.IntN(6)], c.random.IntN(5), ttl))
		case 1:
			line(fmt.Sprintf("HSETEX hash%d PX %d FIELDS 1 f%d v", c.random.IntN(5), ttl, c.random.IntN(5)))
		case 2:
			filler := fmt.Sprint("evicted", c.random.Uint32())
			line("SETRANGE " + filler + " 200000 x")
			line("EXPIRE " + filler + " 100000")
		}
		if i == 100 {
			start = sent
			line("REPLCHECK START")
		}
	}
	client := c.servers[0].client
	client.Write(pipeline)
	for i := range sent {
		if reply := client.Receive(); i == start {
			id = fmt.Sprint(reply)
		}
	}
	return id
}

// explain names the keys that differ, if a second check still finds them.
func (c *chain) explain(s *checkedServer, suspects []string) string {
	primary := c.servers[0].client
	id := primary.Text(append([]string{"REPLCHECK", "START", "FIND"}, suspects...)...)
	return fmt.Sprintf("the primary has %s and the follower %s, after:\n%s",
		checks.Await(c.t, primary, id).Found, checks.Await(c.t, s.client, id).Found, strings.Join(c.recent, "\n"))
}

// TestChecksRaiseNoFalseAlarm: each server stores collections in another way, and data expires and is evicted.
func TestChecksRaiseNoFalseAlarm(t *testing.T) {
	c := startChain(t)
	givenUp, evicted := 0, false
	for compared := 0; compared < *checkCount; {
		if c.random.IntN(25) == 0 {
			c.disturb()
		}
		id, agreed := c.write(), 0
		for i, s := range c.servers {
			switch status := checks.Await(t, s.client, id); status.State {
			case "reference", "same":
				agreed++
			case "given-up":
				givenUp++
			default:
				t.Fatalf("check %d: server %d with %s differs: %s", compared, i, s.directives[len(s.directives)-2:], c.explain(s, status.Suspects))
			}
			if agreed == 0 {
				break // the primary has logged no marker, or no sums
			}
		}
		if agreed == len(c.servers) {
			compared++
			c.recent = nil
		}
		if givenUp > 100+*checkCount {
			t.Fatalf("%d checks were given up, and %d ended", givenUp, compared)
		}
		evicted = evicted || c.servers[0].client.Info("stats")["evicted_keys"] != "0"
	}
	if !evicted {
		t.Error("no key was evicted")
	}
	t.Logf("%d checks agreed on all servers; servers gave up %d times", *checkCount, givenUp)
}
