package v1alpha1

import (
	"encoding/json"
	"fmt"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Metadata are labels and annotations for objects that the operator creates. Where the operator
// sets the same key itself, its value wins.
type Metadata struct {
	// labels of the objects.
	// +kubebuilder:validation:MaxProperties=64
	// +optional
	Labels map[string]string `json:"labels,omitempty"`
	// annotations of the objects.
	// +kubebuilder:validation:MaxProperties=64
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`
}

// PodTemplate is what a platform adds to the pods of the instances.
type PodTemplate struct {
	// metadata of the pods alone. A change is applied in place.
	// +optional
	Metadata Metadata `json:"metadata,omitzero"`

	// spec is a strategic merge patch of the pod's spec, in which the server's container is
	// named "server". It can add env, sidecars, init containers and volumes, and set the service
	// account, security contexts and the grace period. The condition ConfigApplied says when it
	// is refused because it would break a guarantee. A change replaces the pods.
	// With a sidecar, the failover from a killed primary waits for its lease to expire.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Spec *runtime.RawExtension `json:"spec,omitempty"`
}

// NetworkPolicySpec says who may connect to the instances, besides the operator and the cluster's own pods.
type NetworkPolicySpec struct {
	// clients may connect to the ports for applications. The default is all pods of the cluster's namespace.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	Clients []networkingv1.NetworkPolicyPeer `json:"clients,omitempty"`
	// metrics may connect to the port of metrics and health checks. The default is everybody.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	Metrics []networkingv1.NetworkPolicyPeer `json:"metrics,omitempty"`
}

// AcceptedSpec holds the parts of a spec that only the operator can validate.
type AcceptedSpec struct {
	// config is spec.config.
	// +optional
	Config map[string]DirectiveValue `json:"config,omitempty"`
	// inheritedMetadata is spec.inheritedMetadata.
	// +optional
	InheritedMetadata Metadata `json:"inheritedMetadata,omitzero"`
	// podTemplate is spec.podTemplate.
	// +optional
	PodTemplate PodTemplate `json:"podTemplate,omitzero"`
}

// GrownBacklog is the size to which the operator has grown the backlog. 0 means that it has not.
type GrownBacklog struct {
	// memoryBytes stands in for spec.replication.backlog.memory, with ephemeral storage.
	// +optional
	MemoryBytes int64 `json:"memoryBytes,omitempty"`
	// diskBytes stands in for spec.replication.backlog.disk.
	// +optional
	DiskBytes int64 `json:"diskBytes,omitempty"`
}

// UnmarshalJSON takes a number as its digits, so that "timeout: 300" needs no quotes.
func (v *DirectiveValue) UnmarshalJSON(data []byte) error {
	if json.Unmarshal(data, (*string)(v)) == nil {
		return nil
	}
	var number json.Number
	if err := json.Unmarshal(data, &number); err != nil {
		return fmt.Errorf("decode the value of a directive, a string or an integer: %w", err)
	}
	*v = DirectiveValue(number)
	return nil
}
