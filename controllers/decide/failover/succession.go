package failover

import (
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

// An election takes the status of another process as proof that the primary's process has ended, and that its lease is void. But
// boot IDs have no order. If another operator has chosen a process that this operator has never heard, the last status may as well
// be from a process before the chosen one. Decisions then get no status of the instance, as in an operator that has just started,
// until the instance answers on a new connection.

// succession says whether View.Status may be from a process before the primary's.
type succession int

const (
	// inOrder: the status is from the primary's process or a later one, or the instance was never the primary.
	inOrder succession = iota
	// mayPrecede: the status may be from an earlier process, and so may whatever is still under way on the stream.
	mayPrecede
	// redialed: the status may be from an earlier process, but the next one comes over a new connection.
	redialed
)

// recordChoice records which process of the instance the cluster's status names as the primary.
func (c *Contact) recordChoice(boot string, now time.Time) {
	if boot == c.chosenBoot {
		return
	}
	c.chosenBoot = boot
	v := &c.View
	if v.Status == nil || boot == "" {
		return
	}
	wasHeard := v.Status.BootID == boot || (v.LastBoot != nil && v.LastBoot.BootID == boot)
	if !wasHeard {
		c.succession, v.TryingSince = mayPrecede, now
	}
}

// recordSuccession takes in the boot ID of a status that has just been accepted.
func (c *Contact) recordSuccession(boot string) {
	if c.succession == redialed || boot == c.chosenBoot {
		c.succession = inOrder
	}
}

// withoutProcess returns what a view says regardless of the process from which its status came.
func withoutProcess(v decide.View) decide.View {
	return decide.View{
		TryingSince: v.TryingSince, Failure: v.Failure, ConfirmedAt: v.ConfirmedAt, NoNodeAt: v.NoNodeAt,
		Replaced: v.Replaced, FenceTriedAt: v.FenceTriedAt, Watermark: v.Watermark, LeaseTold: v.LeaseTold,
	}
}
