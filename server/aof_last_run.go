package server

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/lockstep-db/lockstep/server/durable"
	"github.com/lockstep-db/lockstep/server/log/aof"
)

// lastRunFile, in the data directory of an instance of a cluster, records under which conditions
// its last process ran. The log has everything that was written to it, unless the machine went down
// before the disk had it, or the shared memory is gone that had its end. This file tells the next
// process whether that can have happened. If not, the instance has every write that it acknowledged
// as the primary, and the operator can elect a primary without asking a person.
const lastRunFile = "lockstep-last-run"

// The file has the kernel's boot ID, or one of these.
const (
	runSynced  = "each write is synced"
	runOrderly = "ended in order"
	// runLost: an earlier process has lost writes, and this one has not caught up with a primary
	// since.
	runLost = "writes may be lost"
)

// lastRun is what earlier processes have left in the log.
type lastRun struct {
	intact  bool // everything that they wrote to it
	orderly bool // everything that they executed
}

// beginRun notes that this process writes the log from now on, and returns what earlier processes
// have left in it. After an orderly end it notes nothing yet. It waits for the disk.
func beginRun(path string, synced bool) (lastRun, error) {
	last, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return lastRun{}, fmt.Errorf("read how the last process ended: %w", err)
	}
	machine, err := thisMachine()
	if err != nil {
		return lastRun{}, err
	}
	before := strings.TrimSpace(string(last))
	left := lastRun{orderly: before == runOrderly}
	left.intact = left.orderly || before == machine || before == runSynced
	if !left.intact {
		return left, noteRun(path, runLost)
	}
	if left.orderly {
		return left, nil // that stays true until the log is replayed, and replayLog notes the rest
	}
	// What a killed process has not synced is still only in the kernel.
	return left, noteRunning(path, synced && before != machine)
}

// beginRunWithoutLog withdraws what an earlier process has noted, because its log will lack the writes
// of this one. It waits for the disk.
func beginRunWithoutLog(path string) error {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return noteRun(path, runLost)
}

// thisMachine returns the kernel's boot ID, which changes whenever the machine starts.
func thisMachine() (string, error) {
	id, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return "", fmt.Errorf("read since when the machine runs: %w", err)
	}
	return strings.TrimSpace(string(id)), nil
}

// noteRunning notes that the next process will find everything that this one writes to the log,
// unless the machine goes down and writes are not synced.
func noteRunning(path string, synced bool) error {
	if synced {
		return noteRun(path, runSynced)
	}
	machine, err := thisMachine()
	if err != nil {
		return err
	}
	return noteRun(path, machine)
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

// logClaim is what lastRunFile says of the answered writes. A larger one says more.
type logClaim uint8

const (
	claimsNothing logClaim = iota
	claimsWritten
	claimsSynced
)

// runNote is what the server knows of lastRunFile. The file must never claim more than the log keeps. So
// a larger claim is noted when it holds for all earlier writes, and the log keeps to the old claim,
// whatever the configuration says, until a smaller one is on the disk.
type runNote struct {
	claim   logClaim // the most that the file may say
	unsure  bool     // it may say less
	writing bool
	failed  bool // the last attempt
}

// configuredClaim is what the configuration allows to claim.
func (s *Server) configuredClaim() logClaim {
	switch {
	case !s.config.AppendOnly:
		return claimsNothing
	case s.config.AppendFsync == "always":
		return claimsSynced
	}
	return claimsWritten
}

// appendOnly is the value of that directive which is in force.
func (s *Server) appendOnly() bool { return s.config.AppendOnly || s.aof.note.claim > claimsNothing }

// syncPolicy is the value of appendfsync which is in force.
func (s *Server) syncPolicy() aof.Policy {
	if s.aof.note.claim == claimsSynced || s.repl.OwesSyncs() {
		return aof.Always
	}
	return aofPolicy(s.config.AppendFsync)
}

// applySyncPolicy has the log follow syncPolicy.
func (s *Server) applySyncPolicy() {
	if log := s.aof.log; log != nil {
		log.SetPolicy(s.syncPolicy())
		s.tellPrimary(aof.Progress{})
	}
}

// vouchForLog notes that no write is missing here any more, as soon as this instance has caught
// up with a primary, or is one, and the log has everything.
func (s *Server) vouchForLog() {
	a := &s.aof
	if !s.config.Managed || a.log == nil || a.note.writing {
		return
	}
	p := a.log.Progress()
	if p.SyncFailed && a.note.claim != claimsSynced {
		a.vouched = false // the kernel may drop writes that were answered
	}
	if !a.vouched && s.repl.CaughtUp() && p.Complete {
		s.lookAtDisk() // replies wait for the log from now on
		a.vouched, a.owed = true, a.due
	}
	want, reached := claimsNothing, p.Written
	if a.vouched {
		want = s.configuredClaim()
	}
	if want == claimsSynced {
		reached = p.Synced
	}
	holds := p.Complete && reached >= a.owed
	if want < a.note.claim || holds && (want > a.note.claim || a.note.unsure) {
		s.noteLog(want)
	}
}

// noteLog notes what the next process may expect of the log from now on.
func (s *Server) noteLog(claim logClaim) {
	path, n := s.dataPath(lastRunFile), &s.aof.note
	n.claim, n.writing = max(n.claim, claim), true
	missing := false // for want of room
	s.files.lastRun.add(s, func() error {
		if claim == claimsNothing {
			return noteRun(path, runLost)
		}
		err := noteRunning(path, claim == claimsSynced)
		_, unfound := os.Stat(path)
		missing = unfound != nil
		return err
	}, func(err error) {
		if err == nil {
			lowered := claim < n.claim
			if *n = (runNote{claim: claim, unsure: missing}); lowered || !missing { // otherwise the next tick tries again
				s.applyLogSettings()
			}
			return
		}
		if !n.failed {
			s.log.Warningf("Weaker values of appendonly and appendfsync take no effect until this succeeds: %v", err)
		}
		*n = runNote{claim: n.claim, unsure: true, failed: true}
	})
}

// applyLogSettings has the log and its note follow appendonly and appendfsync.
func (s *Server) applyLogSettings() {
	s.applyAOF()
	s.applySyncPolicy()
	s.aof.owed = s.aof.due
	s.vouchForLog()
}
