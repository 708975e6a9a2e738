package link_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication"
)

// kilobyte is 1,000 bytes in the stream.
var kilobyte = "SET x " + strings.Repeat("1", 972)

// resyncsBehind counts the full resyncs of a replica that takes so many bytes a second, and asks again
// whenever it is dropped, while 10 kB a second are written.
func resyncsBehind(s *server, rate int, d time.Duration) (resyncs int, refusal string) {
	s.settings.OutputLimits[config.ClassReplica] = config.OutputLimit{Hard: 100_000}
	var r *replica
	for range d / time.Second {
		if r == nil || r.closed || refusal != "" {
			r = s.replica()
			if refusal = r.asks("?", -1); refusal == "" {
				s.pass(0)
				s.endSnapshot(nil)
				r.room, resyncs = 0, resyncs+1
			}
		}
		r.acknowledges(0)
		r.takes(rate)
		s.write(slices.Repeat([]string{kilobyte}, 10)...)
		s.pass(time.Second)
	}
	return resyncs, refusal
}

func TestASlowLinkGetsNoLoopOfFullResyncs(t *testing.T) {
	s := newServer(t, true)
	resyncs, refusal := resyncsBehind(s, 4000, 10*time.Minute)
	var st instance.Status
	if s.Describe(&st, s.now); resyncs != 4 || !strings.HasPrefix(refusal, replication.SlowLink) || len(st.SlowLinks) != 1 {
		t.Fatalf("%d full resyncs, then %q; the status has %v", resyncs, refusal, st.SlowLinks)
	}
	if l := st.SlowLinks[0]; l.LinkBytesPerSecond != 4000 || l.WriteBytesPerSecond/100 != 100 {
		t.Errorf("the rates are %#v", l)
	}
	s.pass(3 * time.Second)
	if refusal := s.replica().asks("?", -1); refusal != "" {
		t.Errorf("without writes: %s", refusal)
	}
}

func TestNeitherAFrozenNorAFastReplicaCountsAsSlow(t *testing.T) {
	for _, rate := range []int{0, 11_000} {
		s := newServer(t, true)
		_, refusal := resyncsBehind(s, rate, 50*time.Second)
		var st instance.Status
		if s.Describe(&st, s.now); refusal != "" || len(st.SlowLinks) > 0 {
			t.Errorf("at %d bytes a second: %q, %v", rate, refusal, st.SlowLinks)
		}
	}
}

func TestALinkThatIsDroppedBeforeItWasMeasuredCountsAsSlow(t *testing.T) {
	s := newServer(t, true)
	s.settings.OutputLimits[config.ClassReplica] = config.OutputLimit{Hard: 100_000}
	r := s.replica()
	r.asks("?", -1)
	s.pass(0)
	s.endSnapshot(nil)
	r.room = 0
	for i := 0; i < 30 && !r.closed; i++ {
		r.acknowledges(0)
		r.takes(400)
		s.write(slices.Repeat([]string{kilobyte}, 4)...)
		s.pass(100 * time.Millisecond)
	}
	if refusal := s.replica().asks("?", -1); !strings.HasPrefix(refusal, replication.SlowLink) {
		t.Errorf("dropped: %v; the next full resync gets %q", r.closed, refusal)
	}
}
