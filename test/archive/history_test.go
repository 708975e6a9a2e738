package archive_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/servertest"
)

var histories = flag.Uint64("histories", 2, "how many random histories to restore")

// model is the expected data: a value for each database and key.
type model map[[2]string]string

func (m model) write(r *rand.Rand, c *servertest.Client) {
	db, key, value := strconv.Itoa(r.IntN(2)), strconv.Itoa(r.IntN(4)), strconv.Itoa(r.IntN(1000))
	c.Must("OK", "SELECT", db)
	switch r.IntN(12) {
	case 0:
		c.Must("OK", "FLUSHDB")
		maps.DeleteFunc(m, func(k [2]string, _ string) bool { return k[0] == db })
	case 1, 2:
		pipeline(c, fmt.Sprintf("MULTI\nDEL %s\nAPPEND %s %s\nEXEC\n", key, key, value))
		m[[2]string{db, key}] = value
	default: // shows a write that is lost, repeated or out of order
		c.Do("APPEND", key, value)
		m[[2]string{db, key}] += value
	}
}

func read(c *servertest.Client) model {
	m := model{}
	for _, db := range []string{"0", "1"} {
		c.Must("OK", "SELECT", db)
		for _, key := range c.Do("KEYS", "*").([]any) {
			m[[2]string{db, key.(string)}] = c.Text("GET", key.(string))
		}
	}
	return m
}

func TestRandomHistoriesRestoreToRandomTimes(t *testing.T) {
	for seed := range *histories {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			r, l := rand.New(rand.NewPCG(seed, 0)), newDirectory(t)
			primary, replica := startServer(t), startServer(t)
			follow(t, replica, primary)
			c, data, past := primary.Client(t), model{}, map[string]model{}
			data.write(r, c)
			catchUp(t, replica, primary)
			a := l.begin(replica)
			for step := range 14 {
				for range r.IntN(20) {
					data.write(r, c)
				}
				past[moment()] = maps.Clone(data)
				switch r.IntN(5) {
				case 0:
					a.kill()
					a = l.run(replica, "--backup", fmt.Sprint("step", step))
				case 1: // two at once
					next := l.run(replica).await("following")
					data.write(r, c)
					a.stop()
					a = next
				case 2: // the old primary accepts a write that is lost, but archived
					a.kill()
					catchUp(t, replica, primary)
					a = l.run(primary)
					replica.Client(t).Must("OK", "REPLICAOF", "NO", "ONE")
					c.Must("OK", "SET", "lost", "1")
					l.settle(c)
					a.kill()
					primary, replica = replica, primary
					c, a = primary.Client(t), l.run(primary)
					follow(t, replica, primary)
					l.settle(c)
				}
				a.await("following")
			}
			if listing := l.settle(c); len(listing.Ranges) != 1 {
				t.Errorf("the archive has gaps: %+v", listing)
			}
			for at, want := range past {
				if got := read(l.restore("--until", at)); !maps.Equal(got, want) {
					t.Errorf("until %s: %v, want %v", at, got, want)
				}
			}
			l.expect(control.Verified, "", "verify")
		})
	}
}

func TestTheLogContinuesAcrossFailoversThatTheArchiverMissed(t *testing.T) {
	t.Parallel()
	primary, replica, l := startServer(t), startServer(t), newDirectory(t)
	follow(t, replica, primary)
	l.begin(replica).kill()
	for range 3 {
		c := primary.Client(t)
		c.Do("INCR", "n")
		catchUp(t, replica, primary)
		c.Must("OK", "FAILOVER")
		c.AwaitInfo("replication", "master_link_status", "up")
		primary, replica = replica, primary
	}
	l.run(replica)
	if listing := l.settle(primary.Client(t)); len(listing.Bases) != 1 {
		t.Errorf("it needed another base: %+v", listing)
	}
	l.restore().Must("3", "GET", "n")
}

// It is not parallel: the last archiver may have all 40 MiB to compress within one wait.
func TestAKillAtAnyMomentLeavesNothingThatRestoresWrongly(t *testing.T) {
	source, l, r := startServer(t), newDirectory(t), rand.New(rand.NewPCG(1, 0))
	c := source.Client(t)
	c.Must("OK", "MSET", "n", "0", "copy", "0", "large", noise(5<<20))
	l.begin(source).stop()
	for round := range 8 {
		pipeline(c, "MULTI\nINCR n\n")
		c.Must("QUEUED", "SET", "large", noise(5<<20))
		pipeline(c, "INCR copy\nEXEC\n")
		a := l.run(source, "--backup", fmt.Sprint("round", round)).await("following")
		time.Sleep(time.Duration(r.IntN(200)) * time.Millisecond) // the moment of the kill
		a.kill()
		restored := l.restore()
		restored.Must(restored.Text("GET", "n"), "GET", "copy")
	}
	l.run(source)
	l.settle(c)
	l.restore().Must(c.Text("DEBUG", "DIGEST"), "DEBUG", "DIGEST")
	l.expect(control.Verified, "", "verify")
}

func TestAGapIsFollowedByABaseAndCannotBeRestored(t *testing.T) {
	t.Parallel()
	source, l := startServer(t, "--appendonly", "no", "--repl-backlog-size", "16kb"), newDirectory(t)
	c, a := source.Client(t), l.begin(source)
	c.Must("OK", "SET", "k", "before")
	before := moment()
	l.settle(c)
	a.kill()
	within := moment()
	servertest.Until(t, "the backlog moves on", func() error {
		c.Must("OK", "SET", "filler", strings.Repeat("x", 1<<20))
		return unless(len(c.Info("replication")["repl_backlog_first_byte_offset"]) > 5, "it has not")
	})
	c.Must("OK", "SET", "k", "after")
	l.begin(source)

	l.expect(control.TargetUnreachable, "Z and 2", "restore", t.TempDir(), "--until", within)
	l.restore("--until", before).Must("before", "GET", "k")
	l.restore().Must("after", "GET", "k")
	l.expect(control.Verified, "", "verify")
}
