package control

import (
	"fmt"
	"net"
	"os/exec"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/test/rig/kubelet"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// limitLinks limits what an instance sends to others to a rate in bytes a second, until mend is called. With 0 nothing
// arrives. The operator and clients reach all instances as before. It needs node.bindsSource, and takes over the
// queueing of the test's network namespace, so only one test at a time may use it.
func (k *node) limitLinks(rate int, from string, to ...string) (mend func()) {
	k.t.Helper()
	tc := func(format string, args ...any) {
		k.t.Helper()
		line := fmt.Sprintf(format, args...)
		if out, err := exec.Command("tc", strings.Fields(line)...).CombinedOutput(); err != nil {
			k.t.Fatalf("tc %s: %v: %s", line, err, out)
		}
	}
	ipOf := func(name string) string {
		host, _, _ := net.SplitHostPort(k.clientAddress(name)) // tc refuses an empty one
		return host
	}
	tc("qdisc add dev lo root handle 1: htb")
	mended := false
	mend = func() {
		if !mended {
			mended = true
			tc("qdisc del dev lo root")
		}
	}
	k.t.Cleanup(mend)
	for i, name := range to {
		queue := 1000 // packets
		if rate == 0 {
			queue = 0
		}
		tc("class add dev lo parent 1: classid 1:%d htb rate %dbps quantum 65536", i+1, max(rate, 1<<10))
		tc("qdisc add dev lo parent 1:%d pfifo limit %d", i+1, queue)
		tc("filter add dev lo parent 1: protocol ip u32 match ip src %s match ip dst %s flowid 1:%d", ipOf(from), ipOf(name), i+1)
	}
	return mend
}

// delayLinks puts the distance between zones into new connections to an address, if they come from an instance that binds its
// source address. A relay adds the delay, because not every kernel has netem.
func delayLinks(t *testing.T, to string) {
	t.Helper()
	if !kubelet.Isolated() {
		t.Fatal("needs a network namespace, to redirect links")
	}
	relay := proxy.Start(t, to)
	relay.SetDistance(proxy.BetweenZones)
	nft := func(script string) {
		t.Helper()
		if out, err := exec.Command("nft", script).CombinedOutput(); err != nil {
			t.Fatalf("nft %s: %v: %s", script, err, out)
		}
	}
	host, port, _ := net.SplitHostPort(to) // nft refuses empty ones
	table := fmt.Sprint("ip delay", relay.Port())
	nft(fmt.Sprintf("table %s { chain links { type nat hook output priority -100; ip saddr != %s ip daddr %s tcp dport %s dnat to %s; }; }",
		table, kubelet.IsolatedClients, host, port, relay.Addr()))
	t.Cleanup(func() { nft("delete table " + table) })
}
