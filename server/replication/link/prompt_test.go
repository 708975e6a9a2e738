package link_test

import (
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// race plays writes at an interval, which the replicas acknowledge in the given order. It returns the requests that the first one gets.
func race(s *server, writes int, interval time.Duration, order ...*replica) (requests []string) {
	order[0].got()
	for range writes {
		s.write("SET x 1")
		written := s.Offset()
		for _, r := range order {
			r.acknowledges(written)
		}
		s.pass(interval)
	}
	for _, request := range strings.Split(order[0].got(), "GETACK\r\n")[1:] {
		requests = append(requests, strings.Fields(request)[1])
	}
	return requests
}

func racers(t *testing.T, needed int) (*server, []*replica) {
	s, members := quorum(t)
	s.SetLease(time.Minute)
	s.turn(func() {
		s.SetSync(link.SyncTerms{Replicas: needed, Instances: []string{id(4), id(5), id(6)}, Epoch: 7})
	})
	s.pass(time.Second)
	return s, members
}

func TestOnlyTheReplicasThatWritesNeedStayPrompt(t *testing.T) {
	for needed, want := range map[int]string{1: "batch:" + id(5) + " batch:" + id(6), 2: "batch:" + id(6), 3: ""} {
		s, members := racers(t, needed)
		if got := strings.Join(race(s, 100, time.Millisecond, members...), " "); got != want {
			t.Errorf("with %d needed, the requests are %q, want %q", needed, got, want)
		}
	}
}

func TestRareWritesAddNoRequests(t *testing.T) {
	s, members := racers(t, 1)
	if got := race(s, 100, 10*time.Millisecond, members...); got != nil {
		t.Errorf("the requests are %q", got)
	}
}

func TestAReplicaThatComesFirstBecomesThePromptOne(t *testing.T) {
	s, members := racers(t, 2)
	race(s, 10, time.Millisecond, members...)
	if got := race(s, 8, time.Millisecond, members[2], members[1]); len(got) != 1 || got[0] != replication.Always {
		t.Fatalf("beside a stalled replica, the requests are %q", got)
	}
	if got := race(s, 500, time.Millisecond, members[2], members[1], members[0]); len(got) != 1 || got[0] != "batch:"+id(4) {
		t.Fatalf("with that replica last, the requests are %q", got)
	}
}

func TestAReplicaBatchesOnlyIfItIsNamed(t *testing.T) {
	s := newServer(t, false)
	s.Role, s.settings.Managed = &cluster{epoch: 7}, true
	s.Follow(link.Target{Host: "10.0.0.1", Port: 6379, Hello: &replication.Hello{Epoch: 7, InstanceID: id(4)}})
	p := s.reached()
	p.stream = replication.SpellLineage(replication.NewHistory(id(9)), 100)
	p.copies(id(9), 100, "SET x 1")
	for _, step := range []struct {
		word    string
		awaited bool
	}{{replication.Always, true}, {"batch:" + id(5), true}, {"batch:" + id(4), false}, {"*", false}, {replication.Always, true}} {
		s.Uplink().AnswerGetAck([]byte(step.word))
		if s.Uplink().IsAwaited() != step.awaited {
			t.Errorf("after %s it is awaited: %t", step.word, s.Uplink().IsAwaited())
		}
	}
}
