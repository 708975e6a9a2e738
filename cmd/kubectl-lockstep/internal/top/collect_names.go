package top

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"time"
)

const (
	// Each look-up has the API server go through all pods. Addresses are reused, so an answer does not hold for long.
	lookupsInPeriod = 10
	workloadLife    = 30 * time.Second
	// unknownLife is shorter, because a pod can send commands before its status has its address.
	unknownLife = 10 * time.Second
)

// nameClients looks up the addresses that are on the screen.
func (c *collector) nameClients(ctx context.Context) {
	var hosts []string
	c.update(func(o *observations) { hosts = o.unnamedHosts(time.Now()) })
	for _, host := range hosts[:min(len(hosts), lookupsInPeriod)] {
		asking, cancel := context.WithTimeout(ctx, patience)
		name, err := c.kube.Workload(asking, host)
		cancel()
		life := workloadLife
		if err != nil || name == "" { // the address is shown instead
			life = unknownLife
		}
		c.update(func(o *observations) {
			o.workloads[host] = workload{name: name, expires: time.Now().Add(life)}
			o.nameSlowClients(time.Now())
		})
	}
}

// unnamedHosts returns the addresses to look up, the most important first, and forgets those that are no longer of interest.
func (o *observations) unnamedHosts(now time.Time) (hosts []string) {
	wanted := map[string]bool{}
	want := func(host string) {
		if _, err := netip.ParseAddr(host); err == nil && !isLocal(host) && !wanted[host] {
			wanted[host] = true
			hosts = append(hosts, host)
		}
	}
	for _, instance := range o.instances {
		if script := instance.runningScript(now); script != nil {
			want(script.client.host)
		}
		for _, l := range instance.latest().info.links() {
			if l.instanceID == "" {
				want(l.host)
			}
		}
	}
	for _, entry := range o.slow {
		if entry.workload == "" && now.Sub(entry.at) < slowNamedWithin {
			want(entry.client.host)
		}
	}
	for _, instance := range o.instances {
		if instance.load != nil {
			for _, entry := range instance.load.clients {
				want(entry.host)
			}
		}
	}
	for host, known := range o.workloads {
		if !wanted[host] && now.After(known.expires) {
			delete(o.workloads, host)
		}
	}
	hosts = slices.DeleteFunc(hosts, func(host string) bool { return now.Before(o.workloads[host].expires) })
	slices.SortStableFunc(hosts, func(a, b string) int { return o.workloads[a].expires.Compare(o.workloads[b].expires) })
	return hosts
}

// isLocal reports whether an address is that of a tunnel or a sidecar, which says nothing of the client.
func isLocal(host string) bool { return host == "127.0.0.1" || host == "::1" }

// slowNamedWithin is how old a slow command may be to be blamed on the pod that has its address now.
const slowNamedWithin = time.Minute

func (o *observations) nameSlowClients(now time.Time) {
	for i := range o.slow {
		if entry := &o.slow[i]; now.Sub(entry.at) < slowNamedWithin {
			entry.workload = cmp.Or(entry.workload, o.workloads[entry.client.host].name)
		}
	}
}
