package shard

import (
	"fmt"
	"maps"
	"slices"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

// MapVersion names the operator's last map.
func (n *Node) MapVersion() string { return n.told.Version }

// SetMap takes the operator's map. See has to follow.
func (n *Node) SetMap(r instance.SlotMapRequest) error {
	if index(r, r.Self) < 0 {
		return fmt.Errorf("self %.80q is not among the shards", r.Self)
	}
	if _, err := parse(r); err != nil {
		return err
	}
	n.told = r
	return nil
}

func index(r instance.SlotMapRequest, name string) int {
	return slices.IndexFunc(r.Shards, func(s instance.Shard) bool { return s.Name == name })
}

func parse(r instance.SlotMapRequest) (*slots.Map, error) {
	var all []*slots.Shard
	for _, told := range r.Shards {
		s, err := parseShard(told)
		if err != nil {
			return nil, fmt.Errorf("shard %.80q: %w", told.Name, err)
		}
		all = append(all, s)
	}
	return slots.NewMap(all)
}

func parseShard(told instance.Shard) (s *slots.Shard, err error) {
	s = &slots.Shard{Epoch: told.Epoch}
	for _, text := range slices.Concat([]string{told.Address}, slices.Sorted(maps.Values(told.Replicas))) {
		a, err := slots.ParseAddress(text)
		if err != nil {
			return nil, err
		}
		s.Nodes = append(s.Nodes, a)
	}
	s.Ranges, err = slots.ParseSet(told.Slots)
	return s, err
}

// See follows a change of the ledger, the role or the map.
func (n *Node) See(v move.View) {
	if n.told.Version != "" {
		n.overlay(v)
		n.findSelf(v.Primary)
		var others []instance.Endpoint
		for _, s := range n.told.Shards {
			if s.Primary != nil && (s.Name != n.told.Self || !v.Primary) {
				others = append(others, *s.Primary)
			}
		}
		n.setPeers(others)
		if !v.Primary { // it does not know whether its primary is below the floor
			v.Served = v.Served.Intersect(n.own.Ranges)
		}
	}
	n.lenient = v.Served.Len() == slots.Count && (n.told.CountCrossSlot || n.slots == nil)
	n.serve(v)
}

// overlay adds the last hand-over to the map, which may not show it for as long as the operator is away.
func (n *Node) overlay(v move.View) {
	n.slots, _ = parse(n.told) // SetMap has checked it
	all, peer := n.slots.Shards, index(n.told, v.Last.Peer)
	if n.own = all[index(n.told, n.told.Self)]; peer < 0 {
		return
	}
	from, to := n.own, all[peer]
	switch v.Last.Step {
	case slots.Gave, slots.Gone:
	case slots.Took:
		from, to = to, from
	default:
		return
	}
	moved := from.Ranges.Intersect(v.Last.Slots)
	from.Ranges = from.Ranges.Minus(moved)
	to.Ranges = to.Ranges.Union(moved)
	n.slots, _ = slots.NewMap(all) // each slot still has one shard
}

// findSelf goes by the role, which changes before the map does.
func (n *Node) findSelf(primary bool) {
	cfg := n.host.Config()
	asReplica, err := slots.ParseAddress(n.told.Shards[index(n.told, n.told.Self)].Replicas[cfg.InstanceName])
	switch nodes := n.own.Nodes; {
	case primary:
		n.self = nodes[0]
		n.own.Nodes = append(nodes[:1], slices.DeleteFunc(nodes[1:], func(a slots.Address) bool { return a == asReplica })...)
	case err == nil:
		n.self = asReplica
	default:
		n.self = slots.Address{Host: cfg.InstanceName, Port: nodes[0].Port}
	}
}
