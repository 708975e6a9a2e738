package live

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// LastRunFile, in the data directory of an instance of a cluster, records under which conditions
// its last process ran. The log has everything that was written to it, unless the machine went down
// before the disk had it, or the shared memory is gone that had its end. This file tells the next
// process whether that can have happened. If not, the instance has every write that it acknowledged
// as the primary, and the operator can elect a primary without asking a person.
const LastRunFile = "lockstep-last-run"

// The file has the kernel's boot ID, or one of these.
const (
	runSynced  = "each write is synced"
	runOrderly = "ended in order"
	// runLost: an earlier process has lost writes, and this one has not caught up with a primary
	// since.
	runLost = "writes may be lost"
)

// runInPod follows the boot ID for commit.ClaimsInPod.
const runInPod = " with shared memory"

// LastRun is what earlier processes have left in the log.
type LastRun struct {
	Intact  bool // everything that they wrote to it
	Orderly bool // everything that they executed
	InPod   bool // without the shared memory, the log may lack writes that the quorum keeps
}

// BeginRun notes that this process writes the log from now on, and returns what earlier processes
// have left in it. After an orderly end it notes nothing yet. It waits for the disk.
func BeginRun(path string, synced bool) (LastRun, error) {
	last, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return LastRun{}, fmt.Errorf("read how the last process ended: %w", err)
	}
	machine := thisMachine()
	before, inPod := strings.CutSuffix(strings.TrimSpace(string(last)), runInPod)
	left := LastRun{Orderly: before == runOrderly, InPod: inPod}
	left.Intact = left.Orderly || before == machine && machine != runLost || before == runSynced
	if !left.Intact {
		return left, noteRun(path, runLost)
	}
	if left.Orderly || left.InPod {
		return left, nil // that stays true until the log is replayed, and this process notes the rest
	}
	// What a killed process has not synced is still only in the kernel.
	return left, noteRunning(path, synced && before != machine)
}

// BeginRunWithoutLog withdraws what an earlier process has noted, because its log will lack the writes
// of this one. It waits for the disk.
func BeginRunWithoutLog(path string) error {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return noteRun(path, runLost)
}

// bootIDFile changes whenever the machine starts.
var bootIDFile = "/proc/sys/kernel/random/boot_id"

// thisMachine returns the kernel's boot ID. Some sandboxes have none, and nobody can tell there whether the
// machine has gone down: then it is runLost.
func thisMachine() string {
	id, _ := os.ReadFile(bootIDFile) // whatever the reason, the answer is the cautious one
	return cmp.Or(strings.TrimSpace(string(id)), runLost)
}

// noteRunning notes that the next process will find everything that this one writes to the log,
// unless the machine goes down and writes are not synced.
func noteRunning(path string, synced bool) error {
	if synced {
		return noteRun(path, runSynced)
	}
	return noteRun(path, thisMachine())
}

func noteRun(path, how string) error {
	err := durable.Replace(path, []byte(how+"\n"), 0o600)
	if aof.NoRoom(err) { // without the file the next process expects the worst, as it must
		if err = os.Remove(path); errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
		err = errors.Join(err, durable.SyncDir(filepath.Dir(path)))
	}
	if err != nil {
		return fmt.Errorf("note how this process runs: %w", err)
	}
	return nil
}

func (l *Log) lastRunPath() string { return filepath.Join(l.host.Config().Dir, LastRunFile) }

// Note has a goroutine of its own: an election relies on that file, so it waits for nothing else.
func (q queue) Note(claim commit.Claim) {
	path := q.lastRunPath()
	q.o.Background.Go(func() {
		err := q.Meter().Write(func() error { return NoteClaim(path, claim) })
		_, unfound := os.Stat(path)
		q.host.Post(func() {
			if err != nil && !q.noteFailed {
				q.logger.Warningf("Weaker values of appendonly and appendfsync take no effect until this succeeds: %v", err)
			}
			q.noteFailed = err != nil
			q.core.Noted(claim, claim != commit.ClaimsNothing && unfound != nil, err)
			q.switchOnOrOff()
		})
	})
}

// NoteClaim notes what the next process may expect of the AOF. It waits for the disk.
func NoteClaim(path string, claim commit.Claim) error {
	switch claim {
	case commit.ClaimsNothing:
		return noteRun(path, runLost)
	case commit.ClaimsInPod:
		return noteRun(path, thisMachine()+runInPod)
	default:
		return noteRunning(path, claim == commit.ClaimsSynced)
	}
}
