package live

import (
	"os"
	"path/filepath"
	"testing"
)

func TestALogIsIntactUnlessTheMachineWentDown(t *testing.T) {
	machine := thisMachine()
	for _, tt := range []struct {
		name string
		last string // what the file has; empty: there is none
		want LastRun
	}{
		{"the process was killed", machine, LastRun{Intact: true}},
		{"the machine went down, or this is another one", "d9b2d63d-a233-4123-847a-7090d2f2e1a1", LastRun{}},
		{"the machine went down, and the disk had each write", runSynced, LastRun{Intact: true}},
		{"the process ended in order, before the machine did", runOrderly, LastRun{Intact: true, Orderly: true}},
		{"the process was killed, and its quorum had counted shared memory", machine + runInPod, LastRun{Intact: true, InPod: true}},
		{"nobody knows", "", LastRun{}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), LastRunFile)
			if tt.last != "" {
				if err := noteRun(path, tt.last); err != nil {
					t.Fatal(err)
				}
			}
			if left, err := BeginRun(path, false); left != tt.want || err != nil {
				t.Errorf("%+v, %v", left, err)
			}
			// What is lost does not come back when the next process is only killed. An orderly end counts until the log is replayed.
			if left, err := BeginRun(path, false); left != tt.want || err != nil {
				t.Errorf("a process later: %+v, %v", left, err)
			}
			if err := noteRunning(path, false); err != nil {
				t.Fatal(err)
			}
			if left, err := BeginRun(path, false); !left.Intact || err != nil {
				t.Errorf("after it was level with a primary: %+v, %v", left, err)
			}
		})
	}
}

// A process that syncs each write cannot vouch for the writes of its killed predecessor, which only the kernel may have.
func TestWritesOfAKilledProcessAreNotCalledSynced(t *testing.T) {
	defer func(was string) { bootIDFile = was }(bootIDFile)
	dir := t.TempDir()
	boot := func(id string) {
		bootIDFile = filepath.Join(dir, id)
		if err := os.WriteFile(bootIDFile, []byte(id), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	path := filepath.Join(dir, LastRunFile)
	boot("first")
	if err := noteRunning(path, false); err != nil {
		t.Fatal(err)
	}
	if left, err := BeginRun(path, true); !left.Intact || err != nil {
		t.Fatalf("after a kill: %+v, %v", left, err)
	}
	boot("second")
	if left, err := BeginRun(path, true); left.Intact || err != nil {
		t.Errorf("after a loss of power: %+v, %v; want an AOF that is not intact", left, err)
	}
}

func TestWithoutABootIDWritesMayBeLost(t *testing.T) {
	defer func(was string) { bootIDFile = was }(bootIDFile)
	bootIDFile = filepath.Join(t.TempDir(), "missing")
	path := filepath.Join(t.TempDir(), LastRunFile)
	if err := noteRunning(path, false); err != nil {
		t.Fatal(err)
	}
	if left, err := BeginRun(path, false); left.Intact || err != nil {
		t.Errorf("%+v, %v; want a start with an AOF that is not intact", left, err)
	}
}
