package control

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The names of a story. Most of the clusters' are also those of the set's shards.
const setName = "big"

var clusterNames = []string{"demo", "demo", "big-0", "big-1", "big-2"}

// mostStores bounds what a story costs.
const mostStores = 2

// step is something that a person does. One that makes no sense any more, in a shortened story, does nothing.
type step struct {
	verb   verb
	name   string // of a set, a cluster or an instance
	from   string // what is adopted or restored
	shards int32
	limit  string // of memory
}

type verb string

const (
	create       verb = "create"
	adopt        verb = "create, with adopt"
	restoreAs    verb = "create, with a restore"
	remove       verb = "delete"
	orphan       verb = "delete --cascade=orphan"
	loseCluster  verb = "delete the claims and pods of"
	loseInstance verb = "delete the claim and pod of"
	scale        verb = "scale"
	hibernate    verb = "hibernate"
	wake         verb = "wake"
	switchOver   verb = "switch over"
	limitPods    verb = "set a quota that allows no further pod"
	liftQuota    verb = "delete the quota"
	followAdvice verb = "follow the advice of"
)

func (s step) String() string {
	text := strings.TrimSpace(string(s.verb) + " " + s.name)
	if s.from != "" {
		text += " from " + s.from
	}
	if s.shards > 0 {
		text += fmt.Sprintf(" (shards: %d)", s.shards)
	}
	if s.limit != "" {
		text += " to " + s.limit
	}
	return text
}

// randomStep chooses among the steps that make sense now.
func (w *world) randomStep(rng *rand.Rand) step {
	var choices []step
	offer := func(weight int, s step) { choices = append(choices, slices.Repeat([]step{s}, weight)...) }
	stores, shards, name := w.stores(), []int32{1, 2, 2, 2, 3}[rng.IntN(5)], clusterNames[rng.IntN(len(clusterNames))]
	if w.instances > 2 {
		shards = min(shards, 2) // bounds what a story costs
	}
	hasSet := w.store(setName) != nil
	if !hasSet {
		offer(6, step{verb: create, name: setName, shards: shards})
	}
	if len(stores) < mostStores && w.store(name) == nil {
		offer(5, step{verb: create, name: name})
	}
	if archived := w.archivedNames(); len(archived) > 0 && len(stores) < mostStores {
		if from := archived[rng.IntN(len(archived))]; from != setName && w.store(name) == nil {
			offer(2, step{verb: restoreAs, name: name, from: from})
		} else if from == setName && !hasSet {
			offer(2, step{verb: restoreAs, name: setName, from: from, shards: shards})
		}
	}
	for _, s := range stores {
		offer(4, step{verb: remove, name: s.GetName()})
		switch {
		case s.stalled() != nil:
			offer(10, step{verb: followAdvice, name: s.GetName()})
		case s.phase == v1alpha1.PhaseHibernated:
			offer(4, step{verb: wake, name: s.GetName()})
		default:
			offer(1, step{verb: hibernate, name: s.GetName()})
		}
		if s.set != nil {
			offer(4, step{verb: scale, name: setName, shards: 1 + (s.set.Spec.Shards+rng.Int32N(2))%3})
			offer(1, step{verb: orphan, name: setName})
		} else if !hasSet {
			offer(5, step{verb: adopt, name: setName, from: s.GetName(), shards: min(shards, 2)})
		}
	}
	if clusters := w.clusters(); len(clusters) > 0 {
		offer(2, step{verb: switchOver, name: clusters[rng.IntN(len(clusters))].Name})
	}
	if claims := w.claims(); len(claims) > 0 {
		labels := claims[rng.IntN(len(claims))].Labels
		offer(3, step{verb: loseCluster, name: labels[v1alpha1.LabelCluster]})
		offer(int(w.instances)-1, step{verb: loseInstance, name: labels[v1alpha1.LabelInstance]})
	}
	if w.limited {
		offer(5, step{verb: liftQuota})
	} else if len(stores) > 0 {
		offer(1, step{verb: limitPods})
	}
	w.offerInstanceSteps(rng, stores, offer)
	w.offerGrowth(stores, offer)
	return choices[rng.IntN(len(choices))]
}

func (w *world) take(s step) {
	target := w.store(s.name)
	switch {
	case w.takeInstanceStep(s):
	case s.verb == create, s.verb == adopt, s.verb == restoreAs:
		w.create(s)
	case s.verb == loseCluster:
		w.loseVolumes(client.MatchingLabels{v1alpha1.LabelCluster: s.name})
	case s.verb == loseInstance:
		w.loseVolumes(client.MatchingLabels{v1alpha1.LabelInstance: s.name})
	case s.verb == switchOver:
		w.switchOver(s.name)
	case s.verb == limitPods, s.verb == liftQuota:
		w.limit(s.verb == limitPods)
	case target == nil:
	case s.verb == remove:
		w.mayLoseWith(target)
		w.succeeds(stage.client.Delete(w.t.Context(), target.Object))
	case s.verb == orphan:
		w.succeeds(stage.client.Delete(w.t.Context(), target.Object, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	case s.verb == scale:
		w.patch(target.Object, fmt.Sprintf(`{"spec": {"shards": %d}}`, s.shards))
	case s.verb == crowd:
		w.crowd(target)
	case s.verb == followAdvice:
		w.followAdvice(target)
	default:
		w.patchSpec(target, fmt.Sprintf(`{"hibernated": %t}`, s.verb == hibernate))
	}
}

func (w *world) patch(object client.Object, patch string) {
	w.succeeds(stage.client.Patch(w.t.Context(), object, client.RawPatch(types.MergePatchType, []byte(patch))))
}

// spec syncs each write, so that only the loss of a volume can lose one.
func (w *world) spec() v1alpha1.LockstepClusterSpec {
	spec := orAsync(shardsOf(1, w.instances).Template)
	if w.quorum {
		spec.Durability.Mode = v1alpha1.DurabilityQuorum
	}
	if w.grows {
		smallAndGrowing(&spec)
	}
	if w.deleteClaims {
		spec.Storage.WhenDeleted = v1alpha1.DeleteClaims
	}
	if w.backup {
		spec.Backup = backedUp(w.t, 1).Backup
		spec.Backup.Interval = &metav1.Duration{Duration: time.Second}
	}
	return spec
}

func (w *world) create(s step) {
	w.created = append(slices.DeleteFunc(w.created, func(earlier step) bool { return earlier.name == s.name }), s)
	spec, name := w.spec(), metav1.ObjectMeta{Namespace: w.namespace, Name: s.name}
	if s.verb == restoreAs || (s.verb == create && w.oneManifest) {
		archive := &v1alpha1.ArchiveSource{Source: spec.Backup.Destination, ClusterName: s.from}
		if s.verb == create {
			archive.IfEmpty = v1alpha1.IfEmptyCreate
		}
		spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{Archive: archive}}
	}
	var object client.Object = &v1alpha1.LockstepCluster{ObjectMeta: name, Spec: spec}
	if s.name == setName {
		set := &v1alpha1.LockstepShardSet{ObjectMeta: name}
		set.Spec = v1alpha1.LockstepShardSetSpec{Shards: s.shards, Template: spec, RedirectPeriod: &metav1.Duration{Duration: time.Second}}
		if s.verb == adopt {
			set.Spec.Adopt = s.from
		}
		object = set
	}
	if candidate := w.store(s.from); s.verb == adopt && candidate != nil {
		w.patch(candidate.Object, `{"metadata": {"annotations": {"lockstep.dev/adopt-by": "`+setName+`"}}}`)
	}
	w.succeeds(client.IgnoreAlreadyExists(stage.client.Create(w.t.Context(), object)))
}

// loseVolumes deletes claims, and the pods that run on them.
func (w *world) loseVolumes(of client.MatchingLabels) {
	var claims corev1.PersistentVolumeClaimList
	var pods corev1.PodList
	w.list(&claims, of)
	w.list(&pods, of, client.HasLabels{v1alpha1.LabelInstance})
	w.forgetValuesLostWith(claims.Items)
	for _, claim := range claims.Items {
		w.mayLoseOn(&claim)
		w.succeeds(client.IgnoreNotFound(stage.client.Delete(w.t.Context(), &claim)))
	}
	for _, pod := range pods.Items {
		_ = w.kubelet.signal(pod.Name, syscall.SIGKILL) // it may have no process
		w.succeeds(client.IgnoreNotFound(stage.client.Delete(w.t.Context(), &pod, client.Preconditions{UID: &pod.UID})))
	}
}

// switchOver deletes the pod of a primary that has no replica, which also ends in a promotion.
func (w *world) switchOver(name string) {
	for _, c := range w.clusters() {
		if c.Name != name || c.Status.Primary == "" {
			continue
		}
		if i := slices.IndexFunc(c.Status.Members, func(m v1alpha1.Member) bool { return m.Role == v1alpha1.MemberReplica }); i >= 0 {
			w.personChooses(c.Name)
			w.patch(&c, fmt.Sprintf(`{"metadata": {"annotations": {%q: %q}}}`, v1alpha1.AnnotationSwitchover, c.Status.Members[i].Name))
			return
		}
		w.succeeds(client.IgnoreNotFound(stage.client.Delete(w.t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: c.Status.Primary}})))
	}
}

func (w *world) limit(on bool) {
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: quotaName}}
	w.succeeds(client.IgnoreNotFound(stage.client.Delete(w.t.Context(), quota)))
	w.limited = on
	if on {
		quota.Spec.Hard = corev1.ResourceList{corev1.ResourcePods: *resource.NewQuantity(w.countPods(), resource.DecimalSI)}
		w.succeeds(stage.client.Create(w.t.Context(), quota))
		w.updateQuota()
	}
}

// followAdvice is a tired person: they run the command at the end of the message, or remove what it complains about.
func (w *world) followAdvice(s *store) {
	stalled := s.stalled()
	if stalled == nil {
		return
	}
	w.t.Log(stalled.Message)
	words := strings.Fields(stalled.Message[max(0, strings.LastIndex(stalled.Message, "kubectl ")):])
	switch {
	case strings.Contains(stalled.Message, "quota"):
		w.limit(false)
	case words[0] == "kubectl" && words[1] == "lockstep" && (words[2] == "resync" || words[2] == "switchover"):
		cluster, instance := words[5], strings.TrimRight(words[6], ".,;")
		w.personChooses(cluster)
		annotation := map[string]string{"resync": v1alpha1.AnnotationResync, "switchover": v1alpha1.AnnotationSwitchover}[words[2]]
		w.kubectl("annotate", "lsc", cluster, "-n", w.namespace, "--overwrite", annotation+"="+instance)
	case words[0] == "kubectl" && words[1] == "annotate":
		end := slices.IndexFunc(words, func(word string) bool { return strings.Contains(word, "=") })
		if end > 0 && !strings.Contains(words[end], "adopt-by") {
			w.mayLoseServedBy(s)
			for _, c := range s.clusters {
				w.personChooses(c.Name)
			}
		}
		w.kubectl(words[1 : end+1]...)
	case words[0] == "kubectl" && words[1] == "delete":
		for _, claim := range w.claims() {
			if slices.Contains(words, "pvc/"+claim.Name) {
				w.mayLoseOn(&claim)
			}
		}
		w.kubectl(append(words[1:], "--wait=false", "--ignore-not-found")...)
	case stalled.Reason == v1alpha1.ReasonObjectNotOwned:
		for _, other := range w.stores() {
			if other.set == nil && other.GetName() != s.GetName() && strings.Contains(stalled.Message, other.GetName()) {
				w.take(step{verb: remove, name: other.GetName()})
			}
		}
	}
}

func (w *world) kubectl(args ...string) {
	config := filepath.Join(w.t.TempDir(), "config")
	w.succeeds(os.WriteFile(config, stage.api.Kubeconfig, 0o600))
	args = append(args, "--kubeconfig", config, "--cache-dir", filepath.Join(w.kubelet.Dir, "kubectl"))
	if out, err := exec.CommandContext(w.t.Context(), filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), "kubectl"), args...).CombinedOutput(); err != nil {
		w.t.Fatalf("the advice does not work: kubectl %s: %v\n%s", args, err, out)
	}
}
