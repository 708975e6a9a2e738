package aof

import (
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// slowSyncs is a disk on which each sync takes syncTakes.
type slowSyncs struct{ Disk }

const syncTakes = 3 * time.Second

type slowlySyncedFile struct{ File }

func (f slowlySyncedFile) Sync() error {
	time.Sleep(syncTakes)
	return f.File.Sync()
}

func (d slowSyncs) Create(path string) (File, error) {
	f, err := d.Disk.Create(path)
	return slowlySyncedFile{f}, err
}

func (d slowSyncs) SyncDir(dir string) error {
	time.Sleep(syncTakes)
	return d.Disk.SyncDir(dir)
}

func TestNoChangeOfFilesStopsAWriteForMoreThanTwoSyncs(t *testing.T) {
	where := Where{FS: slowSyncs{}, Dir: t.TempDir() + "/appendonlydir", Name: "appendonly.aof"}
	synctest.Test(t, func(t *testing.T) {
		l, at := New(Options{Where: where, Policy: EverySecond, Retry: time.Millisecond, MaxWaiting: 64 << 20}, nil), origin()
		ended := make(chan error, 1)
		l.Restart("", at, func(err error) { ended <- err })
		if err := <-ended; err != nil {
			t.Fatal(err)
		}
		const poll = 10 * time.Millisecond
		keepWriting := func(during string) {
			for end := time.Now().Add(8*syncTakes + time.Second); time.Now().Before(end); time.Sleep(poll) {
				command, began := set("key", "value"), time.Now()
				l.Append(command)
				l.Commit()
				at.Offset += int64(len(command))
				for l.Progress().Written < at.Offset && time.Since(began) < time.Minute {
					time.Sleep(poll)
				}
				if waited := time.Since(began); waited > 2*syncTakes+poll {
					t.Errorf("during %s a write has waited for %v", during, waited)
				}
			}
		}
		keepWriting("no change")
		l.Rotate(at)
		keepWriting("a rotation")
		rewrite := l.BeginRewrite(at)
		keepWriting("the beginning of a rewrite")
		if err := os.WriteFile(rewrite.Path(), nil, 0o600); err != nil {
			t.Error(err)
		}
		rewrite.End(true, func(err error) { ended <- err })
		keepWriting("the end of a rewrite")
		if err := <-ended; err != nil {
			t.Error(err)
		}
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	})
}
