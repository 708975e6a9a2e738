package commit

import (
	"errors"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
)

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
		{"a write takes too long", aof.Progress{Waiting: 5 * time.Second, Writing: 5 * time.Second}, ErrDiskHangs},
		{"a long sync makes progress", aof.Progress{Waiting: time.Hour, Writing: time.Hour, SinceProgress: 1, SinceOwnProgress: 1}, nil},
		{"only others make progress", aof.Progress{Syncing: 30 * time.Second, SinceProgress: 1, SinceOwnProgress: time.Hour}, ErrDiskBusy},
		{"syncs end, but too late", aof.Progress{SyncLag: 30 * time.Second, SinceProgress: 1, SinceOwnProgress: 1}, ErrSyncLags},
		{"a long sync has stopped", aof.Progress{Waiting: time.Minute, Writing: time.Minute, SinceProgress: 5 * time.Second}, ErrDiskHangs},
		{"a large file is removed", aof.Progress{Waiting: 29 * time.Second}, nil},
		{"a file is never removed", aof.Progress{Waiting: 30 * time.Second}, ErrDiskBusy},
		{"others keep it busy while it syncs", aof.Progress{Syncing: 29 * time.Second}, nil},
		{"a sync never ends", aof.Progress{Syncing: 30 * time.Second}, ErrDiskBusy},
	} {
		if got := diskFailure(tc.progress); !errors.Is(got, tc.want) {
			t.Errorf("%s: %v, want %v", tc.name, got, tc.want)
		}
	}
}
