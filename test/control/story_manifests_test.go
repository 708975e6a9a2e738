package control

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Steps that concern single instances, and edits of a manifest that a rollback takes back.

const (
	differ       verb = "give a key a wrong value on"
	verify       verb = "verify"
	fence        verb = "fence, and write on without,"
	unfence      verb = "unfence the instances of"
	drain        verb = "delete the primary's pod of"
	keepOnly     verb = "delete the claims and pods of all instances but"
	changeMemory verb = "change the memory limit of"
	applyAgain   verb = "apply an earlier manifest of"
)

// memoryLimits are small enough for volumes of the default size.
var memoryLimits = []string{"192Mi", "256Mi", "320Mi"}

// offerInstanceSteps makes a step likelier when an earlier one has left something for it to meet.
func (w *world) offerInstanceSteps(rng *rand.Rand, stores []*store, offer func(weight int, s step)) {
	claims := w.claims()
	for _, earlier := range w.created {
		if w.store(earlier.name) != nil || len(stores) >= mostStores {
			continue
		}
		weight := 3
		if slices.ContainsFunc(claims, func(c corev1.PersistentVolumeClaim) bool { return strings.Contains(c.Name, earlier.name) }) {
			weight = 20
		}
		offer(weight, step{verb: applyAgain, name: earlier.name})
	}
	for _, s := range stores {
		offer(1, step{verb: changeMemory, name: s.GetName(), limit: memoryLimits[rng.IntN(len(memoryLimits))]})
		offer(1, step{verb: applyAgain, name: s.GetName()})
		if w.instances > 1 && len(s.clusters) > 0 {
			w.offerStepsOnReplicas(rng, s, offer)
		}
	}
	for _, name := range w.fenced {
		weight := 6
		if len(stores) == 0 {
			weight = 60
		}
		offer(weight, step{verb: keepOnly, name: name})
	}
}

func (w *world) offerStepsOnReplicas(rng *rand.Rand, s *store, offer func(weight int, s step)) {
	c := s.clusters[rng.IntN(len(s.clusters))]
	instance := fmt.Sprintf("%s-%d", c.Name, 1+rng.IntN(int(w.instances)))
	var unreported, reported int
	for _, d := range w.differences {
		if d.cluster == c.Name && d.reported {
			reported = 1
		} else if d.cluster == c.Name {
			unreported = 1
		}
	}
	if s.phase == v1alpha1.PhaseHealthy {
		offer(16-14*unreported, step{verb: differ, name: instance})
		offer(12, step{verb: fence, name: instance})
	}
	if len(c.Spec.FencedInstances) > 0 {
		offer(3, step{verb: unfence, name: c.Name})
		offer(30, step{verb: remove, name: s.GetName()})
	}
	offer(2+40*unreported, step{verb: verify, name: s.GetName()})
	offer(1+12*reported, step{verb: drain, name: c.Name})
	offer(1+16*reported, step{verb: loseInstance, name: instance})
}

// takeInstanceStep reports whether the step is one of this file.
func (w *world) takeInstanceStep(s step) bool {
	target := w.store(s.name)
	switch s.verb {
	case differ:
		w.differ(s.name)
	case fence, unfence, drain:
		for _, c := range w.clusters() {
			w.takeOnCluster(s, &c)
		}
	case keepOnly:
		w.keepOnly(s.name)
	case applyAgain:
		w.applyAgain(s.name, target)
	case verify:
		if target != nil {
			w.verify(target)
		}
	case changeMemory:
		if target != nil {
			w.patchSpec(target, fmt.Sprintf(`{"resources": {"limits": {"memory": %q}}}`, s.limit))
		}
	default:
		return false
	}
	return true
}

func (w *world) takeOnCluster(s step, c *v1alpha1.LockstepCluster) {
	isMember := slices.ContainsFunc(c.Status.Members, func(m v1alpha1.Member) bool { return m.Name == s.name })
	switch {
	case s.verb == fence && isMember:
		w.patch(c, fmt.Sprintf(`{"spec": {"fencedInstances": [%q]}}`, s.name))
		w.fenced = []string{s.name}
	case s.verb == unfence && c.Name == s.name:
		w.patch(c, `{"spec": {"fencedInstances": null}}`)
		w.fenced = nil
	case s.verb == drain && c.Name == s.name && c.Status.Primary != "":
		pod := &corev1.Pod{}
		pod.Namespace, pod.Name = w.namespace, c.Status.Primary
		w.succeeds(client.IgnoreNotFound(stage.client.Delete(w.t.Context(), pod)))
	}
}

func (w *world) keepOnly(instance string) {
	claims := w.claims()
	i := slices.IndexFunc(claims, func(claim corev1.PersistentVolumeClaim) bool { return claim.Labels[v1alpha1.LabelInstance] == instance })
	for _, claim := range claims {
		if i >= 0 && claim.Name != claims[i].Name && claim.Labels[v1alpha1.LabelCluster] == claims[i].Labels[v1alpha1.LabelCluster] {
			w.loseVolumes(client.MatchingLabels{v1alpha1.LabelInstance: claim.Labels[v1alpha1.LabelInstance]})
		}
	}
	w.fenced = nil
}

// applyAgain is a rollback to the manifest with which a store was last created, also after its deletion.
func (w *world) applyAgain(name string, existing *store) {
	i := slices.IndexFunc(w.created, func(s step) bool { return s.name == name })
	switch {
	case i < 0:
	case existing == nil:
		w.create(w.created[i])
	case existing.set != nil:
		w.patch(existing.Object, fmt.Sprintf(`{"spec": {"shards": %d}}`, w.created[i].shards))
		fallthrough
	default:
		w.patchSpec(existing, `{"resources": {"limits": null}, "hibernated": null}`)
	}
}

func (w *world) patchSpec(s *store, patch string) {
	if s.set != nil {
		patch = `{"template": ` + patch + `}`
	}
	w.patch(s.Object, `{"spec": `+patch+`}`)
}

func (s *store) hasFencedInstance() bool {
	return slices.ContainsFunc(s.clusters, func(c v1alpha1.LockstepCluster) bool { return len(c.Spec.FencedInstances) > 0 })
}
