package role

import (
	"strings"
	"sync"
	"testing"
)

// growing is a store that notices when an epoch is overwritten by a lower one.
type growing struct {
	mu   sync.Mutex
	kept uint64
	fell bool
}

func (g *growing) Save(s State) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.fell = g.fell || s.Epoch < g.kept
	g.kept = s.Epoch
	return nil
}

func TestEpochsThatAreRaisedAtOnceNeverFall(t *testing.T) {
	store := &growing{}
	l := NewLedger(State{InstanceID: strings.Repeat("a", 40)}, store)
	var all sync.WaitGroup
	for epoch := uint64(1); epoch <= 200; epoch++ {
		all.Go(func() {
			if err := l.Raise(epoch); err != nil {
				t.Error(err)
			}
			if l.Stored() < epoch || l.Seen() < l.Stored() {
				t.Errorf("after raising to %d: seen %d, stored %d", epoch, l.Seen(), l.Stored())
			}
		})
	}
	all.Wait()
	if store.fell || store.kept != 200 || l.Stored() != 200 {
		t.Errorf("stored %d, ledger says %d, fell %v", store.kept, l.Stored(), store.fell)
	}
}

func TestAnEpochThatWasOnlySeenIsStoredByTheNextRaise(t *testing.T) {
	d := &disk{}
	l := NewLedger(State{}, d)
	l.See(5)
	l.See(4)
	if l.Seen() != 5 || l.Stored() != 0 || d.saves != 0 {
		t.Errorf("seen %d, stored %d after %d saves", l.Seen(), l.Stored(), d.saves)
	}
	if err := l.Raise(5); err != nil || l.Stored() != 5 {
		t.Errorf("stored %d, %v", l.Stored(), err)
	}
	if err := l.Raise(5); err != nil || d.saves != 1 {
		t.Errorf("%d saves, %v", d.saves, err)
	}
}

// TestAFirstUIDThatCannotBeStoredRefusesNoRole: a candidate whose disk failed after the fence refused its promotion
// for ever, and was not passed over, since it had stored the epoch.
func TestAFirstUIDThatCannotBeStoredRefusesNoRole(t *testing.T) {
	for _, tt := range []struct {
		name    string
		kept    State
		refused bool
	}{
		{"only a first UID is to be stored", State{Epoch: 2}, false},
		{"the epoch is, too", State{Epoch: 1}, true},
		{"the volume would go on naming another cluster", State{Epoch: 2, ClusterUID: "b"}, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			d := &disk{broken: true}
			l := NewLedger(tt.kept, d)
			err := l.RaiseIn(2, "a")
			if (err != nil) != tt.refused || (l.Failure() != nil) != tt.refused || l.ClusterUID() != tt.kept.ClusterUID {
				t.Errorf("got %v, the failure %v and the UID %q; want a refusal: %v", err, l.Failure(), l.ClusterUID(), tt.refused)
			}
			d.broken = false
			if err := l.RaiseIn(2, "a"); err != nil || d.kept.ClusterUID != "a" {
				t.Errorf("with a disk that works again: %v, and it keeps %+v", err, d.kept)
			}
		})
	}
}

// slowStore is a store whose first Save waits until goOn is closed.
type slowStore struct {
	growing
	first       sync.Once
	began, goOn chan struct{}
}

func (s *slowStore) Save(state State) error {
	s.first.Do(func() {
		close(s.began)
		<-s.goOn
	})
	return s.growing.Save(state)
}

// Requests that have waited for the disk behind a higher epoch must not store their own epochs afterwards.
func TestEpochsThatWaitBehindAHigherOneAreNotStored(t *testing.T) {
	store := &slowStore{began: make(chan struct{}), goOn: make(chan struct{})}
	l := NewLedger(State{InstanceID: strings.Repeat("a", 40)}, store)
	var started, all sync.WaitGroup
	raise := func(epoch uint64) {
		started.Add(1)
		all.Go(func() {
			started.Done()
			if err := l.Raise(epoch); err != nil {
				t.Error(err)
			}
		})
	}
	raise(100)
	<-store.began
	for epoch := range uint64(20) { // so many that some have reached the lock when the disk goes on
		raise(epoch + 1)
	}
	started.Wait()
	close(store.goOn)
	all.Wait()
	if store.fell || l.Stored() != 100 {
		t.Errorf("stored %d, ledger says %d, fell %v", store.kept, l.Stored(), store.fell)
	}
}
