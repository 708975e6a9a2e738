package clients

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// valkeyCluster is a deployment of Valkey with one Sentinel, which knows the servers by the addresses of their links.
type valkeyCluster struct {
	*nodes
	t        *testing.T
	program  string
	sentinel *servertest.Instance
}

func startValkey(t *testing.T, instances int) deployment {
	c := &valkeyCluster{nodes: newNodes(t, instances), t: t, program: rig.Peer(t, "valkey91")}
	for i := range instances {
		c.start(i)
	}
	c.route(0)
	config := fmt.Sprintf("sentinel monitor demo 127.0.0.1 %d 1\nsentinel down-after-milliseconds demo %d\n"+
		"sentinel failover-timeout demo 5000\n", c.links[0].Port(), detectionTakes.Milliseconds())
	for _, i := range c.replicas() { // Sentinel would look for them only every ten seconds
		config += fmt.Sprintf("sentinel known-replica demo 127.0.0.1 %d\n", c.links[i].Port())
		c.awaitReplica(i)
	}
	file, port := filepath.Join(t.TempDir(), "sentinel.conf"), servertest.FreePort(t)
	if err := os.WriteFile(file, fmt.Appendf(nil, "bind 127.0.0.1\nport %d\n%s", port, config), 0o600); err != nil {
		t.Fatal(err)
	}
	rig.Start(t, servertest.Loopback().Command(c.program, file, "--sentinel"), "+monitor")
	c.sentinel = &servertest.Instance{Addr: fmt.Sprint("127.0.0.1:", port)}
	c.followSentinel()
	return c
}

// followSentinel leads new connections to the primary that Sentinel names, as its clients do. It may fail over unasked.
func (c *valkeyCluster) followSentinel() {
	sentinel := connect(c.t, c.sentinel.Addr, impatience)
	l := newLoops(c.t)
	l.repeat(func() {
		if i := c.named(sentinel.Do(l.ctx, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "demo").Val()); i >= 0 {
			c.serving.Store(c.addresses[i].Load())
		}
	})
}

// named returns the instance with the address that Sentinel has answered, or -1.
func (c *valkeyCluster) named(address any) int {
	text := fmt.Sprint(address)
	return slices.IndexFunc(c.links, func(link *proxy.Proxy) bool { return text == fmt.Sprintf("[127.0.0.1 %d]", link.Port()) })
}

func (c *valkeyCluster) start(i int) {
	directives := append(c.directives(i), "--shutdown-timeout", "0", "--replica-announce-port", strconv.Itoa(c.links[i].Port()))
	if i != c.primary {
		directives = append(directives, "--replicaof", "127.0.0.1", strconv.Itoa(c.links[c.primary].Port()))
	}
	c.started(i, servertest.StartBinary(c.t, c.program, directives...))
}

func (c *valkeyCluster) awaitReplica(i int) {
	c.await("a replica follows the primary", func() bool {
		client := c.servers[i].Client(c.t)
		defer client.Close()
		client.Send("INFO", "replication")
		info, _ := client.Read() // Sentinel disconnects the clients of a server that it reconfigures
		text := fmt.Sprint(info)
		namesPrimary := strings.Contains(text, fmt.Sprint("master_port:", c.links[c.primary].Port()))
		return namesPrimary && strings.Contains(text, "master_link_status:up")
	})
}

func (c *valkeyCluster) await(what string, condition func() bool) {
	c.t.Helper()
	if !within(limit, condition) {
		c.t.Fatalf("waited in vain until %s", what)
	}
}

func (*valkeyCluster) replicasInReach(int) {}

func (c *valkeyCluster) switchOver() {
	sentinel := c.sentinel.Client(c.t)
	c.await("Sentinel begins a switchover", func() bool { return sentinel.Do("SENTINEL", "FAILOVER", "demo", "COORDINATED") == "OK" })
	c.failOver()
	for _, i := range c.replicas() {
		c.awaitReplica(i)
	}
}

func (c *valkeyCluster) restart(i int) {
	c.servers[i].Stop(c.t)
	c.rejoin(i)
}

func (c *valkeyCluster) failOver() {
	sentinel, next := c.sentinel.Client(c.t), c.primary
	c.await("Sentinel names another primary", func() bool {
		next = c.named(sentinel.Do("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "demo"))
		return next >= 0 && next != c.primary
	})
	c.route(next)
}

func (c *valkeyCluster) rejoin(i int) {
	if hasEnded(c.servers[i]) {
		c.start(i)
	} else { // as Sentinel does, but without its delay of 8 s, in which the old primary would take more writes
		old := c.servers[i].Client(c.t)
		old.Do("REPLICAOF", "127.0.0.1", strconv.Itoa(c.links[c.primary].Port()))
		old.Do("CLIENT", "KILL", "TYPE", "normal")
	}
	c.awaitReplica(i)
}
