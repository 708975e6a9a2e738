package managed

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

const (
	usualLease = 1200
	// readPace is the pause between two reads of a test that waits for seconds.
	readPace = 100 * time.Millisecond
)

// isTooOld also requires that the error names the setting which turns it off.
func isTooOld(reply any) bool {
	return refused(reply, "MASTERDOWN") && strings.Contains(fmt.Sprint(reply), "replica-serve-stale-data")
}

// readUntilRefused reads a key on one connection, shows each answer to check, and returns when the first refusal has come.
func readUntilRefused(t *testing.T, reader *servertest.Client, key string, check func(asked time.Time, reply any)) time.Time {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(readPace) {
		asked := time.Now()
		reply := reader.Do("GET", key)
		if isTooOld(reply) {
			return time.Now()
		}
		check(asked, reply)
	}
	t.Fatal("reads are still answered after a minute")
	return time.Time{}
}

func (m *member) reads(want instance.ReadVerdict) {
	m.t.Helper()
	m.until("reads are "+string(want), func(st *instance.Status) bool { return st.Reads == want })
}

// The links carry 600 kbit/s, and a client writes several times that. The replicas' answers were 80 s old.
func TestAReplicaBehindASlowLinkRefusesReads(t *testing.T) {
	t.Parallel()
	c := newCluster(t, usualLease)
	primary, replica, lenient := c.start("demo-1"), c.start("demo-2"), c.start("demo-3", "--replica-serve-stale-data", "yes")
	primary.promote(1, 1)
	link := proxy.Start(t, primary.Addr)
	link.SetDistance(proxy.Distance{BytesPerSecond: 75_000})
	writer := redis.NewClient(&redis.Options{Addr: primary.Addr})
	defer writer.Close()
	random, filler := rand.NewChaCha8([32]byte{}), make([]byte, 30_000)
	write := func() {
		_, _ = random.Read(filler) // never fails
		if err := writer.MSet(t.Context(), "filler", filler, "time", time.Now().UnixMilli()).Err(); err != nil {
			t.Error(err)
		}
	}
	write()
	for _, m := range []*member{replica, lenient} {
		m.followOver(link)
		m.caughtUp(primary)
	}
	stop := sync.OnceFunc(steady(50*time.Millisecond, write))
	defer stop()

	ageOf := func(asked time.Time, reply any) time.Duration {
		millis, err := strconv.ParseInt(fmt.Sprint(reply), 10, 64)
		if err != nil {
			t.Fatalf("the answer is %v", reply)
		}
		return asked.Sub(time.UnixMilli(millis))
	}
	reader, oldest := replica.Client(t), time.Duration(0)
	readUntilRefused(t, reader, "time", func(asked time.Time, reply any) {
		// The value itself may have been the newest for a while, on a busy machine.
		if oldest = max(oldest, ageOf(asked, reply)); oldest > instance.StaleAfter+time.Second {
			t.Fatalf("an answer is %v old", oldest)
		}
	})
	t.Logf("the oldest answer was %v old", oldest)
	if oldest < instance.StaleAfter/2 {
		t.Error("reads were refused too early")
	}
	if _, err := reader.Read(); err == nil {
		t.Error("the connection stays, so a pool would never reach another instance")
	}
	replica.reads(instance.ReadsStale)
	replica.Client(t).Must("PONG", "PING")
	servertest.Until(t, "the replica that may serve stale data does", func() error {
		if age := ageOf(time.Now(), lenient.Client(t).Do("GET", "time")); age < instance.StaleAfter {
			return fmt.Errorf("its answer is %v old", age)
		}
		return nil
	})

	stop()
	link.SetDistance(proxy.Distance{})
	link.Reset()
	link.Heal()
	replica.reads(instance.ReadsFresh)
	replica.Client(t).Must("1", "EXISTS", "time")
}

// Two of five instances are cut off from the others, which may have a new primary by now. Heartbeats still flow between the two.
func TestAMinorityRefusesReadsUnlessTheOperatorVouches(t *testing.T) {
	t.Parallel()
	c := newCluster(t, usualLease)
	primary, replica := c.start("demo-1"), c.start("demo-2")
	primary.promote(1, 1)
	primary.Client(t).Must("OK", "SET", "key", "value")
	replica.follow(1, primary)
	replica.caughtUp(primary)
	old := replica.status()
	primary.terms(1, 5, usualLease)
	primary.verdict(instance.WritesLeaseExpired)
	expired := time.Now()
	for _, m := range []*member{replica, primary} {
		readUntilRefused(t, m.Client(t), "key", func(asked time.Time, _ any) {
			if age := asked.Sub(expired); age > instance.StaleAfter {
				t.Fatalf("a read is answered %v after the end of the lease", age)
			}
		})
	}

	vouch := func(st *instance.Status) instance.ReadVerdict {
		return replica.must(replica.api.Vouch(replica.ctx(), instance.VouchRequest{BootID: st.BootID, StatusSeq: st.Seq})).Reads
	}
	if late, foreign := vouch(old), vouch(primary.status()); late != instance.ReadsStale || foreign != instance.ReadsStale {
		t.Errorf("after a word that comes late reads are %s, and after one about another process %s", late, foreign)
	}
	vouch(replica.status())
	replica.Client(t).Must("value", "GET", "key")
	primary.terms(1, 2, usualLease)
	primary.reads(instance.ReadsFresh)
	primary.Client(t).Must("value", "GET", "key")
}

// The stream of Redis has no timestamps, and a heartbeat only every 10 s.
func TestAStandbyAnswersReadsUpToItsOwnLimit(t *testing.T) {
	t.Parallel()
	const limit = 16 * time.Second
	source := startOldServer(t, "redis-server")
	source.Client(t).Must("OK", "SET", "key", "value")
	c := newCluster(t, usualLease)
	primary, replica := c.start("west-1", "--lockstep-standby-stale-after", fmt.Sprint(limit.Seconds())), c.start("west-2")
	from := originOf(source)
	from.Standby = &instance.StandbyTerms{}
	primary.promoteBehind(1, 2, from)
	primary.reads(instance.ReadsFresh)
	replica.follow(1, primary)
	replica.reads(instance.ReadsFresh)
	source.Kill()
	lost := time.Now()
	for _, m := range []*member{replica, primary} {
		refusedAt := readUntilRefused(t, m.Client(t), "key", func(asked time.Time, _ any) {
			if age := asked.Sub(lost); age > limit {
				t.Fatalf("a read is answered %v after the loss of the source", age)
			}
		})
		if after := refusedAt.Sub(lost); after < instance.StaleAfter+2*time.Second {
			t.Errorf("reads are refused after %v", after)
		}
	}
}
