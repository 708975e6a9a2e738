package server

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/log/aof"
)

func TestWorkInTheBackgroundThatDoesNotEndIsToldOnce(t *testing.T) {
	for want, p := range map[string]aof.Progress{
		"":          {Syncing: 4 * time.Second, Removing: 29 * time.Second},
		lateSync:    {Syncing: 5 * time.Second},
		lateRemoval: {Removing: 30 * time.Second},
	} {
		var out strings.Builder
		log, err := newLogger(&out, "", "", "warning")
		if err != nil {
			t.Fatal(err)
		}
		s := &Server{log: log}
		s.warnOfLateWork(p)
		s.warnOfLateWork(p)
		if _, got, _ := strings.Cut(strings.TrimSpace(out.String()), " # "); got != want {
			t.Errorf("%+v: the log has %q, want %q", p, got, want)
		}
	}
}

// TestWhenADiskCountsAsFailed: with appendfsync everysec, a disk that never ended a sync seemed to work for as long
// as the kernel had room for what was written.
func TestWhenADiskCountsAsFailed(t *testing.T) {
	full := errors.New("no space left on device")
	for _, tc := range []struct {
		name     string
		progress aof.Progress
		want     error
	}{
		{"it answers", aof.Progress{}, nil},
		{"it says why", aof.Progress{Err: full}, full},
		{"a write takes a while", aof.Progress{Waiting: 4 * time.Second, Writing: 4 * time.Second}, nil},
		{"a write takes too long", aof.Progress{Waiting: 5 * time.Second, Writing: 5 * time.Second}, errDiskHangs},
		{"a large file is removed", aof.Progress{Waiting: 29 * time.Second}, nil},
		{"a file is never removed", aof.Progress{Waiting: 30 * time.Second}, errDiskBusy},
		{"others keep it busy while it syncs", aof.Progress{Syncing: 29 * time.Second}, nil},
		{"a sync never ends", aof.Progress{Syncing: 30 * time.Second}, errDiskBusy},
	} {
		if got := diskFailure(tc.progress); got != tc.want {
			t.Errorf("%s: %v, want %v", tc.name, got, tc.want)
		}
	}
}
