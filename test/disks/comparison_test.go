//go:build disks

package disks

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/test/rig"
)

var (
	comparedServer     = flag.String("server", "", "the lockstep-server to compare with Valkey; the default is built from this tree")
	comparedFileSystem = flag.String("file-system", "ext4", "the file system of the comparison")
)

const (
	// aim is the longest wait that counts as no worse than Valkey's, however short that is.
	aim = 2 * time.Second
	// noise is by how much two waits may differ on a busy machine.
	noise = time.Second / 2
	// lossBound is what the manual lets a power loss cost with everysec, and some slack for the measurement.
	lossBound = 33 * time.Second
)

// diskKind is a way in which a disk is slow, and two loads for it in bytes a second.
type diskKind struct {
	name         string
	slowDown     func(*machine)
	syncDelay    time.Duration // see traceSyncs
	below, above int
	// keepsUp says that only latency is wrong, so the disk takes both loads. stuck says that no sync ends.
	keepsUp, stuck bool
}

var diskKinds = []diskKind{
	{name: "fast", slowDown: func(*machine) {}, below: 1e6, above: 4e6, keepsUp: true},
	{name: "2MBps", slowDown: func(m *machine) { m.Throttle(2e6, 0) }, below: 1e6, above: 8e6},
	{name: "15IOPS", slowDown: func(m *machine) { m.Throttle(0, 15) }, below: 5e5, above: 8e6},
	{name: "flush-1.3s", slowDown: func(m *machine) { m.DelayFlushes(1300 * time.Millisecond) }, below: 5e5, above: 3e6, keepsUp: true},
	{name: "sync-3s", slowDown: (*machine).delaySyncs, syncDelay: 3 * time.Second, below: 5e5, above: 2e6, keepsUp: true},
	{name: "stuck-sync", slowDown: (*machine).stickSyncs, syncDelay: time.Hour, below: 1e4, above: 2e6, stuck: true},
}

// traceSyncs has strace add a constant to each sync of the AOF, above the file system, from delaySyncs on. strace has to
// launch the server, or it would stop it at every system call. So it waits for paths that the files do not have yet.
func (m *machine) traceSyncs(delay time.Duration) {
	const syncs = "fsync,fdatasync"
	m.dir = filepath.Join(m.dir, "data")
	if err := os.Mkdir(m.dir, 0o700); err != nil {
		m.t.Fatal(err)
	}
	delayed := filepath.Join(m.dir+"-delayed", "appendonlydir")
	m.launcher = []string{"strace", "-D", "-f", "--seccomp-bpf", "-o", os.DevNull, "-P", delayed,
		"-e", "trace=" + syncs, "-e", fmt.Sprintf("inject=%s:delay_enter=%d", syncs, delay.Microseconds())}
	for n := range 9 {
		m.launcher = append(m.launcher, "-P", fmt.Sprintf("%s/appendonly.aof.%d.incr.aof", delayed, n+1))
	}
}

func (m *machine) delaySyncs() {
	if err := errors.Join(os.Rename(m.dir, m.dir+"-delayed"), os.Symlink(m.dir+"-delayed", m.dir)); err != nil {
		m.t.Fatal(err)
	}
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", m.server.Cmd.Process.Pid)) // a failure shows below
	var tracer int
	_, rest, _ := strings.Cut(string(status), "TracerPid:")
	if _, err := fmt.Sscan(rest, &tracer); err != nil || tracer == 0 {
		m.t.Fatalf("strace does not trace the server: %v", err)
	}
	m.t.Cleanup(func() { _ = syscall.Kill(tracer, syscall.SIGKILL) }) // it would keep a killed server until the delay is over
}

// stickSyncs lets none of the server's syncs end, while a neighbour keeps the device's counters moving.
func (m *machine) stickSyncs() {
	m.t.Helper()
	m.delaySyncs()
	file, err := os.OpenFile(filepath.Join(m.dir, "neighbour"), os.O_CREATE|os.O_WRONLY|os.O_SYNC, 0o600)
	if err != nil {
		m.t.Fatal(err)
	}
	var neighbour sync.WaitGroup
	m.t.Cleanup(neighbour.Wait)
	neighbour.Go(func() {
		defer file.Close()
		for m.t.Context().Err() == nil {
			if _, err := file.WriteAt([]byte("busy"), 0); err != nil {
				m.t.Error(err)
				return
			}
			time.Sleep(200 * time.Millisecond)
		}
	})
}

// cell is one disk, policy and load.
type cell struct {
	disk           diskKind
	fsync          string
	bytesPerSecond int
}

func (c cell) String() string {
	return fmt.Sprintf("%s/%s/%gMBps", c.disk.name, c.fsync, float64(c.bytesPerSecond)/1e6)
}

// TestComparisonOfDisks runs the same load against this server and Valkey, each on a disk of its own and at the same time.
// It fails where a promise is broken, and marks the cells that miss the aim.
func TestComparisonOfDisks(t *testing.T) {
	programs := [2]string{*comparedServer, rig.Peer(t, "valkey91")}
	if programs[0] == "" {
		programs[0] = rig.Program(t, "lockstep-server")
	}
	var mu sync.Mutex
	rows := map[string]string{}
	t.Cleanup(func() {
		fmt.Println("Seconds, as Lockstep / Valkey. small and bulk: the longest write of each client. waits: the small client's time in " +
			"waits over 0.5 s. unsynced: the age of the oldest unsynced write, at any acknowledgement.")
		fmt.Println("| cell | phase | small | bulk | waits | bulk MB/s | unsynced | refused from | |\n" + strings.Repeat("|---", 9) + "|")
		for _, name := range slices.Sorted(maps.Keys(rows)) {
			fmt.Print(rows[name])
		}
	})
	for _, disk := range diskKinds {
		for _, fsync := range []string{"no", "everysec", "always"} {
			for _, load := range []int{disk.below, disk.above} {
				c := cell{disk, fsync, load}
				t.Run(c.String(), func(t *testing.T) {
					t.Parallel()
					ours, valkey := c.run(t, programs)
					c.judge(t, ours, valkey)
					mu.Lock()
					defer mu.Unlock()
					rows[c.String()] = c.rows(ours, valkey)
				})
			}
		}
	}
}

func (c cell) run(t *testing.T, programs [2]string) (ours, valkey *record) {
	var machines [2]*machine
	for i, program := range programs {
		m := newMachine(t, *comparedFileSystem)
		machines[i], m.program = m, program
		if c.disk.syncDelay > 0 {
			m.traceSyncs(c.disk.syncDelay)
		}
		m.must(m.start(c.fsync, "--auto-aof-rewrite-percentage", "0"), "SET", "first", "write")
	}
	var records [2]*record
	var running sync.WaitGroup
	for _, m := range machines {
		c.disk.slowDown(m)
	}
	for i, m := range machines {
		running.Go(func() { records[i] = runLoad(m.server.Addr(), c.bytesPerSecond, c.fsync == "everysec") })
	}
	running.Wait()
	return records[0], records[1]
}

// judge checks the promises of docs/persistence.md.
func (c cell) judge(t *testing.T, ours, valkey *record) {
	if err := cmp.Or(ours.failure, valkey.failure); err != nil {
		t.Fatal(err)
	}
	if age := ours.oldestUnsynced(); age > lossBound {
		t.Errorf("a write was acknowledged while another had been unsynced for %v", age)
	}
	if c.disk.stuck {
		// With no, a sync begins only when 4 MiB have come.
		if c.fsync != "no" && (ours.refusedAt == 0 || ours.refusedAt > lossBound) {
			t.Errorf("no sync has ended, and writes were not refused within %v", lossBound)
		}
	} else if ours.refusedAt > 0 {
		t.Errorf("writes were refused after %v on a disk that works: %s", ours.refusedAt, ours.refusal)
	}
	if c.fsync == "always" {
		return // each write waits for its sync
	}
	for _, p := range phases {
		if got, peer := ours.small.longest(p), valkey.small.longest(p); got > max(aim, peer+noise) {
			t.Errorf("%s: a small write waited for %v, and at Valkey for %v", p.name, got, peer)
		}
	}
	needsNoWait := c.disk.keepsUp || c.bytesPerSecond == c.disk.below
	if got, peer := ours.bulk.longest(steady), valkey.bulk.longest(steady); (needsNoWait || c.fsync == "no") && got > max(aim, peer+noise) {
		t.Errorf("a bulk write waited for %v although no promise needs that, and at Valkey for %v", got, peer)
	}
}

func (c cell) rows(ours, valkey *record) (text string) {
	both := func(of func(*record) string) string { return of(ours) + " / " + of(valkey) }
	seconds := func(d time.Duration) string {
		if d == 0 {
			return "-"
		}
		return fmt.Sprintf("%.1f", d.Seconds())
	}
	for _, p := range phases {
		mark := ""
		if max(ours.small.longest(p), ours.bulk.longest(p)) > max(aim, valkey.small.longest(p)+noise, valkey.bulk.longest(p)+noise) {
			mark = "worse"
		}
		text += "| " + strings.Join([]string{
			c.String(), p.name,
			both(func(r *record) string { return seconds(r.small.longest(p)) }),
			both(func(r *record) string { return seconds(r.bulk.longest(p)) }),
			both(func(r *record) string { return fmt.Sprintf("%.0f%%", 100*r.small.shareOfWaits(p)) }),
			both(func(r *record) string { return fmt.Sprintf("%.1f", r.bulk.perSecond(p)*float64(r.valueBytes)/1e6) }),
			both(func(r *record) string { return seconds(r.oldestUnsynced()) }),
			both(func(r *record) string { return seconds(r.refusedAt) }),
			mark,
		}, " | ") + " |\n"
	}
	return text
}
