package failover

import (
	"reflect"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Matters reports whether the difference between two statuses can change a decision
// or a condition. Values that grow all the time (offsets, ages) reconcile only when
// they become known or unknown.
func Matters(old, st *instance.Status, silence time.Duration) bool {
	if old == nil {
		return true
	}
	return gist(old, silence) != gist(st, silence) || old.Config != st.Config && !reflect.DeepEqual(old.Config, st.Config)
}

// statusGist is the part of a status whose change matters at once.
type statusGist struct {
	boot, version            string
	role                     instance.Role
	epoch, obeyed, roleEpoch uint64
	writes                   instance.WriteVerdict
	history                  instance.History
	knowsOffset, loading     bool
	linkAddress              string
	link                     instance.LinkState
	linkDown                 bool
	fullSyncs, partialSyncs  int64
	replicas, online, acking int
	slowLinks                int
	replicasStale, settled   bool
	standbyLags              bool
	sourceFill               int64 // sixteenths of maxmemory that the data of a standby's or a migration's source would take
	sourceTooLarge           bool
	leaseMembers             int
	leaseMillis              int64
	stalled                  bool
	capacity                 int64
	rateKnown                bool
	savedTail                string
	refusal                  instance.RefusalReason
	diskFails                bool
	stopping, knowsUsers     bool
	users                    string // their version
	lookups                  uint64 // for new passwords
	backlog                  decide.BacklogPressure
	check                    checkGist
	copy                     instance.CopyState
}

// checkGist leaves out how far a check has come.
type checkGist struct {
	running, last, repairedAfter string
	differences                  int
	logs                         bool // a repair ends when the new data is in the AOF
}

func gistOfCheck(st *instance.Status) checkGist {
	c := st.Check
	g := checkGist{repairedAfter: c.RepairedAfter, differences: c.Differences, logs: c.RepairedAfter != "" && st.Log != nil}
	if c.Running != nil {
		g.running = c.Running.ID
	}
	if c.Last != nil {
		g.last = c.Last.ID
	}
	return g
}

func gist(st *instance.Status, silence time.Duration) statusGist {
	g := statusGist{
		boot: st.BootID, version: st.Version,
		role: st.Role, epoch: st.Epoch, obeyed: st.ObeyedEpoch, roleEpoch: st.RoleEpoch, writes: st.Writes,
		history: st.History, knowsOffset: st.Offset != nil, loading: st.Loading != nil,
		stalled:  decide.Stalled(st, silence),
		capacity: st.Window.CapacityBytes, rateKnown: st.Window.WriteBytesPerSecond != nil,
		replicas: len(st.Replicas), slowLinks: len(st.SlowLinks), stopping: st.Stopping, diskFails: st.DiskError != "",
	}
	g.replicasStale, g.settled = st.Recency.ReplicasAreStale(), st.Sync != nil && st.Sync.Settled
	if st.Refusal != nil {
		g.refusal = st.Refusal.Reason // without the message, which may hold growing numbers
	}
	if st.Origin != nil {
		g.standbyLags = decide.Lags(st.Origin.Standby)
		g.sourceTooLarge = st.Origin.SourceTooLarge
		if m := st.Memory; m != nil && m.MaxBytes > 0 {
			g.sourceFill = min(16*st.Origin.SourceBytes/m.MaxBytes, 15)
		}
	}
	if st.Config != nil {
		g.backlog = decide.PressureOn(st)
	}
	if st.Users != nil {
		g.knowsUsers, g.users, g.lookups = true, st.Users.Version, st.Users.Lookups
	}
	if u := st.Upstream; u != nil {
		g.linkAddress, g.link, g.linkDown = u.Address, u.State, u.DownMillis != nil
		g.fullSyncs, g.partialSyncs = u.FullSyncs, u.PartialSyncs
	}
	for _, r := range st.Replicas {
		if r.State == instance.FeedOnline {
			g.online++
		}
		if r.AckedOffset != nil {
			g.acking++
		}
	}
	if st.Lease != nil {
		g.leaseMembers, g.leaseMillis = st.Lease.Members, st.Lease.DurationMillis
	}
	if st.Check != nil {
		g.check = gistOfCheck(st)
	}
	if st.Copy != nil {
		g.copy = *st.Copy
	}
	if st.SavedTail != nil {
		g.savedTail = st.SavedTail.File
	}
	return g
}
