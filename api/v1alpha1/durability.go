package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ResolvedMode is the mode by which a cluster of several instances behaves. Auto with maxLoss is Async with that limit, and Auto with
// only minSyncReplicas is Quorum.
func (d DurabilitySpec) ResolvedMode() DurabilityMode {
	switch {
	case d.Mode != DurabilityAuto:
		return d.Mode
	case d.MaxLoss != nil:
		return DurabilityAsync
	case d.MinSyncReplicas != nil:
		return DurabilityQuorum
	}
	return DurabilityAuto
}

// SyncTarget is the number of replicas that mode Auto has chosen.
type SyncTarget struct {
	// replicas is how many replicas each write is to wait for. With 0, writes wait for the primary's own sync.
	Replicas int32 `json:"replicas"`
	// since is when that number was chosen.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9-]{10}T[0-9:]{8}(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$`
	Since metav1.Time `json:"since"`
}
