package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/liveness"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// Observation is everything that one decision may look at besides the cluster's
// spec and its earlier decisions. Times are on the operator's own clock and carry
// its monotonic reading; instances report only how long ago something was.
type Observation struct {
	// At is when the observation began, and the moment as of which the verdicts hold; zero when that is not known.
	At time.Time
	// Members are the instances that exist, vote or are wanted, in the order of
	// their ordinals.
	Members []Member
	Self    Self
	// Handover is the last planned move that failed; nil when there was none in the
	// present epoch.
	Handover *FailedHandover
	// Cutover is the last cutover that failed; nil when there was none in the present
	// epoch.
	Cutover *FailedCutover
	// Yielded is the planned move for which the primary has handed over; nil when
	// this operator has not asked for one in the present epoch.
	Yielded *PlannedMove
	// Certificates are what instances have last shown to clients, by their names.
	Certificates map[string]ShownCertificate
	// UpdatesAfter is the cluster that is updated to the operator's version before this
	// one; empty when there is none to wait for.
	UpdatesAfter string
	// UpgradeFails: the update to the operator's version has left this cluster with a pod
	// that does not start, so the others wait.
	UpgradeFails bool
	Users        Users
	// SpecError is the mistake for which the operator refuses the spec; empty when there is none.
	SpecError string
	// TooOld is the result of the function TooOld. Unless it is empty, nothing is decided but the primary's lease.
	TooOld string
	// Unrouted: the last attempt to point the writers' Service at the primary has failed.
	Unrouted bool
	// Archive is how far the archive of spec.backup reaches; zero when no archiver has reported that.
	Archive control.End
	// RoutingDelay is for how long a Service may still lead to an instance that it no longer lists; 0: the servers' default.
	RoutingDelay time.Duration
	Size         Size
	// Vacancies are the nodes that would take a new pod of each replica that CrowdedReplicas names; nil when nobody has looked.
	Vacancies map[string][]Vacancy
}

// Vacancy is a node that is ready, and that a pod's selectors and tolerations allow. Only the scheduler knows whether it has room.
type Vacancy struct {
	Node, Zone string
	// BeyondVolume: the instance's volume cannot be attached there.
	BeyondVolume bool
}

// PlannedMove is a planned change of primary.
type PlannedMove struct {
	Epoch  uint64 // of the primary that hands over
	Target string // empty while no instance can take over
	Reason v1alpha1.FailoverReason
	Since  time.Time // when it began
}

// Self is what the operator knows of itself.
type Self struct {
	// OthersUntil is until when another operator may have granted leases: one that led before
	// this one, or a successor that this one cannot rule out.
	OthersUntil time.Time
	// EarlierUntil is the same for operators that led before the last one of those; zero when
	// that is not known.
	EarlierUntil time.Time
	// GrantedFrom is when the newest status was received on which this operator
	// has based a grant to the present primary; zero when it has granted none.
	GrantedFrom time.Time
	// Ending: this operator was told to end. It leaves planned changes of primary to the next
	// one, because it might not live to complete them.
	Ending bool
}

// FailedHandover is a planned move that the primary refused or that ran out of
// time, or whose target is still catching up (instance.CodeCatchingUp), which does not count
// in Failures. The primary has kept its role.
type FailedHandover struct {
	At       time.Time
	Target   string
	Reason   v1alpha1.FailoverReason
	Failures int // in a row, with this target and for this reason
	Err      error
}

// Member is one instance: what is wanted of it and what is known of it.
type Member struct {
	Name    string // "demo-2"; also the name of its pod
	Ordinal int
	Wanted  bool // below spec.instances
	Voter   bool // in status.voters
	Pod     Pod
	Claim   ClaimState
	Volume  Volume
	View    View
	// Liveness is the failure detector's verdict. If it is empty, a decision asks the detector as of its own time.
	Liveness liveness.Verdict
}

// Volume is what is known of an instance's volume claim besides its state.
type Volume struct {
	Bytes       int64 // its capacity, or what it asks for if that is more; 0 when there is none
	Replaceable bool  // the operator has created it, and may delete it
	Outdated    bool  // the spec names another storage class
	BeganEmpty  bool  // it was made without data, so whatever it holds was written by this cluster or an earlier one
}

// PodState is what is known of an instance's pod.
type PodState string

const (
	PodUnknown PodState = ""        // could not be observed
	PodMissing PodState = "Missing" // the API server holds none. Its process may still run: a pod can be deleted by force.
	PodPending PodState = "Pending" // none of its containers has ever run
	PodRunning PodState = "Running" // its container runs, or has run and will again
	PodEnded   PodState = "Ended"   // failed or succeeded, for good
)

// Pod is what the API server reports about an instance's pod.
type Pod struct {
	State    PodState
	UID      string
	Image    string // of its server
	IP       string // empty until it has one
	Node     string // empty until it is scheduled
	Zone     string // of the node; empty when it has none
	NodeLost bool   // the API server says that the node is not ready
	// NodeCordoned: the node would not take this pod again, as when it is being drained.
	NodeCordoned bool
	Deleting     bool // asked to end; also when it is Missing and its process is still heard
	// GracePeriod is how long after SIGTERM its server is killed.
	GracePeriod time.Duration
	// Finalizers keep the pod in the API after its end, until whoever has set them takes them off.
	Finalizers []string
	// Kept: it has ended, and they have kept it for longer than it takes to clean up after a pod.
	Kept bool
	// Ready: the kubelet finds that its server has a role and serves it.
	Ready bool
	// NotReadySince is since when the pod as a whole is not ready, on its node's clock; zero when it is ready, or
	// when the kubelet has not said.
	NotReadySince time.Time
	Outdated      bool // differs from what the spec asks for in a way that needs a new pod
	// Upgrade: it is outdated although the spec has not changed since the pod was
	// made, so the operator has.
	Upgrade bool
	// CreatedAt is on the API server's clock, in whole seconds: it is good for telling which of two pods is older.
	CreatedAt time.Time
	// Inherited: it is older than the cluster, so an earlier one of this name has left it.
	Inherited bool
	// End is how the pod has ended for good, such as "Evicted: ..."; empty while it has not.
	End string
	// Rejected: it ended within seconds of being made, as when its node does not take it. Another
	// one would most likely end the same way.
	Rejected bool
	// Proxied: another process may answer in the server's name, such as that of a service mesh. What
	// its connections show then says nothing about the server.
	Proxied bool
	// EndedContainers are the IDs of containers of this pod that the kubelet has
	// reported as terminated.
	EndedContainers []string
	// RunningSince is when the kubelet has started the server's container, on the node's clock; zero while none runs.
	RunningSince time.Time
	// EndedAt is when the server's container has last ended, on the node's clock; zero when it never has.
	EndedAt time.Time
	// BacksOff: its server was killed or crashed more than once, and the kubelet has not started it again yet.
	BacksOff bool
	// BackedOff: its server was killed or crashed several times, and the kubelet waits
	// for a minute or more before it starts it again.
	BackedOff bool
	// VolumeShutDown: its server has last exited with instance.ExitVolumeShutDown.
	VolumeShutDown bool
	// Trouble is why the container does not start, such as "ImagePullBackOff: ...";
	// empty when nothing is known to be wrong.
	Trouble string
	// CrashLoops: the trouble is that the server ends again and again.
	CrashLoops    bool
	Unschedulable string // why no node is found for it; empty when there is one
	// UnschedulableSince is since when that is so, on the scheduler's clock.
	UnschedulableSince time.Time
	// MemoryLimit is the limit in force for its server, whoever has set it, in bytes; 0 when there is none.
	MemoryLimit int64
	// Live: its server takes new directives while it runs.
	Live bool
	// Resizing and Reconfiguring: its resources, or its directives, are being changed in place.
	Resizing, Reconfiguring bool
	// SizesBacklog: the change of directives is only the size that the operator has chosen for the backlog.
	SizesBacklog bool
	Seed         Seed
}

// Seed is the init container that fills a pod's volume; zero when it has none.
type Seed struct {
	ID          string // the value of v1alpha1.AnnotationSeed
	FromArchive bool
	Result      *control.Result // of the last attempt to restore an archive; nil while none has ended
}

// ClaimState is what is known of an instance's volume.
type ClaimState string

const (
	ClaimUnknown   ClaimState = ""          // could not be observed
	ClaimEphemeral ClaimState = "Ephemeral" // the data lives and dies with the pod
	ClaimMissing   ClaimState = "Missing"   // there is no claim, hence no data
	ClaimUnbound   ClaimState = "Unbound"   // it has never had a volume and gets an empty one, hence no data
	ClaimNew       ClaimState = "New"       // there is a volume, made for this cluster, which has had no primary yet
	ClaimPrepared  ClaimState = "Prepared"  // it has no volume yet, and gets one that may hold data, as when a backup is restored
	ClaimBound     ClaimState = "Bound"     // there is a volume; only the instance knows what is on it
	ClaimDeleted   ClaimState = "Deleted"   // the same, but Kubernetes removes it as soon as no pod uses it
	ClaimLost      ClaimState = "Lost"      // its volume is gone
)

// HasVolume reports whether the instance has a volume that outlives its pod.
func (c ClaimState) HasVolume() bool { return c == ClaimBound || c == ClaimNew }

// View is what the operator has heard of one instance, and how.
type View struct {
	// Status is the last one received; nil when none was since this operator
	// process has started.
	Status *instance.Status
	// HeardAt is when Status arrived: it was made no later than that.
	HeardAt time.Time
	// MadeAfter is a moment after which Status was made, on the operator's clock:
	// when it was asked for, or a little before it arrived on the stream.
	MadeAfter time.Time
	// BootHeardAt is when the first status of Status.BootID arrived.
	BootHeardAt time.Time
	// LoadMovedAt is when a status last showed that the instance had started, or had come further in loading its data.
	LoadMovedAt time.Time
	// Loads is how many processes of the instance were heard since one last had all of its data.
	Loads int
	// Peak is how fast the offset of this boot has lately grown.
	Peak PeakRate
	// LastBoot is the last status of the process before Status.BootID; nil when
	// none was heard.
	LastBoot          *instance.Status
	LastBootMadeAfter time.Time
	LastBootPeakRate  *float64
	// Exit says how the process Status.BootID is known to have exited, and LastBootExit is the same for LastBoot.
	Exit, LastBootExit Exit
	// PodUID is the pod from which Status came.
	PodUID string
	// NoNodeAt is when the API server itself, and no cache, was asked and said that the present pod has no node; zero otherwise.
	NoNodeAt time.Time
	// AskedAt is when the last request was sent that the process Status.BootID has answered. Unlike MadeAfter, it bounds the age of
	// Status whatever the network does.
	AskedAt time.Time
	// Ceiling bounds what the instance has acknowledged, if it has acknowledged nothing since.
	Ceiling Ceiling
	// RefusesSince is since when every status has had a Refusal; zero when Status has none.
	RefusesSince time.Time
	// Watermark outlasts the processes of the instance, but not that of the operator.
	Watermark Watermark
	// Outlives is the address at which the instance is still heard although its pod
	// is gone from the API server; empty otherwise. A pod that is deleted by force
	// is gone at once, but its processes run on for some seconds.
	Outlives string
	// TryingSince is when the operator began to talk to the instance at its
	// present address; zero when it has none.
	TryingSince time.Time
	// LostAt is when the stream of statuses broke; zero while it is open or has
	// never been.
	LostAt time.Time
	// Severed: the stream that carried Status was closed or reset, and no status has
	// arrived since. A broken network does not do that, but a firewall does.
	Severed bool
	// Closed: it was severed by the instance's kernel, because the process had ended. A
	// firewall cannot do that.
	Closed bool
	// PortsClosedAt is when, after Closed, both ports of the instance refused new
	// connections; zero while that was not seen.
	PortsClosedAt time.Time
	// SaidGoodBye: the process itself has closed that stream, as it does when it ends in
	// order, and no status has arrived since.
	SaidGoodBye bool
	// Failure says how the last attempt to talk to it ended; empty when it is
	// well.
	Failure instance.Failure
	// Container is the ID of the container in which the process Status.BootID
	// was seen to run; empty when that is not known.
	Container string
	// ConfirmedAt is when a direct request to the instance, as a suspected primary, last
	// failed or was answered by another instance; zero when that never happened.
	ConfirmedAt time.Time
	// Replaced is the election that takes the primary's role from the instance.
	Replaced Replacement
	// FenceTriedAt is when the last fencing in the present epoch was tried; zero
	// when none was.
	FenceTriedAt time.Time
	// LinkDown is the last word of this boot that its link to a primary had broken.
	// A replica that is fenced drops its link and does not tell any more what
	// had become of it.
	LinkDown LinkDown
	// Followed is the last order to follow that this boot has accepted; nil when
	// none is known.
	Followed *instance.FollowRequest
	// SyncTold are the last terms for acknowledging writes that this boot has accepted from this
	// operator. No order that was sent before them can change what it keeps to.
	SyncTold ToldSync
	// LeaseTold is the longest duration of the lease that this boot was told, and may
	// still come to know of: no later terms were accepted. 0 when there is none.
	LeaseTold time.Duration
}

// Replacement is the election after a primary.
type Replacement struct {
	Epoch uint64 // of the primary; 0: none is known
	// SeenAt is when this operator first saw that the election was stored. Whoever stored it
	// had stopped granting leases to the primary before.
	SeenAt time.Time
}

// LinkDown is a replica's word that its link to a primary has broken.
type LinkDown struct {
	Address string    // that the link led to
	HeardAt time.Time // when a status had last said so; zero when none has since the link was up
}

// PeakRate is the fastest growth of an offset between two statuses within the last
// seconds, in bytes a second. A load that is over says nothing about the present, so
// two periods are kept, and the older one is dropped when the newer one is full.
type PeakRate struct {
	Present, Before *float64  // nil while nothing was measured
	Since           time.Time // when the present period began
}

// peakPeriod: a peak is remembered for 5 to 10 seconds, as long as the average that the
// servers tell goes back.
const peakPeriod = 5 * time.Second

// Note takes in a rate that was measured at a moment.
func (p *PeakRate) Note(rate float64, at time.Time) {
	if at.Sub(p.Since) >= peakPeriod {
		p.Before, p.Present, p.Since = p.Present, nil, at
	}
	if p.Present == nil || rate > *p.Present {
		p.Present = new(rate) // the address of the argument would cost an allocation in every call
	}
}

// Highest is the peak of both periods; nil when nothing was measured.
func (p PeakRate) Highest() *float64 {
	if p.Present == nil || p.Before != nil && *p.Before > *p.Present {
		return p.Before
	}
	return p.Present
}

// NotePeak takes in how fast the offset has grown since the last status of the same
// boot. Statuses that came close together say little.
func (v *View) NotePeak(st *instance.Status, at time.Time) {
	old := v.Status
	if old == nil || old.BootID != st.BootID || old.Offset == nil || st.Offset == nil {
		return
	}
	apart := at.Sub(v.HeardAt)
	if apart < 20*time.Millisecond || *st.Offset < *old.Offset {
		return
	}
	v.Peak.Note(float64(*st.Offset-*old.Offset)/apart.Seconds(), at)
}

// NoteLoad takes in how far a status says that a load has come. It is called before st becomes Status.
func (v *View) NoteLoad(st *instance.Status, at time.Time) {
	old := v.Status
	switch {
	case old == nil || old.BootID != st.BootID:
		v.LoadMovedAt = at
		v.Loads++
	case old.Loading != nil && (st.Loading == nil || st.Loading.DoneBytes != old.Loading.DoneBytes):
		v.LoadMovedAt = at
	}
	if st.Offset != nil {
		v.Loads = 0
	}
}

// NoteLink takes in what a status says of the link to the primary.
func (v *View) NoteLink(st *instance.Status, at time.Time) {
	switch u := st.Upstream; {
	case u == nil || u.State == instance.LinkNone || st.Divergence != nil:
		// No link is wanted any more, or the replica has ended it itself. What became of
		// the last one stays known.
	case u.State == instance.LinkConnected:
		v.LinkDown = LinkDown{}
	case u.DownMillis != nil:
		v.LinkDown = LinkDown{Address: u.Address, HeardAt: at}
	}
}

// Heard reports whether the instance is in touch: something was heard within
// silence, and the stream has not broken since. False does not mean that the instance
// has failed, so decisions use Member.Liveness instead.
func (v View) Heard(now time.Time, silence time.Duration) bool {
	return v.Open() && now.Sub(v.HeardAt) < silence
}

// Open reports whether something was heard, and the stream has not broken since.
func (v View) Open() bool {
	return v.Status != nil && (v.LostAt.IsZero() || v.LostAt.Before(v.HeardAt))
}

// Untried reports whether nothing is known of the instance yet, not even that it cannot be reached.
func (v View) Untried() bool { return v.Status == nil && v.Failure == "" }

// Quiet reports whether the instance, though still in touch, should have sent something by now
// and has not been asked yet. An answer may take as long as the operator waits for it, so the
// operator asks early: when the silence has lasted long enough, the loss is then confirmed as
// well.
func (v View) Quiet(now time.Time, silence time.Duration) bool {
	return now.Sub(v.HeardAt) >= QuietAfter(silence) && v.ConfirmedAt.Before(v.HeardAt)
}

// QuietAfter is half of the permitted silence, but no less than the longest pause between two
// messages of a healthy instance.
func QuietAfter(silence time.Duration) time.Duration { return max(silence/2, instance.WatchInterval) }

// SilentSince is the moment after which nothing was heard. It is never earlier
// than when the operator began to listen, so that a new operator does not take its
// own start for a silence of the instance.
func (v View) SilentSince() time.Time {
	if v.HeardAt.After(v.TryingSince) {
		return v.HeardAt
	}
	return v.TryingSince
}

// Member finds one by its name.
func (o Observation) Member(name string) (Member, bool) {
	for _, m := range o.Members {
		if m.Name == name && name != "" {
			return m, true
		}
	}
	return Member{}, false
}

// Seeing is the observation with newer views of the instances, by their names. Those instances are judged again.
func (o Observation) Seeing(views map[string]View) Observation {
	o.Members = slices.Clone(o.Members)
	for i, m := range o.Members {
		if v, ok := views[m.Name]; ok {
			o.Members[i].View, o.Members[i].Liveness = v, ""
		}
	}
	return o
}
