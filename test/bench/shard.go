package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// takeAllSlots makes a cluster the only shard of a set.
func (c *cluster) takeAllSlots() error {
	const name, all = "bench-0", "0-16383"
	ctx, primary := context.Background(), c.members[0]
	shards := []instance.Shard{{Name: name, Slots: all, Epoch: 1, Address: loopback(primary.port)}}
	for _, m := range c.members {
		if _, err := m.api.SlotMap(ctx, instance.SlotMapRequest{Version: "1", Self: name, Shards: shards}); err != nil {
			return err
		}
	}
	_, err := primary.api.SlotOrder(ctx, instance.SlotOrder{Epoch: 1, Action: instance.OrderAssign, Move: 1, Slots: all})
	return err
}

// formCluster does the same for Valkey or Redis. bus is the primary's cluster port.
func formCluster(primary *server, bus string) error {
	c, err := dial(primary.port)
	if err != nil {
		return err
	}
	defer c.close()
	id, err := c.Ask("CLUSTER", "MYID")
	err = errors.Join(err, primary.do("CLUSTER", "ADDSLOTSRANGE", "0", "16383"))
	accepts := func(s *server, command ...string) {
		if err == nil && !eventually(func() bool { err = s.do(command...); return err == nil }) {
			err = fmt.Errorf("%v: %w", command, err)
		}
	}
	for _, replica := range primary.replicas {
		accepts(replica, "CLUSTER", "MEET", "127.0.0.1", strconv.Itoa(primary.tlsPort), bus)
		accepts(replica, "CLUSTER", "REPLICATE", fmt.Sprint(id))
	}
	accepts(primary, "DEL", "x") // the cluster is down at first
	return err
}

// oneSlot is the hash tag that lets a shard run the catalog's commands with several keys.
const oneSlot = "{slot}"

// inOneSlot adds the hash tag to all keys of the items. A server says which arguments these are.
func inOneSlot(items []item, s *server) error {
	c, err := dial(s.port)
	if err != nil {
		return err
	}
	defer c.close()
	for _, it := range items {
		for _, args := range it.commands {
			reply, err := c.Ask(slices.Concat([]string{"COMMAND", "GETKEYS"}, args)...)
			if err != nil && !errors.Is(err, respclient.ErrRefused) { // as is a command without keys
				return err
			}
			keys, _ := reply.([]any)
			next := 1
			for _, key := range keys {
				if at := slices.Index(args[next:], fmt.Sprint(key)); at >= 0 && !strings.HasSuffix(args[next+at], oneSlot) {
					args[next+at] += oneSlot
					next += at + 1
				}
			}
		}
	}
	return nil
}
