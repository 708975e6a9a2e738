package link_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

func TestAReplicaContinuesOnlyWithWhatThePrimaryStillHas(t *testing.T) {
	// A primary writes 3 commands under its first name, 1. It is promoted anew, which names
	// the history 2, and writes 2 more.
	setX := int64(len(wired("SET x 1")))
	for _, test := range []struct {
		story   string
		history string
		next    int64
		missed  string // the stream that it is sent
		full    bool
	}{
		{"it has everything", id(2), 5*setX + 1, "", false},
		{"it missed the last command", id(2), 4*setX + 1, wired("SET x 5"), false},
		{"it left before the promotion", id(1), 2*setX + 1, wired("SET x 3") + wired("SET x 4") + wired("SET x 5"), false},
		{"it wrote under the old name after the promotion", id(1), 4*setX + 1, "", true},
		{"it is ahead of the primary", id(2), 6*setX + 1, "", true},
		{"it has the data of another primary", id(9), 2*setX + 1, "", true},
		{"it has nothing", "?", -1, "", true},
	} {
		t.Run(test.story, func(t *testing.T) {
			s := newServer(t, true)
			s.Keep()
			s.write("SET x 1", "SET x 2", "SET x 3")
			s.Promote()
			s.write("SET x 4", "SET x 5")
			r := s.replica()
			if refusal := r.asks(test.history, test.next); refusal != "" {
				t.Fatal(refusal)
			}
			got := r.got()
			if test.full {
				if !strings.HasPrefix(got, "+FULLRESYNC "+id(2)+" "+decimal(5*setX)+"\r\n") || s.Stats.Full != 1 {
					t.Fatalf("the replica got %q, not a full copy", got)
				}
				return
			}
			if want := "+CONTINUE " + id(2) + "\r\n" + test.missed; got != want || s.Stats.Partial != 1 {
				t.Fatalf("the replica got %q, not %q", got, want)
			}
		})
	}
}

func TestAReplicaThatWasAwayForTooLongGetsAFullCopy(t *testing.T) {
	s := newServer(t, true)
	s.Keep()
	r := s.replica().joins()
	left := s.Offset()
	r.Close()
	s.write("SET x " + strings.Repeat("1", int(s.settings.ReplBacklogSize)))
	again := s.replica()
	again.asks(s.History().ID, left+1)
	if got := again.got(); !strings.HasPrefix(got, "+FULLRESYNC ") || s.Stats.Refused != 1 {
		t.Fatalf("the replica got %q, and %d were refused", got, s.Stats.Refused)
	}
}

func TestAFullCopyIsFollowedByTheStreamFromItsMomentOn(t *testing.T) {
	s := newServer(t, true)
	s.write("SET before 1") // no log is kept yet: it is in the snapshot alone
	r := s.replica()
	r.asks("?", -1)
	s.write("SET meanwhile 1")
	s.snapshot("SET before 1")
	s.endSnapshot(nil)
	got := r.got()
	if strings.Contains(got, "meanwhile") {
		t.Fatalf("the stream was sent before the replica has found the snapshot's end: %q", got)
	}
	head, rest, _ := strings.Cut(got, "\r\n$EOF:")
	mark := rest[:40]
	body, ended := strings.CutSuffix(rest[42:], mark)
	if head != "+FULLRESYNC "+s.History().ID+" 0" || !strings.HasPrefix(body, "SET before 1") || !ended {
		t.Fatalf("the replica got %q", got)
	}
	if !s.Copying() {
		t.Fatal("the copy has ended before the replica has loaded it")
	}
	r.acknowledges(0)
	if got := r.got(); got != wired("SET meanwhile 1") || s.Copying() {
		t.Fatalf("after the snapshot the replica got %q", got)
	}
}

func TestReplicasThatComeTogetherShareASnapshot(t *testing.T) {
	s := newServer(t, true)
	s.settings.ReplDisklessSyncDelay = 5
	first, second := s.replica(), s.replica()
	first.asks("?", -1)
	s.pass(4 * time.Second)
	second.asks("?", -1)
	if s.sink != nil {
		t.Fatal("the snapshot began before repl-diskless-sync-delay")
	}
	s.pass(time.Second)
	s.snapshot("SET x 1")
	for _, r := range []*replica{first, second} {
		if !strings.Contains(r.got(), "SET x 1") {
			t.Fatal("a replica did not get the snapshot")
		}
	}
}

func TestReplicasOfOtherFamiliesGetTimesOfFieldsInTheirOwnDialect(t *testing.T) {
	s := newServer(t, true)
	s.timed = true
	valkey, redis := s.replica("version", "9.0.1"), s.replica("capa", "rdb-channel-repl")
	valkey.asks("?", -1)
	redis.asks("?", -1)
	for _, want := range []struct {
		dialect rdb.Dialect
		takes   *replica
		waits   *replica
	}{{rdb.ForValkey, valkey, redis}, {rdb.ForRedis, redis, valkey}} {
		if s.dialect != want.dialect {
			t.Fatalf("the snapshot has dialect %v, not %v", s.dialect, want.dialect)
		}
		want.waits.got()
		s.snapshot("HSET")
		if !strings.Contains(want.takes.got(), "HSET") || strings.Contains(want.waits.got(), "HSET") {
			t.Fatalf("the wrong replica got the snapshot in dialect %v", want.dialect)
		}
		s.endSnapshot(nil)
	}
}

func TestAFailedSnapshotEndsTheLinksThatWaitForItAndNoOthers(t *testing.T) {
	s := newServer(t, true)
	s.Keep()
	online, waiting := s.replica().joins(), s.replica()
	waiting.asks("?", -1)
	s.endSnapshot(errors.New("out of memory"))
	if !waiting.closed || online.closed {
		t.Fatalf("closed: %v, the other one %v", waiting.closed, online.closed)
	}
	if s.replica().asks("?", -1); s.sink == nil {
		t.Fatal("the next replica got no snapshot")
	}
}

func TestAServerOutsideAClusterTakesNoHello(t *testing.T) {
	s := newServer(t, true)
	words := [][]byte{[]byte("lockstep-hello"), []byte("7"), []byte(id(1))}
	if reply, refusal := s.NewFeed(&replica{s: s}).Introduce(words); reply != "" || refusal == "" {
		t.Fatalf("it was answered with %q %q", reply, refusal)
	}
}

// cluster is the Role of an instance whose operator has said that epoch has begun.
type cluster struct {
	epoch uint64
	acked []time.Duration // when what replicas have acknowledged was sent
}

func (c *cluster) Introduced(epoch uint64, _ string) (link.HelloAnswer, uint64) {
	switch {
	case epoch < c.epoch:
		return link.HelloStale, c.epoch
	case epoch > c.epoch:
		return link.HelloNewer, epoch
	}
	return link.HelloSame, epoch
}

func (c *cluster) Acknowledged(_ string, _ uint64, sentAt time.Duration) {
	c.acked = append(c.acked, sentAt)
}

func (c *cluster) MayAcknowledge(epoch uint64, _ bool) bool { return epoch >= c.epoch }

// TestAnElectionAfterTheHelloEndsTheHandshake: the replica took the hello's offset for all that it had to catch up with.
func TestAnElectionAfterTheHelloEndsTheHandshake(t *testing.T) {
	s, c := newServer(t, true), &cluster{epoch: 7}
	s.Role = c
	f := s.NewFeed(&replica{s: s})
	f.Introduce([][]byte{[]byte("lockstep-hello"), []byte("7"), []byte(id(1))})
	c.epoch = 8
	if refusal := f.PSync(replication.Ask{ID: "?", Next: -1}); refusal != "STALEEPOCH 8" {
		t.Errorf("PSYNC was answered with %q", refusal)
	}
}

func TestOnlyInstancesOfTheSameEpochWorkTogether(t *testing.T) {
	for epoch, want := range map[string]string{"6": "STALEEPOCH 7", "7": "", "8": "FENCED epoch 8 is newer"} {
		s := newServer(t, true)
		s.Role = &cluster{epoch: 7}
		words := [][]byte{[]byte("lockstep-hello"), []byte(epoch), []byte(id(1))}
		if reply, refusal := s.NewFeed(&replica{s: s}).Introduce(words); refusal != want || (refusal == "") != strings.HasPrefix(reply, "OK ") {
			t.Errorf("epoch %s was answered with %q %q, not %q", epoch, reply, refusal, want)
		}
	}
}
