package coincidence

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
)

var (
	rounds = flag.Int("rounds", 30, "how many rounds a game has")
	seed   = flag.Uint64("seed", 1, "what its random choices begin with; the timing is left to chance")
)

func TestMain(m *testing.M) { servertest.Main(m) }

// game is three servers, and what they have been told and have shown.
type game struct {
	t     *testing.T
	rand  *rand.Rand
	nodes []*node
	// launch starts a node's server, and sets its Instance.
	launch func(*node)
	// alarming matches what no server may say.
	alarming *regexp.Regexp

	story []string
	marks int
	seen  sightings
}

// node is a data directory, and the server that has it now.
type node struct {
	name string
	args []string
	*servertest.Instance
	read int // so many bytes of the server's output have been looked at
}

// What no server may say, and what only one may say whose disk fails.
const (
	damage      = "damaged|cannot go on at|panic"
	diskTrouble = "torn end|cannot be written|log is not on the disk"
)

// newGame starts the servers. After a failure the test tells the end of the story.
func newGame(t *testing.T, alarming string, launch func(*node)) *game {
	g := &game{t: t, rand: rand.New(rand.NewPCG(*seed, 0)), launch: launch, seen: sightings{},
		alarming: regexp.MustCompile("(?m)^.*(" + alarming + ").*$")}
	t.Cleanup(g.report)
	for _, name := range []string{"a", "b", "c"} {
		n := &node{name: name, args: []string{"--dir", t.TempDir(), "--appendonly", "yes", "--auto-aof-rewrite-min-size", "100kb",
			"--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0", "--shutdown-timeout", "0",
			"--maxmemory-policy", "allkeys-random", "--busy-reply-threshold", "1"}}
		g.start(n)
		g.nodes = append(g.nodes, n)
	}
	return g
}

func (g *game) tell(format string, args ...any) {
	g.story = append(g.story, fmt.Sprintf(format, args...))
}

func (g *game) anyNode() *node { return g.nodes[g.rand.IntN(len(g.nodes))] }

// shuffled returns the nodes in any order.
func (g *game) shuffled() []*node {
	nodes := slices.Clone(g.nodes)
	g.rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	return nodes
}

func (g *game) newMark() string {
	g.marks++
	return strconv.Itoa(g.marks)
}

// start runs a node's server. What it has loaded must be what the stream had at that offset.
func (g *game) start(n *node) {
	g.t.Helper()
	g.launch(n)
	n.read = 0
	g.tell("%s starts at port %d", n.name, n.Port)
	replies, _ := g.ask(n, servertest.Deadline, look...)
	g.note(n, replies)
}

// ask sends commands at once over a new connection. It returns the replies until the connection ends or the
// time is over. Any goroutine may call it.
func (g *game) ask(n *node, patience time.Duration, commands ...string) (replies []any, err error) {
	c, err := servertest.TryDial(g.t, n.Addr)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	defer time.AfterFunc(patience, c.Close).Stop()
	if _, err := c.Conn().Write([]byte(strings.Join(commands, "\r\n") + "\r\n")); err != nil {
		return nil, err
	}
	for range commands {
		reply, err := c.Read()
		if err != nil {
			return replies, fmt.Errorf("%s does not answer %.50s: %w", n.name, commands[len(replies)], err)
		}
		replies = append(replies, reply)
	}
	return replies, nil
}

// askAll gives each server its packet at the same time, and compares the looks in them. A refusal is as good as
// any other reply. The errors, one for each node, tell of replies that have not come.
func (g *game) askAll(patience time.Duration, packet func(*node) []string) []error {
	g.t.Helper()
	replies, errs := make([][]any, len(g.nodes)), make([]error, len(g.nodes))
	var all sync.WaitGroup
	for i, n := range g.nodes {
		commands := append(packet(n), g.nap())
		all.Go(func() { replies[i], errs[i] = g.ask(n, patience, commands...) })
	}
	all.Wait()
	for i, n := range g.nodes {
		g.note(n, replies[i])
	}
	return errs
}

func (g *game) note(n *node, replies []any) {
	g.t.Helper()
	for _, reply := range replies {
		if err := g.seen.note(n.name, reply); err != nil {
			g.t.Fatal(err)
		}
	}
}

// until repeats a command until the server takes it, and its reply is as wanted. The server may be loading, or
// changing its role.
func (g *game) until(n *node, command string, wanted func(reply string) bool) (reply string) {
	g.t.Helper()
	servertest.Until(g.t, fmt.Sprintf("%s answers %s as wanted", n.name, command), func() error {
		replies, err := g.ask(n, servertest.Deadline, command)
		if err != nil {
			return err
		}
		reply = fmt.Sprint(replies[0])
		if _, refused := replies[0].(error); refused || !wanted(reply) {
			return errors.New(reply)
		}
		return nil
	})
	return reply
}

// must is until for any reply that is no refusal.
func (g *game) must(n *node, command string) string {
	g.t.Helper()
	return g.until(n, command, func(string) bool { return true })
}

var (
	volatile = regexp.MustCompile(`(expires|subexpiry)=[1-9]`)
	logLags  = regexp.MustCompile(`aof_enabled:0|aof_rewrite_(in_progress|scheduled):1|aof_last_write_status:err`)
)

// agree waits until all servers have what the primary has, also on disk.
func (g *game) agree(primary *node) {
	g.t.Helper()
	g.until(primary, "INFO keyspace", func(info string) bool { return !volatile.MatchString(info) })
	mark := g.newMark()
	g.must(primary, "SET mark "+mark)
	want := g.must(primary, "DEBUG DIGEST")
	for _, n := range g.nodes {
		g.until(n, "GET mark", func(got string) bool { return got == mark })
		g.until(n, "INFO persistence", func(info string) bool { return !logLags.MatchString(info) })
		if g.must(n, "DEBUG DIGEST") != want {
			g.t.Fatalf("the data of %s differs from that of %s", n.name, primary.name)
		}
		g.readLog(n)
	}
}

// restart stops a server whose data stands still, which must come back with the same.
func (g *game) restart(n *node) {
	g.t.Helper()
	want := g.must(n, "DEBUG DIGEST")
	n.Stop(g.t)
	g.comeBack(n, "DEBUG DIGEST", want)
}

// kill ends a server at once, and starts it again.
func (g *game) kill(n *node) {
	g.t.Helper()
	g.tell("%s is killed", n.name)
	if n.Server == nil {
		n.Kill()
	} else { // it runs in this process
		g.endWith(n, "SHUTDOWN NOW FORCE")
	}
	g.chooseAOF(n)
	g.readLog(n)
	g.start(n)
	n.read = len(n.Log()) // a write may have been torn
}

// chooseAOF removes the snapshot of a stopped server whose AOF was switched off since it was last known to be
// complete. The snapshot may be newer, and a start then rightly asks the user to choose.
func (g *game) chooseAOF(n *node) {
	g.t.Helper()
	if !strings.Contains(n.Log()[n.read:], "The log on disk is off") {
		return
	}
	if err := os.Remove(filepath.Join(n.Dir, "dump.rdb")); err != nil && !errors.Is(err, os.ErrNotExist) {
		g.t.Fatal(err)
	}
}

// endWith sends commands that end a server, and waits for that.
func (g *game) endWith(n *node, commands ...string) {
	g.t.Helper()
	replies, _ := g.ask(n, servertest.Deadline, commands...) // the replies of the last turn may never leave
	g.note(n, replies)
	select {
	case <-n.Ended():
	case <-time.After(servertest.Deadline):
		g.t.Fatalf("%s does not end", n.name)
	}
}

// comeBack starts a server that has ended in order, which must then give that answer to a question.
func (g *game) comeBack(n *node, question, want string) {
	g.t.Helper()
	g.readLog(n)
	before := n.Log()
	g.start(n)
	if got := g.must(n, question); got != want {
		g.t.Fatalf("%s comes back with %s for %s, want %s. Before:\n%s", n.name, got, question, want, lastLines(before))
	}
	g.readLog(n)
}

func (g *game) readLog(n *node) {
	g.t.Helper()
	log := n.Log()
	if line := g.alarming.FindString(log[n.read:]); line != "" {
		g.t.Fatalf("%s says: %s", n.name, line)
	}
	n.read = max(n.read, strings.LastIndexByte(log, '\n')+1)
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

func lastLines(text string) string {
	lines := strings.SplitAfter(text, "\n")
	return strings.Join(lines[max(0, len(lines)-60):], "")
}
