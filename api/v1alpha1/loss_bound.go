package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// LossBound is the promise of durability.maxLoss that elections rely on.
type LossBound struct {
	// replicas is how many voters besides the primary hold each acknowledged write, except those within
	// maxLoss. An election that lacks more voters than that could lose more.
	Replicas int32 `json:"replicas"`
	// maxLoss is the longest span of acknowledged writes that fewer voters may hold.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^([0-9]+([.][0-9]+)?(ms|s|m|h))+$`
	MaxLoss metav1.Duration `json:"maxLoss"`
}

// PromisedReplicas is how many replicas writes depend on, in mode Quorum or under a loss bound; otherwise 0.
func (s *LockstepClusterStatus) PromisedReplicas() int {
	if s.SyncReplicas == 0 && s.LossBound != nil {
		return int(s.LossBound.Replicas)
	}
	return int(s.SyncReplicas)
}
