//go:build disks

package live

import (
	"bytes"
	"errors"
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/replication/commit/model"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/realdisk"
)

// The simulation's disks hang, fail and lose their power. The model must then tell the Core what the real AOF does on ext4 and XFS.

// machine is a contractor whose device can be struck.
type machine struct {
	contractor
	hang, work, fail func()
	// losePower ends the process. Only read works afterwards.
	losePower func()
}

func modelMachine(t *testing.T, appendFsync string) machine {
	disk := &model.Disk{}
	c, l := openModelAOF(hostIn(t, t.TempDir(), appendFsync), disk)
	return machine{
		contractor: c,
		hang:       func() {}, // the model works only within settle
		work:       func() {},
		fail:       func() { l.SyncErr = syscall.EIO },
		losePower:  func() { disk.SimulateCrash(model.PowerLoss, 1) },
	}
}

func realMachine(t *testing.T, fileSystem, appendFsync string) machine {
	dir := t.TempDir()
	device := realdisk.New(t, fileSystem)
	if err := device.Mount(dir); err != nil {
		t.Fatal(err)
	}
	c, l := openRealAOF(t, hostIn(t, dir, appendFsync), aof.Disk{})
	return machine{contractor: c, hang: device.Hang, work: device.Work, fail: device.Fail, losePower: func() {
		device.LosePower()
		_ = l.Close() // fails, because nothing reaches the device any more
		unmounting := device.Unmount()
		device.Work()
		if err := errors.Join(unmounting, device.Mount(dir)); err != nil {
			t.Fatal(err)
		}
	}}
}

// commitWrites returns the offset at which the writes end.
func (m machine) commitWrites(n int) int64 {
	for range n {
		m.write()
		m.Core.Commit()
	}
	return m.Core.Node().Offset()
}

func (m machine) hangsWithoutAnError(t *testing.T) {
	synced := m.commitWrites(1)
	m.settle()
	m.hang()
	end := m.commitWrites(1)
	rig.Until(t, "the wait for the disk shows", func() error {
		m.Pass(50 * time.Millisecond)
		p := m.Core.PollLog()
		if p.Err != nil || p.Synced != synced {
			t.Fatalf("a disk that hangs at offset %d reports %+v", synced, p)
		}
		if p.Writing < 200*time.Millisecond {
			return fmt.Errorf("%+v", p)
		}
		return nil
	})
	m.work()
	if p := m.settle(); p.Err != nil || p.Synced != end {
		t.Errorf("after the hang, with writes up to offset %d: %+v", end, p)
	}
}

func (m machine) givesUpAfterAFailedSync(t *testing.T) {
	m.fail()
	end := m.commitWrites(1)
	if p := m.settle(); p.Err == nil || p.Complete || !p.SyncFailed || p.Synced >= end {
		t.Errorf("a failed sync of offset %d is reported as %+v", end, p)
	}
}

func (m machine) keepsWhatWasSynced(t *testing.T) {
	m.commitWrites(5)
	synced := m.settle().Synced
	_, written, _ := m.read()
	m.losePower()
	_, kept, end := m.read()
	if end.Offset < synced || !bytes.HasPrefix(written, kept) {
		t.Errorf("%q was synced up to offset %d, and %q is left, up to offset %d", written, synced, kept, end.Offset)
	}
}

func TestDiskContractOfTheAOF(t *testing.T) {
	machines := map[string]func(t *testing.T, appendFsync string) machine{"model": modelMachine}
	for _, fileSystem := range realdisk.FileSystems {
		machines[fileSystem] = func(t *testing.T, appendFsync string) machine { return realMachine(t, fileSystem, appendFsync) }
	}
	for name, start := range machines {
		t.Run(name+" hangs and fails", func(t *testing.T) {
			m := start(t, "always")
			m.hangsWithoutAnError(t)
			m.givesUpAfterAFailedSync(t)
		})
		for _, appendFsync := range []string{"always", "no"} {
			t.Run(name+" loses its power with appendfsync "+appendFsync, func(t *testing.T) { start(t, appendFsync).keepsWhatWasSynced(t) })
		}
	}
}
