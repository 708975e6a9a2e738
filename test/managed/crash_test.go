package managed

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/child"
	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

var (
	crashes   = flag.Int("crashes", 24, "how many processes TestCrashesUnderLoad kills")
	crashSeed = flag.Uint64("crash-seed", 1, "what its random choices begin with")
)

// unit is what a worker sends at once, and what has an effect as a whole or not at all: a command,
// or a transaction.
type unit [][]string

// worker is a client that has some keys to itself, and knows what they must hold: a second server,
// which is never killed, gets each unit when it was answered.
type worker struct {
	name    string
	rand    *rand.Rand
	model   *servertest.Client
	ids     int    // of entries of its stream
	pending []unit // sent, and not answered
}

// keys has one of each type.
var keys = []string{"string", "number", "bits", "list", "hash", "set", "zset", "stream", "large", "copy"}

func (w *worker) key(kind string) string { return w.name + ":" + kind }

// next makes up a unit.
func (w *worker) next() unit {
	n := strconv.Itoa(w.rand.IntN(50))
	value := strings.Repeat(n, 1+w.rand.IntN(40))
	commands := [][]string{
		{"SET", w.key("string"), value},
		{"APPEND", w.key("string"), n},
		{"SETRANGE", w.key("string"), n, value},
		{"INCRBY", w.key("number"), n},
		{"INCRBYFLOAT", w.key("number"), "3"},
		{"PEXPIREAT", w.key("number"), "410244480" + n + "000"},
		{"SETBIT", w.key("bits"), n, "1"},
		{"RPUSH", w.key("list"), n, value},
		{"LPOP", w.key("list")},
		{"LINSERT", w.key("list"), "BEFORE", n, value},
		{"LTRIM", w.key("list"), "0", "300"},
		{"HSET", w.key("hash"), n, value, "f" + n, n},
		{"HINCRBY", w.key("hash"), "count", n},
		{"HDEL", w.key("hash"), n},
		{"SADD", w.key("set"), n, value},
		{"SREM", w.key("set"), n},
		{"ZADD", w.key("zset"), n, value, "1", "m" + n},
		{"ZINCRBY", w.key("zset"), "1.5", "m" + n},
		{"ZREMRANGEBYRANK", w.key("zset"), "100", "-1"},
		{"XADD", w.key("stream"), strconv.Itoa(w.ids+1) + "-1", "field", value},
		{"XTRIM", w.key("stream"), "MAXLEN", "50"},
		{"SET", w.key("large"), strings.Repeat(value, 500)},
		{"COPY", w.key("hash"), w.key("copy"), "REPLACE"},
		{"DEL", w.key(keys[w.rand.IntN(len(keys))])},
		{"EVAL", "redis.call('incr', KEYS[1]) return redis.call('rpush', KEYS[2], ARGV[1])", "2", w.key("number"), w.key("list"), value},
	}
	w.ids++
	one := commands[w.rand.IntN(len(commands))]
	if w.rand.IntN(10) > 0 {
		return unit{one}
	}
	return unit{{"MULTI"}, one, commands[0], commands[3], {"EXEC"}}
}

// work sends units, some at a time, until the connection ends or stop is set.
func (w *worker) work(address string, stop *atomic.Bool, answered *atomic.Int64) {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return // it has died already
	}
	defer conn.Close()
	in := bufio.NewReader(conn)
	for !stop.Load() {
		var request []byte
		for range 1 + w.rand.IntN(5) {
			u := w.next()
			w.pending = append(w.pending, u)
			for _, command := range u {
				request = append(request, servertest.Request(command...)...)
			}
		}
		if _, err := conn.Write(request); err != nil {
			return
		}
		for len(w.pending) > 0 {
			for range w.pending[0] {
				if err := skipReply(in); err != nil {
					return
				}
			}
			w.settle()
			answered.Add(1)
		}
	}
}

// skipReply reads one reply, whatever it is.
func skipReply(in *bufio.Reader) error {
	_, err := respclient.Read(in, nil)
	return err
}

// settle has the model take the oldest pending unit.
func (w *worker) settle() {
	for _, command := range w.pending[0] {
		w.model.Do(command...)
	}
	w.pending = w.pending[1:]
}

// compare finds the units that the server had executed without having answered, and says whether
// the worker's keys are as they must be.
func (w *worker) compare(server *servertest.Client) error {
	state := func(c *servertest.Client) string {
		var all []string
		for _, kind := range keys {
			all = append(all, fmt.Sprint(c.Do("DEBUG", "DIGEST-VALUE", w.key(kind)), c.Do("PEXPIRETIME", w.key(kind))))
		}
		return strings.Join(all, "\n")
	}
	got := state(server)
	want := state(w.model)
	for got != want {
		if len(w.pending) == 0 {
			return fmt.Errorf("the keys of %s are\n%s\nand must be\n%s", w.name, got, want)
		}
		w.settle()
		want = state(w.model)
	}
	w.pending = nil // the rest was never executed
	return nil
}

// TestCrashesUnderLoad kills the instances of a cluster again and again, at any moment, also while
// they start. Each time what was answered is there and nothing else, offsets go on, and the replica
// needs no full copy.
//
// "make crashes" does it hundreds of times.
func TestCrashesUnderLoad(t *testing.T) {
	t.Logf("-crash-seed %d", *crashSeed)
	r := rand.New(rand.NewPCG(*crashSeed, 3))
	model := servertest.Start(t, "--enable-debug-command", "yes")
	workers := make([]*worker, 6)
	for i := range workers {
		workers[i] = &worker{name: fmt.Sprint("w", i), rand: rand.New(rand.NewPCG(*crashSeed, uint64(i))), model: model.Client(t)}
	}
	c := newCluster(t, longLease)
	dirs := []string{t.TempDir(), t.TempDir()}
	members := make([]*member, 2)
	before := make([]string, 2) // the logs of the processes before
	start := func(i int) {
		if members[i] != nil {
			before[i] = members[i].Log()
		}
		// With everysec what was answered is in shared memory, or in the file. A disk that is busy for long
		// may still lose some of it, as documented, so half of the processes are sure.
		members[i] = c.startDurable(fmt.Sprint("demo-", i+1), dirs[i], "--appendfsync", []string{"always", "everysec"}[r.IntN(2)], "--auto-aof-rewrite-min-size", "200kb")
		if r.IntN(2) == 0 {
			members[i].dawdle()
		}
	}
	start(0)
	start(1)

	var answered atomic.Int64
	began, killed, epoch := time.Now(), 0, uint64(0)
	for killed < *crashes {
		// The one with the most leads, as the operator has it.
		leader := 0
		if *members[1].status().Offset > *members[0].status().Offset {
			leader = 1
		}
		primary, replica := members[leader], members[1-leader]
		epoch++
		primary.fence(epoch)
		replica.fence(epoch)
		primary.promote(epoch, 2)
		server := primary.Client(t)
		for _, w := range workers {
			if err := w.compare(server); err != nil {
				t.Fatalf("after %d kills, in epoch %d: %v\n%s", killed, epoch, err, primary.Log())
			}
		}
		server.Must("OK", "SET", "epoch", fmt.Sprint(epoch)) // with it the stream's new name is on the disk
		if r.IntN(2) == 0 {
			replica.Client(t).Do("BGREWRITEAOF") // it ends about when the stream gets its new name
		}
		replica.follow(epoch, primary)
		replica.caughtUp(primary)
		// Who loses two changes of the primary with what the disk had not taken yet needs a full copy,
		// for the stream's names are remembered for one change only.
		replica.until("the replica's disk has the stream's new name", func(st *instance.Status) bool {
			return st.Log != nil && st.Log.WrittenOffset >= *st.Offset
		})
		if st := replica.status(); epoch > 1 && st.Upstream.LastSync != instance.SyncPartial {
			t.Fatalf("after %d kills, in epoch %d: a full copy\n%s\n%s\nbefore:\n%s", killed, epoch, primary.Log(), replica.Log(), before[1-leader])
		}
		if a, b := primary.digest(), replica.digest(); a != b {
			t.Fatalf("after %d kills, in epoch %d: the replica's data differs", killed, epoch)
		}

		var stop atomic.Bool
		var load sync.WaitGroup
		had := answered.Load()
		for _, w := range workers {
			load.Go(func() { w.work(primary.Addr, &stop, &answered) })
		}
		servertest.Until(t, "there is load", func() error {
			if answered.Load() < had+int64(r.IntN(300)) {
				return errors.New("not enough was answered")
			}
			return nil
		})
		victims := [][]int{{leader}, {1 - leader}, {leader, 1 - leader}, {1 - leader, leader}}[r.IntN(4)]
		for _, i := range victims {
			members[i].Kill()
			killed++
		}
		stop.Store(true)
		load.Wait()
		for _, i := range victims {
			if r.IntN(4) == 0 {
				killed++
				c.killStarting(dirs[i], time.Duration(r.IntN(80))*time.Millisecond)
			}
			start(i)
		}
	}
	t.Logf("%d kills in %v, %d commands answered, none lost, no full copy", killed, time.Since(began).Round(time.Second), answered.Load())
}

// killStarting starts an instance and kills it after a while, whatever it is doing then.
func (c *cluster) killStarting(dir string, after time.Duration) {
	c.t.Helper()
	args := append(c.directives("demo"), "--dir", dir, "--lockstep-api-port", strconv.Itoa(servertest.FreePort(c.t)), "--lockstep-http-port", "0")
	process := servertest.Command(c.t, servertest.FreePort(c.t), append(args, withLog...)...)
	if err := child.Start(process); err != nil {
		c.t.Fatal(err)
	}
	time.Sleep(after) // this is the fault: any moment of the start
	_ = process.Process.Kill()
	_ = process.Wait() // it was killed
}
