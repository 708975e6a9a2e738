package managed

import (
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/child"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// network connects the members of a trio, which it knows by their numbers.
type network interface {
	host(i int) servertest.Host
	// endpoint is where replicas reach the present process of a member.
	endpoint(i int, m *member) instance.Endpoint
	// cut parts a primary from its replicas, or ends that. Clients still reach all.
	cut(primary int, cut bool)
}

// relayed is a network on loopback, with a relay before each member. It needs no privileges.
type relayed [3]*proxy.Proxy

func (*relayed) host(int) servertest.Host { return servertest.Loopback() }

func (r *relayed) endpoint(i int, m *member) instance.Endpoint {
	r[i] = proxy.Start(m.t, m.Addr)
	return instance.Endpoint{Host: "127.0.0.1", Port: r[i].Port()}
}

func (r *relayed) cut(primary int, cut bool) {
	if cut {
		r[primary].Freeze()
	} else {
		r[primary].Heal()
	}
}

// bridged is a network namespace for each member, and a bridge between them in that of the test.
type bridged struct {
	t     *testing.T
	hosts [3]servertest.Host
}

func newBridged(t *testing.T) *bridged {
	b := &bridged{t: t}
	b.ip(servertest.Loopback(), "link set lo up", "link add name br0 address 02:00:00:00:00:fe type bridge",
		"address add 10.78.0.254/24 dev br0", "link set br0 up")
	for i := range b.hosts {
		holder := exec.Command("sleep", "infinity") // keeps the namespace while its member is killed
		startUnshared(t, holder)
		t.Cleanup(func() {
			_ = holder.Process.Kill()
			_ = holder.Wait()
		})
		pid, port := strconv.Itoa(holder.Process.Pid), fmt.Sprintf("veth%d", i)
		h := servertest.Host{IP: fmt.Sprintf("10.78.0.%d", i+1), Enter: []string{"nsenter", "--net", "--target", pid}}
		b.ip(servertest.Loopback(), "link add name "+port+" type veth peer name eth0 netns "+pid, "link set "+port+" master br0 up")
		b.ip(h, "link set lo up", "address add "+h.IP+"/24 dev eth0", "link set eth0 up")
		b.hosts[i] = h
	}
	return b
}

func (b *bridged) ip(h servertest.Host, commands ...string) {
	b.t.Helper()
	cmd := h.Command("ip", "-batch", "-")
	cmd.Stdin = strings.NewReader(strings.Join(commands, "\n") + "\n")
	if out, err := cmd.CombinedOutput(); err != nil {
		b.t.Fatalf("ip %q: %v: %s", commands, err, out)
	}
}

func (b *bridged) host(i int) servertest.Host { return b.hosts[i] }

func (b *bridged) endpoint(i int, m *member) instance.Endpoint {
	return instance.Endpoint{Host: b.hosts[i].IP, Port: m.Port}
}

// cut has packets sent to a hardware address that nobody has, so they are lost and no sender is told.
func (b *bridged) cut(primary int, cut bool) {
	command := "neighbour delete dev eth0 to "
	if cut {
		command = "neighbour replace dev eth0 lladdr 02:00:00:00:00:01 nud permanent to "
	}
	for i, h := range b.hosts {
		if i != primary {
			b.ip(h, command+b.hosts[primary].IP)
			b.ip(b.hosts[primary], command+h.IP)
		}
	}
}

// startUnshared starts a process in a new network namespace, or skips the test.
func startUnshared(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	if err := child.Start(cmd); os.IsPermission(err) {
		t.Skipf("network namespaces need root: %v", err)
	} else if err != nil {
		t.Fatal(err)
	}
}

// inOwnNetwork runs the body of a test in a process that neither reaches nor changes the machine's network.
func inOwnNetwork(t *testing.T, body func()) {
	const inside = "LOCKSTEP_MANAGED_INSIDE"
	if os.Getenv(inside) != "" {
		body()
		return
	}
	for _, tool := range []string{"ip", "nsenter"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip(err)
		}
	}
	var out strings.Builder
	cmd := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$", fmt.Sprintf("-fault-rounds=%d", *faultRounds), "-histories="+*histories)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), inside+"=yes"), &out, &out
	startUnshared(t, cmd)
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
	t.Log(out.String())
}
