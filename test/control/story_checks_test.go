package control

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

const (
	// keysPerStep is enough for each of three shards to get some.
	keysPerStep = 12
	// A story goes on when nothing has changed for so many looks. That takes longer while a store is stalled or under a
	// quota, because the operator then looks less often, and no state says that it is done.
	lookEvery, quietLooks, quietLooksWhenHeldUp = 400 * time.Millisecond, 2, 8
)

// accounts follow every key that a store has acknowledged.
type accounts struct {
	keys        map[string]*account
	differences map[string]*difference // by their keys
	written     int
	reported    map[types.UID]string // what each store has said of losses so far
}

type account struct {
	store   types.UID // that has served it last
	name    string    // of that store
	mayLose bool      // the last step has asked for its loss, if there is no other copy
}

func (w *world) mayLoseServedBy(s *store) {
	for _, a := range w.keys {
		a.mayLose = a.mayLose || a.store == s.GetUID()
	}
}

// mayLoseWith is for a store that is about to be deleted.
func (w *world) mayLoseWith(s *store) {
	if w.deleteClaims {
		w.mayLoseServedBy(s)
	}
}

func (w *world) mayLoseOn(claim *corev1.PersistentVolumeClaim) {
	for key := range w.keysOn(claim) {
		if a := w.keys[key]; a != nil {
			a.mayLose = true
		}
	}
}

// check waits until the namespace is at rest and keeps all rules, and then writes to every store that serves.
func (w *world) check() (err error) {
	last, quiet := "", 0
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(lookEvery) {
		stores, clusters := w.look()
		busy := w.playKubernetes(stores, clusters)
		now := describe(stores, clusters)
		quiet++
		if busy || now != last {
			last, quiet = now, 0
		}
		heldUp := w.limited || slices.ContainsFunc(stores, func(s *store) bool { return s.stalled() != nil })
		if quiet < quietLooks || (heldUp && quiet < quietLooksWhenHeldUp) {
			err = errors.New("the namespace does not come to rest")
			continue
		}
		if err = w.judge(stores); err == nil {
			return nil
		}
	}
	return fmt.Errorf("%w\n%s", err, last)
}

// describe leaves figures out.
func describe(stores []*store, clusters []v1alpha1.LockstepCluster) (text string) {
	for _, s := range stores {
		text += fmt.Sprintf("%s is %s", s.GetName(), s.phase)
		if ready := meta.FindStatusCondition(s.conditions, v1alpha1.ConditionReady); ready != nil {
			text += fmt.Sprintf(" (%s)", ready.Reason)
		}
		text += "\n"
	}
	for _, c := range clusters {
		if checks := c.Status.Consistency; checks != nil && checks.Running != nil {
			text += fmt.Sprintf("  cluster %s: check %s\n", c.Name, checks.Running.ID)
		}
		text += fmt.Sprintf("  cluster %s: %s in epoch %d, floor %d, deleted: %t\n", c.Name, c.Status.Phase, c.Status.Epoch, c.Status.SlotFloor, c.DeletionTimestamp != nil)
	}
	return text
}

// judge settles the accounts only if every rule holds.
func (w *world) judge(stores []*store) error {
	servedBy, serving := map[string]*store{}, []*store(nil)
	for _, s := range stores {
		keys, err := w.servedBy(s)
		if err == nil {
			serving = append(serving, s)
		}
		if err := w.judgeStatus(s, err); err != nil {
			return err
		}
		for _, key := range keys {
			if a := w.keys[key]; a != nil && (servedBy[key] == nil || a.store == s.GetUID()) {
				servedBy[key] = s
			}
		}
	}
	for _, s := range serving {
		if err := w.judgeSize(s); err != nil {
			return err
		}
	}
	lost, err := w.judgeKeys(stores, serving, servedBy)
	if err != nil {
		return err
	}
	if err := w.judgeValues(servedBy); err != nil {
		return err
	}
	for key, a := range w.keys {
		a.mayLose = false
		if s := servedBy[key]; s != nil {
			a.store, a.name = s.GetUID(), s.GetName()
		} else if slices.Contains(lost, key) {
			delete(w.keys, key)
		} else if slices.ContainsFunc(serving, func(s *store) bool { return s.GetUID() == a.store || ownsCluster(s, a.store) }) {
			a.store = "" // its store has gone on without it, and some other copy has it
		}
	}
	for _, s := range serving {
		w.reported[s.GetUID()] = lossesOf(s)
		if err := w.fill(s); err != nil {
			return err
		}
	}
	return nil
}

// judgeStatus: a store that does not serve says why, and one that nobody holds up gets its work done.
func (w *world) judgeStatus(s *store, unserved error) error {
	ready := meta.FindStatusCondition(s.conditions, v1alpha1.ConditionReady)
	switch {
	case ready == nil || ready.ObservedGeneration != s.GetGeneration():
		return fmt.Errorf("%s has not reported on its present spec", s.GetName())
	case s.stalled() != nil, s.phase == v1alpha1.PhaseHibernated:
		return nil
	case unserved != nil:
		return fmt.Errorf("%s does not serve (%w), and does not ask for a person: %s", s.GetName(), unserved, ready.Message)
	case w.limited:
		return nil
	case s.phase != v1alpha1.PhaseHealthy && !s.hasFencedInstance(), ready.Reason == v1alpha1.ReasonRedirecting:
		return fmt.Errorf("%s stays %s, and does not ask for a person: %s", s.GetName(), s.phase, ready.Message)
	case w.backup && !meta.IsStatusConditionTrue(s.conditions, v1alpha1.ConditionBackupCurrent):
		return fmt.Errorf("%s is not archived: %+v", s.GetName(), meta.FindStatusCondition(s.conditions, v1alpha1.ConditionBackupCurrent))
	}
	return nil
}

// judgeKeys: each key is served, or lies whole on a volume or in an archive, or its loss was asked for or reported.
func (w *world) judgeKeys(stores, serving []*store, servedBy map[string]*store) (lost []string, _ error) {
	onVolumes, archived := sync.OnceValue(w.keysOnVolumes), sync.OnceValue(w.keysInArchives)
	for _, key := range slices.Sorted(maps.Keys(w.keys)) {
		a := w.keys[key]
		had := slices.IndexFunc(stores, func(s *store) bool { return s.GetUID() == a.store || ownsCluster(s, a.store) })
		reported := had >= 0 && lossesOf(stores[had]) != w.reported[stores[had].GetUID()]
		switch {
		case had >= 0 && servedBy[key] == nil && slices.Contains(serving, stores[had]) && !reported:
			return nil, fmt.Errorf("%s no longer serves %s, and reports no loss", stores[had].GetName(), key)
		case servedBy[key] != nil, onVolumes()[key]:
		case archived()[key]:
			if err := judgeOffer(stores, a.name, key); err != nil {
				return nil, err
			}
		case reported, a.mayLose:
			lost = append(lost, key)
		default:
			return nil, fmt.Errorf("%s, which %s had acknowledged, is on no volume and in no archive", key, a.name)
		}
	}
	return lost, w.judgeSuccession(serving, servedBy, archived)
}

func ownsCluster(s *store, uid types.UID) bool {
	return slices.ContainsFunc(s.clusters, func(c v1alpha1.LockstepCluster) bool { return c.UID == uid })
}

// judgeOffer: a store that offers to go on without a key names the archive that has it.
func judgeOffer(stores []*store, name, key string) error {
	for _, s := range stores {
		stalled := s.stalled()
		if s.GetName() != name || stalled == nil || !strings.Contains(stalled.Message, v1alpha1.AnnotationAcceptLoss) {
			continue
		}
		if !strings.Contains(stalled.Message, "backup") && !strings.Contains(stalled.Message, "archive") {
			return fmt.Errorf("%s offers to accept a loss, and does not say that its archive has %s: %s", name, key, stalled.Message)
		}
	}
	return nil
}

// lossesOf changes whenever a store reports that it has lost data.
func lossesOf(s *store) string {
	if s.set != nil {
		if loss := s.set.Status.LastLoss; loss != nil {
			return fmt.Sprint(*loss, s.set.Status.LastMove) // a second loss may be added to the report of the first
		}
	} else if r := s.clusters[0].Status.Recovery; r != nil && r.Epoch > 0 {
		return fmt.Sprint(r.Phase, r.Epoch)
	}
	return ""
}

// eachPrimary connects as an application would: by the Services, and with the store's password.
func (w *world) eachPrimary(s *store, use func(*redis.Client) error) error {
	names := []string{s.GetName()}
	if s.set != nil {
		if !meta.IsStatusConditionTrue(s.conditions, v1alpha1.ConditionSlotsServed) {
			return errors.New("some slots are not served")
		}
		names = nil
		for _, shard := range s.set.Status.Shards {
			if shard.Slots != "" {
				names = append(names, shard.Name)
			}
		}
	}
	secret := &corev1.Secret{}
	if err := stage.client.Get(w.t.Context(), types.NamespacedName{Namespace: w.namespace, Name: desired.AppSecretName(s.GetName())}, secret); err != nil {
		return err
	}
	for _, name := range names {
		address, err := stage.network.Route(w.t.Context(), w.namespace, desired.ReadWriteName(name))
		if address == "" {
			return errors.Join(fmt.Errorf("the Service of %s leads nowhere", name), err)
		}
		primary := redis.NewClient(&redis.Options{Addr: address, Password: string(secret.Data[corev1.BasicAuthPasswordKey]), MaxRetries: -1, DialerRetries: 1})
		if err := errors.Join(use(primary), primary.Close()); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// servedBy fails unless the store takes writes for all keys.
func (w *world) servedBy(s *store) (keys []string, _ error) {
	err := w.eachPrimary(s, func(primary *redis.Client) error {
		some, err := primary.Keys(w.t.Context(), "*").Result()
		keys = append(keys, some...)
		if err == nil && s.set == nil {
			err = primary.Del(w.t.Context(), lowKey, highKey).Err() // fails on a shard's volume, and without a quorum
		}
		return err
	})
	return keys, err
}

// fill offers each new key to every shard.
func (w *world) fill(s *store) error {
	first := w.written
	w.written += keysPerStep
	err := w.eachPrimary(s, func(primary *redis.Client) error {
		for n := first; n < w.written; n++ {
			key := fmt.Sprint("key-", n)
			if err := primary.Set(w.t.Context(), key, key, 0).Err(); err == nil {
				w.keys[key] = &account{store: s.GetUID(), name: s.GetName()}
			} else if !redis.HasErrorPrefix(err, "MOVED") {
				return err
			}
		}
		return nil
	})
	if s.stalled() != nil {
		return nil // it has said that something is wrong
	}
	return err
}
