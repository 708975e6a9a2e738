package replication_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestAProducerMayRepeatItselfAfterARestartAndAPromotion: it does not know whether its entry
// arrived before the server was gone, and must not add it twice.
func TestAProducerMayRepeatItselfAfterARestartAndAPromotion(t *testing.T) {
	dir := t.TempDir()
	i := servertest.Start(t, "--dir", dir, "--stream-idmp-maxsize", "9000", "--stream-idmp-duration", "5000")
	c := i.Client(t)
	const before = 2500 // more than a note of a snapshot holds
	ids := make([]string, before, before+2)
	for n := range ids {
		ids[n] = c.Text("XADD", "s", "IDMP", "p"+strconv.Itoa(n%2), strconv.Itoa(n), "*", "f", "v")
	}
	replica := servertest.Start(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(i.Port)).Client(t)
	has := func(c *servertest.Client, entries int) func() error {
		return func() error {
			if got := c.Do("XLEN", "s"); got != int64(entries) {
				return fmt.Errorf("there are %v entries", got)
			}
			return nil
		}
	}
	servertest.Until(t, "the replica has the snapshot", has(replica, before))
	ids = append(ids, c.Text("XADD", "s", "IDMP", "p0", strconv.Itoa(before), "*", "f", "v"))
	c.Must("OK", "MULTI")
	c.Do("XADD", "s", "IDMP", "p1", strconv.Itoa(before+1), "*", "f", "v")
	ids = append(ids, c.Do("EXEC").([]any)[0].(string))
	servertest.Until(t, "the replica has what came later", has(replica, len(ids)))
	replica.Must("OK", "REPLICAOF", "NO", "ONE")
	c.Must("OK", "SAVE")
	i.Stop(t)
	for name, c := range map[string]*servertest.Client{"promoted": replica, "restarted": servertest.Start(t, "--dir", dir).Client(t)} {
		for n, id := range ids {
			if got := c.Text("XADD", "s", "IDMP", "p"+strconv.Itoa(n%2), strconv.Itoa(n), "*", "f", "v"); got != id {
				t.Fatalf("the %s server adds entry %d of %d again: %s; it was %s", name, n, len(ids), got, id)
			}
		}
		c.Must(strconv.Itoa(len(ids)), "XLEN", "s")
	}
}

func TestWhatProducersAddedIsForgottenInTime(t *testing.T) {
	c := servertest.Start(t).Client(t)
	c.Do("XADD", "s", "1-1", "f", "v")
	c.Must("OK", "XCFGSET", "s", "IDMP-DURATION", "1")
	first := c.Text("XADD", "s", "IDMP", "p", "one", "*", "f", "v")
	servertest.Until(t, "the stream forgets its producer", func() error {
		if info := fmt.Sprint(c.Do("XINFO", "STREAM", "s")); !strings.Contains(info, "pids-tracked 0") || !strings.Contains(info, "iids-tracked 0") {
			return fmt.Errorf("it has %s", info)
		}
		return nil
	})
	if again := c.Text("XADD", "s", "IDMP", "p", "one", "*", "f", "v"); again == first {
		t.Errorf("the entry is still %s", first)
	}
}

// TestEntriesOfIdempotentProducersAreFollowed: each one cost a replica of Redis 8.6 its
// link and a full copy.
func TestEntriesOfIdempotentProducersAreFollowed(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	l := p.Follows(i)
	now := strconv.FormatInt(time.Now().UnixMilli(), 10) + "-0"
	l.Ack(l.Stream("SELECT 0",
		"XADD s IDMP producer one 1-0 f v",
		"XADD s IDMP producer one * f v", // again
		"XADD s KEEPREF MAXLEN = 9 IDMPAUTO producer 2-0 f w",
		"XADD s IDMPAUTO producer NOMKSTREAM MAXLEN = 1 * f w", // again
		"XADD none IDMPAUTO producer * f w",
		"XCFGSET s IDMP-DURATION 50",
		"XIDMPRECORD s producer two 2-0",
		"MULTI", "XADD s IDMP producer three MINID 1 3-0 idmp *", "XADD s IDMP producer three * idmp *", "EXEC",
		"XADD s IDMP producer four "+now+" idmp x"))
	c := i.Client(t)
	c.Must("[[1-0 [f v]] [2-0 [f w]] [3-0 [idmp *]] ["+now+" [idmp x]]]", "XRANGE", "s", "-", "+")
	if info := c.Info("replication"); info["master_link_status"] != "up" {
		t.Errorf("the link is %s\n%s", info["master_link_status"], i.Log())
	}
	c.Must("OK", "REPLICAOF", "NO", "ONE")
	c.Must(now, "XADD", "s", "IDMP", "producer", "four", "*", "idmp", "x")
}

// TestACopiedStreamKnowsItsProducers: a tool that moves keys with DUMP and RESTORE must not
// make a producer's entries come twice.
func TestACopiedStreamKnowsItsProducers(t *testing.T) {
	ours := servertest.Start(t)
	servers := map[string]*servertest.Client{"Lockstep": ours.Client(t), "Redis 8.6": rig.StartPeer(t, "redis86").Client(t)}
	replica := servertest.Start(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(ours.Port)).Client(t)
	for source, from := range servers {
		id := from.Text("XADD", "from "+source, "IDMP", "producer", "one", "*", "f", "v")
		from.Do("XGROUP", "CREATE", "from "+source, "group", "0")
		from.Do("XREADGROUP", "GROUP", "group", "consumer", "STREAMS", "from "+source, ">")
		payload := from.Text("DUMP", "from "+source)
		for target, to := range servers {
			to.Must("OK", "RESTORE", "copy from "+source, "0", payload)
			if got := to.Text("XADD", "copy from "+source, "IDMP", "producer", "one", "*", "f", "v"); got != id {
				t.Errorf("%s adds an entry again that %s has dumped: %s; it was %s", target, source, got, id)
			}
		}
	}
	servertest.Until(t, "the replica has what was restored on its primary", func() error {
		for source := range servers {
			if info := fmt.Sprint(replica.Do("XINFO", "STREAM", "copy from "+source)); !strings.Contains(info, "iids-tracked 1") {
				return fmt.Errorf("it has %s", info)
			}
		}
		return nil
	})
}
