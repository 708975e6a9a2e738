package v1alpha1

// MemoryPlan is how a memory limit above 512Mi is divided.
// +kubebuilder:validation:Enum=Dense;Buffered
type MemoryPlan string

const (
	// MemoryDense gives the data 706Mi of 1Gi, and keeps most of the backlog on the volume.
	MemoryDense MemoryPlan = "Dense"
	// MemoryBuffered gives it 567Mi, and more to clients, lagging replicas and the backlog.
	MemoryBuffered MemoryPlan = "Buffered"
)

// MemoryPlan is the plan in force. It is not a default of the schema, which would also apply to the clusters of
// earlier operators: their pods, volumes and clients were sized for MemoryBuffered.
func (c *LockstepCluster) MemoryPlan() MemoryPlan {
	switch {
	case c.Spec.MemoryPlan != "":
		return c.Spec.MemoryPlan
	case c.Status.MemoryPlan != "":
		return c.Status.MemoryPlan
	case c.Status.Epoch == 0 && c.Status.ObservedGeneration <= 0:
		return MemoryDense
	}
	return MemoryBuffered
}
