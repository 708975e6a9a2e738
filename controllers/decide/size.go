package decide

// Size is the part of package sizing's decision that affects elections and conditions.
type Size struct {
	// Obstacle is why the pods do not get the resources that the spec asks for; zero when nothing is in the way.
	Obstacle Problem
	// Growing is true while the memory limit is being raised, or has just risen above the data. A full primary then needs no person.
	Growing bool
	// CannotGrow is the message of the condition CanGrow while the condition is false; empty otherwise.
	CannotGrow string
	// VolumesGrow is true when the operator is about to expand a volume to the size that the memory limit needs.
	VolumesGrow bool
	// AwaitsRoom says why no primary may be chosen yet: a primary would evict restored keys. Empty when the election may go on.
	AwaitsRoom string
	// StorageTooSmall describes a limit on ephemeral storage that the data can outgrow; empty when the storage suffices.
	StorageTooSmall string
	// StorageRemark is added to the message of the condition StorageReady while the condition is true.
	StorageRemark string
}

// afterGrowth delays the choice of a primary until the instances have enough memory for the loaded data.
func (z Size) afterGrowth(step Step) Step {
	if step.Kind != StepCommit || z.AwaitsRoom == "" {
		return step
	}
	return Step{Kind: StepWait, Why: WhyRestoring, reason: waitRoom{}}
}

// problems returns the obstacle, if there is an obstacle, as a list for the condition Stalled.
func (z Size) problems() []Problem {
	if z.Obstacle.Reason == "" {
		return nil
	}
	return []Problem{z.Obstacle}
}
