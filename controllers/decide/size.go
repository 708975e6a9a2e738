package decide

// Size is what the decision about the cluster's size, which package sizing takes, means for the decisions here.
type Size struct {
	// Obstacle is why the pods do not get the resources that the spec asks for; zero when nothing is in the way.
	Obstacle Problem
	// Growing: memory is on its way up, or has just risen above the data. A full primary then needs no person.
	Growing bool
	// CannotGrow is the message of the condition CanGrow while that is false; empty otherwise.
	CannotGrow string
	// VolumesGrow: a volume is about to be asked for the size that the memory needs.
	VolumesGrow bool
	// AwaitsRoom says why no primary may be chosen yet: it would evict restored keys. Empty when one may.
	AwaitsRoom string
	// StorageTooSmall is a bound on ephemeral storage that the data can outgrow; empty when there is none.
	StorageTooSmall string
	// StorageRemark adds to the message of a condition StorageReady that is true.
	StorageRemark string
}

// afterGrowth delays the choice of a primary until the instances have room for the data that they have loaded.
func (z Size) afterGrowth(step Step) Step {
	if step.Kind != StepCommit || z.AwaitsRoom == "" {
		return step
	}
	return Step{Kind: StepWait, Why: WhyRestoring, reason: waitRoom{}}
}

func (z Size) problems() []Problem {
	if z.Obstacle.Reason == "" {
		return nil
	}
	return []Problem{z.Obstacle}
}
