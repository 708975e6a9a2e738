package top

import (
	"cmp"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/history"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Roles that the view adds to those that instances report.
const (
	roleAway    = "away"    // the primary answers, and gets no acknowledgements from the instance
	roleSyncing = "syncing" // a full resync is under way
	roleLoading = "loading"
	roleUnknown = "unknown"
)

// Instance is one row of the replication pane.
type Instance struct {
	Name string `json:"name"`
	Role string `json:"role"`
	// State is the operator's word for it.
	State string `json:"state"`
	// Epoch and Writes are set for each instance that claims to be the primary.
	Epoch  *int64 `json:"epoch,omitempty"`
	Writes string `json:"writes,omitempty"`
	// AgeSeconds is set if the row does not describe the present. FromStatus says that the row has only the resource's
	// status to go by, whose offsets are up to 30 seconds old.
	AgeSeconds *float64 `json:"ageSeconds,omitempty"`
	FromStatus bool     `json:"fromStatus,omitempty"`
	Problem    string   `json:"problem,omitempty"` // why the instance itself cannot be asked

	// Backlog is the primary's, in the primary's row and in that of each instance whose place in it is known.
	Backlog     *Backlog   `json:"backlog,omitempty"`
	BehindBytes *int64     `json:"behindBytes,omitempty"`
	OnReconnect *Reconnect `json:"onReconnect,omitempty"`
	// MostData marks, while no primary answers, the replicas that have the most of the stream. BehindBytes is measured from them.
	MostData bool `json:"mostData,omitempty"`
	// ReceivedBytes is how much of a full resync's snapshot has arrived.
	ReceivedBytes *int64 `json:"receivedBytes,omitempty"`
}

// Backlog is how far back from the end of the stream a primary can continue, and how far it is configured to.
type Backlog struct {
	MemoryBytes    int64 `json:"memoryBytes"`
	MemoryCapacity int64 `json:"memoryCapacity"`
	DiskBytes      int64 `json:"diskBytes"`
	DiskCapacity   int64 `json:"diskCapacity"`
}

// Reconnect predicts the primary's answer if an instance asked to continue now.
type Reconnect struct {
	Partial bool   `json:"partial"`
	WhyFull string `json:"whyFull,omitempty"`
	// ForSeconds is how long Partial stays true for an instance that is away, at the present write rate. It counts on
	// the configured sizes alone, since an AOF rewrite can cut the disk's part back to that at any time. So 0 means
	// "until the next rewrite". It is absent while nothing is written.
	ForSeconds *float64 `json:"forSeconds,omitempty"`
}

// primary returns the instance that the others are measured against: of those that claim the role now, the one with the
// highest epoch. If none does, it is the one that the status names.
func (o *observations) primary(now time.Time) string {
	best, highest := "", int64(-1)
	for _, m := range o.cluster.Status.Members {
		r := o.instances[m.Name].latest()
		if epoch := r.info.orZero("lockstep_role_epoch"); r.leads(now) && epoch > highest {
			best, highest = m.Name, epoch
		}
	}
	if best == "" || highest < o.cluster.Status.Epoch {
		return cmp.Or(o.cluster.Status.Primary, best)
	}
	return best
}

func (r reading) leads(now time.Time) bool {
	return r.fresh(now) && r.info["lockstep_role"] == string(instance.RolePrimary)
}

func (o *observations) shownInstance(chosen string, now time.Time) string {
	if _, exists := findMember(o.cluster.Status.Members, chosen); exists {
		return chosen
	}
	return o.primary(now)
}

// stream is what a primary can serve.
type stream struct {
	history.Stream
	window  history.Window
	backlog Backlog
	rate    *float64 // bytes per second
}

func streamOf(primary *instanceObservations) stream {
	info := primary.latest().info
	s := stream{
		Stream: history.Stream{ID: info["master_replid"]},
		window: history.Window{
			Exists: info["repl_backlog_active"] == "1", First: info.orZero("repl_backlog_first_byte_offset"),
			End: info.orZero("master_repl_offset"),
		},
		backlog: Backlog{
			MemoryBytes: info.orZero("repl_backlog_histlen"), MemoryCapacity: info.orZero("repl_backlog_size"),
			DiskBytes: info.orZero("lockstep_disk_backlog_histlen"), DiskCapacity: info.orZero("lockstep_disk_backlog_size"),
		},
		rate: primary.rate(keptReadings, "master_repl_offset"),
	}
	if next := info.orZero("second_repl_offset"); next > 0 {
		s.Second, s.SecondThrough = info["master_replid2"], next-1
	}
	if first := info.orZero("lockstep_disk_backlog_first_byte_offset"); first > 0 {
		s.window.First = min(s.window.First, first)
	}
	return s
}

// place finds a position in the stream, by the rule that server and operator follow.
func (s stream) place(row *Instance, at position) {
	relation := s.Relation(at.history, at.offset)
	switch relation {
	case history.Foreign:
		row.OnReconnect = &Reconnect{WhyFull: "other history"}
		return
	case history.Parted:
		row.OnReconnect = &Reconnect{WhyFull: "has lost writes"}
		return
	case history.Same, history.Before:
	}
	offset := min(at.offset, s.window.End) // the instance may have been asked a moment after the primary
	behind := s.window.End - offset
	row.Backlog, row.BehindBytes = &s.backlog, &behind
	if s.window.Reach(offset) != history.Reaches {
		row.OnReconnect = &Reconnect{WhyFull: "out of backlog"}
		return
	}
	row.OnReconnect = &Reconnect{Partial: true}
	if row.Role == roleAway && s.rate != nil && *s.rate >= 1 {
		left := max(s.backlog.MemoryCapacity, s.backlog.DiskCapacity) - behind
		row.OnReconnect.ForSeconds = new(float64(max(left, 0)) / *s.rate)
	}
}

func describeInstances(o *observations, now time.Time) (rows []Instance) {
	primary := o.primary(now)
	for _, m := range o.cluster.Status.Members {
		row := describeAlone(m, o.instances[m.Name], now)
		switch leader := o.instances[primary]; {
		case !leader.latest().leads(now) || row.Role == roleSyncing || row.Role == roleLoading:
		case m.Name == primary:
			row.Backlog = new(streamOf(leader).backlog)
		default:
			o.placeReplica(&row, m, leader, now)
		}
		rows = append(rows, row)
	}
	// The replicas are asked at different moments, so their offsets can be compared only when the stream has stopped.
	if silence, _ := o.silenceOfPrimary(now); silence >= staleAfter && !o.instances[primary].latest().leads(now) {
		o.compareWithEachOther(rows, now)
	}
	return rows
}

// compareWithEachOther measures the replicas that answer from the one that is furthest, if all of them have one history.
func (o *observations) compareWithEachOther(rows []Instance, now time.Time) {
	offsets, furthest, histories := map[string]int64{}, int64(0), map[string]bool{}
	for _, row := range rows {
		r := o.instances[row.Name].latest()
		if offset := r.info.number("master_repl_offset"); offset != nil && r.fresh(now) && row.Role == string(instance.RoleReplica) {
			offsets[row.Name], furthest, histories[r.info["master_replid"]] = *offset, max(furthest, *offset), true
		}
	}
	for i, row := range rows {
		if offset, answers := offsets[row.Name]; answers && len(histories) == 1 {
			rows[i].BehindBytes, rows[i].MostData = new(furthest-offset), offset == furthest
		}
	}
}

// describeAlone fills in what needs no primary.
func describeAlone(m v1alpha1.Member, own *instanceObservations, now time.Time) Instance {
	r := own.latest()
	row := Instance{Name: m.Name, State: string(m.State), Role: r.info["lockstep_role"]}
	if own != nil && !r.fresh(now) {
		row.Problem = own.problem
		if own.isSilent(now) {
			row.Problem = cmp.Or(row.Problem, errSilent.Error())
		}
	}
	if row.Role == "" {
		row.Role, row.FromStatus, row.BehindBytes = cmp.Or(strings.ToLower(string(m.Role)), roleUnknown), true, m.LagBytes
		return row
	}
	switch {
	case !r.fresh(now):
		row.AgeSeconds = new(now.Sub(r.at).Seconds())
	case r.info["master_sync_in_progress"] == "1":
		row.Role, row.ReceivedBytes = roleSyncing, r.info.number("master_sync_read_bytes")
	case r.info["loading"] == "1":
		row.Role = roleLoading
	case r.leads(now):
		row.Epoch, row.Writes = r.info.number("lockstep_role_epoch"), r.info["lockstep_writes"]
	}
	return row
}

// placeReplica takes a connected replica's lag from the primary, which has read both offsets at the same moment.
func (o *observations) placeReplica(row *Instance, m v1alpha1.Member, primary *instanceObservations, now time.Time) {
	own, s := o.instances[m.Name], streamOf(primary)
	l, listed := o.linkOf(m, primary.latest().info)
	at, known := lastPosition(m, own, now)
	self := own.latest()
	linkUp := self.fresh(now) && self.info["master_link_status"] == "up" && strings.EqualFold(self.info["master_replid"], s.ID)
	switch {
	case self.leads(now): // a second primary keeps its role
	case listed && !l.online:
		row.Role, row.BehindBytes = roleSyncing, nil
		return
	case listed && l.silence < staleAfter && l.offset > 0:
		at, known = position{history: s.ID, offset: l.offset, at: primary.latest().at}, true
		row.Role = string(instance.RoleReplica)
	case !linkUp:
		row.Role = roleAway
	}
	if !known {
		return
	}
	row.BehindBytes, row.AgeSeconds, row.FromStatus = nil, nil, at.at.IsZero()
	if !row.FromStatus && row.Role == roleAway && !self.fresh(now) {
		row.AgeSeconds = new(now.Sub(at.at).Seconds())
	}
	s.place(row, at)
	if self.fresh(now) && self.info["lockstep_diverged"] == "1" {
		row.OnReconnect = &Reconnect{WhyFull: "data differs"}
	}
}

// lastPosition is where an instance says that it is, or else where it was last seen.
func lastPosition(m v1alpha1.Member, own *instanceObservations, now time.Time) (at position, known bool) {
	r := own.latest()
	if offset := r.info.number("master_repl_offset"); offset != nil && r.info["loading"] != "1" {
		at, known = position{history: r.info["master_replid"], offset: *offset, at: r.at}, true
	}
	if own != nil && own.acknowledged != nil && !r.fresh(now) {
		acknowledged := *own.acknowledged
		sameHistory := acknowledged.history == at.history
		if (sameHistory && acknowledged.offset > at.offset) || (!sameHistory && acknowledged.at.After(at.at)) {
			at, known = acknowledged, true
		}
	}
	if !known && m.Offset != nil {
		return position{history: m.ReplicationID, offset: *m.Offset}, true
	}
	return at, known
}
