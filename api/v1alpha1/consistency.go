package v1alpha1

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ConditionReplicasConsistent: in the last consistency check, every instance had the same data at the same offset.
// Unknown unless all were compared. On a set: that holds for every shard.
const ConditionReplicasConsistent = "ReplicasConsistent"

// Reasons of ReplicasConsistent.
const (
	ReasonSameData              = "SameData"
	ReasonReplicaDiffers        = "ReplicaDiffers"
	ReasonRepairing             = "Repairing"
	ReasonRepairNeedsPerson     = "RepairNeedsPerson"
	ReasonPrimaryDiffers        = "PrimaryDiffers"
	ReasonDiffersFromSource     = "DiffersFromSource"
	ReasonNoMajorityAgrees      = "NoMajorityAgrees"
	ReasonDisputeOpen           = "DisputeOpen"
	ReasonDifferenceUnconfirmed = "DifferenceUnconfirmed"
	ReasonRepaired              = "Repaired"
	ReasonNotChecked            = "NotChecked"
	ReasonNotAllCompared        = "NotAllCompared"
	ReasonCheckGivenUp          = "CheckGivenUp"
	ReasonCheckOverdue          = "CheckOverdue"
	ReasonChecksDisabled        = "ChecksDisabled"
	ReasonNoChecksFromOrigin    = "NoChecksFromOrigin"
	ReasonSingleInstance        = "SingleInstance"
)

// AnnotationVerify on a LockstepCluster asks for a consistency check whenever it gets a new value, such as the time.
// status.consistency.request has the answer.
const AnnotationVerify = "lockstep.dev/verify"

// DefaultCheckInterval is no default of the schema, which would change the template of every stored set.
const DefaultCheckInterval = 24 * time.Hour

// ConsistencyCheckSpec says when the instances compare their data.
type ConsistencyCheckSpec struct {
	// interval between checks. The default is 24h. Each cluster has its own time within it.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,5}(s|m|h))+$') && duration(self) >= duration('1m') && duration(self) <= duration('720h')",message="consistencyChecks.interval must be a duration between 1m and 720h; to turn the checks off, set consistencyChecks.disabled"
	// +optional
	Interval metav1.Duration `json:"interval,omitzero"`

	// disabled leaves only the checks that you ask for, and those that follow up on a difference.
	// +optional
	Disabled bool `json:"disabled,omitempty"`
}

// Every is the interval in force.
func (s ConsistencyCheckSpec) Every() time.Duration {
	return cmp.Or(s.Interval.Duration, DefaultCheckInterval)
}

// ConsistencyStatus is what consistency checks have found, and what follows from that. It names no keys.
type ConsistencyStatus struct {
	// running is the check in progress.
	// +optional
	Running *RunningCheck `json:"running,omitempty"`
	// last is the last check that has compared anything.
	// +optional
	Last *CheckReport `json:"last,omitempty"`
	// retry is set while checks end without a result for every instance.
	// +optional
	Retry *CheckRetry `json:"retry,omitempty"`
	// request answers the annotation lockstep.dev/verify.
	// +optional
	Request *CheckRequestStatus `json:"request,omitempty"`
	// repairs are the replicas whose data was found to be wrong. Operator state.
	// +listType=atomic
	// +optional
	Repairs []ReplicaRepair `json:"repairs,omitempty"`
	// dispute is set while you have to say which data is right. Operator state.
	// +optional
	Dispute *Dispute `json:"dispute,omitempty"`
	// cleared are the findings that have ended, and that a volume may still record. Operator state.
	// +listType=atomic
	// +optional
	Cleared []ClearedFinding `json:"cleared,omitempty"`
}

// Dispute is a difference between the instances that the operator does not settle by itself.
type Dispute struct {
	// check is the id of the check that has confirmed the difference.
	Check string `json:"check"`
	// since is when the operator has learned of it.
	Since metav1.Time `json:"since"`
	// parties are the instances that were compared.
	// +listType=atomic
	// +optional
	Parties []DisputeParty `json:"parties,omitempty"`
	// answeredIn is the epoch whose primary you have chosen, until a check has judged that choice.
	// +optional
	AnsweredIn int64 `json:"answeredIn,omitempty"`
}

// DisputeParty is one instance's part in a dispute.
type DisputeParty struct {
	// name of the instance.
	Name string `json:"name"`
	// instanceID is the identity of its data directory.
	InstanceID string `json:"instanceID"`
	// side is equal for instances that had the same data.
	Side int32 `json:"side"`
}

// ClearedFinding is an exclusion or a dispute that has ended for one volume.
type ClearedFinding struct {
	// instanceID is the identity of the data directory.
	InstanceID string `json:"instanceID"`
	// check is the id of the check that had led to the finding.
	// +optional
	Check string `json:"check,omitempty"`
}

// RunningCheck is a consistency check under way.
type RunningCheck struct {
	// id of the check.
	ID string `json:"id"`
	// epoch in which it runs.
	Epoch int64 `json:"epoch"`
	// startedAt is on the operator's clock.
	StartedAt metav1.Time `json:"startedAt"`
	// percent of the keys that the slowest instance has hashed, in steps of 10. Only for a check that you have asked for.
	// +optional
	Percent int32 `json:"percent,omitempty"`
}

// CheckReport is a consistency check that has ended.
type CheckReport struct {
	// id of the check.
	ID string `json:"id"`
	// epoch in which it ran.
	Epoch int64 `json:"epoch"`
	// time of the data that was compared, on the clock of the primary that started the check.
	Time metav1.Time `json:"time"`
	// endedAt is on the operator's clock.
	EndedAt metav1.Time `json:"endedAt"`
	// offset of the data that was compared, in bytes of the replication stream.
	Offset int64 `json:"offset"`
	// keys that the primary has hashed.
	Keys int64 `json:"keys"`
	// primary is the name of the instance that had that role.
	Primary string `json:"primary"`
	// image that all instances ran; absent during an update.
	// +optional
	Image string `json:"image,omitempty"`
	// majority are the instances that had the same data, if they were more than half of all. An instance that has
	// copied its data since all last agreed does not count towards that half.
	// +listType=atomic
	// +optional
	Majority []string `json:"majority,omitempty"`
	// instances has the result of each.
	// +listType=atomic
	Instances []CheckedInstance `json:"instances"`
}

// CheckedInstance is one instance's part in a check.
type CheckedInstance struct {
	// name of the instance.
	Name string `json:"name"`
	// instanceID is the identity of its data directory.
	// +optional
	InstanceID string `json:"instanceID,omitempty"`
	// result is Same, Unconfirmed (it differed once), Different (twice in a row) or NotCompared. Data is compared with
	// the primary's; in a standby, with that of the source's primary. A difference stands until the next comparison.
	Result CheckResult `json:"result"`
	// message says why it was not compared.
	// +optional
	Message string `json:"message,omitempty"`
}

// CheckResult is how an instance's data has compared.
type CheckResult string

// The values of CheckedInstance.Result.
const (
	ResultSame        CheckResult = "Same"
	ResultUnconfirmed CheckResult = "Unconfirmed"
	ResultDifferent   CheckResult = "Different"
	ResultNotCompared CheckResult = "NotCompared"
)

// CheckRetry is the back-off after checks that have left a question open.
type CheckRetry struct {
	// check is the id of the last such check.
	Check string `json:"check"`
	// failures is how many there were in a row.
	Failures int32 `json:"failures"`
	// at is the earliest time of the next check, unless you ask for one.
	At metav1.Time `json:"at"`
	// givenUp says why the last check has compared nothing; absent when it has compared something.
	// +optional
	GivenUp string `json:"givenUp,omitempty"`
}

// CheckRequestStatus says how far the operator is with a request for a check.
type CheckRequestStatus struct {
	// value of the annotation.
	Value string `json:"value"`
	// phase is Waiting, Checking, Done (status.consistency.last has the result) or Failed.
	Phase CheckRequestPhase `json:"phase"`
	// message says what it waits for, or why it has failed.
	// +optional
	Message string `json:"message,omitempty"`
}

// CheckRequestPhase is how far a request for a check has come.
type CheckRequestPhase string

// The values of CheckRequestStatus.Phase.
const (
	RequestWaiting  CheckRequestPhase = "Waiting"
	RequestChecking CheckRequestPhase = "Checking"
	RequestDone     CheckRequestPhase = "Done"
	RequestFailed   CheckRequestPhase = "Failed"
)

// ReplicaRepair is a replica whose data differed from that of the primary and a majority in two checks in a row.
type ReplicaRepair struct {
	// name of the instance.
	Name string `json:"name"`
	// instanceID is the identity of its data directory. An instance with a new volume starts afresh.
	InstanceID string `json:"instanceID"`
	// phase is Excluded, Resyncing or Repaired. Before Repaired, the replica serves no reads and is not promoted.
	Phase RepairPhase `json:"phase"`
	// since is when it entered that phase.
	Since metav1.Time `json:"since"`
	// attempts counts the full resyncs that the operator has ordered.
	// +optional
	Attempts int32 `json:"attempts,omitempty"`
	// recurred: it differs again within a week of a repair, so the operator orders no other.
	// +optional
	Recurred bool `json:"recurred,omitempty"`
	// check is the id of the check after which the last full resync was ordered.
	// +optional
	Check string `json:"check,omitempty"`
	// foundIn is the id of the check that has led to the exclusion.
	// +optional
	FoundIn string `json:"foundIn,omitempty"`
}

// RepairPhase is how far the repair of a replica has come.
type RepairPhase string

// The values of ReplicaRepair.Phase.
const (
	RepairExcluded  RepairPhase = "Excluded"
	RepairResyncing RepairPhase = "Resyncing"
	RepairDone      RepairPhase = "Repaired"
)

// SetAsideData is a snapshot of an instance's data from before a full resync.
type SetAsideData struct {
	// file is its path within the data directory.
	File string `json:"file"`
	// bytes is its size.
	Bytes int64 `json:"bytes"`
	// time at which it was made.
	Time metav1.Time `json:"time"`
	// gaveWay says that it was removed before its week was over, because the volume needed the space.
	// +optional
	GaveWay bool `json:"gaveWay,omitempty"`
}

// Excludes reports whether the data directory with this identity is known to hold wrong data. s may be nil.
func (s *ConsistencyStatus) Excludes(instanceID string) bool {
	if s == nil {
		return false
	}
	for _, r := range s.Repairs {
		if r.InstanceID == instanceID && r.Phase != RepairDone {
			return true
		}
	}
	return false
}
