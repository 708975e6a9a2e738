package eviction

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/parttest"
)

type host struct{ *parttest.Host }

func (host) Turn() int64     { return 0 }
func (host) Overhead() int64 { return 0 }
func (host) Evicting()       {}
func (host) ResumeWrites()   {}

func (h host) AwaitGrowth() bool { return h.Is.Any(admit.AwaitsGrowth) }

func TestWhoEvictsWhat(t *testing.T) {
	for _, tt := range []struct {
		policy string
		is     admit.State
		evicts string // a prefix of all effects; "": there are none
		full   bool
	}{
		{"allkeys-lru", 0, "DEL ", false},
		{"allkeys-random", 0, "DEL ", false},
		{"volatile-ttl", 0, "DEL timed", false},
		{"volatile-lfu", 0, "DEL timed", false},
		{"noeviction", 0, "", true},
		{"allkeys-lru", admit.Importing, "", true},
		{"allkeys-lru", admit.WritesPaused, "", false},
		{"allkeys-lru", admit.Managed | admit.LeaseExpired, "", false},
		{"allkeys-lru", admit.AwaitsGrowth, "", false},
		{"allkeys-lru", admit.Following, "", false},
	} {
		h := parttest.New(t, 1)
		for i := range 100 {
			h.Do(nil, fmt.Sprintf("set lasting%d %0500d", i, i))
			h.Do(nil, fmt.Sprintf("set timed%d %0500d ex 100", i, i))
		}
		h.Is, h.Effects, h.Settings.MaxmemoryPolicy, h.Settings.LazyfreeLazyEviction = tt.is, nil, tt.policy, false
		h.Settings.Maxmemory = int64(h.Env.Keyspace.MemoryStats().Used()) - 20_000
		v := New(host{h}, &h.Env, &h.Clock)
		full := v.OutOfMemory()
		h.Pass(0)
		if full != tt.full || v.Exhausted() != tt.full || (v.Excess() <= 0) != (tt.evicts != "") || int(v.Evicted()) != len(h.Effects) ||
			h.Env.Keyspace.Len() != 200-len(h.Effects) || len(h.Effects) > 40 ||
			slices.ContainsFunc(h.Effects, func(e string) bool { return tt.evicts == "" || !strings.HasPrefix(e, tt.evicts) }) {
			t.Errorf("%+v: out of memory: %v, %d bytes too many, effects %q", tt, full, v.Excess(), h.Effects)
		}
	}
}
