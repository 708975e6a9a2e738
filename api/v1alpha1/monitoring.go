package v1alpha1

// KeyText is a key's name, or a pattern for names.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=256
// +kubebuilder:validation:XValidation:rule="size(bytes(self)) <= 256",message="a key's name or pattern in monitoring must have 256 bytes or fewer"
type KeyText string

// WatchedKey is a key with metrics of its own, such as a queue.
type WatchedKey struct {
	// name of the key, exactly; it is no pattern.
	Name KeyText `json:"name"`
	// database that has the key.
	// +kubebuilder:default=0
	// +kubebuilder:validation:Minimum=0
	// +optional
	Database int32 `json:"database,omitempty"`
}
