package admin

// ShardUsage are the numbers of a server that is part of a shard.
type ShardUsage struct {
	ServedSlots, HeldSlots, HiddenKeys int
	DroppedMessages                    int64
	CrossSlot                          map[string]int64 // by command
}

var (
	descSlots      = desc("shard_slots", "Hash slots, by state: served, or held while their move is not decided.", "state")
	descHiddenKeys = desc("shard_hidden_keys", "Keys of slots that are arriving or have left. They take memory, and no client sees them.")
	descCrossSlot  = desc("shard_cross_slot_commands_total", "Commands that Redis Cluster's rules refuse, and that ran because crossSlot is Count.", "command")
	descDropped    = desc("shard_publish_dropped_total", "Messages of PUBLISH that were not sent to another shard.")
)

func collectShard(out sink, u *ShardUsage) {
	if u == nil {
		return
	}
	out.gauge(descSlots, float64(u.ServedSlots), "served")
	out.gauge(descSlots, float64(u.HeldSlots), "held")
	out.gauge(descHiddenKeys, float64(u.HiddenKeys))
	out.count(descDropped, u.DroppedMessages)
	for name, n := range u.CrossSlot {
		out.count(descCrossSlot, n, name)
	}
}
