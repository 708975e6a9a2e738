package compat

import (
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/testoperator"
)

// During a rolling update, a primary's replies wait for a replica of the other version.
func TestAQuorumWorksWithARelease(t *testing.T) {
	old := lastRelease(t).server(t)
	pairs := map[string][2]testoperator.Launcher{"as primary": {old, servertest.StartProcess}, "as replica": {servertest.StartProcess, old}}
	for name, pair := range pairs {
		t.Run(name, func(t *testing.T) {
			const lease = 60_000
			cluster := testoperator.NewCluster(t, instancetest.New(t))
			primary := cluster.Start(t, pair[0], "demo-1", "--shutdown-timeout", "0")
			replica := cluster.Start(t, pair[1], "demo-2", "--shutdown-timeout", "0")
			primary.Admit()
			terms := &instance.SyncTerms{Replicas: 1, Instances: []string{replica.Admit().InstanceID}}
			primary.Promote(instance.PromoteRequest{Epoch: 1, Members: 2, LeaseMillis: lease, Sync: terms})
			replica.Follow(instance.FollowRequest{Epoch: 1, LeaseMillis: lease, Primary: instance.Endpoint{Port: primary.Port}})
			worker := primary.Client(t)
			worker.Must("1", "RPUSH", "jobs", "job")

			replica.Signal(t, syscall.SIGSTOP)
			worker.Send("LPOP", "jobs")
			primary.Client(t).AwaitInfo("everything", "lockstep_clients_awaiting_replicas", "1")
			replica.Signal(t, syscall.SIGCONT)
			if reply := worker.Receive(); reply != "job" {
				t.Errorf("the pop was answered with %v", reply)
			}
			replica.Client(t).Must("0", "LLEN", "jobs")
		})
	}
}
