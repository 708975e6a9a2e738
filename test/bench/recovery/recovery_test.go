// Package recovery measures how long a server needs to have its data again, for each type and beside Valkey and
// Redis: after a restart, by a full resync, and from a backup. It is `make bench-recovery`.
package recovery

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

var (
	size  = flag.Int64("recovery.size", 128, "of each data set, in MiB of Lockstep's used_memory_dataset")
	rows  = flag.String("recovery.rows", "", "measure only the data sets whose name matches, such as 'hashes|small sets'")
	peers = flag.String("recovery.peers", "valkey92,redis812", "servers of hack/get-peer, separated by commas; may be empty")
	page  = flag.String("recovery.page", "", "replace the results in this page of the manual")
)

// A path is one way to get the data back.
type path int

const (
	fromBase path = iota
	fromAOF
	byResync
	byResyncToDisk
	fromBackup
	paths
)

func (p path) String() string {
	return [paths]string{
		"restart from the base", "restart from the AOF", "full resync", "the same, until the AOF has it", "restore from a backup",
	}[p]
}

// A cost is what one recovery has taken.
type cost struct {
	wall time.Duration
	cpu  time.Duration // of the server that loads
	peak int64         // its resident bytes
}

// A contestant is one program, and the directory with its data.
type contestant struct {
	b            *testing.B
	program, dir string
	lockstep     bool
}

// contents is what a server must hold after each recovery.
type contents struct {
	dataSet
	keys       int
	lastLength string // of the last key
	bytes      int64  // Lockstep's used_memory_dataset
}

func BenchmarkRecovery(b *testing.B) {
	selected, err := regexp.Compile(*rows)
	if err != nil {
		b.Fatalf("-recovery.rows: %v", err)
	}
	programs, r := []string{rig.Program(b, "lockstep-server")}, report{names: []string{"Lockstep"}, size: *size}
	rig.Program(b, "lockstep-archiver") // built before any clock runs
	for name := range strings.FieldsFuncSeq(*peers, func(c rune) bool { return c == ',' }) {
		program := rig.Peer(b, name)
		programs, r.names = append(programs, program), append(r.names, versionOf(b, program))
	}
	for _, d := range dataSets {
		if selected.MatchString(d.name) {
			r.rows = append(r.rows, measure(b, d, programs))
			r.noteLoadAverage()
		}
	}
	if len(r.rows) == 0 {
		b.Fatalf("-recovery.rows: no data set matches %q", *rows)
	}
	fmt.Print(r.markdown())
	if *page != "" {
		must(b, r.publish(*page))
	}
}

// versionOf names a peer, as in "Valkey 9.1.2".
func versionOf(b *testing.B, program string) string {
	out, err := exec.Command(program, "--version").Output()
	must(b, err)
	version := regexp.MustCompile(`^(\w+) server v=(\S+)`).FindSubmatch(out)
	if version == nil {
		b.Fatalf("%s --version names no server: %q", program, out)
	}
	return fmt.Sprintf("%s %s", version[1], version[2])
}

// measure gives all programs the same data, and has one after the other recover it. Lockstep is the first.
func measure(b *testing.B, d dataSet, programs []string) row {
	var all []contestant
	for i, program := range programs {
		all = append(all, contestant{b: b, program: program, dir: b.TempDir(), lockstep: i == 0})
	}
	want := fill(b, d, all)
	result := row{contents: want}
	for _, c := range all {
		result.costs = append(result.costs, c.recoverEachWay(want))
		must(b, os.RemoveAll(c.dir))
	}
	return result
}

// fill writes until Lockstep's data has the size, and leaves each contestant an AOF that has it all as commands.
func fill(b *testing.B, d dataSet, all []contestant) contents {
	var servers []*server
	for _, c := range all {
		servers = append(servers, start(b, c.program, c.dir))
	}
	w, ours := d.writer(), servers[0]
	for ours.dataBytes() < *size<<20 {
		commands := w.pipeline()
		request := respclient.Encode(commands...)
		for _, s := range servers {
			must(b, s.client.Conn.SetDeadline(time.Now().Add(patience)))
			_, err := s.client.Conn.Write(request)
			must(b, err)
		}
		for _, s := range servers {
			must(b, s.client.Await(len(commands)))
		}
	}
	want := contents{dataSet: d, keys: w.keys(), lastLength: ours.ask(d.length, key(w.keys()-1)), bytes: ours.dataBytes()}
	for _, s := range servers {
		s.stop()
	}
	return want
}

func (c contestant) recoverEachWay(want contents) (costs [paths]cost) {
	restart := func() *server { return start(c.b, c.program, c.dir) }
	var s *server
	s, costs[fromAOF] = c.timed(want, restart)
	s.rewriteAOF()
	s.stop()
	s, costs[fromBase] = c.timed(want, restart)
	costs[byResync], costs[byResyncToDisk] = c.resync(want, s)
	costs[fromBackup] = c.restore(want, s)
	return costs
}

// timed measures a recovery, and fails unless the server that it returns has the data.
func (c contestant) timed(want contents, recovery func() *server) (*server, cost) {
	began := time.Now()
	s := recovery()
	wall := time.Since(began)
	cpu, err := rig.CPUTime(s.Cmd.Process.Pid)
	must(c.b, err)
	peak, err := rig.PeakBytes(s.Cmd.Process.Pid)
	must(c.b, err)
	keys, lastLength := s.ask("DBSIZE"), s.ask(want.length, key(want.keys-1))
	if keys != strconv.Itoa(want.keys) || lastLength != want.lastLength {
		c.b.Fatalf("%s has %s keys, the last of length %s; want %d and %s", c.program, keys, lastLength, want.keys, want.lastLength)
	}
	if testing.Verbose() {
		c.b.Logf("%s, %s: %v, %v of CPU, %d MiB", want.name, filepath.Base(c.program), wall, cpu, peak>>20)
	}
	return s, cost{wall, cpu, peak}
}

// resync gives the primary an empty replica. The peers load from the socket, and write their AOFs afterwards.
func (c contestant) resync(want contents, primary *server) (linked, stored cost) {
	dir := c.b.TempDir()
	replica := start(c.b, c.program, dir)
	_, stored = c.timed(want, func() *server {
		_, linked = c.timed(want, func() *server {
			replica.ask("REPLICAOF", "127.0.0.1", strconv.Itoa(primary.Port))
			await(c.b, "the full resync", func() bool { return replica.info("replication", "master_link_status") == "up" })
			return replica
		})
		replica.awaitAOF()
		return replica
	})
	replica.stop()
	must(c.b, os.RemoveAll(dir))
	return linked, stored
}

// restore backs the source up, stops it, and starts a server from the backup. Lockstep's backup is an archive in a
// directory. A peer's is the files of its AOF, which has just been rewritten.
func (c contestant) restore(want contents, source *server) cost {
	scratch := c.b.TempDir()
	archive, dir := filepath.Join(scratch, "archive"), filepath.Join(scratch, "data")
	fetch := exec.Command("cp", "-R", "--reflink=never", c.dir, dir)
	if c.lockstep {
		program := rig.Program(c.b, "lockstep-archiver")
		must(c.b, os.Mkdir(archive, 0o700))
		archiver := launch(c.b, program, "run", "--source", "redis://"+source.Addr(), "--to", archive)
		awaitOutput(c.b, archiver, "base complete")
		archiver.Terminate(patience)
		fetch = exec.Command(program, "restore", "--from", archive, dir)
	}
	source.stop()
	restored, took := c.timed(want, func() *server {
		if out, err := fetch.CombinedOutput(); err != nil {
			c.b.Fatalf("%v: %v\n%s", fetch, err, out)
		}
		return start(c.b, c.program, dir)
	})
	restored.stop()
	must(c.b, os.RemoveAll(scratch))
	return took
}
