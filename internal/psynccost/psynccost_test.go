package psynccost

import (
	"cmp"
	"errors"
	"testing"
)

func TestWhichSourcesPSyncWouldHarm(t *testing.T) {
	const full = "used_memory:900\r\nmaxmemory:1000\r\nrepl_backlog_size:81\r\nrepl_backlog_active:0\r\n"
	for _, tt := range []struct {
		name, info string
		want       error
	}{
		{"a backlog and a quarter do not fit", full, ErrFull},
		{"they just fit", full + "repl_backlog_size:80", nil},
		{"buffers that do not count leave room", full + "mem_not_counted_for_evict:1", nil},
		{"a backlog that exists costs nothing more", full + "repl_backlog_active:1", nil},
		{"there is no limit", full + "maxmemory:0", nil},
		{"Lockstep counts neither", full + "min_slaves_good_slaves:0\r\nlockstep_version:0.8.0", nil},
		{"a primary counts its replicas", "role:master\r\nmin_slaves_good_slaves:0", ErrCounted},
		{"a replica takes no writes", "role:slave\r\nmin_slaves_good_slaves:0", nil},
		{"a figure that would overflow is unknown", full + "repl_backlog_size:9223372036854775807", nil},
		{"nothing is known", "", nil},
	} {
		info := ParseInfo(tt.info)
		if got := cmp.Or(info.CheckMemory(), info.CheckQuorum()); !errors.Is(got, tt.want) {
			t.Errorf("%s: %v, want %v", tt.name, got, tt.want)
		}
	}
}
