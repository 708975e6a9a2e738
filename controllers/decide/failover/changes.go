package failover

import (
	"reflect"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// NeedsReconcile reports whether an instance's new status st differs from the previous status old in a way that can change
// a decision or a condition. Values that grow all the time, such as offsets and ages, count only when they become known or
// unknown, or cross a threshold. detectionTimeout is the cluster's spec.failover.detectionTimeout.
func NeedsReconcile(old, st *instance.Status, detectionTimeout time.Duration) bool {
	if old == nil {
		return true
	}
	if summarize(old, detectionTimeout) != summarize(st, detectionTimeout) {
		return true
	}
	// Successive statuses often share one Config, so comparing the pointers first saves the deep comparison.
	return old.Config != st.Config && !reflect.DeepEqual(old.Config, st.Config)
}

// statusSummary is the part of an instance's status whose change calls for a reconcile at once. The struct is comparable.
type statusSummary struct {
	flushedAt         int64
	originDifferences string

	// The process.
	bootID, version string
	stopping        bool // the server is shutting down
	stalled         bool // the event loop has been blocked for the detection timeout
	diskFails       bool // the server reports a disk error

	// The role.
	role                          instance.Role
	epoch, obeyedEpoch, roleEpoch uint64                 // as in instance.Status
	writes                        instance.WriteVerdict  // whether the role and the lease allow writes
	reads                         instance.ReadVerdict   // whether the data is fresh enough for reads
	refusal                       instance.RefusalReason // why a primary refuses writes nevertheless
	leaseMembers                  int                    // the number of instances of which a majority renews the lease
	leaseMillis                   int64                  // the lease's duration
	syncSettled                   bool                   // the write quorum also covers the writes from before its last change
	syncReplicas                  int                    // for how many replicas writes wait

	// The data.
	history              instance.History // the replication IDs
	knowsOffset, loading bool
	savedTail            string             // the file with a former primary's writes that the new primary lacks
	check                checkSummary       // the state of consistency checks
	copy                 instance.CopyState // what the volume records about its data, such as a finding

	// The link to the instance's own primary.
	linkAddress             string
	link                    instance.LinkState
	linkDown                bool
	fullSyncs, partialSyncs int64

	// The instance's replicas.
	replicas, online, acking int   // how many are connected, are online, and have acknowledged an offset
	silentReplicas           int   // how many have stopped acknowledging
	slowLinks                int   // how many are falling behind
	lagMillis                int64 // the sum of their lags up to instance.LagsAfter, which decide who may be evicted
	staleReplicas            int   // how many are too far behind for readers
	replicasStale            bool  // writes have been unreplicated for too long
	replicasLag              bool  // or for so long that the primary should not be evicted
	writersHeld              bool  // writers wait for replicas

	// The disk.
	disk         instance.DiskVerdict
	diskShutDown bool

	// The replication backlog.
	backlogBytes   int64                  // the backlog's capacity
	writeRateKnown bool                   // the server has measured its write rate
	backlog        decide.BacklogPressure // the write rate and the memory use, in coarse steps

	wantedMemory  int64 // the size of a value that waits for a higher maxmemory
	writesDelayed bool

	// The origin of a standby or a migration.
	standbyLags    bool  // the lag is unknown or too high
	sourceFill     int64 // the sixteenths of maxmemory that the origin's data would take, at most 15
	sourceFull     bool  // the link is down because the origin has no room for a backlog
	sourceTooLarge bool  // the link is down because the origin's data does not fit

	// ACL users.
	knowsUsers      bool
	awaitsUsers     bool
	usersVersion    string
	passwordLookups uint64 // grows when a client tries an unknown password, which the operator then looks up
}

// checkSummary is the part of an instance's consistency check state whose change calls for a reconcile.
type checkSummary struct {
	running, last string // the IDs of the running check and of the last check
	repairedAfter string // identifies the last repair whose full resync is complete
	differences   int    // in how many checks in a row the data has differed
	repairInAOF   bool   // the instance has an AOF again after a repair, which ends the repair
}

// summarizeCheck extracts the checkSummary from an instance's status, whose Check must not be nil. The progress of a
// running check is left out, because the progress changes all the time.
func summarizeCheck(st *instance.Status) checkSummary {
	c := st.Check
	summary := checkSummary{repairedAfter: c.RepairedAfter, differences: c.Differences}
	summary.repairInAOF = c.RepairedAfter != "" && st.Log != nil // Log describes the AOF, and is nil unless the AOF is complete
	if c.Running != nil {
		summary.running = c.Running.ID
	}
	if c.Last != nil {
		summary.last = c.Last.ID
	}
	return summary
}

// summarize extracts the statusSummary from an instance's status. Parts that the status lacks stay zero.
func summarize(st *instance.Status, detectionTimeout time.Duration) statusSummary {
	summary := statusSummary{
		bootID: st.BootID, version: st.Version,
		role: st.Role, epoch: st.Epoch, obeyedEpoch: st.ObeyedEpoch, roleEpoch: st.RoleEpoch, writes: st.Writes,
		history: st.History, knowsOffset: st.Offset != nil, loading: st.Loading != nil,
		stalled:      decide.Stalled(st, detectionTimeout),
		backlogBytes: st.Window.CapacityBytes, writeRateKnown: st.Window.WriteBytesPerSecond != nil,
		replicas: len(st.Replicas), slowLinks: len(st.SlowLinks), stopping: st.Stopping, diskFails: st.DiskError != "",
	}
	summary.disk, summary.diskShutDown = st.DiskVerdict(), st.DiskIsShutDown()
	summary.flushedAt, summary.reads = st.Flush.UnixMillis, st.Reads
	summary.replicasStale = st.Recency.ReplicasAreStale()
	summary.replicasLag, summary.writersHeld = st.Recency.ReplicasLag(), st.Pacing.HeldBack
	if st.Sync != nil {
		summary.syncSettled, summary.syncReplicas = st.Sync.Settled, st.Sync.Replicas
	}
	if st.Refusal != nil {
		summary.refusal = st.Refusal.Reason // without the message, which may hold growing numbers
	}
	if st.Origin != nil {
		summary.standbyLags, summary.sourceFull = decide.Lags(st.Origin.Standby), st.Origin.SourceFull != ""
		summary.sourceTooLarge, summary.originDifferences = st.Origin.SourceTooLarge, st.Origin.Differences
		if m := st.Memory; m != nil && m.MaxBytes > 0 {
			summary.sourceFill = min(16*st.Origin.SourceBytes/m.MaxBytes, 15)
		}
	}
	if st.Memory != nil {
		summary.wantedMemory, summary.writesDelayed = st.Memory.WantedBytes, st.Memory.WritesDelayed
	}
	if st.Config != nil {
		summary.backlog = decide.PressureOn(st)
	}
	if st.Users != nil {
		summary.knowsUsers, summary.usersVersion, summary.passwordLookups = true, st.Users.Version, st.Users.Lookups
		summary.awaitsUsers = st.Users.Awaited
	}
	if u := st.Upstream; u != nil {
		summary.linkAddress, summary.link, summary.linkDown = u.Address, u.State, u.DownMillis != nil
		summary.fullSyncs, summary.partialSyncs = u.FullSyncs, u.PartialSyncs
	}
	for _, r := range st.Replicas {
		if r.State == instance.FeedOnline {
			summary.online++
		}
		if r.AckedOffset != nil {
			summary.acking++
		}
		if decide.IsSilent(r, st, detectionTimeout) {
			summary.silentReplicas++
		}
		if r.LagMillis >= instance.StaleAfter.Milliseconds() {
			summary.staleReplicas++
		}
		summary.lagMillis += min(r.LagMillis, instance.LagsAfter.Milliseconds())
	}
	if st.Lease != nil {
		summary.leaseMembers, summary.leaseMillis = st.Lease.Members, st.Lease.DurationMillis
	}
	if st.Check != nil {
		summary.check = summarizeCheck(st)
	}
	if st.Copy != nil {
		summary.copy = *st.Copy
	}
	if st.SavedTail != nil {
		summary.savedTail = st.SavedTail.File
	}
	return summary
}
