package live

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// stuckDisk takes writes into its cache, but once it hangs, a sync waits until works is closed.
type stuckDisk struct {
	aof.Disk
	hangs atomic.Bool
	works chan struct{}
}

type stuckFile struct {
	aof.File
	disk *stuckDisk
}

func (d *stuckDisk) Create(path string) (aof.File, error) {
	f, err := d.Disk.Create(path)
	return stuckFile{f, d}, err
}

func (f stuckFile) Sync() error {
	if f.disk.hangs.Load() {
		<-f.disk.works
	}
	return nil
}

// With appendfsync everysec, only the background sync meets a disk that hangs. No write waits, and none fails.
func TestABackgroundSyncThatHangsShowsInTheVerdict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := &stuckDisk{works: make(chan struct{})}
		c, l := openRealAOF(t, hostIn(t, t.TempDir(), "everysec"), disk)
		defer close(disk.works)
		if health, _ := l.Health(nil); health.Verdict != instance.DiskWorking {
			t.Fatalf("before the hang: %+v", health)
		}
		disk.hangs.Store(true)
		c.write()
		c.Core.Commit()
		time.Sleep(commit.DiskHangs + 2*time.Second)
		// The real device beneath may complete work of other processes, and then counts as slow.
		if health, _ := l.Health(nil); health.Verdict != instance.DiskHung && health.Verdict != instance.DiskSlow {
			t.Errorf("during the hang: %+v", health)
		}
	})
}
