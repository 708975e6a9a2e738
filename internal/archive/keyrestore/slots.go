package keyrestore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/internal/slots"
)

// checkServer returns the slots that the server takes keys of: all, unless it is a shard.
func (j Job) checkServer(ctx context.Context) (slots.Set, error) {
	client := j.connect(0)
	defer client.Close()
	switch hello, err := client.Do(ctx, "HELLO").Slice(); {
	case err != nil:
		return nil, err
	case slices.Contains(hello, any("replica")):
		return nil, errors.New("it is a replica: name the primary")
	case !slices.Contains(hello, any("cluster")):
		return slots.All(), nil
	}
	nodes, err := client.ClusterNodes(ctx).Result()
	if err != nil {
		return nil, fmt.Errorf("ask for its slots: %w", err)
	}
	const flagsAt, slotsAt = 2, 8
	for line := range strings.Lines(nodes) {
		if fields := strings.Fields(line); len(fields) >= slotsAt && strings.Contains(fields[flagsAt], "myself") {
			return slots.ParseSet(strings.Join(fields[slotsAt:], ","))
		}
	}
	return nil, errors.New("its CLUSTER NODES does not list itself")
}
