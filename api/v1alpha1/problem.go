package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ProblemStatus records from when on a problem sets the condition Stalled.
type ProblemStatus struct {
	// reason is the reason that the conditions give for the problem.
	Reason string `json:"reason"`
	// observedGeneration is the generation of the spec with which the problem was last seen.
	ObservedGeneration int64 `json:"observedGeneration"`
	// stallsAt is when the operator stops expecting the problem to pass.
	StallsAt metav1.Time `json:"stallsAt"`
	// goneAt is when the problem disappeared. A problem that returns within two minutes keeps its stallsAt.
	// +optional
	GoneAt *metav1.Time `json:"goneAt,omitempty"`
}
