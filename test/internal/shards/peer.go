package shards

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// StartPeers forms a cluster of Redis or Valkey, with a node for each role: a range such as "0-8191", "" for a
// primary without slots, or "replica" for one of the last primary before it.
func StartPeers(t testing.TB, program string, roles []string, directives ...string) (nodes []*servertest.Instance) {
	t.Helper()
	await := func(node *servertest.Instance, want string, command ...string) {
		t.Helper()
		c := node.Client(t)
		servertest.Until(t, node.Addr+" says "+want, func() error {
			if got := c.Raw(command...); !strings.Contains(got, want) {
				return errors.New(got)
			}
			return nil
		})
	}
	primaryOf := make([]int, len(roles)) // by node; a primary's is itself
	for i, role := range roles {
		primaryOf[i] = i
		if role == "replica" {
			primaryOf[i] = primaryOf[i-1]
		}
		bus := fmt.Sprint(servertest.FreePort(t))
		node := servertest.StartBinary(t, program, append([]string{"--cluster-enabled", "yes", "--cluster-port", bus,
			"--cluster-allow-replica-migration", "no", "--repl-diskless-sync-delay", "0", "--shutdown-timeout", "0"}, directives...)...)
		node.Client(t).Must("OK", "CLUSTER", "SET-CONFIG-EPOCH", fmt.Sprint(i+1))
		if first, last, ok := strings.Cut(role, "-"); ok {
			node.Client(t).Must("OK", "CLUSTER", "ADDSLOTSRANGE", first, last)
		}
		for _, other := range nodes {
			other.Client(t).Must("OK", "CLUSTER", "MEET", "127.0.0.1", fmt.Sprint(node.Port), bus)
		}
		if nodes = append(nodes, node); role == "replica" {
			await(node, "+OK", "CLUSTER", "REPLICATE", nodes[primaryOf[i]].Client(t).Text("CLUSTER", "MYID"))
			await(node, "master_link_status:up", "INFO", "replication")
		}
	}
	for _, node := range nodes {
		await(node, "cluster_state:ok", "CLUSTER", "INFO")
		for i, other := range nodes {
			listing := []string{"CLUSTER", "NODES"}
			if roles[i] == "replica" {
				listing = []string{"CLUSTER", "REPLICAS", nodes[primaryOf[i]].Client(t).Text("CLUSTER", "MYID")}
			}
			await(node, other.Client(t).Text("CLUSTER", "MYID"), listing...)
		}
	}
	return nodes
}
