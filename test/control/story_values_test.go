package control

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// Each key's right value is its name. A story can give a key a wrong value on one instance.

const wrongValue = "wrong"

// difference is a key that has a wrong value somewhere.
type difference struct {
	cluster     string
	reported    bool // a check has found it
	servedRight bool // after the last step
}

// differ gives one key of an instance a wrong value, which a restart does not cure.
func (w *world) differ(instance string) {
	for _, s := range w.stores() {
		for _, c := range s.clusters {
			isMember := slices.ContainsFunc(c.Status.Members, func(m v1alpha1.Member) bool { return m.Name == instance })
			if isMember && s.phase == v1alpha1.PhaseHealthy && c.Status.ReadyInstances > 1 {
				w.succeeds(w.differIn(s, c.Name, instance))
			}
		}
	}
}

func (w *world) differIn(s *store, cluster, instance string) error {
	ctx, secret := w.t.Context(), &corev1.Secret{}
	w.succeeds(stage.client.Get(ctx, types.NamespacedName{Namespace: w.namespace, Name: desired.AppSecretName(s.GetName())}, secret))
	server := redis.NewClient(options(w.kubelet.clientAddress(instance), string(secret.Data[corev1.BasicAuthPasswordKey])))
	defer server.Close()
	keys, err := server.Keys(ctx, "key-*").Result()
	keys = slices.DeleteFunc(keys, func(key string) bool { return w.keys[key] == nil || w.differences[key] != nil })
	if err != nil || len(keys) == 0 {
		return err
	}
	key := slices.Min(keys)
	if err := server.Do(ctx, "DEBUG", "DIVERGE", "SET", key, wrongValue).Err(); err != nil {
		return err
	}
	w.differences[key] = &difference{cluster: cluster}
	for deadline := time.Now().Add(patience); !w.volumeHasWrong(instance, key); time.Sleep(lookEvery) {
		_ = server.Do(ctx, "BGREWRITEAOF").Err() // one may be under way
		if time.Now().After(deadline) {
			return fmt.Errorf("the volume of %s does not get the wrong value", instance)
		}
	}
	return nil
}

// verify has every cluster of a store check its data, and waits for the answers.
func (w *world) verify(s *store) {
	request := fmt.Sprint(time.Now().UnixNano())
	for _, c := range s.clusters {
		w.patch(&c, fmt.Sprintf(`{"metadata": {"annotations": {%q: %q}}}`, v1alpha1.AnnotationVerify, request))
	}
	for _, c := range s.clusters {
		answered := func() bool {
			w.succeeds(stage.client.Get(w.t.Context(), client.ObjectKeyFromObject(&c), &c))
			checks := c.Status.Consistency
			final := []v1alpha1.CheckRequestPhase{v1alpha1.RequestDone, v1alpha1.RequestFailed}
			return checks != nil && checks.Request != nil && checks.Request.Value == request && slices.Contains(final, checks.Request.Phase)
		}
		// A request can wait for as long as a replica is away. The rules hold whether or not it is answered.
		for deadline := time.Now().Add(patience / 4); !answered() && time.Now().Before(deadline); {
			time.Sleep(lookEvery)
		}
		if checks := c.Status.Consistency; checks != nil && checks.Last != nil {
			w.noteReported(c.Name, checks.Last)
		}
	}
}

// noteReported goes by the volumes of the instances that the check has compared.
func (w *world) noteReported(cluster string, check *v1alpha1.CheckReport) {
	confirmed := slices.ContainsFunc(check.Instances, func(i v1alpha1.CheckedInstance) bool { return i.Result == v1alpha1.ResultDifferent })
	for key, d := range w.differences {
		hasWrong := func(i v1alpha1.CheckedInstance) bool { return i.Message == "" && w.volumeHasWrong(i.Name, key) }
		d.reported = d.reported || (confirmed && d.cluster == cluster && slices.ContainsFunc(check.Instances, hasWrong))
	}
}

// personChooses ends the rules for the wrong values of a cluster: whatever remains is what a person wanted.
func (w *world) personChooses(cluster string) {
	maps.DeleteFunc(w.differences, func(key string, d *difference) bool {
		if d.cluster == cluster {
			delete(w.keys, key)
		}
		return d.cluster == cluster
	})
}

// forgetValuesLostWith is for claims that a person is about to delete.
func (w *world) forgetValuesLostWith(doomed []corev1.PersistentVolumeClaim) {
	for key, d := range w.differences {
		keepsRight := func(claim corev1.PersistentVolumeClaim) bool {
			stays := !slices.ContainsFunc(doomed, func(other corev1.PersistentVolumeClaim) bool { return other.UID == claim.UID })
			return stays && claim.Labels[v1alpha1.LabelCluster] == d.cluster && w.valuesOn(&claim)[key] == key
		}
		if !slices.ContainsFunc(w.claims(), keepsRight) {
			delete(w.differences, key)
			delete(w.keys, key)
		}
	}
}

// judgeValues: the right value stays on some volume. Once a check has reported the wrong one, no store serves that as
// if all were well, and none begins to serve it without asking for a person.
func (w *world) judgeValues(servedBy map[string]*store) error {
	served := map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(w.differences)) {
		d, s := w.differences[key], servedBy[key]
		if w.keys[key] == nil || w.keys[key].mayLose || s == nil {
			continue
		}
		holdsCluster := slices.ContainsFunc(s.clusters, func(c v1alpha1.LockstepCluster) bool { return c.Name == d.cluster })
		value, err := w.valueServedBy(s, key)
		served[key] = value
		switch {
		case err != nil:
			return err
		case value == key || !d.reported || !holdsCluster:
		case !w.someVolumeHasRight(key):
			return fmt.Errorf("the right value of %s is on no volume, and nobody has chosen the wrong one", key)
		case s.stalled() == nil && !meta.IsStatusConditionFalse(s.conditions, v1alpha1.ConditionReplicasConsistent):
			return fmt.Errorf("%s serves the value of %s that a check has found to differ, and says nothing of that", s.GetName(), key)
		case s.stalled() == nil && d.servedRight:
			return fmt.Errorf("%s has begun to serve the value of %s that a check has found to differ, and does not ask for a person",
				s.GetName(), key)
		}
	}
	for key, value := range served {
		w.differences[key].servedRight = value == key
	}
	return nil
}

func (w *world) valueServedBy(s *store, key string) (value string, _ error) {
	err := w.eachPrimary(s, func(primary *redis.Client) error {
		switch got, err := primary.Get(w.t.Context(), key).Result(); {
		case err == nil:
			value = got
		case !errors.Is(err, redis.Nil) && !redis.HasErrorPrefix(err, "MOVED"):
			return err
		}
		return nil
	})
	return value, err
}

// judgeSuccession: a store that goes on with the data of its predecessor serves all of it that the archive has.
func (w *world) judgeSuccession(serving []*store, servedBy map[string]*store, archived func() map[string]bool) error {
	for _, s := range serving {
		predecessors := map[types.UID]bool{}
		for key, a := range w.keys {
			if servedBy[key] == s && a.name == s.GetName() && a.store != s.GetUID() && a.store != "" {
				predecessors[a.store] = true
			}
		}
		for _, key := range slices.Sorted(maps.Keys(w.keys)) {
			if predecessors[w.keys[key].store] && servedBy[key] == nil && lossesOf(s) == "" && archived()[key] {
				return fmt.Errorf("%s goes on with the data of its predecessor, lacks %s, and says nothing of the archive that has it",
					s.GetName(), key)
			}
		}
	}
	return nil
}
