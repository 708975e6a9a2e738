package clients

import (
	"os"
	"os/exec"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// The sleeps in this file are the lengths of faults.

// nodes are the processes of a cluster, and the network between them.
type nodes struct {
	servers []*servertest.Instance
	dirs    []string
	links   []*proxy.Proxy // through which other instances, and Sentinel, reach each server
	service *proxy.Proxy   // leads applications to the primary
	primary int

	addresses []atomic.Value // of the servers
	serving   atomic.Value   // the address to which the service leads
}

func newNodes(t *testing.T, instances int) *nodes {
	n := &nodes{servers: make([]*servertest.Instance, instances), addresses: make([]atomic.Value, instances)}
	forward := func(to *atomic.Value) *proxy.Proxy {
		to.Store("")
		p := must[*proxy.Proxy](t, "listen")(proxy.Listen("127.0.0.1:0", func() string { return to.Load().(string) }))
		t.Cleanup(p.Close)
		return p
	}
	for i := range instances {
		n.dirs, n.links = append(n.dirs, t.TempDir()), append(n.links, forward(&n.addresses[i]))
	}
	n.service = forward(&n.serving)
	return n
}

func (n *nodes) parts() *nodes { return n }

// directives are those that all servers have.
func (n *nodes) directives(i int) []string {
	return []string{"--dir", n.dirs[i], "--appendonly", "yes", "--repl-diskless-sync-delay", "0"}
}

func (n *nodes) started(i int, server *servertest.Instance) {
	n.servers[i] = server
	n.addresses[i].Store(server.Addr)
}

// route leads new connections to an instance. Those that exist stay, as with a Service.
func (n *nodes) route(primary int) {
	n.primary = primary
	n.serving.Store(n.servers[primary].Addr)
}

func (n *nodes) replicas() (all []int) {
	for i := range n.servers {
		if i != n.primary {
			all = append(all, i)
		}
	}
	return all
}

func stallReplicas(t *testing.T, d deployment) {
	n := d.parts()
	signal := func(sig syscall.Signal) {
		for _, i := range n.replicas() {
			n.servers[i].Signal(t, sig)
		}
	}
	end := time.Now().Add(stallLasts)
	signal(syscall.SIGSTOP)
	time.Sleep(detectionTakes)
	d.replicasInReach(0)
	time.Sleep(time.Until(end))
	signal(syscall.SIGCONT)
	d.replicasInReach(len(n.replicas()))
}

// updateAll restarts each instance, the primary after a switchover. A drain does a part of that.
func updateAll(_ *testing.T, d deployment) {
	n := d.parts()
	restart := func(i int) {
		d.replicasInReach(len(n.replicas()) - 1)
		d.restart(i)
		d.replicasInReach(len(n.replicas()))
	}
	for _, i := range n.replicas() {
		restart(i)
	}
	old := n.primary
	d.switchOver()
	restart(old)
}

func slowLinks(_ *testing.T, d deployment) {
	link := d.parts().links[d.parts().primary]
	for _, distance := range []proxy.Distance{{RoundTrip: 100 * time.Millisecond, BytesPerSecond: 50_000}, {}} {
		link.SetDistance(distance)
		link.Heal() // only new connections have the distance
		time.Sleep(stallLasts)
	}
}

// slowSyncs rewrites the AOF of a primary whose syncs take a second.
func slowSyncs(t *testing.T, d deployment) {
	primary := d.parts().servers[d.parts().primary]
	tracer := rig.Start(t, exec.Command(require(t, "strace"), "-f", "-p", strconv.Itoa(primary.PID()), "-o", os.DevNull,
		"-e", "trace=fsync,fdatasync", "-e", "inject=fsync,fdatasync:delay_enter=1000000"), "attached")
	admin := primary.Client(t)
	admin.Do("BGREWRITEAOF")
	admin.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
	time.Sleep(stallLasts)
	tracer.Stop(t)
}

func crashPrimary(_ *testing.T, d deployment) {
	old := d.parts().primary
	d.parts().servers[old].Kill()
	d.failOver()
	d.rejoin(old)
}

// cutPrimaryOff parts the primary from all but its clients.
func cutPrimaryOff(_ *testing.T, d deployment) {
	old := d.parts().primary
	d.parts().links[old].Freeze()
	d.failOver()
	time.Sleep(detectionTakes)
	d.parts().links[old].Heal()
	d.rejoin(old)
}

func hasEnded(server *servertest.Instance) bool {
	select {
	case <-server.Ended():
		return true
	default:
		return false
	}
}
