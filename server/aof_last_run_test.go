package server

import (
	"path/filepath"
	"testing"
)

func TestALogIsIntactUnlessTheMachineWentDown(t *testing.T) {
	machine, err := thisMachine()
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		name string
		last string // what the file has; empty: there is none
		want lastRun
	}{
		{"the process was killed", machine, lastRun{intact: true}},
		{"the machine went down, or this is another one", "d9b2d63d-a233-4123-847a-7090d2f2e1a1", lastRun{}},
		{"the machine went down, and the disk had each write", runSynced, lastRun{intact: true}},
		{"the process ended in order, before the machine did", runOrderly, lastRun{intact: true, orderly: true}},
		{"nobody knows", "", lastRun{}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), lastRunFile)
			if tt.last != "" {
				if err := noteRun(path, tt.last); err != nil {
					t.Fatal(err)
				}
			}
			if left, err := beginRun(path, false); left != tt.want || err != nil {
				t.Errorf("%+v, %v", left, err)
			}
			// What is lost does not come back when the next process is only killed. An orderly end counts until the log is replayed.
			if left, err := beginRun(path, false); left != tt.want || err != nil {
				t.Errorf("a process later: %+v, %v", left, err)
			}
			if err := noteRunning(path, false); err != nil {
				t.Fatal(err)
			}
			if left, err := beginRun(path, false); !left.intact || err != nil {
				t.Errorf("after it was level with a primary: %+v, %v", left, err)
			}
		})
	}
}
