// Package schedulersays has the words with which the Kubernetes scheduler explains a pending pod. The end-to-end tests see
// the real scheduler say them, and the simulation of sizing repeats them.
//
// A message sums up all nodes. Each node counts under the first check that it fails, and memory is checked before volumes.
// So a full node counts under InsufficientMemory even if the pod's volume rules that node out.
package schedulersays

// The reasons for which a node is rejected, in the order of the checks.
const (
	Cordoned           = "node(s) were unschedulable"
	InsufficientMemory = "Insufficient memory"
	VolumeIsElsewhere  = "node(s) didn't match PersistentVolume's node affinity"
	NoVolumeToBind     = "node(s) didn't find available persistent volumes to bind"
)

// UnboundClaim is said of all nodes if a claim is not left to the scheduler, such as one without a storage class.
const UnboundClaim = "pod has unbound immediate PersistentVolumeClaims"

// MissingClaim follows the name of a claim that does not exist.
const MissingClaim = "not found"
