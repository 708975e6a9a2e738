package live

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/commit/model"
)

// The simulation proves the core on a model of this package. So the same random events must leave both in the
// same state, and with the same files.

// contractor is a Core with one of the two AOFs.
type contractor struct {
	*model.Host
	failSync func()
	// settle returns when the disk has done all that is queued, and the Core has heard of it.
	settle func() aof.Progress
	read   func() (base, commands []byte, end aof.Position)
}

func contractHost(t *testing.T) *model.Host { return hostIn(t, t.TempDir(), "always") }

func hostIn(t *testing.T, dir, appendFsync string) *model.Host {
	c := config.Default()
	c.Dir, c.AppendOnly, c.AppendFsync, c.SharedMemory = dir, true, appendFsync, c.SharedMemoryDir()
	h := model.NewHost(c, nil)
	t.Cleanup(h.Core.Node().Close)
	return h
}

func modelContractor(t *testing.T) contractor {
	c, _ := openModelAOF(contractHost(t), &model.Disk{})
	return c
}

func openModelAOF(h *model.Host, disk *model.Disk) (contractor, *model.Log) {
	l := model.Open(h, h.Core, disk, nil)
	return contractor{Host: h, read: disk.Read, failSync: func() { l.SyncErr = syscall.EIO }, settle: func() aof.Progress {
		for more := true; more; h.Pass(0) {
			more = l.Step()
		}
		return h.Core.PollLog()
	}}, l
}

// realHost writes the model's snapshots to files.
type realHost struct {
	*model.Host
	posted chan func()
}

func (h realHost) Post(f func()) bool { h.posted <- f; return true }

func (h realHost) CutBase(to snapshot.FileOptions, done func(int64, error)) {
	to.Lock.Release()
	h.Host.CutBase(func(content []byte) {
		if content == nil {
			done(0, snapshot.ErrCancelled)
			return
		}
		done(int64(len(content)), errors.Join(to.Before(), os.WriteFile(to.Path, content, 0o600)))
	})
}

func (realHost) LoadsData() bool      { return true } // so that nothing happens by itself
func (realHost) DataMemory() int64    { return 0 }
func (realHost) DataIsEmpty() bool    { return false }
func (realHost) CancelSnapshot(error) {}
func (realHost) TickLog()             {}
func (realHost) ResumeWrites()        {}

// flakyDisk fails one sync when it is told to.
type flakyDisk struct {
	aof.Disk
	fails *atomic.Bool
}

type flakyFile struct {
	aof.File
	fails *atomic.Bool
}

func (d flakyDisk) Create(path string) (aof.File, error) {
	f, err := d.Disk.Create(path)
	return flakyFile{f, d.fails}, err
}

func (f flakyFile) Sync() error {
	if f.fails.Swap(false) {
		return syscall.EIO
	}
	return nil
}

func realContractor(t *testing.T) contractor {
	disk := flakyDisk{fails: new(atomic.Bool)}
	c, _ := openRealAOF(t, contractHost(t), disk)
	c.failSync = func() { disk.fails.Store(true) }
	return c
}

func openRealAOF(t *testing.T, host *model.Host, disk aof.FS) (contractor, *Log) {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	h, work := realHost{host, make(chan func(), 100)}, new(sync.WaitGroup)
	l := New(Options{Host: h, Core: h.Core, Logger: h, FS: disk, Context: t.Context(), Work: work, Background: work})
	l.Open(aof.Where.Find, func(found *aof.Stored, err error) {
		must(err)
		l.Begin(found, Base{}, must)
	})
	(<-h.posted)()
	(<-h.posted)()
	t.Cleanup(func() { _ = l.Close() })
	settle := func() aof.Progress {
		for <-l.files.Verify(); len(h.posted) > 0 || h.Core.BaseRunning() && h.Core.Slot() == commit.NoSnapshot; {
			(<-h.posted)()
		}
		<-l.files.Verify() // the sync follows the job before
		return h.Core.PollLog()
	}
	read := func() (base, commands []byte, _ aof.Position) {
		found, err := l.Where().Find()
		if must(err); found.Base() != "" {
			base, err = os.ReadFile(found.Base())
			must(err)
		}
		end, err := found.Replay(int64(len(base)), func(p aof.Piece) error {
			if p.Offset >= 0 {
				commands = append(commands, p.Commands...)
			}
			return nil
		})
		must(err)
		return base, commands, end.Position
	}
	return contractor{Host: h.Host, settle: settle, read: read}, l
}

func (c contractor) write() {
	c.Core.Append(resp.AppendCommand(nil, []byte("DEL"), fmt.Append(nil, c.Core.End())))
}

var contractEvents = []func(c contractor){
	contractor.write,
	contractor.write,
	func(c contractor) { c.Core.Lead() },
	func(c contractor) { c.Core.Rename() },
	func(c contractor) { c.Core.RotateLog() },
	func(c contractor) { c.Core.Rewrite() },
	func(c contractor) { c.Core.Rewrite(); c.write(); c.EndSnapshot(true) },
	func(c contractor) { c.EndSnapshot(true) },
	func(c contractor) { c.EndSnapshot(false) },
	func(c contractor) { c.Core.Bypass(); c.Core.Lead() },
	func(c contractor) {
		if c.Core.Commit(); c.settle().Complete {
			c.failSync()
			c.write()
			c.Core.Commit()
			c.settle()
		}
	},
}

func (c contractor) state() string {
	c.Core.Ready(commit.Turn{}, &commit.Ready{})
	p := c.settle()
	base, commands, end := c.read()
	return fmt.Sprintf("state %d, complete %v, failed %v, written %d, synced %d, rewriting %v, misuse %v\nbase %q, then %q, up to %+v",
		c.Core.LogState(), p.Complete, p.Err != nil, p.Written, p.Synced, c.Core.BaseRunning(), c.Misuse, base, commands, end)
}

func TestTheModelDiskBehavesAsTheRealOne(t *testing.T) {
	for seed := range uint64(20) {
		dice, modelled, actual := rand.New(rand.NewPCG(seed, 1)), modelContractor(t), realContractor(t)
		var story []int
		for range 40 {
			n := dice.IntN(len(contractEvents))
			story = append(story, n)
			contractEvents[n](modelled)
			contractEvents[n](actual)
			if n < 4 && dice.IntN(2) == 0 {
				continue // the next event shares this iteration
			}
			if want, got := actual.state(), modelled.state(); got != want {
				t.Fatalf("seed %d, after the events %v the model has\n%s\nand the AOF\n%s", seed, story, got, want)
			}
		}
	}
}
