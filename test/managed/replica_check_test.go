package managed

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/test/rig/checks"
)

// check runs a consistency check to its end, and returns the state of each follower.
func (m *member) check(find []string, followers ...*member) (states []*instance.CheckState) {
	m.t.Helper()
	id := fmt.Sprintf("%016x", rand.Uint64())
	m.must(m.api.Check(m.ctx(), instance.CheckRequest{Epoch: m.status().Epoch, ID: id, Find: find}))
	for _, f := range append([]*member{m}, followers...) {
		st := f.until("check "+id+" has ended", func(st *instance.Status) bool { return st.Check.Last != nil && st.Check.Last.ID == id })
		states = append(states, st.Check)
	}
	return states[1:]
}

func expectOutcomes(t *testing.T, states []*instance.CheckState, want ...instance.CheckOutcome) {
	t.Helper()
	for i, state := range states {
		if state.Last.Outcome != want[i] {
			t.Fatalf("follower %d: %+v, want %s", i, *state.Last, want[i])
		}
	}
}

// checkedTrio is a primary and two replicas with data of each kind.
func checkedTrio(t *testing.T) (primary, odd, good *member) {
	c := newCluster(t, longLease)
	primary, odd, good = c.start("demo-1"), c.start("demo-2"), c.start("demo-3")
	primary.lead(odd, good)
	client := primary.Client(t)
	doAll(t, client, "SET text value; SET session v EX 100000; HSET hash f 1 g 2; HEXPIRE hash 100000 FIELDS 1 f;"+
		"XADD stream 1-1 f v; XGROUP CREATE stream group 0; XREADGROUP GROUP group ann STREAMS stream >")
	client.Must("lib", "FUNCTION", "LOAD", libraryReturning("1"))
	client.Must("2", "WAIT", "2", "0")
	return primary, odd, good
}

func libraryReturning(result string) string {
	return "#!lua name=lib\nredis.register_function('f', function() return " + result + " end)"
}

func TestEachKindOfDifferenceIsFoundNamedAndRepairedUnderWrites(t *testing.T) {
	t.Parallel()
	primary, odd, good := checkedTrio(t)
	load := beginWriting(primary.Client(t))
	for i, test := range []struct {
		fault []string
		found string
	}{
		{strings.Fields("SETRANGE text 4 f"), "[[0 text]]"},
		{strings.Fields("DEL text"), "[[0 text]]"},
		{strings.Fields("EXPIRE session 200000"), "[[0 session]]"},
		{strings.Fields("HEXPIRE hash 200000 FIELDS 1 f"), "[[0 hash]]"},
		{strings.Fields("XACK stream group 1-1"), "[[0 stream]]"},
		{[]string{"FUNCTION", "LOAD", "REPLACE", libraryReturning("2")}, "[[-1 #!lua name=lib]]"},
		{strings.Fields("SREM million 765432"), "[[0 million]]"},
	} {
		if test.fault[1] == "million" {
			client := primary.Client(t)
			for from := 0; from < 1_000_000; from += 5000 {
				client.Must("5000", "EVAL", "local m = {} for i = 1, 5000 do m[i] = ARGV[1] + i end return redis.call('SADD', 'million', unpack(m))", "0", fmt.Sprint(from))
			}
			client.Must("2", "WAIT", "2", "0")
		}
		expectOutcomes(t, primary.check(nil, odd, good), instance.CheckSame, instance.CheckSame)
		if err, failed := odd.Client(t).Do(append([]string{"DEBUG", "DIVERGE"}, test.fault...)...).(error); failed {
			t.Fatalf("%q: %v", test.fault, err)
		}
		first := primary.check(nil, odd, good)
		second := primary.check(first[0].Last.Suspects, odd, good)
		expectOutcomes(t, second, instance.CheckDifferent, instance.CheckSame)
		if found := checks.Read(t, primary.Client(t)).Found; second[0].Differences != 2 || found != test.found {
			t.Fatalf("%q: %d differences, found %s, want 2 and %s", test.fault, second[0].Differences, found, test.found)
		}

		repair := instance.FollowRequest{Epoch: 1, LeaseMillis: longLease, Primary: instance.Endpoint{Port: primary.Port}, RepairAfter: second[0].Last.ID}
		if i%2 == 0 {
			repair.Source = &instance.Endpoint{Host: "127.0.0.1", Port: good.Port}
		}
		odd.Follow(repair)
		odd.until("it is repaired", func(st *instance.Status) bool {
			return st.Check.RepairedAfter == repair.RepairAfter && st.Check.Last == nil && st.Check.Differences == 0
		})
		odd.caughtUp(primary)
		odd.Follow(repair)
		odd.caughtUp(primary)
		if resyncs := odd.status().Upstream.FullSyncs; resyncs != int64(i+2) {
			t.Fatalf("%d full resyncs, want one at the start and one for each of %d repairs", resyncs, i+1)
		}
		load.more(t, "writes go on", 10)
	}
	expectOutcomes(t, primary.check(nil, odd, good), instance.CheckSame, instance.CheckSame)
}

func TestReplicasAgreeWithEachOtherBesideAWrongPrimary(t *testing.T) {
	t.Parallel()
	primary, a, b := checkedTrio(t)
	primary.Client(t).Must("OK", "DEBUG", "DIVERGE", "SET", "text", "wrong")
	states := primary.check(nil, a, b)
	expectOutcomes(t, states, instance.CheckDifferent, instance.CheckDifferent)
	if own := primary.status().Check.Last.Sum; states[0].Last.Sum != states[1].Last.Sum || states[0].Last.Sum == own {
		t.Errorf("the replicas have the sums %s and %s, the primary %s", states[0].Last.Sum, states[1].Last.Sum, own)
	}
	a.Client(t).Must("value", "GET", "text")
}

func TestARepairIsOnlyForTheCheckThatDiffered(t *testing.T) {
	t.Parallel()
	primary, odd, good := checkedTrio(t)
	odd.Client(t).Must("1", "DEBUG", "DIVERGE", "DEL", "text")
	states := primary.check(nil, odd, good)
	repair := instance.FollowRequest{Epoch: 1, LeaseMillis: longLease, Primary: instance.Endpoint{Port: primary.Port}, RepairAfter: states[0].Last.ID,
		Source: &instance.Endpoint{Host: "127.0.0.1", Port: 1}}
	good.Follow(repair)

	t.Log("a repair whose source does not answer keeps the data, and can be cancelled")
	if st := odd.Follow(repair); st.Offset == nil {
		t.Error("the replica has given up its offset before it had a copy")
	}
	odd.follow(1, primary)
	for _, m := range []*member{odd, good} {
		m.caughtUp(primary)
		if st := m.status(); st.Upstream.FullSyncs != 1 || st.Check.RepairedAfter != "" {
			t.Errorf("%s: %d full resyncs, repaired after %q", m.Name, st.Upstream.FullSyncs, st.Check.RepairedAfter)
		}
	}
}

func TestOnlyThePrimaryOfTheEpochStartsAWellFormedCheck(t *testing.T) {
	t.Parallel()
	primary, replica, _ := checkedTrio(t)
	request := instance.CheckRequest{Epoch: 1, ID: strings.Repeat("a", 16)}
	expect := func(m *member, r instance.CheckRequest, want instance.Code) {
		t.Helper()
		if _, err := m.api.Check(m.ctx(), r); instance.CodeOf(err) != want {
			t.Errorf("%+v: %v, want %s", r, err, want)
		}
	}
	expect(replica, request, instance.CodeNotPrimary)
	expect(primary, instance.CheckRequest{Epoch: 1, ID: "1"}, instance.CodeInvalidRequest)
	expect(primary, instance.CheckRequest{Epoch: 1, ID: request.ID, Find: []string{"key"}}, instance.CodeInvalidRequest)
	primary.fence(2)
	expect(primary, request, instance.CodeStaleEpoch)
	request.Epoch = 2
	expect(primary, request, instance.CodeNotPrimary)
}
