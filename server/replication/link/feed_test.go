package link_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/process/config"
)

func TestEveryReplicaGetsEveryWriteOnce(t *testing.T) {
	s := newServer(t, true)
	s.Keep()
	replicas := []*replica{s.replica().joins(), s.replica().joins()}
	want := ""
	for _, command := range []string{"SET x 1", "INCR x", "DEL x"} {
		s.write(command)
		want += wired(command)
	}
	for _, r := range replicas {
		if got := r.got(); got != want {
			t.Errorf("a replica got %q, not %q", got, want)
		}
	}
}

func TestASlowReplicaGetsEverythingInItsTimeAndHoldsUpNobody(t *testing.T) {
	s := newServer(t, true)
	s.Keep()
	slow, fast := s.replica().joins(), s.replica().joins()
	slow.room = 10
	commands := []string{"SET x 1", "SET x 2", "SET x 3"}
	want := ""
	for _, command := range commands {
		s.write(command)
		want += wired(command)
		if got := fast.got(); got != wired(command) {
			t.Fatalf("the fast replica got %q", got)
		}
	}
	if got := string(slow.written); got != want[:10] {
		t.Fatalf("the slow replica got %q", got)
	}
	slow.takes(7)
	slow.takes(len(want))
	if got := slow.got(); got != want {
		t.Fatalf("the slow replica got %q, not %q", got, want)
	}
}

// TestAFastReplicaKeepsUpWithLargeTurns: once its socket had been full, it got one MiB in each turn, however much
// the clients wrote. So it fell behind until it was dropped.
func TestAFastReplicaKeepsUpWithLargeTurns(t *testing.T) {
	s := newServer(t, true)
	s.Keep()
	r, from := s.replica().joins(), s.Offset()
	r.room = 0
	s.write("SET x 1")
	r.room = 1 << 30 // the event that says so is yet to come
	if s.write("SET x 2"); len(r.written) > 0 {
		t.Fatal("a small write has cost a system call for a socket that was full")
	}
	s.write("SET x " + strings.Repeat("1", 3<<20))
	if got, want := int64(len(r.written)), s.Offset()-from; got != want {
		t.Fatalf("the replica got %d of %d bytes", got, want)
	}
}

func TestAReplicaThatFallsTooFarBehindIsDropped(t *testing.T) {
	large := "SET x " + strings.Repeat("1", 10<<10)
	for _, test := range []struct {
		story  string
		limit  config.OutputLimit
		writes int // of 10 KiB each
		wait   time.Duration
		drops  bool
	}{
		{"below both limits", config.OutputLimit{Hard: 100 << 10, Soft: 50 << 10, SoftSeconds: 5}, 4, 10 * time.Second, false},
		{"above the soft limit for a moment", config.OutputLimit{Hard: 100 << 10, Soft: 50 << 10, SoftSeconds: 5}, 6, 4 * time.Second, false},
		{"above the soft limit for long", config.OutputLimit{Hard: 100 << 10, Soft: 50 << 10, SoftSeconds: 5}, 6, 6 * time.Second, true},
		{"above the hard limit", config.OutputLimit{Hard: 100 << 10}, 11, 0, true},
		{"above a limit that is smaller than the backlog", config.OutputLimit{Hard: 1}, 1, 0, false},
	} {
		t.Run(test.story, func(t *testing.T) {
			s := newServer(t, true)
			s.settings.OutputLimits[config.ClassReplica] = test.limit
			s.Keep()
			slow := s.replica().joins()
			slow.room = 0
			for range test.writes {
				s.write(large)
			}
			s.pass(test.wait)
			s.write("PING")
			if slow.closed != test.drops || s.Stats.TooSlow != 0 != test.drops {
				t.Fatalf("dropped: %v, counted: %d", slow.closed, s.Stats.TooSlow)
			}
		})
	}
}

// TestOneLargeElementDoesNotPreventAFullCopy: a snapshot hands over an element of a collection at once. If that
// was above the limit, the next write dropped the replica, in every attempt.
func TestOneLargeElementDoesNotPreventAFullCopy(t *testing.T) {
	const limit = 64 << 10
	for story, ended := range map[string]bool{"while the snapshot goes on": false, "after its end": true} {
		t.Run(story, func(t *testing.T) {
			s := newServer(t, true)
			s.settings.OutputLimits[config.ClassReplica] = config.OutputLimit{Hard: limit}
			r := s.replica()
			r.asks("?", -1)
			r.room = 0
			s.burst = 4 * limit
			s.snapshot(strings.Repeat("x", 4*limit))
			if ended {
				s.endSnapshot(nil)
			}
			s.write("SET x 1")
			if s.LimitSnapshot(0); r.closed {
				t.Fatal("the replica was dropped")
			}
			if s.write("SET x " + strings.Repeat("x", limit)); !r.closed {
				t.Fatal("the limit does not hold for what comes on top")
			}
		})
	}
}

func TestTheSlowestReplicaSetsThePaceOfASharedSnapshot(t *testing.T) {
	s := newServer(t, true)
	s.settings.ReplDisklessSyncDelay = 1
	fast, slow := s.replica(), s.replica()
	fast.asks("?", -1)
	slow.asks("?", -1)
	slow.room = 0
	s.pass(time.Second)
	part, parts := strings.Repeat("x", 1<<20), 0
	for more := true; more; parts++ {
		if parts == 100 {
			t.Fatal("100 MiB wait for a replica that takes nothing")
		}
		more = s.snapshot(part)
	}
	if got := len(fast.got()); got < parts<<20 {
		t.Fatalf("the fast replica got %d bytes of %d MiB", got, parts)
	}
	resumed := false
	s.sink.Full(func() { resumed = true })
	slow.takes(parts << 20)
	s.pass(0)
	if !resumed {
		t.Fatal("the snapshot did not go on when the slow replica had room")
	}
}

func TestABufferOfASnapshotIsReturnedWhenEveryReplicaHasIt(t *testing.T) {
	s := newServer(t, true)
	s.settings.ReplDisklessSyncDelay = 1
	fast, slow := s.replica(), s.replica()
	fast.asks("?", -1)
	slow.asks("?", -1)
	s.pass(time.Second)
	returned := ""
	s.sink.ReturnTo(func(p []byte) { returned += string(p) })
	s.snapshot("first ")
	slow.room = 0
	s.snapshot("second ")
	s.snapshot("third")
	slow.takes(len("second"))
	if returned != "first " {
		t.Errorf("%q was returned while a replica lacked the end of the second", returned)
	}
	slow.takes(100)
	if returned != "first second third" {
		t.Errorf("in the end %q was returned", returned)
	}
}

func TestAReplicaThatTakesNothingOfItsSnapshotIsDroppedAfterReplTimeout(t *testing.T) {
	s := newServer(t, true)
	r := s.replica()
	r.asks("?", -1)
	r.room = 0
	s.snapshot("SET x 1")
	s.pass(time.Duration(s.settings.ReplTimeout) * time.Second)
	if r.closed {
		t.Fatal("it was dropped before repl-timeout")
	}
	s.pass(2 * time.Second)
	if !r.closed || s.sink != nil {
		t.Fatalf("dropped: %v; the snapshot goes on: %v", r.closed, s.sink != nil)
	}
}

func TestReplicasShareASnapshotOnDiskAndGetTheStreamSinceItsMoment(t *testing.T) {
	s := newServer(t, true)
	s.settings.ReplDisklessSync = false
	first := s.replica()
	first.asks("?", -1)
	begun := s.Offset()
	s.write("SET x 1")
	late := s.replica()
	late.asks("?", -1)
	arrives := s.endFile("snapshot")
	other := s.replica().joins()
	s.write("SET x 2") // while the disk gives nothing
	if got := other.got(); got != wired("SET x 2") {
		t.Errorf("another replica got %q", got)
	}
	arrives()
	want := "+FULLRESYNC " + s.History().ID + " " + decimal(begun) + "\r\n$8\r\nsnapshot" + wired("SET x 1") + wired("SET x 2")
	for name, r := range map[string]*replica{"first": first, "late": late} {
		if got := r.got(); got != want {
			t.Errorf("the %s replica got %q, not %q", name, got, want)
		}
	}
}

func TestAWriteIsHeldByThoseWhoHaveAcknowledgedIt(t *testing.T) {
	s := newServer(t, true)
	s.Keep()
	first, second := s.replica().joins(), s.replica().joins()
	s.write("SET x 1")
	offset := s.Offset()
	var holders []int64
	for _, acknowledge := range []func(){func() {}, func() { first.acknowledges(offset - 1) }, func() { first.acknowledges(offset) }, func() { second.acknowledges(offset) }} {
		acknowledge()
		holders = append(holders, s.Holders(offset))
	}
	if want := []int64{0, 0, 1, 2}; !slices.Equal(holders, want) {
		t.Fatalf("held by %v, not %v", holders, want)
	}
}

// TestAnInstanceThatComesBackIsCountedOnce: when the network or the node fails, the primary does not hear
// that the old connection has ended. WAIT took the two for two replicas.
func TestAnInstanceThatComesBackIsCountedOnce(t *testing.T) {
	s := newServer(t, true)
	s.Role, s.settings.Managed = &cluster{epoch: 7}, true
	s.Promote()
	dead, twin, other := s.member(id(4), 7), s.member(id(5), 7), s.member(id(5), 7) // two live ones have copies of one volume
	s.pass(time.Second)
	back := s.member(id(4), 7)
	if s.Holders(s.Offset()) != 2 {
		t.Errorf("%d replicas hold the stream, want 2", s.Holders(s.Offset()))
	}
	for range 5 {
		s.pass(time.Second)
		for _, r := range []*replica{twin, other, back} {
			r.acknowledges(s.Offset())
		}
	}
	if !dead.closed || twin.closed || other.closed || back.closed {
		t.Errorf("closed: the dead connection %v, the live ones %v, %v and %v", dead.closed, twin.closed, other.closed, back.closed)
	}
}

func TestTheLeaseCountsFromWhenTheAcknowledgedBytesWereSent(t *testing.T) {
	s, role := newServer(t, true), &cluster{epoch: 7}
	s.Role, s.settings.Managed = role, true
	s.Keep()
	s.SetLease(time.Second)
	r := s.member(id(5), 7)
	s.pass(100 * time.Millisecond)
	sentAt := s.now
	s.write("SET x 1")
	offset := s.Offset()
	s.pass(200 * time.Millisecond)
	s.turn(func() {
		r.feed.Acknowledge([][]byte{[]byte(decimal(offset)), []byte("LEASE"), []byte(decimal(offset))})
	})
	if len(role.acked) != 1 || role.acked[0] > sentAt || sentAt-role.acked[0] > 10*time.Millisecond {
		t.Fatalf("sent at %v, acknowledged as sent at %v", sentAt, role.acked)
	}
}

func TestTheStreamOfAClustersPrimaryNeverStandsStill(t *testing.T) {
	s := newServer(t, true)
	s.Role, s.settings.Managed = &cluster{}, true
	s.Keep()
	s.replica().joins()
	s.SetLease(time.Second)
	for range 8 {
		before := s.Offset()
		s.pass(500 * time.Millisecond)
		if s.Offset() == before {
			t.Fatal("nothing was sent for half a lease")
		}
	}
}

// TestAHeartbeatFollowsALongCommandAtOnce: a write before the command stood in for it, though its lease was nearly over.
func TestAHeartbeatFollowsALongCommandAtOnce(t *testing.T) {
	s := newServer(t, true)
	s.Role, s.settings.Managed = &cluster{}, true
	s.Keep()
	s.replica().joins()
	s.SetLease(time.Second)
	s.pass(time.Second)
	s.write("SET x 1")
	before := s.Offset()
	s.now += 800 * time.Millisecond
	if s.pass(0); s.Offset() == before {
		t.Error("the replicas have nothing new to acknowledge")
	}
}

// TestTheFirstReplicaDoesNotGetASaveThatBeganBeforeTheStream: the writes between were neither in that
// snapshot nor in the stream.
func TestTheFirstReplicaDoesNotGetASaveThatBeganBeforeTheStream(t *testing.T) {
	for _, logOnDisk := range []bool{false, true} {
		s := newServer(t, true)
		if err := s.BeginSnapshotFile(rdb.Common); err != nil {
			t.Fatal(err)
		}
		s.write("SET x 1")
		if logOnDisk {
			s.Keep()
		}
		r := s.replica()
		r.asks("?", -1)
		s.endFile("without x")()
		if got := r.got(); strings.Contains(got, "without x") || s.sink == nil {
			t.Errorf("the replica got %q; another snapshot has begun: %v", got, s.sink != nil)
		}
	}
}

func TestAReplicaMayLoadAFileForLongerThanTheTimeout(t *testing.T) {
	s := newServer(t, true)
	s.settings.ReplDisklessSync = false
	r := s.replica()
	r.asks("?", -1)
	s.endFile("snapshot")()
	for range 2 * s.settings.ReplTimeout {
		r.heardAt = s.now // a newline
		s.pass(time.Second)
	}
	if r.closed {
		t.Fatal("the replica was dropped while it loaded")
	}
	s.pass(2 * time.Duration(s.settings.ReplTimeout) * time.Second)
	if !r.closed {
		t.Fatal("a silent replica is kept")
	}
}
