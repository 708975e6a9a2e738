package live

import (
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/disk/aof"
)

func TestPendingWritesExplainOnlyTheSpaceThatHasGone(t *testing.T) {
	known := volume{free: 90, log: 10}
	for name, tt := range map[string]struct {
		before     volume
		failure    error
		free, want int64
	}{
		"not written yet":         {before: known, free: 90, want: 10},
		"half written":            {before: known, free: 70, want: 30},
		"written":                 {before: known, free: 50, want: 50},
		"other files have grown":  {before: known, free: 20, want: 50},
		"the volume has grown":    {before: known, free: 150, want: 10},
		"the write keeps failing": {before: known, failure: syscall.ENOSPC, want: 10},
		"the first measurement":   {free: 50, want: 10},
	} {
		v := tt.before
		v.setFree(tt.free, 4, aof.Progress{TailBytes: 6, PendingBytes: 40, Err: tt.failure})
		if v.free != tt.free || v.log != tt.want {
			t.Errorf("%s: %d bytes are free and the log takes %d, want %d and %d", name, v.free, v.log, tt.free, tt.want)
		}
	}
}
