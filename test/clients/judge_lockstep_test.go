package clients

import (
	"fmt"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/testoperator"
)

// syncRule says how many replicas have to hold each write, if a cluster has so many, of which some are in reach.
// At 0 a primary that is alone waits for its own sync.
type syncRule func(replicas, inReach int) (holders int, alone bool)

func inAuto(replicas, inReach int) (int, bool) { return min((replicas+1)/2, inReach), inReach == 0 }
func inQuorum(replicas, _ int) (int, bool)     { return (replicas + 1) / 2, false }
func inAsync(_, _ int) (int, bool)             { return 0, false }

// lockstepCluster is a deployment whose operator is the test.
type lockstepCluster struct {
	*nodes
	t       *testing.T
	cluster testoperator.Cluster
	rule    syncRule

	members      []*testoperator.Member
	ids          []string
	epoch        uint64
	syncReplicas int
	stopGranting func()
}

func lockstepWith(rule syncRule) func(*testing.T, int) deployment {
	return func(t *testing.T, instances int) deployment {
		c := &lockstepCluster{nodes: newNodes(t, instances), t: t, cluster: testoperator.NewCluster(t, instancetest.New(t)), rule: rule}
		c.members, c.ids, c.epoch = make([]*testoperator.Member, instances), make([]string, instances), 1
		for i := range instances {
			c.start(i)
		}
		c.promote(0, c.replicas())
		c.route(0)
		c.awaitReplicas(c.replicas()...)
		return c
	}
}

func (c *lockstepCluster) start(i int) {
	launch := testoperator.Launcher(servertest.StartProcess)
	if *judgeServer != "" {
		launch = testoperator.Binary(*judgeServer)
	}
	m := c.cluster.Start(c.t, launch, fmt.Sprintf("demo-%d", i+1), append(c.directives(i), "--shutdown-timeout", "15")...)
	c.t.Cleanup(m.Kill) // a primary would wait for a successor
	m.Until("it has loaded its data", func(st *instance.Status) bool { return st.Loading == nil })
	c.members[i], c.ids[i] = m, m.Admit().InstanceID
	c.started(i, m.Instance)
}

// terms applies the rule, and returns the terms for the present primary.
func (c *lockstepCluster) terms(inReach int) *instance.SyncTerms {
	terms := &instance.SyncTerms{}
	terms.Replicas, terms.Alone = c.rule(len(c.members)-1, inReach)
	c.syncReplicas = terms.Replicas
	for _, i := range c.replicas() {
		if terms.Replicas > 0 {
			terms.Instances = append(terms.Instances, c.ids[i])
		}
	}
	return terms
}

func (c *lockstepCluster) replicasInReach(n int) {
	if holders, _ := c.rule(len(c.members)-1, n); holders != c.syncReplicas {
		c.members[c.primary].Terms(instance.TermsRequest{
			Epoch: c.epoch, Members: len(c.members), LeaseMillis: judgeLease.Milliseconds(), Sync: c.terms(n),
		})
	}
}

func (c *lockstepCluster) promote(primary int, followers []int) {
	c.primary = primary
	c.members[primary].Promote(instance.PromoteRequest{
		Epoch: c.epoch, Members: len(c.members), LeaseMillis: judgeLease.Milliseconds(), Sync: c.terms(len(followers)),
	})
	c.stopGranting = c.members[primary].KeepGranting(c.epoch, judgeLease)
	for _, i := range followers {
		c.follow(i)
	}
}

func (c *lockstepCluster) follow(i int) {
	c.members[i].Follow(instance.FollowRequest{
		Epoch: c.epoch, LeaseMillis: judgeLease.Milliseconds(), Primary: instance.Endpoint{Port: c.links[c.primary].Port()},
	})
}

func (c *lockstepCluster) awaitReplicas(replicas ...int) {
	for _, i := range replicas {
		c.members[i].UntilConnected()
		c.members[i].Until("it has caught up", func(st *instance.Status) bool { return st.CaughtUp })
	}
}

func (c *lockstepCluster) switchOver() {
	next := c.replicas()[0]
	c.members[c.primary].HandOver(c.epoch, c.members[next])
	c.stopGranting()
	c.epoch++
	c.members[next].Fence(c.epoch)
	c.primary = next
	c.promote(next, c.replicas())
	time.Sleep(time.Second) // as long as a kube-proxy may lead new connections to the old primary
	c.route(next)
	c.awaitReplicas(c.replicas()...)
}

func (c *lockstepCluster) restart(i int) {
	c.members[i].Stop(c.t)
	c.rejoin(i)
}

func (c *lockstepCluster) failOver() {
	c.stopGranting()
	time.Sleep(detectionTakes) // longer than a lease, so the old primary takes no more writes afterwards
	c.epoch++
	best, most := 0, int64(-1)
	for _, i := range c.replicas() {
		c.members[i].Fence(c.epoch)
		st := c.members[i].Until("it has left its primary", func(st *instance.Status) bool { return st.ObeyedEpoch == c.epoch })
		if *st.Offset > most {
			best, most = i, *st.Offset
		}
	}
	var followers []int
	for _, i := range c.replicas() {
		if i != best {
			followers = append(followers, i)
		}
	}
	c.promote(best, followers)
	c.route(best)
}

func (c *lockstepCluster) rejoin(i int) {
	if hasEnded(c.servers[i]) {
		c.start(i)
	}
	c.follow(i)
	c.awaitReplicas(i)
	c.replicasInReach(len(c.replicas()))
}
