package instance

import "time"

// DefaultPort is the port of the instance API.
const DefaultPort = 7379

// Paths of the instance API. All take and return JSON.
const (
	PathStatus   = "/v1/status"   // GET  -> Status
	PathWatch    = "/v1/watch"    // GET  -> a stream of Status, one JSON object per line
	PathFence    = "/v1/fence"    // POST FenceRequest    -> Status
	PathPromote  = "/v1/promote"  // POST PromoteRequest  -> Status
	PathFollow   = "/v1/follow"   // POST FollowRequest   -> Status
	PathLease    = "/v1/lease"    // POST LeaseRequest    -> Status
	PathTerms    = "/v1/terms"    // POST TermsRequest    -> Status
	PathHandover = "/v1/handover" // POST HandoverRequest -> Status
	PathCutover  = "/v1/cutover"  // POST CutoverRequest  -> Status
	PathUsers    = "/v1/users"    // POST UsersRequest    -> Status
)

// WatchInterval is the longest silence of a healthy watch stream.
const WatchInterval = 500 * time.Millisecond

// A request can arrive after a later one, because the network delays it or a process
// is stopped. So FollowRequest, TermsRequest, HandoverRequest and UsersRequest name the status
// of the instance on which they were decided, by BootID and StatusSeq. The instance
// refuses them (CodeOutdated) when
//
//   - that status came from another process,
//   - it was made before the instance last accepted a change of the role or of the
//     lease's terms in this epoch, or of the users, so that no earlier order can undo
//     that change,
//   - or it was made more than OrderLife ago.
//
// The other requests may arrive in any order. A LeaseRequest grants time from when
// its status was made, and changes nothing else. A repeated FenceRequest or
// PromoteRequest changes nothing.

// OrderLife is how old the status behind an order may be. It is longer than the
// operator waits for an answer.
const OrderLife = 3 * time.Second

// FenceRequest: store the epoch, stop writes, drop the link to the old primary
// and acknowledge nothing to it any more. The answer is the status after that.
type FenceRequest struct {
	Epoch uint64 `json:"epoch"`
	// ClusterUID, when set, is stored with the epoch, and reported as Status.ClusterUID from then on.
	ClusterUID string `json:"clusterUID,omitempty"`
}

// PromoteRequest: become the primary of the epoch. The server draws a new
// replication ID and keeps the old one as its second ID. Repeating a promotion
// of the same epoch is harmless and changes nothing.
type PromoteRequest struct {
	Epoch      uint64 `json:"epoch"`
	ClusterUID string `json:"clusterUID,omitempty"` // as in FenceRequest
	// Members is the number of instances of the cluster, this one included
	// (1 or more). A majority of them keeps the lease alive.
	Members int `json:"members"`
	// LeaseMillis is how long the primary may take writes after it was last heard
	// (100 to 60,000).
	LeaseMillis int64 `json:"leaseMillis"`
	// BootID is the process that was chosen for its data. Another process in its
	// place, perhaps with less data, refuses the request (CodeConflict). Empty: any
	// process.
	BootID string `json:"bootID,omitempty"`
	// StatusSeq names a status of that process, such as its answer to a
	// FenceRequest. A first lease counts from when that status was made, as in
	// LeaseRequest. Without it a promotion grants no time: in a cluster of more
	// than one, writes begin with the first renewal or with the acknowledgements of
	// a majority.
	StatusSeq uint64 `json:"statusSeq,omitempty"`
	// Sync is how many replicas have to hold a write before a client may learn of it; nil:
	// none.
	Sync *SyncTerms `json:"sync,omitempty"`
	// Origin, when set, is where the primary takes its data from, instead of writes. The
	// history of the data is the Origin's then, and no new one begins. A promotion that is
	// repeated with another Revision changes the settings of the link.
	Origin *Origin `json:"origin,omitempty"`
	// Zone is that of the instance's node. It becomes its availability-zone, unless the configuration has one.
	Zone string `json:"zone,omitempty"`
	// Ancestors are those of the history that begins, oldest first, each as ID/OFFSET/failover or
	// ID/OFFSET/reloaded, with spaces between them. Standbys and archivers learn them from the instance.
	Ancestors string `json:"ancestors,omitempty"`
	// SlotFloor, unless 0, says that the cluster is a shard. The primary serves no slot if its ledger is before
	// this position, as after the loss of all volumes. Servers without Status.Shard ignore it, and must not be elected.
	SlotFloor int64 `json:"slotFloor,omitempty"`
	// LastCopyMillis, unless 0, says that the primary's data ends with its pod, and how long after SIGTERM that pod is killed.
	// The primary then blocks writes at the signal, and uses that time to hand its writes on.
	LastCopyMillis int64 `json:"lastCopyMillis,omitempty"`
	// PatienceMillis is for how long after the promotion writes wait for a lease instead of being refused, up to
	// MaxPatienceMillis. That ends when a majority has followed the primary.
	PatienceMillis int64 `json:"patienceMillis,omitempty"`
}

// SyncTerms say what an acknowledged write promises: so many of these instances hold it,
// besides the primary.
type SyncTerms struct {
	Replicas  int      `json:"replicas"`            // 0: a write is acknowledged when the primary has it
	Instances []string `json:"instances,omitempty"` // the IDs of those that count, without the primary's
	// MaxLossMillis is a grace period: writes that too few hold are acknowledged until the oldest of them is so old.
	// Servers without Status.Recency ignore it and wait for every write, which keeps the same promise.
	MaxLossMillis int64 `json:"maxLossMillis,omitempty"`
	// Alone, with 0 Replicas: a write is acknowledged when the primary's disk has synced it. Servers of 0.8.0 ignore it.
	Alone bool `json:"alone,omitempty"`
	// Buffered lets the primary's own copy of a write wait in shared memory, instead of holding the reply until the AOF's file has it.
	// After such a run a new pod does not report FilesIntact. Servers of 0.8.0 ignore it.
	Buffered bool `json:"buffered,omitempty"`
}

// FollowRequest: become a replica of Primary.
type FollowRequest struct {
	Epoch      uint64   `json:"epoch"`
	ClusterUID string   `json:"clusterUID,omitempty"` // as in FenceRequest
	BootID     string   `json:"bootID,omitempty"`     // of the process that is meant
	StatusSeq  uint64   `json:"statusSeq,omitempty"`  // the status of it on which this was decided
	Primary    Endpoint `json:"primary"`
	// Source, when set, is another replica from which to take a full
	// resynchronization if one is needed; the stream then comes from Primary. A request that
	// is repeated without it leaves that copy alone.
	Source *Endpoint `json:"source,omitempty"`
	// LeaseMillis sets how often to acknowledge: at least every quarter of it.
	LeaseMillis int64 `json:"leaseMillis"`
	// ReplicationID and Ancestors are the primary's; see PromoteRequest.
	ReplicationID string `json:"replicationID,omitempty"`
	Ancestors     string `json:"ancestors,omitempty"`
	Zone          string `json:"zone,omitempty"` // as in PromoteRequest
	// RepairAfter, when set, is the ID of a consistency check. If the replica differed in it, and has compared
	// nothing since, it takes a full resync and then reports CheckState.RepairedAfter. Otherwise the field is
	// ignored, so the request can be repeated. A request without it cancels a repair that has not replaced the data yet.
	RepairAfter string `json:"repairAfter,omitempty"`
	// RoutingDelayMillis is for how long a Service may still lead clients to an instance that it no longer lists. For so long a
	// former primary proxies its clients, and a replica that gets SIGTERM serves its readers. Servers use at least
	// LeastRoutingDelay.
	RoutingDelayMillis int64 `json:"routingDelayMillis,omitempty"`
	// OriginIsDown: the primary passes on the stream of an origin that it cannot reach. It can add no heartbeat to that stream, so
	// its silence is no reason to end the link.
	OriginIsDown bool `json:"originIsDown,omitempty"`
}

// The range of FollowRequest.RoutingDelayMillis. The longest delay leaves a deleted pod half of its grace period.
const (
	LeastRoutingDelay   = 3 * time.Second
	LongestRoutingDelay = 30 * time.Second
)

// Endpoint is where an instance serves its clients and replicas.
type Endpoint struct {
	Host string `json:"host"`
	Port int    `json:"port"` // 1 to 65535
	// TLS: the instance encrypts, and expects its replicas to do so. Status.TLS says it.
	TLS bool `json:"tls,omitempty"`
	// Name is the host that Sentinel's clients are told; empty: Host. The instance itself needs no DNS.
	Name string `json:"name,omitempty"`
}

// LeaseRequest: the operator's renewal of the lease.
//
// It counts from the moment at which the server *made* the status numbered
// StatusSeq, not from its arrival: a renewal that was delayed, or whose operator
// was suspended between reading and answering, grants no time beyond what that
// operator could know.
type LeaseRequest struct {
	Epoch     uint64 `json:"epoch"`
	BootID    string `json:"bootID"` // whose StatusSeq is meant
	StatusSeq uint64 `json:"statusSeq"`
}

// TermsRequest: use other terms from now on, for the lease and for acknowledging writes. It
// grants no time.
//
// The answer proves that the terms are in force, and that no request that was sent
// earlier can change them any more, even if they were the same before.
type TermsRequest struct {
	Epoch       uint64 `json:"epoch"`
	BootID      string `json:"bootID"`
	StatusSeq   uint64 `json:"statusSeq"`   // the status on which this was decided
	Members     int    `json:"members"`     // as in PromoteRequest
	LeaseMillis int64  `json:"leaseMillis"` // as in PromoteRequest
	// Sync as in PromoteRequest; nil leaves it as it is.
	Sync *SyncTerms `json:"sync,omitempty"`
}

// HandoverRequest: pause writes, wait until Target has everything, then yield: the
// server is then fenced, and the target has all data. If the target does not catch
// up within TimeoutMillis, writes go on as before and the answer is
// CodeHandoverTimeout; if it disconnects meanwhile, CodeUnknownTarget.
type HandoverRequest struct {
	Epoch            uint64 `json:"epoch"` // the primary's own, current epoch
	BootID           string `json:"bootID,omitempty"`
	StatusSeq        uint64 `json:"statusSeq,omitempty"` // the status on which this was decided
	TargetInstanceID string `json:"targetInstanceID"`
	TimeoutMillis    int64  `json:"timeoutMillis"` // 1 to 500
	// CatchUp asks the primary not to pause for a target that lags by more than TimeoutMillis. The primary then slows its writers
	// down for a few seconds, and answers CodeCatchingUp, after which the operator repeats the request.
	CatchUp bool `json:"catchUp,omitempty"`
	// OnlyCatchUp asks for the slowing alone: the primary keeps its role, and always answers CodeCatchingUp.
	OnlyCatchUp bool `json:"onlyCatchUp,omitempty"`
	// LastCopyMillis is as in PromoteRequest. The primary's volume claim may have been deleted since the promotion.
	LastCopyMillis int64 `json:"lastCopyMillis,omitempty"`
	// PatienceMillis is for how long after the handover clients may wait for the successor, up to MaxPatienceMillis. With 0
	// they wait for 2 s.
	PatienceMillis int64 `json:"patienceMillis,omitempty"`
}

// MaxPatienceMillis is the limit of PatienceMillis in any request. It leaves a deleted pod the time to save its data.
const MaxPatienceMillis = 15_000

// Code names why a request was refused, so that nobody matches text.
type Code string

const (
	CodeInvalidRequest  Code = "InvalidRequest"  // 400: malformed, or a value out of range; Message says which
	CodeStaleEpoch      Code = "StaleEpoch"      // 409: the epoch is lower than the stored one, which Status has
	CodeConflict        Code = "Conflict"        // 409: contradicts what this epoch already decided, e.g. promote after follow
	CodeOutdated        Code = "Outdated"        // 409: decided on a status that is too old, or older than what it would change; Status has the present state
	CodeNotPrimary      Code = "NotPrimary"      // 409: only a primary can do this
	CodeUnknownTarget   Code = "UnknownTarget"   // 409: the handover's target is not an online replica
	CodeCatchingUp      Code = "CatchingUp"      // 409: the handover's target is too far behind; writers are slowed, so ask again
	CodeHandoverTimeout Code = "HandoverTimeout" // 504: the target did not catch up in time; nothing has changed
	CodeNotReady        Code = "NotReady"        // 503: still loading
	CodeBusy            Code = "Busy"            // 503: the reactor did not answer in time; fencing has been recorded all the same
	CodeShuttingDown    Code = "ShuttingDown"    // 503: the server ends; fencing has been recorded all the same
	CodeOrigin          Code = "Origin"          // 502: the Origin could not be left; it takes writes as before, unless Message says otherwise
	CodeStorage         Code = "Storage"         // 500: the epoch or the users could not be stored and may be forgotten; they are obeyed all the same
)

// Error is the body of every answer that is not 2xx.
type Error struct {
	Code    Code    `json:"code"`
	Message string  `json:"message"`
	Status  *Status `json:"status,omitempty"`
}

// Error makes it usable as a Go error.
func (e *Error) Error() string { return string(e.Code) + ": " + e.Message }
