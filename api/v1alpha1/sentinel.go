package v1alpha1

// SentinelSpec has each instance answer as a Redis Sentinel does, on port 26379.
//
// +kubebuilder:validation:XValidation:rule="has(self.primaryHost) || !has(self.primaryPort)",message="primaryPort needs primaryHost"
type SentinelSpec struct {
	ServiceSpec `json:",inline"`
	// masterName is the name by which clients ask for the primary.
	// +kubebuilder:default=mymaster
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9_][A-Za-z0-9._-]{0,127}$`
	// +optional
	MasterName string `json:"masterName,omitempty"`
	// anonymous lets clients ask without a password and without TLS, as most do unless
	// they are told otherwise. They learn addresses only.
	// +optional
	Anonymous bool `json:"anonymous,omitempty"`
	// primaryHost is named instead of the primary's pod, for clients outside Kubernetes:
	// the address of the service NAME-rw as they reach it. No replicas are named then.
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9][A-Za-z0-9.:-]{0,252}$`
	// +optional
	PrimaryHost string `json:"primaryHost,omitempty"`
	// primaryPort is the port at primaryHost. The default is 6379.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	// +optional
	PrimaryPort int32 `json:"primaryPort,omitempty"`
}
