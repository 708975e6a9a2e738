package loadprofile

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/client/parttest"
)

type server struct {
	*parttest.Host
	profiler Profiler
	observed int
}

func newServer(t *testing.T) *server {
	s := &server{Host: parttest.New(t, 1)}
	s.profiler = New(Host{
		Elapsed: s.Elapsed, After: s.Later, Exponential: rand.New(rand.NewPCG(1, 2)).ExpFloat64, Running: func() *Sample { return nil },
	})
	s.Commands.Add(s.profiler.Spec())
	return s
}

func (s *server) run(sample Sample) {
	if s.profiler.Spend(sample.Took) {
		s.observed++
		s.profiler.Observe(sample)
	}
}

// window returns the profile of a load that has run in two windows, so that the profiler has adapted to it.
func (s *server) window(load func()) *profile {
	for range 2 {
		s.Do(nil, "LOADPROFILE")
		s.observed = 0
		load()
		s.Pass(windowLength)
	}
	return s.profiler.last
}

func near(t *testing.T, what string, got, want float64) {
	t.Helper()
	if math.Abs(got/want-1) > 0.1 {
		t.Errorf("%s is %.3f, want %.3f", what, got, want)
	}
}

func TestAPeriodicLoadIsSharedOutByTime(t *testing.T) {
	s := newServer(t)
	p := s.window(func() {
		for range 100_000 {
			s.run(Sample{Took: 3 * time.Microsecond, Command: "hgetall", Key: []byte("cart"), Client: Client{Host: "a"}})
			s.run(Sample{Took: time.Microsecond, Command: "ping", Client: Client{Host: "b"}})
		}
	})
	near(t, "the time", p.total.time.Seconds(), 0.4)
	near(t, "the number of calls", p.total.calls, 200_000)
	near(t, "the number of samples", float64(s.observed), wantedSamples)
	near(t, "the share of client a", float64(p.clients[0].time)/float64(p.total.time), 0.75)
	if len(p.keys) != 1 || p.keys[0].of.name != "cart" || p.commands[1].of != "ping" {
		t.Errorf("got %+v", p)
	}
}

func TestAScriptCountsOnce(t *testing.T) {
	s := newServer(t)
	p := s.window(func() {
		for range 50_000 {
			s.run(Sample{Took: 4 * time.Microsecond, Command: "set", Duplicate: true})
			s.run(Sample{Took: 5 * time.Microsecond, Command: "eval"})
			s.run(Sample{Took: 5 * time.Microsecond, Command: "get"})
		}
	})
	near(t, "the time", p.total.time.Seconds(), 0.5)
	if len(p.commands) != 2 {
		t.Fatalf("got %+v", p.commands)
	}
	near(t, "the share of one command", float64(p.commands[0].time)/float64(p.total.time), 0.5)
}

func TestNoColdKeyLooksHotAndASlowCommandIsAlwaysSeen(t *testing.T) {
	s := newServer(t)
	p := s.window(func() {
		for i := range 100_000 {
			s.run(Sample{Took: time.Microsecond, Command: "get", Key: fmt.Append(nil, "cold:", i)})
		}
		s.run(Sample{Took: 4 * time.Millisecond, Command: "get", Key: []byte("waited for a processor")})
		s.run(Sample{Took: 30 * time.Millisecond, Command: "smembers", Key: make([]byte, 1000)})
	})
	if len(p.keys) != 1 || len(p.keys[0].of.name) != longestName || p.keys[0].time != 30*time.Millisecond || p.keys[0].calls != 1 {
		t.Errorf("got %+v", p.keys)
	}
}

func TestABurstAfterSilenceTakesFewSamples(t *testing.T) {
	s := newServer(t)
	s.window(func() {})
	for range 2_000_000 {
		s.run(Sample{Took: time.Microsecond})
	}
	if s.observed > 10*surplusSamples {
		t.Errorf("%d samples", s.observed)
	}
	s.Pass(windowLength)
	near(t, "the time", s.profiler.last.total.time.Seconds(), 2)
}

func TestSamplingEndsWithinTenSecondsOfTheLastQuestion(t *testing.T) {
	s := newServer(t)
	s.window(func() {})
	s.Pass(time.Second)
	s.Do(nil, "LOADPROFILE")
	s.Pass(10 * time.Second)
	s.run(Sample{Took: time.Hour})
	if s.observed != 0 {
		t.Error("sampling goes on")
	}
	if reply := s.Do(nil, "LOADPROFILE"); reply != "_" {
		t.Errorf("a later viewer gets the old profile: %s", reply)
	}
}
