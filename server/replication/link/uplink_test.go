package link_test

import (
	"errors"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

func TestAReplicaThatLosesItsLinkAsksForTheNextByte(t *testing.T) {
	for _, test := range []struct {
		story   string
		stream  string
		applied string // of it
	}{
		{"between two commands", wired("SET x 1"), wired("SET x 1")},
		{"in the middle of a command", wired("SET x 1") + wired("SET x 2")[:9], wired("SET x 1")},
		{"in the middle of a transaction", wired("SET x 1") + wired("MULTI") + wired("SET x 2"), wired("SET x 1")},
	} {
		t.Run(test.story, func(t *testing.T) {
			s := newServer(t, false)
			p := s.follow()
			p.copies(id(9), 100, "SET a 1")
			p.sends(test.stream)
			p.hangsUp()
			if !s.Stale() || s.data[0] != "SET a 1" {
				t.Fatalf("stale: %v, data: %q", s.Stale(), s.data)
			}
			s.pass(time.Second)
			want := "PSYNC " + id(9) + " " + decimal(100+int64(len(test.applied))+1)
			if ask := s.reached().greets(); ask != want {
				t.Fatalf("the replica asks %q, not %q", ask, want)
			}
		})
	}
}

// The buffer doubled its way up to each value of some megabytes, and left three times its size as garbage.
func TestALargeValueGetsItsRoomAtOnce(t *testing.T) {
	const size = 9 << 20
	s := newServer(t, false)
	p := s.follow()
	p.copies(id(9), 100, "SET a 1")
	stream := wired("SET x " + strings.Repeat("v", size))
	last := len(stream) - 1
	p.sent = []byte(stream[:last])
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	p.sends("")
	runtime.ReadMemStats(&after)
	if took := after.TotalAlloc - before.TotalAlloc; took > size*5/4 {
		t.Errorf("a value of %d bytes has allocated %d", size, took)
	}
	if p.sends(stream[last:]); s.Offset() != 100+int64(len(stream)) {
		t.Errorf("the replica is at offset %d", s.Offset())
	}
}

// A new buffer for each value of more than 4 MiB cost a replica 70 % more CPU.
func TestLargeValuesShareABufferUntilTheNextTick(t *testing.T) {
	const size = 8 << 20
	s := newServer(t, false)
	p := s.follow()
	p.copies(id(9), 100, "SET a 1")
	for range 3 {
		p.sends(wired("SET x " + strings.Repeat("v", size)))
	}
	between := s.garbage
	s.pass(time.Second)
	if between != 0 || s.garbage < size {
		t.Errorf("%d bytes were dropped between the values, and %d after a second; want none, and the buffer", between, s.garbage)
	}
}

func TestACopyThatIsCutOrDamagedLeavesTheOldData(t *testing.T) {
	for story, fail := range map[string]func(*server, *primary){
		"cut": func(_ *server, p *primary) {
			p.sends("+FULLRESYNC " + id(8) + " 500\r\n$20\r\nSET b 1")
			p.hangsUp()
		},
		"damaged": func(s *server, p *primary) {
			s.damaged = errors.New("its checksum is wrong")
			p.sends("+FULLRESYNC " + id(8) + " 500\r\n$7\r\nSET b 1")
		},
		"announced and not sent": func(_ *server, p *primary) {
			p.sends("+FULLRESYNC " + id(8) + " 500\r\n")
			p.hangsUp()
		},
	} {
		t.Run(story, func(t *testing.T) {
			s := newServer(t, false)
			first := s.follow()
			first.copies(id(9), 100, "SET a 1")
			first.hangsUp()
			s.pass(time.Second)
			again := s.reached()
			again.greets()
			fail(s, again)
			if !slices.Equal(s.data, []string{"SET a 1"}) || !s.Whole() || !s.Stale() {
				t.Fatalf("the data is %q, whole: %v, stale: %v", s.data, s.Whole(), s.Stale())
			}
			s.pass(10 * time.Second)
			if ask := s.reached().greets(); ask != "PSYNC "+id(9)+" 101" {
				t.Fatalf("then the replica asks %q", ask)
			}
		})
	}
}

func TestASnapshotWaitsForASlowDisk(t *testing.T) {
	s := newServer(t, false)
	p := s.follow()
	p.greets()
	s.slowDisk = func() {}
	p.sends("+FULLRESYNC " + id(9) + " 100\r\n$7\r\nSET")
	p.sends(" a 1")
	if string(p.sent) != " a 1" {
		t.Fatalf("the server went on to read while the disk was behind; %q is unread", p.sent)
	}
	resume := s.slowDisk
	s.slowDisk = nil
	resume()
	p.sends("")
	if !slices.Equal(s.data, []string{"SET a 1"}) || s.Stale() {
		t.Fatalf("data %q, stale: %v", s.data, s.Stale())
	}
}

func TestAnOldPrimarySetsAsideWhatOnlyItHas(t *testing.T) {
	s := newServer(t, true)
	s.settings.Managed = true
	s.Role = &cluster{epoch: 7}
	s.Promote()
	s.write("SET x 1")
	shared := s.Offset()
	s.write("SET x 2")
	old, end := s.History().ID, s.Offset()

	// The other instance was promoted after the first of the two writes.
	s.Follow(link.Target{Host: "10.0.0.1", Port: 6379, Hello: &replication.Hello{Epoch: 7, InstanceID: id(5)}})
	p := s.reached()
	p.stream = strings.Join([]string{id(9), old, decimal(shared + 1), decimal(shared)}, " ")
	p.copies(id(9), shared, "SET x 1")
	want := &link.Tail{History: old, From: shared + 1, Through: end, Bytes: []byte(wired("SET x 2"))}
	if !reflect.DeepEqual(s.tail, want) {
		t.Fatalf("it set aside %+v, not %+v", s.tail, want)
	}
}

// TestAPrimaryOfTwoTermsSetsAsideWhatOnlyItHasOfBoth: it was promoted again after a restart, and its successor
// knew only the older name of the stream. What it had written alone under that name was overwritten without a trace.
func TestAPrimaryOfTwoTermsSetsAsideWhatOnlyItHasOfBoth(t *testing.T) {
	for story, keepsBytes := range map[string]bool{"it has the bytes": true, "it has only their effects": false} {
		t.Run(story, func(t *testing.T) {
			s := newServer(t, false)
			s.Role, s.settings.Managed = &cluster{epoch: 7}, true
			both, alone := wired("SET x 1"), wired("SET x 2")
			shared, end := int64(len(both)), int64(len(both+alone))
			want := &link.Tail{From: shared + 1, Through: end}
			if keepsBytes {
				s.Replay([]byte(both+alone), 0)
				want.Bytes = []byte(alone)
			}
			s.ResumeFrom(replication.NewHistory(id(8)), end, 0, 1)
			s.Promote()
			want.History = s.History().ID

			s.Follow(link.Target{Host: "10.0.0.1", Port: 6379, Hello: &replication.Hello{Epoch: 7, InstanceID: id(5)}})
			p := s.reached()
			p.stream = replication.SpellLineage(replication.NewHistory(id(8)).Promoted(id(9), shared), shared)
			p.copies(id(9), shared, "SET x 1")
			if !reflect.DeepEqual(s.tail, want) {
				t.Fatalf("it set aside %+v, not %+v", s.tail, want)
			}
		})
	}
}

// TestAPrimaryOfSeveralTermsSetsAsideAllThatItsSuccessorLacks: only what it had written since its last promotion
// was saved, if the successor had just learned the newest name of the stream, or knew neither of the last two.
func TestAPrimaryOfSeveralTermsSetsAsideAllThatItsSuccessorLacks(t *testing.T) {
	for story, knows := range map[string]int{"the first name": 0, "the second name": 1, "the last name": 2} {
		t.Run("the successor knows "+story, func(t *testing.T) {
			s := newServer(t, false)
			s.Role, s.settings.Managed = &cluster{epoch: 7}, true
			var names []string
			for _, command := range []string{"SET x 1", "SET x 2", "SET x 3"} {
				s.Promote()
				s.write(command, "SET y 0")
				names = append(names, s.History().ID)
			}
			shared := int64(len(wired("SET x 1")))
			want := &link.Tail{History: names[2], From: shared + 1, Through: s.Offset()}
			want.Bytes, _ = s.Log().Copy(want.From, want.Through)

			s.Follow(link.Target{Host: "10.0.0.1", Port: 6379, Hello: &replication.Hello{Epoch: 7, InstanceID: id(5)}})
			p := s.reached()
			p.stream = replication.SpellLineage(replication.NewHistory(names[knows]).Promoted(id(9), shared), shared)
			p.copies(id(9), shared, "SET x 1")
			if !reflect.DeepEqual(s.tail, want) {
				t.Fatalf("it set aside %+v, not %+v", s.tail, want)
			}
		})
	}
}

func TestAReplicaThatCannotApplyACommandNeedsAFullCopy(t *testing.T) {
	s := newServer(t, false)
	p := s.follow()
	p.copies(id(9), 100, "SET a 1")
	p.sends(wired("NEWEST x") + wired("SET b 1"))
	if d := s.Divergence(); d == nil || d.Command != "NEWEST" || slices.Contains(s.data, "SET b 1") {
		t.Fatalf("divergence: %v, data: %q", d, s.data)
	}
	s.pass(time.Minute)
	again := s.reached()
	if ask := again.greets(); ask != "PSYNC ? -1" {
		t.Fatalf("the replica asks %q", ask)
	}
	again.sends("+FULLRESYNC " + id(9) + " 200\r\n$7\r\nSET c 1")
	if s.Divergence() != nil || !s.Whole() || !slices.Equal(s.data, []string{"SET c 1"}) {
		t.Fatalf("after the copy: divergence %v, data %q", s.Divergence(), s.data)
	}
}

func TestAPrimaryThatIsDownIsCalledOnceASecond(t *testing.T) {
	s := newServer(t, false)
	s.Follow(link.Target{Host: "10.0.0.1", Port: 6379})
	for range 3 {
		if len(s.attempts) != 1 || s.attempts[0].address != "10.0.0.1:6379" {
			t.Fatalf("attempts: %d", len(s.attempts))
		}
		refused := s.attempts[0]
		s.attempts = nil
		refused.then(nil, errors.New("connection refused"))
		s.pass(999 * time.Millisecond)
		if len(s.attempts) != 0 {
			t.Fatal("it was called again too soon")
		}
		s.pass(time.Millisecond)
	}
}

func TestAServerThatLeavesItsPrimaryCallsItNoMore(t *testing.T) {
	s := newServer(t, false)
	s.Follow(link.Target{Host: "10.0.0.1", Port: 6379})
	s.Promote()
	if !s.attempts[0].cancelled || s.Follows() || !s.Leads() {
		t.Fatalf("cancelled: %v, follows: %v, leads: %v", s.attempts[0].cancelled, s.Follows(), s.Leads())
	}
	s.attempts = nil
	s.pass(time.Minute)
	if len(s.attempts) != 0 {
		t.Fatal("it called the old primary again")
	}
}

func TestASilentPrimaryIsLeftAfterReplTimeout(t *testing.T) {
	s := newServer(t, false)
	s.follow().copies(id(9), 100, "SET a 1")
	s.pass(time.Duration(s.settings.ReplTimeout) * time.Second)
	if s.Stale() {
		t.Fatal("it was left before repl-timeout")
	}
	s.pass(2 * time.Second)
	if !s.Stale() || !strings.Contains(s.Uplink().LastError(), "repl-timeout") {
		t.Fatalf("stale: %v, because %q", s.Stale(), s.Uplink().LastError())
	}
}

func TestAReplicaComesBackSoonAfterAShortOutage(t *testing.T) {
	for _, test := range []struct {
		story         string
		failure       error
		outage, pause time.Duration
	}{
		{"refused for two seconds", syscall.ECONNREFUSED, 2 * time.Second, 5 * time.Millisecond},
		{"no route for a minute", syscall.EHOSTUNREACH, time.Minute, 150 * time.Millisecond},
		{"refused for an hour", syscall.ECONNREFUSED, time.Hour, time.Second},
		{"a handshake costs the primary work", errors.New("bad certificate"), 2 * time.Second, time.Second},
	} {
		t.Run(test.story, func(t *testing.T) {
			s := newServer(t, false)
			p := s.follow()
			p.copies(id(9), 100, "SET a 1")
			p.hangsUp()
			s.pass(test.outage)
			s.attempts[0].then(nil, test.failure)
			s.pass(test.pause - time.Millisecond)
			early := len(s.attempts) - 1
			s.pass(time.Millisecond)
			if early != 0 || len(s.attempts) != 2 {
				t.Fatalf("%d new attempts before %v had passed, and %d then", early, test.pause, len(s.attempts)-1)
			}
		})
	}
}

func TestAPrimaryThatPausesForAFailoverHearsOfItsLastWriteSoon(t *testing.T) {
	s := newServer(t, false)
	p := s.follow()
	p.copies(id(9), 100, "SET a 1")
	s.pass(time.Second)
	p.got()
	p.sends(wired("SET x 1"))
	p.sends(wired("SET x 2"))
	s.pass(50 * time.Millisecond)
	if got, want := p.got(), wired("REPLCONF ACK "+decimal(s.Offset())); got != want {
		t.Errorf("the replica has said %q, want %q", got, want)
	}
}

func TestALongLoadIsNoSilenceOfThePrimary(t *testing.T) {
	s := newServer(t, false)
	p := s.follow()
	p.greets()
	var loaded time.Duration
	s.inLoad = func() error {
		s.pass(2 * time.Duration(s.settings.ReplTimeout) * time.Second)
		loaded = s.now
		return nil
	}
	p.sends("+FULLRESYNC " + id(9) + " 100\r\n$7\r\nSET a 1")
	s.pass(loaded + time.Second - s.now)
	if p.closed {
		t.Fatalf("the link has ended: %s", s.Uplink().LastError())
	}
}

// A replica with busy readers took their turn for silence, and dropped writes that were waiting in its socket.
func TestALongTurnIsNoSilenceBeforeAnElection(t *testing.T) {
	s := newServer(t, false)
	p := s.follow()
	p.copies(id(9), 100, "SET a 1")
	drained := false
	s.Drain(func() { drained = true })
	turn := func(arrives string) {
		began, timers := s.now, slices.Clone(s.timers)
		s.now += 60 * time.Millisecond // of clients
		p.sent = []byte(arrives)
		p.readable()
		for _, due := range timers {
			if f := due.f; f != nil && due.at <= began {
				due.Stop()
				f()
			}
		}
	}
	for range 2 {
		if turn(wired("SET x 1")); drained {
			t.Fatal("the replica expects nothing more, although its last read has brought something")
		}
	}
	if turn(""); drained {
		t.Fatal("the replica expects nothing more, although this turn has begun right after its last read")
	}
	if turn(""); !drained {
		t.Error("the replica still waits for a primary that is silent")
	}
}

// A turn may miss the primary's socket among too many others, and takes only so much from it. Clients had been told
// of the writes that stayed there.
func TestWhatWaitsInTheSocketIsAppliedBeforeAnElection(t *testing.T) {
	for name, turn := range map[string]time.Duration{"short turns": time.Millisecond, "turns of a second": time.Second} {
		t.Run(name, func(t *testing.T) {
			s := newServer(t, false)
			p := s.follow()
			p.copies(id(9), 100, "SET a 1")
			writes := strings.Repeat(wired("SET x 1"), 20_000) // for several reads
			want, final := s.Offset()+int64(len(writes)), int64(-1)
			s.Drain(func() { final = s.Offset() })
			p.sent = []byte(writes)
			for range 300 {
				s.now += turn // of clients
				s.pass(0)
			}
			if final != want {
				t.Errorf("the replica takes part with offset %d, want %d", final, want)
			}
		})
	}
}

func TestAPartOfACommandIsReceivedAndNotApplied(t *testing.T) {
	s := newServer(t, false)
	p := s.follow()
	p.copies(id(9), 100, "SET a 1")
	p.sends(wired("SET x 1")[:9])
	if received := s.Uplink().Received(); received != 109 || s.Offset() != 100 {
		t.Errorf("it has received %d bytes, and applied %d", received, s.Offset())
	}
}

func TestAReplicaThatLoadsShowsThatItIsAlive(t *testing.T) {
	s := newServer(t, false)
	p := s.follow()
	p.greets()
	var said string
	s.inLoad = func() error {
		p.got()
		s.pass(2 * time.Second)
		said = p.got()
		return nil
	}
	p.sends("+FULLRESYNC " + id(9) + " 100\r\n$7\r\nSET a 1")
	s.pass(time.Second)
	if !strings.HasPrefix(said, "\n") {
		t.Errorf("during the load it has said %q", said)
	}
}
