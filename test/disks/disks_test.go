//go:build disks

package disks

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/servertest/scratch"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/realdisk"
	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

var powerLosses = flag.Int("power-losses", 3, "how many losses of power each file system gets")

// machine is a disk, and the server that runs on it.
type machine struct {
	*realdisk.Disk
	t        testing.TB
	program  string
	launcher []string // a command that runs the program; nil: none
	dir      string
	server   rig.Server
	httpPort int
}

func newMachine(t testing.TB, fileSystem string, options ...string) *machine {
	t.Helper()
	m := &machine{t: t, program: rig.Program(t, "lockstep-server"), dir: t.TempDir(), httpPort: rig.FreePort(t)}
	m.Disk = realdisk.New(t, fileSystem, options...)
	m.mount()
	return m
}

func onEachFileSystem(t *testing.T, test func(*testing.T, *machine)) {
	t.Parallel()
	for _, fileSystem := range realdisk.FileSystems {
		t.Run(fileSystem, func(t *testing.T) {
			t.Parallel()
			test(t, newMachine(t, fileSystem))
		})
	}
}

func (m *machine) mount() {
	m.t.Helper()
	if err := m.Mount(m.dir); err != nil {
		m.t.Fatal(err)
	}
}

func (m *machine) start(fsync string, more ...string) *respclient.Client {
	m.t.Helper()
	directives := append([]string{"--appendonly", "yes", "--appendfsync", fsync, "--rdbcompression", "no"}, more...)
	if strings.HasSuffix(m.program, "lockstep-server") {
		memory, remove, err := scratch.Memory() // a new one for each start, as after a loss of power
		if err != nil {
			m.t.Fatal(err)
		}
		m.t.Cleanup(remove)
		directives = append(directives, "--lockstep-http-port", strconv.Itoa(m.httpPort), "--lockstep-shared-memory", memory)
	}
	server := rig.StartOnFreePort(m.t, func(port int) *exec.Cmd {
		words := slices.Concat(m.launcher, []string{m.program}, rig.Arguments(port, m.dir, directives))
		return exec.Command(words[0], words[1:]...)
	})
	m.t.Cleanup(func() {
		if m.t.Failed() {
			m.t.Log(server.Output.String())
		}
	})
	m.server = server
	return m.client()
}

// failedStart returns the output of a server that cannot start.
func (m *machine) failedStart() string {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(m.t.Context(), rig.Deadline)
	defer cancel()
	args := rig.Arguments(rig.FreePort(m.t), m.dir, []string{"--appendonly", "yes"})
	out, err := exec.CommandContext(ctx, m.program, args...).CombinedOutput()
	if err == nil || ctx.Err() != nil {
		m.t.Errorf("the server has started:\n%s", out)
	}
	return string(out)
}

func (m *machine) client() *respclient.Client {
	m.t.Helper()
	conn, err := net.Dial("tcp", m.server.Addr())
	if err == nil {
		m.t.Cleanup(func() { _ = conn.Close() })
		err = conn.SetDeadline(time.Now().Add(5 * time.Minute))
	}
	if err != nil {
		m.t.Fatal(err)
	}
	return respclient.New(conn, 4096)
}

func (m *machine) must(c *respclient.Client, args ...string) string {
	m.t.Helper()
	reply, err := c.Ask(args...)
	if err != nil {
		m.t.Fatalf("%.40q: %v", args, err)
	}
	return fmt.Sprint(reply)
}

// metric returns the value of a series, or -1.
func (m *machine) metric(series string) float64 {
	m.t.Helper()
	response, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d/metrics", m.httpPort))
	if err != nil {
		m.t.Fatal(err)
	}
	defer response.Body.Close()
	for lines := bufio.NewScanner(response.Body); lines.Scan(); {
		if text, found := strings.CutPrefix(lines.Text(), series+" "); found {
			value, _ := strconv.ParseFloat(text, 64) // the library has written it
			return value
		}
	}
	return -1
}

func (m *machine) awaitVerdict(verdict string) {
	m.t.Helper()
	rig.Until(m.t, "the disk is "+verdict, func() error { return unless(m.metric(`lockstep_disk_verdict{verdict="`+verdict+`"}`) == 1) })
}

// awaitRefusal writes until the server refuses with these words, and returns the refusal. The client of a write that
// meets the failure may get no reply, so each write has a connection of its own.
func (m *machine) awaitRefusal(words string) (refusal string) {
	m.t.Helper()
	rig.Until(m.t, "a write is refused with "+words, func() error {
		c := m.client()
		defer c.Conn.Close()
		_ = c.Conn.SetDeadline(time.Now().Add(time.Second))
		_, err := c.Ask("SET", "probe", "v")
		if refusal = fmt.Sprint(err); !strings.Contains(refusal, words) {
			return fmt.Errorf("the write has ended with: %s", refusal)
		}
		return nil
	})
	return refusal
}

func unless(holds bool) error {
	if holds {
		return nil
	}
	return errors.New("it is not so")
}

// fill writes so many MiB in values of 64 KiB, with a pause after each.
func (m *machine) fill(c *respclient.Client, mebibytes int, pause time.Duration) (longest time.Duration) {
	m.t.Helper()
	value := strings.Repeat("v", 64<<10)
	for i := range mebibytes * 16 {
		began := time.Now()
		m.must(c, "SET", fmt.Sprint("key:", i), value)
		longest = max(longest, time.Since(began))
		time.Sleep(pause)
	}
	return longest
}

// longestWriteDuringRewrite also fails if a write is refused.
func (m *machine) longestWriteDuringRewrite(bytesPerSecond, requestsPerSecond int) (longest, took time.Duration) {
	m.t.Helper()
	c, mebibytes := m.start("always", "--auto-aof-rewrite-percentage", "0"), 100
	if testing.Short() {
		mebibytes = 50
	}
	m.fill(c, mebibytes, 0)
	m.Throttle(bytesPerSecond, requestsPerSecond)
	first := time.Now()
	m.must(c, "BGREWRITEAOF")
	for strings.Contains(m.must(c, "INFO", "persistence"), "aof_rewrite_in_progress:1") {
		began := time.Now()
		m.must(c, "INCR", "n")
		longest = max(longest, time.Since(began))
		time.Sleep(50 * time.Millisecond) // a few small writes
	}
	if info := m.must(c, "INFO", "persistence"); !strings.Contains(info, "aof_last_bgrewrite_status:ok") {
		m.t.Errorf("the rewrite has failed:\n%s", info)
	}
	return longest, time.Since(first)
}

// TestARewriteLeavesASlowDiskToTheAOF: the snapshot filled the device's queue, and the server took the disk for failed.
func TestARewriteLeavesASlowDiskToTheAOF(t *testing.T) {
	onEachFileSystem(t, func(t *testing.T, m *machine) {
		m.longestWriteDuringRewrite(5e6, 0)
		if log := m.server.Output.String(); strings.Contains(log, "cannot be written") || strings.Contains(log, "hangs") {
			t.Error("the disk has counted as failed")
		}
	})
}

// BenchmarkWritesDuringARewrite compares the longest write with Valkey's.
func BenchmarkWritesDuringARewrite(b *testing.B) {
	for _, fileSystem := range realdisk.FileSystems {
		for _, limit := range []struct {
			name            string
			bytes, requests int
		}{{"5MBps", 5e6, 0}, {"60IOPS", 0, 60}} {
			b.Run(fileSystem+"/"+limit.name, func(b *testing.B) {
				ours, valkey := newMachine(b, fileSystem), newMachine(b, fileSystem)
				valkey.program = rig.Peer(b, "valkey91")
				longest, took := ours.longestWriteDuringRewrite(limit.bytes, limit.requests)
				peerLongest, peerTook := valkey.longestWriteDuringRewrite(limit.bytes, limit.requests)
				b.ReportMetric(longest.Seconds(), "s/longest-write")
				b.ReportMetric(longest.Seconds()/peerLongest.Seconds(), "x-valkey/longest-write")
				b.ReportMetric(took.Seconds()/peerTook.Seconds(), "x-valkey/rewrite")
			})
		}
	}
}

// TestASlowDiskSlowsWritersDown: with the defaults, writes at three times the disk's speed got MISCONF.
func TestASlowDiskSlowsWritersDown(t *testing.T) {
	onEachFileSystem(t, func(t *testing.T, m *machine) {
		c, mebibytes := m.start("everysec"), 200
		if testing.Short() {
			mebibytes = 100
		}
		m.Throttle(10e6, 0)
		t.Logf("the longest write took %v", m.fill(c, mebibytes, 2*time.Millisecond))
		if age := m.metric("lockstep_aof_unsynced_seconds"); age <= 0 || age > 30 {
			t.Errorf("the oldest unsynced write is %v s old", age)
		}
	})
}

// TestOneLongSyncIsNoHang: the sync of this value takes eight seconds.
func TestOneLongSyncIsNoHang(t *testing.T) {
	onEachFileSystem(t, func(t *testing.T, m *machine) {
		c := m.start("always", "--auto-aof-rewrite-percentage", "0")
		m.Throttle(1e6, 0)
		m.must(c, "SET", "large", strings.Repeat("v", 8e6))
		if strings.Contains(m.server.Output.String(), "cannot be written") {
			t.Error("the disk has counted as failed")
		}
		m.awaitVerdict("Slow")
	})
}

// TestARestartDoesNotForgetAFailedSync: the AOF went on behind a hole, and its repair dropped all later writes.
func TestARestartDoesNotForgetAFailedSync(t *testing.T) {
	onEachFileSystem(t, func(t *testing.T, m *machine) {
		const mark = "the block with this text fails"
		for round := range 2 {
			c := m.start("always")
			m.must(c, "INCR", "n")
			m.FailWritesOf(mark)
			if _, err := c.Conn.Write(respclient.Encode([]string{"SET", "failed", strings.Repeat(mark, 1000)})); err != nil {
				t.Fatal(err)
			}
			m.awaitRefusal("MISCONF")
			m.server.Kill() // no new base was possible, since it would have the text
			m.Work()
			c = m.start("always")
			for range 100 {
				m.must(c, "INCR", "n")
			}
			m.must(c, "DEL", "failed")
			m.server.Stop(t)
			m.mount()
			if got, want := m.must(m.start("always"), "GET", "n"), strconv.Itoa(101*(round+1)); got != want {
				t.Fatalf("%s of %s acknowledged writes are left", got, want)
			}
			m.server.Stop(t)
		}
	})
}

// TestAFileSystemThatHasShutDownIsNamed: the message was only "read-only file system", and the manual advised more space.
func TestAFileSystemThatHasShutDownIsNamed(t *testing.T) {
	onEachFileSystem(t, func(t *testing.T, m *machine) {
		m.must(m.start("always"), "SET", "before", "v")
		m.ShutDown()
		m.awaitRefusal("until the volume is mounted again")
		m.Work()
		m.awaitVerdict("Failed")
		m.server.Kill()
		if out := m.failedStart(); !strings.Contains(out, "until the volume is mounted again") {
			t.Errorf("a start without a new mount says:\n%s", out)
		}
		m.mount()
		if got := m.must(m.start("always"), "GET", "before"); got != "v" {
			t.Errorf("after the new mount the key has %q", got)
		}
	})
}

// TestTheAdviceForAVolumeWithoutInodes: it asked for 16 MiB of a volume that had hundreds free.
func TestTheAdviceForAVolumeWithoutInodes(t *testing.T) {
	t.Parallel()
	m := newMachine(t, "ext4", "-N", "128")
	m.must(m.start("always"), "SET", "before", "v")
	m.server.Kill()
	litter := filepath.Join(m.dir, "litter")
	for n, err := 0, os.Mkdir(litter, 0o700); err == nil; n++ {
		err = os.WriteFile(filepath.Join(litter, strconv.Itoa(n)), nil, 0o600)
	}
	m.start("always")
	if refusal := m.awaitRefusal("no inodes"); strings.Contains(refusal+m.server.Output.String(), "MiB free") {
		t.Errorf("the server asks for bytes: %s", refusal)
	}
	m.server.Kill()
	locks, _ := filepath.Glob(filepath.Join(m.dir, "*", "*.lock")) // an orderly end removes them
	for _, lock := range locks {
		if err := os.Rename(lock, filepath.Join(litter, "lock")); err != nil {
			t.Fatal(err)
		}
	}
	if out := m.failedStart(); !strings.Contains(out, "no inodes") {
		t.Errorf("a start that cannot make its lock says:\n%s", out)
	}
	if err := os.Rename(filepath.Join(litter, "lock"), locks[0]); err != nil {
		t.Fatal(err)
	}
	c := m.start("always")
	if err := os.RemoveAll(litter); err != nil {
		t.Fatal(err)
	}
	rig.Until(t, "writes go on", func() error { return c.Do([]string{"SET", "after", "v"}) })
}

// TestEverysecOnADiskThatHangs: only the log said that writes were not synced.
func TestEverysecOnADiskThatHangs(t *testing.T) {
	onEachFileSystem(t, func(t *testing.T, m *machine) {
		c := m.start("everysec")
		m.must(c, "INCR", "n")
		rig.Until(t, "all is synced", func() error { return unless(m.metric("lockstep_aof_unsynced_seconds") == 0) })
		m.awaitVerdict("Working")
		m.Hang()
		m.must(c, "INCR", "n")
		m.awaitVerdict("Hung")
		if age := m.metric("lockstep_aof_unsynced_seconds"); age < 5 {
			t.Errorf("the oldest unsynced write is %v s old", age)
		}
		if !testing.Short() {
			rig.Until(t, "that is 20 s", func() error { return unless(m.metric("lockstep_aof_unsynced_seconds") > 20) })
			m.awaitRefusal("MISCONF")
		}
		m.Work()
		m.awaitVerdict("Slow")
		rig.Until(t, "writes go on", func() error { return c.Do([]string{"INCR", "n"}) })
	})
}

// TestLossesOfPower cuts the power amid writes of several blocks and amid rewrites, so that files have torn ends.
func TestLossesOfPower(t *testing.T) {
	onEachFileSystem(t, func(t *testing.T, m *machine) {
		var acknowledged [4]atomic.Int64
		torn := 0
		for round := 0; round <= *powerLosses; round++ {
			c := m.start("always", "--auto-aof-rewrite-min-size", "16mb")
			torn += strings.Count(m.server.Output.String(), "are cut now")
			var writers sync.WaitGroup
			for i := range acknowledged {
				counter, writer := fmt.Sprint("n", i), m.client()
				if n, err := strconv.ParseInt(m.must(c, "INCRBY", counter, "0"), 10, 64); err != nil || n < acknowledged[i].Load() {
					t.Fatalf("after loss %d, %d of %d acknowledged writes are left: %v", round, n, acknowledged[i].Load(), err)
				}
				writers.Go(func() {
					for writer.Do([]string{"SET", counter + ":value", strings.Repeat("v", rand.IntN(4000<<(3*i)))},
						[]string{"INCR", counter}) == nil {
						acknowledged[i].Add(1)
					}
				})
			}
			enough := acknowledged[0].Load() + 5 + rand.Int64N(30)
			rig.Until(t, "writes are acknowledged", func() error { return unless(acknowledged[0].Load() >= enough) })
			m.syncAmidAWrite()
			m.LosePower()
			m.server.Kill()
			writers.Wait()
			if err := m.Unmount(); err != nil {
				t.Fatal(err)
			}
			m.Work()
			m.mount()
		}
		t.Logf("%d of %d losses have left a torn end", torn, *powerLosses)
	})
}

// syncAmidAWrite does what the kernel's write-back may do at any moment: it brings the first half of a frame to the
// disk. To meet that moment, it stops the server a number of times, until a file ends within a frame.
func (m *machine) syncAmidAWrite() {
	m.t.Helper()
	for range 200 {
		_ = m.server.Cmd.Process.Signal(syscall.SIGSTOP) // a server that has exited fails the next round
		tails, _ := filepath.Glob(filepath.Join(m.dir, "appendonlydir", "*.incr.aof"))
		for _, tail := range tails {
			content, err := os.ReadFile(tail)
			if err == nil && !bytes.HasSuffix(content, []byte("\n")) && (aof.Disk{}).Sync(tail) == nil {
				return
			}
		}
		_ = m.server.Cmd.Process.Signal(syscall.SIGCONT)
		time.Sleep(time.Duration(rand.IntN(2000)) * time.Microsecond)
	}
}
