package role

import (
	"cmp"
	"fmt"
	"sync"
	"sync/atomic"
)

// State is what survives a restart. The role does not: an instance starts unassigned.
type State struct {
	InstanceID string `json:"instanceID"` // 40 hex digits; drawn once, never changed
	Epoch      uint64 `json:"epoch"`      // the highest that was ever obeyed; 0 before the first
	// ClusterUID is the cluster to which the data belongs, as the operator has last named it; empty when
	// none has, or when an earlier version has written the file since.
	ClusterUID string `json:"clusterUID,omitempty"`
}

// Store keeps a State. Save returns only when a crash can no longer undo it; when
// it fails, the file has the previous state or this one.
type Store interface {
	Save(State) error
}

// Ledger is the record of epochs. It is safe for concurrent use.
//
// Invariants: seen and stored never decrease; stored <= seen. They differ while the disk is
// being written, and for as long as it cannot be written. Meanwhile the instance already obeys
// the higher epoch by taking no writes, but does not report it.
type Ledger struct {
	instanceID string // fixed
	seen       atomic.Uint64
	stored     atomic.Uint64
	clusterUID atomic.Pointer[string] // the stored one
	failure    atomic.Pointer[error]  // of the last attempt to save; nil when that went well
	saving     atomic.Bool

	mu    sync.Mutex // held while saving, so that a lower epoch never overwrites a higher
	store Store
}

// NewLedger continues from what the store has kept.
func NewLedger(kept State, store Store) *Ledger {
	l := &Ledger{instanceID: kept.InstanceID, store: store}
	l.seen.Store(kept.Epoch)
	l.stored.Store(kept.Epoch)
	l.clusterUID.Store(&kept.ClusterUID)
	return l
}

// InstanceID is this instance's identity.
func (l *Ledger) InstanceID() string { return l.instanceID }

// ClusterUID is the stored one; empty when there is none.
func (l *Ledger) ClusterUID() string { return *l.clusterUID.Load() }

// Seen is the highest epoch that this instance has heard of. From the moment at which See
// or Raise is called, an instance whose role has a lower epoch is fenced.
func (l *Ledger) Seen() uint64 { return l.seen.Load() }

// Stored is the highest epoch that is durable.
func (l *Ledger) Stored() uint64 { return l.stored.Load() }

// Failure is why the last attempt to store an epoch failed; nil when it did not.
func (l *Ledger) Failure() error {
	if err := l.failure.Load(); err != nil {
		return *err
	}
	return nil
}

// Saving reports whether an epoch is being stored.
func (l *Ledger) Saving() bool { return l.saving.Load() }

// See takes notice of an epoch without storing it. It does not block.
func (l *Ledger) See(epoch uint64) {
	for {
		seen := l.seen.Load()
		if epoch <= seen || l.seen.CompareAndSwap(seen, epoch) {
			return
		}
	}
}

// Raise takes notice of an epoch at once and returns when it is durable. Epochs
// at or below the stored one cost nothing.
func (l *Ledger) Raise(epoch uint64) error { return l.RaiseIn(epoch, "") }

// Has reports whether RaiseIn has nothing to store.
func (l *Ledger) Has(epoch uint64, clusterUID string) bool {
	stored := l.stored.Load()
	return epoch < stored || epoch == stored && (clusterUID == "" || clusterUID == l.ClusterUID())
}

// RaiseIn is Raise, and stores with the epoch whose it is, unless clusterUID is empty. An epoch that is
// over changes nothing, because it may come late from an earlier cluster.
//
// If nothing but a first UID is to be stored and the disk fails, the volume stays without one. A candidate would
// otherwise refuse its promotion for ever, because the operator passes over only those that cannot store the epoch.
func (l *Ledger) RaiseIn(epoch uint64, clusterUID string) error {
	l.See(epoch)
	if l.Has(epoch, clusterUID) {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.Has(epoch, clusterUID) {
		return nil
	}
	next := State{InstanceID: l.instanceID, Epoch: epoch, ClusterUID: cmp.Or(clusterUID, l.ClusterUID())}
	l.saving.Store(true)
	defer l.saving.Store(false)
	if err := l.store.Save(next); err != nil {
		if epoch == l.Stored() && l.ClusterUID() == "" {
			return nil // and no failure is kept, since no request may come that would clear it
		}
		l.failure.Store(&err)
		return fmt.Errorf("store epoch %d: %w", epoch, err)
	}
	l.failure.Store(nil)
	l.clusterUID.Store(&next.ClusterUID)
	l.stored.Store(epoch)
	return nil
}
