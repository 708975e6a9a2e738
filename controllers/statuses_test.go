package controllers

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

func TestAStatusInUseIsNeverOverwritten(t *testing.T) {
	var s statuses
	var present, lastBoot *instance.Status
	random, shared := rand.New(rand.NewPCG(1, 1)), map[*instance.Status]int64{}
	offsets := map[*instance.Status]int64{}
	for offset := range int64(2000) {
		next := s.keep(&instance.Status{Offset: &offset}, present, lastBoot)
		for _, used := range []*instance.Status{present, lastBoot} {
			if used != nil && *used.Offset != offsets[used] {
				t.Fatalf("status %d has overwritten one of the view", offset)
			}
		}
		offsets[next] = offset
		switch random.IntN(6) {
		case 0: // an answer has overtaken it
		case 1:
			present, lastBoot = next, present
		case 2:
			present, shared[next] = next, offset
			s.giveAway(present, lastBoot)
		default:
			present = next
		}
	}
	for st, offset := range shared {
		if *st.Offset != offset {
			t.Fatalf("status %d was changed after it had been given away", offset)
		}
	}
}

func TestAHeartbeatAllocatesNothing(t *testing.T) {
	now := time.Now()
	f := NewFleet(nil, func() time.Time { return now })
	l := &listener{shard: &f.shards[0], silence: time.Second}
	st := &instance.Status{Offset: new(int64), Lease: &instance.Lease{}, Replicas: []instance.Replica{{AckedOffset: new(int64)}}}
	heartbeat := func() {
		now = now.Add(400 * time.Millisecond)
		*st.Offset += 34
		f.hearOnStream(l, st)
	}
	// The average is rounded down, which leaves out the buffers, and a new peak rate every five seconds.
	if n := testing.AllocsPerRun(100, heartbeat); n > 0 || *l.View.Status.Offset != *st.Offset {
		t.Errorf("%v allocations, and the view is at offset %d of %d", n, *l.View.Status.Offset, *st.Offset)
	}
}
