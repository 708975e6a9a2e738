package aof

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// These tests run in fake time, with a disk whose sync takes slowSync.
const slowSync = 2 * time.Millisecond

// slowDisk counts the syncs of the log's files.
type slowDisk struct {
	Disk
	syncs *atomic.Int64
}

func (d slowDisk) Create(path string) (File, error) {
	f, err := d.Disk.Create(path)
	return slowFile{f, d.syncs}, err
}

type slowFile struct {
	File
	syncs *atomic.Int64
}

func (f slowFile) Sync() error {
	f.syncs.Add(1)
	time.Sleep(slowSync)
	return nil
}

// sharedLog stands for a server: many clients write to one log with the policy Always.
type sharedLog struct {
	*Log
	owner sync.Mutex
	end   int64
	syncs atomic.Int64
}

func withSlowDisk(t *testing.T, test func(*testing.T, *sharedLog)) {
	dir := t.TempDir() + "/appendonlydir"
	synctest.Test(t, func(t *testing.T) {
		s := &sharedLog{end: origin().Offset}
		s.Log = New(Options{Where: Where{FS: slowDisk{syncs: &s.syncs}, Dir: dir, Name: "appendonly.aof"}, Policy: Always, MaxWaiting: 64 << 20}, nil)
		defer s.Close()
		begun := make(chan error, 1)
		s.Restart("", origin(), func(err error) { begun <- err })
		if err := <-begun; err != nil {
			t.Fatal(err)
		}
		s.syncs.Store(0)
		test(t, s)
	})
}

// write returns how long it has taken until a pipeline of n writes was on the disk.
func (s *sharedLog) write(n int) time.Duration {
	command, began := set("a", "1"), time.Now()
	s.owner.Lock()
	for range n {
		s.Append(command)
		s.end += int64(len(command))
	}
	s.Commit()
	end := s.end
	s.owner.Unlock()
	for s.Progress().Synced < end {
		time.Sleep(20 * time.Microsecond)
	}
	return time.Since(began)
}

func TestClientsThatWaitForRepliesShareOneSync(t *testing.T) {
	const clients, writes = 8, 50
	withSlowDisk(t, func(t *testing.T, s *sharedLog) {
		var all sync.WaitGroup
		for n := range clients {
			all.Go(func() {
				for range writes {
					time.Sleep(time.Duration(100+30*n) * time.Microsecond) // the way to the client and back
					s.write(1)
				}
			})
		}
		all.Wait()
		if n := s.syncs.Load(); n > writes+2 {
			t.Errorf("%d syncs for %d writes of each client", n, writes)
		}
	})
}

func TestASingleClientWaitsForNobody(t *testing.T) {
	withSlowDisk(t, func(t *testing.T, s *sharedLog) {
		for n := range 20 {
			if took := s.write(1); took > slowSync+50*time.Microsecond {
				t.Errorf("write %d took %v", n, took)
			}
		}
	})
}

func TestPipelinesOfChangingLengthsAreSeldomDelayed(t *testing.T) {
	withSlowDisk(t, func(t *testing.T, s *sharedLog) {
		const pipelines = 400
		delayed := 0
		for n := range pipelines {
			if s.write(4-n%2) > slowSync+50*time.Microsecond {
				delayed++
			}
		}
		if delayed > pipelines/20 {
			t.Errorf("%d of %d have waited for others", delayed, pipelines)
		}
	})
}

// TestWritersWithAPaceOfTheirOwnAreSeldomWaitedFor: a reply does not bring their next write any closer.
func TestWritersWithAPaceOfTheirOwnAreSeldomWaitedFor(t *testing.T) {
	withSlowDisk(t, func(t *testing.T, s *sharedLog) {
		var all sync.WaitGroup
		began := time.Now()
		for range 1500 {
			all.Go(func() { s.write(1) })
			time.Sleep(slowSync / 7)
		}
		all.Wait()
		took := time.Since(began)
		if idle := took - time.Duration(s.syncs.Load())*slowSync; idle > took/25 {
			t.Errorf("the disk was left idle for %v of %v while writes waited", idle, took)
		}
	})
}

func TestTheLogClosesWhileItWaitsForAGroup(t *testing.T) {
	withSlowDisk(t, func(t *testing.T, s *sharedLog) {
		s.write(2) // two were answered, so it waits for two
		s.Append(set("c", "3"))
		began := time.Now()
		if err := s.Close(); err != nil || s.Progress().Synced != s.end+int64(len(set("c", "3"))) {
			t.Errorf("closed with %+v, %v", s.Progress(), err)
		}
		if idle := time.Since(began) % slowSync; idle != 0 {
			t.Errorf("it has waited for %v", idle)
		}
	})
}
