package shard

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

// Fix finds this server in the map of lockstep-slots. port is the one
// that the server announces. To tell servers on the same port apart it may ask the resolver, and wait.
func (n *Node) Fix(port int) error {
	cfg := n.host.Config()
	if cfg.Managed {
		return errors.New("a fixed map cannot follow the operator's failovers; remove it, or lockstep-managed")
	}
	m, err := slots.ParseMap(cfg.Slots)
	if err != nil {
		return err
	}
	n.slots = m
	if err := n.locate(cfg, port); err != nil {
		return err
	}
	n.serve(move.View{Primary: n.leads(), Served: n.own.Ranges})
	var others []instance.Endpoint
	for _, s := range m.Shards {
		if a := s.Nodes[0]; a != n.self {
			others = append(others, instance.Endpoint{Host: a.Host, Port: a.Port})
		}
	}
	n.setPeers(others)
	if n.leads() {
		for _, a := range n.own.Nodes[1:] {
			n.replicas[a] = &peer{node: n, to: instance.Endpoint{Host: a.Host, Port: a.Port}}
		}
	}
	return nil
}

func (n *Node) locate(cfg *config.Config, port int) error {
	var followed *slots.Shard
	for _, s := range n.slots.Shards {
		if r := cfg.ReplicaOf; r != nil && s.Nodes[0] == (slots.Address{Host: strings.ToLower(r.Host), Port: r.Port}) {
			followed = s
		}
		for _, a := range s.Nodes {
			if a.Port != port || !leadsHere(a.Host, cfg) {
				continue
			}
			if n.own != nil {
				return fmt.Errorf("both %s and %s may be this server; set replica-announce-ip to its host in the map", n.self, a)
			}
			n.own, n.self = s, a
		}
	}
	switch {
	case n.own == nil && followed != nil: // a replica that the other nodes do not know
		n.own, n.self = followed, slots.Address{Host: cfg.ReplicaAnnounceIP, Port: port}
	case n.own == nil:
		return fmt.Errorf("no address is that of this server, on port %d; add it, or name it with replica-announce-ip and replica-announce-port", port)
	case cfg.ReplicaOf != nil && (followed != n.own || n.leads()):
		return fmt.Errorf("the primary of this server's shard is %s, and replicaof says otherwise; remove replicaof", n.own.Nodes[0])
	}
	return nil
}

// leadsHere reports whether the server listens on an address of a host.
func leadsHere(host string, cfg *config.Config) bool {
	if cfg.ReplicaAnnounceIP != "" {
		return strings.EqualFold(host, cfg.ReplicaAnnounceIP)
	}
	named := resolve(host)
	for _, bound := range cfg.Bind {
		switch bound = strings.TrimPrefix(bound, "-"); bound {
		case "*", "::*", "0.0.0.0", "::":
			if slices.ContainsFunc(named, isLocal) {
				return true
			}
		default:
			if slices.ContainsFunc(resolve(bound), func(a netip.Addr) bool { return slices.Contains(named, a) }) {
				return true
			}
		}
	}
	return false
}

// resolve returns no address for a host that is unknown: another node's name may not exist yet.
func resolve(host string) []netip.Addr {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	all, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	for i := range all {
		all[i] = all[i].Unmap()
	}
	return all
}

// isName reports whether a host is given by its name, and not by its IP address.
func isName(host string) bool {
	_, err := netip.ParseAddr(host)
	return err != nil && host != ""
}

func isLocal(a netip.Addr) bool {
	own, _ := net.InterfaceAddrs() // without them, locate says what to set
	return a.IsLoopback() || slices.ContainsFunc(own, func(o net.Addr) bool {
		p, err := netip.ParsePrefix(o.String())
		return err == nil && p.Addr() == a
	})
}

func (n *Node) leads() bool { return n.self == n.own.Nodes[0] }

// Primary returns whom the map makes this server follow; nil if it is the shard's primary.
func (n *Node) Primary() *config.Address {
	if n.leads() {
		return nil
	}
	return &config.Address{Host: n.own.Nodes[0].Host, Port: n.own.Nodes[0].Port}
}

// CheckData returns an error if a primary has loaded keys of other shards. Nobody could reach them, and
// their owners would answer that they do not exist.
func (n *Node) CheckData(db *store.DB) (err error) {
	db.Each(func(e store.Entry) bool {
		if slot := slots.Of(e.Key()); n.leads() && n.slots.Owner(slot) != n.own {
			err = fmt.Errorf("it has keys in slot %d, which lockstep-slots gives to %s. No data is moved or deleted: start with the map that the data was written under",
				slot, n.slots.Owner(slot).Nodes[0])
		}
		return err == nil
	})
	return err
}
