package replcheck

import (
	"fmt"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/parttest"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/process/cpushare"
)

// node is a server whose stream the test carries by hand.
type node struct {
	*parttest.Host
	*Checker
	t       *testing.T
	history string
	logged  [][]byte
	ownData bool
	buffer  int64
	changes int // of the status
}

// host keeps the two methods that are called State apart.
type host struct {
	*parttest.Host
	node *node
}

func (h host) Position() (string, int64) { return h.node.history, 100 }
func (h host) LogPing(argument []byte)   { h.node.logged = append(h.node.logged, argument) }
func (h host) MayHaveOwnData() bool      { return h.node.ownData }
func (h host) MayBuffer() int64          { return h.node.buffer }
func (host) Libraries() [][]byte         { return nil }
func (h host) Changed()                  { h.node.changes++ }
func (host) UnixMilli() int64            { return 1 }
func (host) CPU() cpushare.CPU           { return cpushare.CPU{} }

func newNode(t *testing.T, state admit.State) *node {
	n := &node{Host: parttest.New(t, 1), t: t, history: "first", buffer: 1 << 20}
	n.Is = state
	n.Checker = New(host{n.Host, n}, n.Env.Keyspace, n.Host)
	n.Do(nil, "SET k v")
	return n
}

func newPair(t *testing.T) (primary, replica *node) {
	return newNode(t, 0), newNode(t, admit.Passive|admit.Following)
}

func checkID(n int) string { return fmt.Sprintf("%016x", n) }

func (n *node) start(id int) {
	n.t.Helper()
	if err := n.Start(instance.CheckRequest{ID: checkID(id)}); err != nil {
		n.t.Fatal(err)
	}
}

// feed passes on what the node has logged since the last call.
func (n *node) feed(replica *node) {
	for _, argument := range n.logged {
		replica.Receive(argument)
	}
	n.logged = nil
}

// check runs one to its end.
func (n *node) check(id int, replica *node) {
	n.t.Helper()
	n.start(id)
	n.Pass(time.Second)
	n.feed(replica)
	replica.Pass(time.Second)
}

func (n *node) expect(id int, outcome instance.CheckOutcome, reason string, differences int) {
	n.t.Helper()
	state := n.Checker.State()
	if last := state.Last; state.Running != nil || last == nil || last.ID != checkID(id) || last.Outcome != outcome || last.Reason != reason || state.Differences != differences {
		n.t.Fatalf("running %+v, last %+v, %d differences; want check %d %s %q, %d differences", state.Running, last, state.Differences, id, outcome, reason, differences)
	}
}

func (n *node) takeCut() *store.Cut {
	n.t.Helper()
	cut, err := n.Env.Keyspace.Cut(func(int, store.Entry) {})
	if err != nil {
		n.t.Fatal(err)
	}
	return cut
}

func TestDifferencesCountInARowUnderOnePrimary(t *testing.T) {
	primary, replica := newPair(t)
	replica.Do(nil, "SET k wrong")
	primary.check(1, replica)
	primary.expect(1, instance.CheckReference, "", 0)
	replica.expect(1, instance.CheckDifferent, "", 1)

	t.Log("a check that was given up is no comparison")
	cut := replica.takeCut()
	primary.check(2, replica)
	replica.expect(2, instance.CheckGivenUp, becauseOfCut, 1)
	cut.Abort()
	primary.check(3, replica)
	replica.expect(3, instance.CheckDifferent, "", 2)
	if replica.DifferedIn(checkID(1)) || !replica.DifferedIn(checkID(3)) {
		t.Error("only the latest comparison may justify a repair")
	}

	replica.history = "second"
	primary.check(4, replica)
	replica.expect(4, instance.CheckDifferent, "", 1)
	replica.Do(nil, "SET k v")
	primary.check(5, replica)
	replica.expect(5, instance.CheckSame, "", 0)
	if replica.DifferedIn(checkID(4)) {
		t.Error("a replica that agrees again would be repaired")
	}
}

func TestAReplicaMayFinishBeforeItsPrimary(t *testing.T) {
	primary, replica := newPair(t)
	primary.start(1)
	primary.feed(replica)
	replica.Do(nil, "SET k later")
	replica.Pass(time.Minute)
	if replica.Checker.State().Running == nil {
		t.Fatal("the replica does not wait for the sums")
	}
	primary.Pass(time.Second)
	primary.feed(replica)
	replica.expect(1, instance.CheckSame, "", 0)
}

func TestOnlyAPrimaryThatMayWriteAddsToTheStream(t *testing.T) {
	for _, state := range []admit.State{admit.Passive, admit.Relay, admit.Fenced, admit.LeaseExpired, admit.WritesPaused, admit.Busy, admit.AOFFailed, admit.Loading} {
		n := newNode(t, state)
		if err := n.Start(instance.CheckRequest{ID: checkID(1)}); err == nil || err.Code != instance.CodeNotPrimary || n.logged != nil {
			t.Errorf("state %b: error %v, logged %q", state, err, n.logged)
		}
	}
	primary, replica := newPair(t)
	primary.start(1)
	primary.feed(replica)
	primary.Is = admit.HandingOver | admit.WritesPaused
	primary.Pass(time.Second)
	if primary.logged != nil {
		t.Fatal("the sums were logged during a switchover")
	}
	primary.Is = 0
	primary.Pass(time.Second)
	primary.expect(1, instance.CheckReference, "", 0)
}

func TestARequestCanBeRepeated(t *testing.T) {
	primary, _ := newPair(t)
	primary.start(1)
	primary.start(1)
	if err := primary.Start(instance.CheckRequest{ID: checkID(2)}); err == nil || err.Code != instance.CodeConflict {
		t.Errorf("a second check at once: %v", err)
	}
	primary.Pass(time.Second)
	primary.start(1)
	if len(primary.logged) != 2 {
		t.Errorf("%d messages, want the marker and the sums", len(primary.logged))
	}
}

func TestACheckThatCannotEndIsGivenUp(t *testing.T) {
	for name, test := range map[string]struct {
		disturb              func(primary, replica *node)
		onPrimary, onReplica string
	}{
		"a snapshot on the primary": {func(primary, _ *node) { primary.takeCut() }, becauseOfCut, becauseOfPrimary},
		"a snapshot on the replica": {func(_, replica *node) { replica.takeCut() }, "", becauseOfCut},
		"a full resync":             {func(_, replica *node) { replica.ResyncBegins() }, "", becauseOfResync},
		"a flush of much data": {func(primary, _ *node) {
			primary.Do(nil, "FLUSHALL")
		}, becauseOfMemory, becauseOfPrimary},
		"a failover": {func(primary, replica *node) {
			primary.Is, replica.history = admit.Passive|admit.Fenced, "second"
		}, becauseOfHistory, becauseOfHistory},
		"a promotion": {func(primary, replica *node) {
			primary.Is, replica.Is = admit.Passive|admit.Following, 0
		}, becauseOfHistory, becauseOfHistory},
	} {
		t.Run(name, func(t *testing.T) {
			primary, replica := newPair(t)
			primary.Do(nil, "SETRANGE large 2000000 x")
			primary.start(1)
			primary.feed(replica)
			test.disturb(primary, replica)
			primary.Pass(time.Second)
			primary.feed(replica)
			replica.Pass(time.Second)
			if test.onPrimary != "" {
				primary.expect(1, instance.CheckGivenUp, test.onPrimary, 0)
			}
			replica.expect(1, instance.CheckGivenUp, test.onReplica, 0)
		})
	}
}

func TestAReplicaSaysWhyItTookNoPart(t *testing.T) {
	primary, replica := newPair(t)
	primary.start(1)
	primary.logged = nil
	primary.Pass(time.Second)
	primary.feed(replica)
	replica.expect(1, instance.CheckGivenUp, becauseOfMarker, 0)

	replica.ownData = true
	primary.check(2, replica)
	replica.expect(2, instance.CheckGivenUp, becauseOfOwnData, 0)
}

func TestASecondCheckReplacesOneThatAReplicaHasNotFinished(t *testing.T) {
	primary, replica := newPair(t)
	primary.start(1)
	primary.Pass(time.Second)
	primary.check(2, replica)
	replica.expect(2, instance.CheckSame, "", 0)
}

func TestAFormerPrimaryDoesNotTakeTheSumsOfTheNextCheck(t *testing.T) {
	former, successor := newPair(t)
	former.start(1)
	former.Is, successor.Is = successor.Is, former.Is
	successor.Do(nil, "SET later v")
	former.Do(nil, "SET later v")
	successor.check(2, former)
	former.expect(2, instance.CheckSame, "", 0)
}

// The operator waits for the end of a repair.
func TestAFullResyncChangesTheStatusAtOnce(t *testing.T) {
	_, replica := newPair(t)
	before := replica.changes
	replica.DataReplaced()
	if replica.changes == before {
		t.Error("the status is not sent")
	}
}
