package aof

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lockstep-db/lockstep/server/replication"
)

// crawling is a disk that syncs 1 MiB a second.
type crawling struct{ Disk }

type crawlingFile struct {
	File
	dirty *atomic.Int64
}

func (d crawling) Create(path string) (File, error) {
	file, err := d.Disk.Create(path)
	return crawlingFile{file, new(atomic.Int64)}, err
}

func (f crawlingFile) Write(p []byte) (int, error) {
	f.dirty.Add(int64(len(p)))
	return len(p), nil
}

func (f crawlingFile) Sync() error {
	time.Sleep(time.Duration(f.dirty.Swap(0)) * time.Second >> 20)
	return nil
}

// TestWritersThatWaitKeepTheUnsyncedWritesYoung: each sync of a slow disk took three times as long as the one before,
// until the disk counted as failed.
func TestWritersThatWaitKeepTheUnsyncedWritesYoung(t *testing.T) {
	where := Where{FS: crawling{}, Dir: t.TempDir() + "/appendonlydir", Name: "appendonly.aof"}
	synctest.Test(t, func(t *testing.T) {
		l := New(Options{Where: where, Policy: EverySecond, MaxWaiting: 64 << 20}, nil)
		defer l.Close()
		l.Restart("", origin(), func(error) {})
		command, sent, oldest := set("k", strings.Repeat("v", 30<<10)), 0, time.Duration(0)
		const seconds = 100
		for range seconds * 100 {
			if !l.AheadOfDisk() {
				l.Append(command)
				l.Commit()
				l.Flush()
				sent += len(command)
			}
			time.Sleep(10 * time.Millisecond)
			oldest = max(oldest, l.UnsyncedFor())
		}
		if oldest < time.Second || oldest > 15*time.Second || sent < seconds<<20*8/10 {
			t.Errorf("a write was unsynced for %v, and the disk got %d MiB in %d s", oldest, sent>>20, seconds)
		}
		time.Sleep(time.Minute)
		l.Append(replication.Ping)
		l.Commit()
		time.Sleep(time.Minute)
		if age := l.UnsyncedFor(); age != 0 {
			t.Errorf("with only a heartbeat to sync, a write is %v old", age)
		}
	})
}
