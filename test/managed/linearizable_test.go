package managed

import (
	"cmp"
	"flag"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/chaos"
	"github.com/lockstep-db/lockstep/test/internal/listappend"
)

var (
	faultRounds = flag.Int("fault-rounds", 4, "how many primaries TestQuorumWritesSurvive takes away")
	histories   = flag.String("histories", "", "the directory that keeps the histories of appends; by default the test's artifacts")
)

// trio is a cluster of three processes, and the part of an operator that
// replaces a lost primary.
type trio struct {
	t         *testing.T
	cluster   *cluster
	sync      int // how many replicas must have a write: 0 is Async, 1 is Quorum
	dirs      [3]string
	members   [3]*member
	ids       [3]string // of the instances
	network   network
	endpoints [3]instance.Endpoint // for replicas
	epoch     uint64
	primary   int
	serving   atomic.Value // []string, the addresses for clients
	asked     atomic.Int64
}

func newTrio(t *testing.T, n network, sync int, lease int64) *trio {
	c := &trio{t: t, network: n, sync: sync, cluster: newCluster(t, lease)}
	for i := range c.members {
		c.dirs[i] = t.TempDir()
		c.start(i)
	}
	c.lead(0)
	c.joins(1)
	c.joins(2)
	return c
}

func (c *trio) start(i int) {
	h := c.network.host(i)
	m := c.cluster.member(c.cluster.processOn(h, fmt.Sprintf("demo-%d", i+1), "--dir", c.dirs[i], "--appendonly", "yes",
		"--bind", h.IP, "--lockstep-api-bind", h.IP, "--protected-mode", "no"))
	c.members[i], c.ids[i], c.endpoints[i] = m, m.status().InstanceID, c.network.endpoint(i, m)
}

// address lets clients try one instance after the other, as if they did not know which one leads.
func (c *trio) address() string {
	addresses := c.serving.Load().([]string)
	return addresses[int(c.asked.Add(1))%len(addresses)]
}

// lead makes an instance the primary of the next epoch. It was fenced before, unless it is the
// first.
func (c *trio) lead(i int) {
	c.t.Helper()
	c.epoch, c.primary = max(c.epoch, 1), i
	var ids, addresses []string
	for j, m := range c.members {
		addresses = append(addresses, m.Addr)
		if j != i && c.sync > 0 {
			ids = append(ids, c.ids[j])
		}
	}
	c.serving.Store(addresses)
	c.members[i].Promote(instance.PromoteRequest{Epoch: c.epoch, Members: 3, LeaseMillis: c.cluster.lease, Sync: &instance.SyncTerms{Replicas: c.sync, Instances: ids}})
}

// joins has an instance follow the primary.
func (c *trio) joins(i int) {
	c.t.Helper()
	c.members[i].Follow(instance.FollowRequest{Epoch: c.epoch, LeaseMillis: c.cluster.lease, Primary: c.endpoints[c.primary]})
}

// replace elects one of the two others in the place of a primary that cannot be asked.
func (c *trio) replace() {
	c.t.Helper()
	c.epoch++
	best, most := -1, int64(-1)
	for i, m := range c.members {
		if i == c.primary {
			continue
		}
		m.fence(c.epoch)
		st := m.until("it has dropped its link, and knows its offset", func(st *instance.Status) bool {
			return st.ObeyedEpoch >= c.epoch && st.Offset != nil
		})
		if c.sync > 0 && !st.CaughtUp {
			c.t.Fatalf("demo-%d cannot vote: %s", i+1, spell(st))
		}
		if *st.Offset > most {
			best, most = i, *st.Offset
		}
	}
	time.Sleep(shortLease * time.Millisecond) // the old primary may take writes until then
	lost := c.primary
	c.lead(best)
	c.joins(3 - lost - best)
}

// startAppends runs clients that append to lists. With several groups, a primary that is cut off has some lists
// without writes that wait for replicas, and could answer reads of those.
func (c *trio) startAppends() *listappend.Workload {
	file := filepath.Join(cmp.Or(*histories, c.t.ArtifactDir()), c.t.Name()+".jsonl")
	return listappend.Start(c.t, listappend.Options{File: file, Address: c.address, Groups: 4, Timeout: 2 * shortLease * time.Millisecond})
}

// TestAsyncLosesWritesUnderAPartition shows that the check of histories can fail. The lease is long, so that the
// primary surely acknowledges writes after it was cut off.
func TestAsyncLosesWritesUnderAPartition(t *testing.T) {
	n := &relayed{}
	c := newTrio(t, n, 0, longLease)
	c.members[1].connected()
	c.members[2].connected()
	appends := c.startAppends()
	servertest.Until(t, "appends are acknowledged", appends.Progress(100))
	appends.NoteFault("the primary is cut off from its replicas")
	n.cut(0, true)
	servertest.Until(t, "the primary acknowledges appends alone", appends.Progress(100))
	c.members[0].fence(c.epoch + 1)
	c.replace()
	servertest.Until(t, "its successor acknowledges appends", appends.Progress(100))
	if report := appends.Finish(); len(report.Anomalies[listappend.Lost]) == 0 {
		t.Error("the check has found no lost write")
	}
}

// TestQuorumWritesSurvive: clients race for a few keys and append to lists while primaries are killed, stopped, cut off
// and replaced in order. Whatever they are told has to fit into one order of all commands.
func TestQuorumWritesSurvive(t *testing.T) {
	raceThroughFaults(t, &relayed{})
}

// TestQuorumWritesSurviveBetweenNamespaces is the same with partitions that lose packets. A relay's kernel
// still acknowledges them.
func TestQuorumWritesSurviveBetweenNamespaces(t *testing.T) {
	inOwnNetwork(t, func() { raceThroughFaults(t, newBridged(t)) })
}

func raceThroughFaults(t *testing.T, n network) {
	c := newTrio(t, n, 1, shortLease)
	appends := c.startAppends()
	finishPops := appends.StartPops()
	race := chaos.StartRace(chaos.RaceOptions{Clients: 6, Address: c.address, Timeout: 2 * shortLease * time.Millisecond})
	goesOn := func(after string) {
		t.Helper()
		before := race.Answered()
		servertest.Until(t, "clients are answered "+after, func() error {
			if n := race.Answered() - before; n < 200 {
				return fmt.Errorf("%d commands were", n)
			}
			return nil
		})
		servertest.Until(t, "appends are acknowledged "+after, appends.Progress(50))
	}
	goesOn("at first")
	for round := range *faultRounds {
		old := c.primary
		m := c.members[old]
		appends.NoteFault(fmt.Sprintf("the primary %s %s", m.Addr, []string{"is killed", "is stopped", "is cut off", "hands over"}[round%4]))
		switch round % 4 {
		case 0:
			m.Kill()
			c.replace()
			goesOn("after the primary was killed")
			c.start(old)
		case 1:
			m.freeze()
			c.replace()
			goesOn("while the old primary is stopped")
			m.Signal(t, syscall.SIGCONT)
		case 2:
			n.cut(old, true)
			c.members[(old+1)%3].until("it hears nothing of its primary", func(st *instance.Status) bool {
				return st.Upstream.LastIOMillis == nil || *st.Upstream.LastIOMillis > shortLease/2
			})
			c.replace()
			goesOn("while the old primary is cut off")
			n.cut(old, false)
		case 3:
			_, err := m.handover(c.epoch, c.ids[(old+1)%3], 500)
			if code := instance.CodeOf(err); err != nil && code != instance.CodeHandoverTimeout {
				t.Fatal(err)
			}
			c.replace()
			goesOn("after a handover")
		}
		c.joins(old)
		c.members[old].until("it has everything again", func(st *instance.Status) bool { return st.CaughtUp && st.Upstream.State == instance.LinkConnected })
		goesOn("when it is back")
	}
	ops := race.Stop()
	if err := finishPops(); err != nil {
		t.Error(err)
	}
	if !appends.Finish().Valid() {
		t.Error("the history of appends is not strictly serializable")
	}
	t.Logf("%d commands", len(ops))
	if err := chaos.Explain(ops, filepath.Join(t.ArtifactDir(), "race.html")); err != nil {
		t.Fatal(err)
	}
}
