package coincidence

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
)

var (
	rounds = flag.Int("rounds", 30, "how many rounds TestCoincidences plays")
	seed   = flag.Uint64("seed", 1, "what its random choices begin with")
)

func TestMain(m *testing.M) { servertest.Main(m) }

// node is a data directory, and the process that has it now.
type node struct {
	name string
	args []string
	*servertest.Instance
	disk  *servertest.Disk // nil: the server is a process, with the machine's disk
	admin *servertest.Client
	read  int // so much of the process's output has been looked at
}

// game is three servers, and what they have been told.
type game struct {
	t     *testing.T
	rand  *rand.Rand
	nodes []*node
	story []string
	marks int
	seen  sightings
}

func (g *game) tell(format string, args ...any) {
	g.story = append(g.story, fmt.Sprintf(format, args...))
}

func (g *game) oneOf(words ...string) string { return words[g.rand.IntN(len(words))] }

func (g *game) start(n *node) {
	if n.disk != nil {
		n.Instance = servertest.StartOn(g.t, n.disk, n.args...)
	} else {
		n.Instance = servertest.StartProcess(g.t, n.args...)
	}
	n.admin, n.read = n.Client(g.t), 0
	g.tell("%s starts at port %d", n.name, n.Port)
	n.send(look)
	g.receive(n, len(look))
}

// write returns commands that change data. Most give another result when they are executed twice.
func (g *game) write() []string {
	n, db := strconv.Itoa(g.rand.IntN(20)), g.oneOf("0", "1", "2")
	soon := strconv.Itoa(1 + g.rand.IntN(30)) // milliseconds
	writes := [][]string{
		{"INCR number" + n},
		{"RPUSH list " + n},
		{"LPOP list"},
		{"BLMOVE list other LEFT RIGHT 0.002"},
		{"SET large" + n + " " + strings.Repeat("x", 1<<g.rand.IntN(16))},
		{"SELECT " + db, "INCR number" + n},
		{"MULTI", "INCR number" + n, "SELECT " + db, "RPUSH list " + n, "EXEC"},
		{`EVAL "redis.call('incr', KEYS[1]) redis.call('select', 2) redis.call('incr', KEYS[1])" 1 number` + n},
		{"XADD stream * field " + n},
		{"XGROUP CREATE stream group 0 MKSTREAM", "XREADGROUP GROUP group " + n + " COUNT 2 STREAMS stream >"},
		{"PEXPIRE number" + n + " " + soon},
		{"HSET hash " + n + " 1", "HPEXPIRE hash " + soon + " FIELDS 1 " + n},
		{"HINCRBY hash " + n + " 1"},
		{"SPOP set 3"},
		{"MOVE " + g.oneOf("list", "set", "hash", "number"+n) + " " + db},
		{"RENAME " + g.oneOf("list other", "other list", "many1 many2")},
		// The server does other things in the middle of this one.
		{`EVAL "redis.call('select', 1) redis.call('incr', 'slow') for i = 1, 1000000 do end redis.call('incr', 'slow')" 0`},
		// With these a snapshot takes several turns.
		{`EVAL "for i = 1, 1000 do redis.call('incr', 'many' .. i) redis.call('sadd', 'set', 'member' .. i) end" 0`},
		{`EVAL "for i = 1, 30 do redis.call('setrange', 'wide' .. i, 20000, ARGV[1]) end" 0 ` + n},
	}
	return writes[g.rand.IntN(len(writes))]
}

// event returns commands that change the role, the stream, the files, or all data at once.
func (g *game) event(at *node) []string {
	other := g.nodes[g.rand.IntN(len(g.nodes))]
	for other == at {
		other = g.nodes[g.rand.IntN(len(g.nodes))]
	}
	follow := fmt.Sprint("REPLICAOF 127.0.0.1 ", other.Port)
	events := [][]string{
		{follow}, {follow}, {"REPLICAOF NO ONE"}, {"REPLICAOF NO ONE"}, {follow, "REPLICAOF NO ONE"},
		{"BGREWRITEAOF"}, {"BGREWRITEAOF"}, {"BGSAVE"}, {"SAVE"},
		{"CONFIG SET appendfsync " + g.oneOf("always", "everysec", "no")},
		{"CONFIG SET appendonly no", "INCR unlogged", "CONFIG SET appendonly yes"},
		{"CONFIG SET appendonly " + g.oneOf("no", "yes", "yes")},
		{"CONFIG SET repl-backlog-size " + g.oneOf("16kb", "10mb")},
		{"CONFIG SET repl-diskless-sync " + g.oneOf("no", "yes")},
		{"CONFIG SET repl-diskless-load " + g.oneOf("disabled", "swapdb", "on-empty-db")},
		{"CLIENT KILL TYPE " + g.oneOf("master", "replica")},
		{g.oneOf("FLUSHALL", "FLUSHALL ASYNC", "FLUSHDB", "SWAPDB 0 1")},
		{"DEBUG " + g.oneOf("CHANGE-REPL-ID", "RELOAD")},
		{"CONFIG SET appendonly yes", "DEBUG LOADAOF"}, // without a log it would load old files
		{"FAILOVER TIMEOUT 20"},
		{"CONFIG SET maxmemory 1mb", "INCR evicting", "CONFIG SET maxmemory 0"},
		{"CLIENT PAUSE 3 WRITE"},
	}
	return events[g.rand.IntN(len(events))]
}

// transaction makes one of several steps, which may be transactions themselves.
func (g *game) transaction(steps ...[]string) []string {
	inner := slices.DeleteFunc(slices.Concat(steps...), func(command string) bool { return command == "MULTI" || command == "EXEC" })
	return slices.Concat([]string{"MULTI"}, inner, []string{"EXEC"})
}

// mix is what a server gets in one packet. It looks at the data after each step.
func (g *game) mix(at *node) (commands []string) {
	var steps []string
	for range g.rand.IntN(5) {
		step := g.write()
		switch g.rand.IntN(10) {
		case 0, 1, 2:
			step = g.event(at)
		case 3:
			step = g.transaction(step, g.event(at), g.write())
		}
		commands = slices.Concat(commands, step, look)
		steps = append(steps, fmt.Sprintf("%.50s", step))
	}
	g.tell("%s: %s", at.name, strings.Join(steps, "; "))
	return commands
}

func (n *node) send(commands []string) {
	n.admin.Write([]byte(strings.Join(commands, "\r\n") + "\r\n"))
}

// receive takes so many replies. A refusal is as good as any other outcome.
func (g *game) receive(n *node, replies int) {
	for range replies {
		if err := g.seen.note(n.name, n.admin.Receive()); err != nil {
			g.t.Fatal(err)
		}
	}
}

// stir gives all servers things to do at the same time. Each packet ends with a sleep, in which the ends of snapshots,
// news from other servers and the next packet pile up for one turn.
func (g *game) stir() {
	for range 1 + g.rand.IntN(8) {
		replies := make([]int, len(g.nodes))
		var faults sync.WaitGroup
		for i, n := range g.nodes {
			if n.disk != nil && g.rand.IntN(4) == 0 {
				faults.Go(g.diskFault(n))
			}
			commands := append(g.mix(n), "DEBUG SLEEP "+g.oneOf("0", "0.001", "0.004", "0.02"))
			n.send(commands)
			replies[i] = len(commands)
		}
		for i, n := range g.nodes {
			g.receive(n, replies[i])
		}
		faults.Wait()
	}
}

// diskFault has some operations of n's disk fail or hang, and returns what ends that after a while.
func (g *game) diskFault(n *node) (end func()) {
	operations := strings.Fields(g.oneOf("write", "sync", "create", "link", "rename", "remove", "syncdir", "truncate write", ""))
	err, mend := []error{syscall.ENOSPC, syscall.EIO, nil}[g.rand.IntN(3)], n.disk.Mend
	if err != nil {
		n.disk.Fail(err, operations...)
	} else {
		mend = n.disk.Hang(operations...)
	}
	lasts := time.Duration(g.rand.IntN(60)) * time.Millisecond
	g.tell("%s: for %v, %q: %v", n.name, lasts, operations, err)
	return func() {
		time.Sleep(lasts) // this is the fault
		mend()
	}
}

// kill ends a server at once. What it comes back with must be what the stream had at that offset.
func (g *game) kill(n *node) {
	g.readLog(n)
	if n.disk == nil {
		n.Kill()
	} else { // it runs in this process
		n.send([]string{"SHUTDOWN NOW FORCE"})
		g.awaitEnd(n)
	}
	g.tell("%s has ended", n.name)
	g.start(n)
	n.read = len(n.Log()) // a write may have been torn
}

// must repeats a command until the server takes it: it may be loading, or handing its role over.
func (g *game) must(n *node, args ...string) string {
	g.t.Helper()
	var reply any
	servertest.Until(g.t, fmt.Sprint(n.name, " takes ", args), func() error {
		reply = n.admin.Do(args...)
		err, _ := reply.(error)
		return err
	})
	return fmt.Sprint(reply)
}

var volatile = regexp.MustCompile(`(expires|subexpiry)=[1-9]`)

// settle makes one server the primary of the others, which must then have its data.
func (g *game) settle() {
	order := g.rand.Perm(len(g.nodes))
	primary := g.nodes[order[0]]
	g.tell("%s becomes the primary", primary.name)
	for _, n := range g.nodes {
		g.must(n, "CONFIG", "SET", "appendonly", "yes")
	}
	g.must(primary, "REPLICAOF", "NO", "ONE")
	for k, i := range order[1:] {
		g.must(g.nodes[i], "REPLICAOF", "127.0.0.1", strconv.Itoa(g.nodes[order[g.rand.IntN(k+1)]].Port))
	}
	servertest.Until(g.t, "all that can expire has", func() error {
		if keyspace := g.must(primary, "INFO", "keyspace"); volatile.MatchString(keyspace) {
			return errors.New(keyspace)
		}
		return nil
	})
	mark := g.newMark()
	g.must(primary, "SELECT", "0")
	g.must(primary, "SET", "mark", mark)
	want := g.must(primary, "DEBUG", "DIGEST")
	for _, n := range g.nodes {
		g.must(n, "SELECT", "0")
		servertest.Until(g.t, n.name+" has the mark, also on disk", func() error {
			got, info := n.admin.Do("GET", "mark"), n.admin.Info("persistence")
			if got != mark || info["aof_enabled"]+info["aof_rewrite_in_progress"]+info["aof_rewrite_scheduled"]+info["aof_last_write_status"] != "100ok" {
				return fmt.Errorf("it has %v, and %v", got, info)
			}
			return nil
		})
		if got := g.must(n, "DEBUG", "DIGEST"); got != want {
			g.t.Fatalf("the data of %s differs from that of %s", n.name, primary.name)
		}
	}
}

// restart ends a server whose data stands still, which must come back with the same.
func (g *game) restart(n *node) {
	want := g.must(n, "DEBUG", "DIGEST")
	n.Stop(g.t)
	g.comeBack(n, want, "DEBUG", "DIGEST")
}

// stopAmid ends a server in the turn in which it has done other things. The replies of that turn may never
// leave, so its last write says in the server's output that it was executed.
func (g *game) stopAmid(n *node) {
	mark := g.newMark()
	last := fmt.Sprintf(`EVAL "redis.call('set', 'mark', ARGV[1]) redis.log(redis.LOG_WARNING, 'the last write')" 0 %s`, mark)
	n.send(append(g.mix(n), "FAILOVER ABORT", "REPLICAOF NO ONE", "CONFIG SET appendonly yes", "SELECT 0", last, "SHUTDOWN"))
	g.awaitEnd(n)
	if strings.Contains(n.Log(), "the last write") {
		g.comeBack(n, mark, "GET", "mark")
	} else { // it was loading
		g.comeBack(n, "PONG", "PING")
	}
}

func (g *game) awaitEnd(n *node) {
	g.t.Helper()
	select {
	case <-n.Ended():
	case <-time.After(servertest.Deadline):
		g.t.Fatalf("%s does not end", n.name)
	}
}

func (g *game) newMark() string {
	g.marks++
	return strconv.Itoa(g.marks)
}

// comeBack starts a server that has ended, which must then give that answer to a question.
func (g *game) comeBack(n *node, want string, question ...string) {
	g.t.Helper()
	g.readLog(n)
	before := n.Log()
	g.start(n)
	if got := g.must(n, question...); got != want {
		g.t.Fatalf("%s comes back with %s for %q, want %s. Before:\n%s", n.name, got, question, want, lastLines(before))
	}
	g.readLog(n)
}

// alarming is what no server may say, and diskTrouble what only one may say whose disk fails.
var (
	alarming    = regexp.MustCompile(`(?m)^.*(damaged|cannot go on at|panic).*$`)
	diskTrouble = regexp.MustCompile(`(?m)^.*(torn end|cannot be written|is not on the disk).*$`)
)

func (g *game) readLog(n *node) {
	g.t.Helper()
	log := n.Log()
	line := alarming.FindString(log[n.read:])
	if line == "" && n.disk == nil {
		line = diskTrouble.FindString(log[n.read:])
	}
	if line != "" {
		g.t.Fatalf("%s says: %s", n.name, line)
	}
	n.read = strings.LastIndexByte(log, '\n') + 1
}

func lastLines(log string) string {
	lines := strings.SplitAfter(log, "\n")
	return strings.Join(lines[max(0, len(lines)-60):], "")
}

func (g *game) report() {
	if !g.t.Failed() {
		return
	}
	g.t.Logf("-seed %d:\n%s", *seed, lastLines(strings.Join(g.story, "\n")))
	for _, n := range g.nodes {
		g.t.Logf("%s:\n%s", n.name, lastLines(n.Log()))
	}
}

// TestCoincidences plays rounds of disorder, after which a server may end and the three may have to agree again.
//
// "make crashes" plays hundreds.
func TestCoincidences(t *testing.T) { play(t, *rounds, false) }

// TestCoincidencesOnFailingDisks has fewer rounds, because a server waits for seconds before it tries its disk again.
func TestCoincidencesOnFailingDisks(t *testing.T) { play(t, *rounds/5, true) }

func play(t *testing.T, rounds int, disksFail bool) {
	g := &game{t: t, rand: rand.New(rand.NewPCG(*seed, 0)), seen: sightings{}}
	defer g.report()
	for _, name := range []string{"a", "b", "c"} {
		n := &node{name: name, args: []string{"--dir", t.TempDir(), "--appendonly", "yes", "--save", "", "--enable-debug-command", "yes",
			"--repl-diskless-sync-delay", "0", "--auto-aof-rewrite-min-size", "100kb", "--shutdown-timeout", "0",
			"--maxmemory-policy", "allkeys-random", "--busy-reply-threshold", "1"}}
		if disksFail {
			n.disk = &servertest.Disk{}
		}
		g.start(n)
		g.nodes = append(g.nodes, n)
	}
	for range rounds {
		g.stir()
		switch n, how := g.nodes[g.rand.IntN(len(g.nodes))], g.rand.IntN(3); {
		case how == 0 && !disksFail: // a server refuses to stop in order while it cannot write its log
			g.stopAmid(n)
		case how <= 1:
			g.kill(n)
		}
		for _, n := range g.nodes {
			n.admin.Do("FAILOVER", "ABORT") // as in Redis, writes wait for ever if the target has ended
		}
		if g.rand.IntN(2) == 0 {
			continue
		}
		g.settle()
		if g.rand.IntN(2) == 0 {
			g.restart(g.nodes[g.rand.IntN(len(g.nodes))])
			g.settle()
		}
		for _, n := range g.nodes {
			g.readLog(n)
		}
	}
}
