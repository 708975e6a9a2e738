package compat

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/testoperator"
)

// During a rolling update, a replica learns the age of its data from a primary of the other version.
func TestReplicasAnswerReadsBehindARelease(t *testing.T) {
	old := lastRelease(t).server(t)
	t.Parallel()
	const lease = 1200
	var readers []*servertest.Client
	for _, pair := range []struct {
		primary, replica testoperator.Launcher
		timestamps       string // without them the replica has to ask
	}{{old, servertest.StartProcess, "yes"}, {old, servertest.StartProcess, "no"}, {servertest.StartProcess, old, "yes"}} {
		cluster := testoperator.NewCluster(t, instancetest.New(t))
		primary := cluster.Start(t, pair.primary, "demo-1", "--shutdown-timeout", "0", "--lockstep-stream-clock", pair.timestamps)
		replica := cluster.Start(t, pair.replica, "demo-2", "--shutdown-timeout", "0")
		primary.Admit()
		replica.Admit()
		primary.Promote(instance.PromoteRequest{Epoch: 1, Members: 1, LeaseMillis: lease})
		primary.Client(t).Must("OK", "SET", "key", "value")
		replica.Follow(instance.FollowRequest{Epoch: 1, LeaseMillis: lease, Primary: instance.Endpoint{Port: primary.Port}})
		replica.UntilConnected()
		readers = append(readers, replica.Client(t))
	}
	for end := time.Now().Add(instance.StaleAfter + 2*time.Second); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		for _, reader := range readers {
			reader.Must("value", "GET", "key")
		}
	}
}
