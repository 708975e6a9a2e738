package link_test

import (
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

func TestTheTargetOfAFailoverLearnsThatItTakesOver(t *testing.T) {
	_, s, _ := chain(t)
	ask := replication.Ask{ID: id(9), Next: 101, Failover: true}
	if !s.TakesOver(ask) {
		t.Fatal("it did not take the role")
	}
	s.turn(s.Promote)
	old := s.replica()
	ask.Failover = false
	if refusal := old.feed.PSync(ask); refusal != "" || old.got() != "+CONTINUE "+s.History().ID+"\r\n" {
		t.Fatalf("the old primary was refused: %q", refusal)
	}
	if ask.Failover = true; s.TakesOver(ask) {
		t.Fatal("it took over from itself")
	}
}

func TestAPrimaryThatHandsOverLearnsTheAnswer(t *testing.T) {
	for answer, want := range map[string]string{
		"+CONTINUE " + id(9) + "\r\n":                          "",
		"-ERR PSYNC FAILOVER replid must match my replid.\r\n": "replid must match",
	} {
		s := newServer(t, true)
		s.Keep()
		s.write("SET x 1")
		told, calls := error(nil), 0
		s.Follow(link.Target{Host: "10.0.0.1", Port: 6379, TakeOver: func(err error) { told, calls = err, calls+1 }})
		p := s.reached()
		if ask := p.greets(); !strings.HasSuffix(ask, " FAILOVER") {
			t.Fatalf("the old primary asks %q", ask)
		}
		p.sends(answer)
		switch {
		case calls != 1:
			t.Errorf("after %q it was told %d times", answer, calls)
		case want == "" && (told != nil || s.Stale()):
			t.Errorf("after %q it was told %v; its link is down: %v", answer, told, s.Stale())
		case want != "" && (told == nil || !strings.Contains(told.Error(), want)):
			t.Errorf("after %q it was told %v", answer, told)
		}
	}
}

// TestTheStatusFollowsALink goes through all states of a link, at both of its ends.
func TestTheStatusFollowsALink(t *testing.T) {
	s := newServer(t, false)
	upstream := func(want instance.LinkState) instance.Upstream {
		t.Helper()
		st := &instance.Status{}
		s.Describe(st, s.now)
		if st.Upstream == nil || st.Upstream.State != want {
			t.Fatalf("the link is %+v, not %s", st.Upstream, want)
		}
		return *st.Upstream
	}
	s.Follow(link.Target{Host: "10.0.0.1", Port: 6379})
	upstream(instance.LinkConnecting)
	p := s.reached()
	upstream(instance.LinkHandshake)
	p.greets()
	p.sends("+FULLRESYNC " + id(9) + " 100\r\n$7\r\nSET")
	if up := upstream(instance.LinkSyncing); up.Transfer.DoneBytes != 3 || *up.Transfer.TotalBytes != 7 {
		t.Errorf("the transfer is at %+v", up.Transfer)
	}
	p.sends(" a 1")
	if up := upstream(instance.LinkConnected); up.FullSyncs != 1 || up.LastSync != instance.SyncFull {
		t.Errorf("after a full copy: %+v", up)
	}
	s.pass(3 * time.Second)
	p.hangsUp()
	s.pass(2 * time.Second)
	if up := upstream(instance.LinkConnecting); *up.DownMillis != 2000 || up.LastError == "" {
		t.Errorf("two seconds after the end: %+v", up)
	}
}

func TestTheStatusSaysHowFarEachReplicaIs(t *testing.T) {
	s := newServer(t, true)
	s.Keep()
	online, waiting := s.replica().joins(), s.replica()
	s.write("SET x 1")
	online.acknowledges(20)
	waiting.asks("?", -1)
	s.pass(time.Second)
	st := &instance.Status{}
	s.Describe(st, s.now)
	if len(st.Replicas) != 2 || st.Replicas[1].State != instance.FeedSendingSnapshot || st.Replicas[1].AckedOffset != nil {
		t.Fatalf("the status has %+v", st.Replicas)
	}
	if r := st.Replicas[0]; r.State != instance.FeedOnline || *r.AckedOffset != 20 || r.SentOffset != s.Offset() || *r.LastAckAgeMillis != 1000 {
		t.Errorf("the replica that is online is %+v", r)
	}
}
