package managed

import (
	"fmt"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestWhoComesForThePrimaryDoesNotStayWithAReplica: nodes learn of a new primary at
// different times, so connections to the writers' service arrive at the old one for a
// while, and a pool keeps them.
func TestWhoComesForThePrimaryDoesNotStayWithAReplica(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	old, next := c.start("demo-1"), c.start("demo-2")
	old.promote(1, 1)
	old.Client(t).Must("OK", "SET", "key", "value")
	next.follow(1, old)
	next.caughtUp(old)
	if _, err := old.handover(1, next.status().InstanceID, instance.MaxHandoverMillis); err != nil {
		t.Fatal(err)
	}
	next.promote(2, 1)
	old.follow(2, next)
	old.caughtUp(next)

	reader := old.Client(t)
	var writers []*servertest.Client
	for _, row := range []struct {
		want  string
		write []string
	}{
		{"OK", []string{"SET", "key", "value"}},
		{"OK", []string{"EVAL", "return redis.call('SET', KEYS[1], 'value')", "1", "key"}},
		{"OK", []string{"EVAL", "#!lua\nreturn redis.call('SET', KEYS[1], 'value')", "1", "key"}},
		{"1", []string{"LPUSH", "list", "value"}},
		{"[list value]", []string{"BLPOP", "list", "0"}},
	} {
		late := old.Client(t)
		late.Must("value", "GET", "key")
		late.Must(row.want, row.write...)
		writers = append(writers, late)
	}
	reader.Must("value", "GET", "key")
	reader.Must("value", "EVAL", "return redis.call('GET', KEYS[1])", "1", "key")
	// It is never refused anything, so it would read from a replica for ever.
	reader.AwaitClose()
	for _, late := range writers {
		late.AwaitClose()
	}
	stays := old.Client(t)
	stays.Must("value", "GET", "key")
	if reply := stays.Do("SET", "key", "other"); !refused(reply, "READONLY") {
		t.Errorf("a write was answered with %v", reply)
	}
	stays.AwaitClose()
}

// TestReplicasNeedNotCompeteWithClientsForConnections: a pool that takes all it gets
// kept a replica away for ever.
func TestReplicasNeedNotCompeteWithClientsForConnections(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	const most = 20
	m := c.start("demo-1", "--maxclients", fmt.Sprint(most))
	m.promote(1, 1)
	var pool []*servertest.Client
	for range most {
		pool = append(pool, m.Client(t))
		pool[len(pool)-1].Must("PONG", "PING")
	}
	var silent []*servertest.Client
	for range 2 * most { // more than are let in for a moment
		silent = append(silent, m.Client(t))
	}
	if got := m.Client(t).Do("SET", "key", "value"); !refused(got, "ERR") {
		t.Errorf("one client too many was answered with %v", got)
	}
	replica := c.start("demo-2")
	replica.follow(1, m)
	replica.connected()
	pool[0].Must("OK", "SET", "key", "value")
	silent[0].AwaitClose()
}
