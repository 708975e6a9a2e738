package controllers

import (
	"context"
	"reflect"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Target is an instance to listen to.
type Target struct {
	Name    string
	PodUID  string
	IP      string
	Silence time.Duration // after which a silent stream is closed
}

// Fleet listens to the instances of all clusters: for each, one goroutine keeps a
// stream of statuses open. It runs on every replica of the operator, so that the
// next leader knows everything when it begins, and it never changes anything.
//
// It triggers a reconcile when something changes that matters to a decision, not for
// every heartbeat.
type Fleet struct {
	connect Connector        // fixed
	now     func() time.Time // fixed
	// changed is called, without the mutex, when something has changed that
	// matters. It must not block. Set before Start.
	changed func(cluster types.NamespacedName)
	// lostPrimary is called, without the mutex, when the stream of a primary has ended. It
	// must not block. Set before Start.
	lostPrimary func(cluster types.NamespacedName)
	// mayBeLate reports, without the mutex, that nothing is to be done when a status of an instance is late, until its
	// stream ends. Set before Start.
	mayBeLate func(cluster types.NamespacedName, name string) bool

	mu          sync.Mutex // guards what follows
	running     context.Context
	clusters    map[types.NamespacedName]map[string]*listener
	uids        map[types.NamespacedName]types.UID // see Identify
	heard       signals                            // a view has changed
	unsustained signals                            // decide.View.Sustained has ended for one
	wg          sync.WaitGroup
}

// NewFleet makes a fleet that listens to no instance yet.
func NewFleet(connect Connector, now func() time.Time) *Fleet {
	return &Fleet{
		connect:     connect,
		now:         now,
		changed:     func(types.NamespacedName) {},
		lostPrimary: func(types.NamespacedName) {},
		mayBeLate:   func(types.NamespacedName, string) bool { return false },
		clusters:    map[types.NamespacedName]map[string]*listener{},
		uids:        map[types.NamespacedName]types.UID{},
		heard:       signals{},
		unsustained: signals{},
	}
}

// Start listens until the context ends, and returns when every goroutine has.
func (f *Fleet) Start(ctx context.Context) error {
	f.mu.Lock()
	f.running = ctx
	for _, listeners := range f.clusters {
		for _, l := range listeners {
			f.listen(l)
		}
	}
	f.mu.Unlock()
	<-ctx.Done()
	f.mu.Lock()
	f.running = nil // so no listener begins while it waits
	f.mu.Unlock()
	f.wg.Wait()
	return nil
}

// NeedLeaderElection says that every replica of the operator listens.
func (f *Fleet) NeedLeaderElection() bool { return false }

// Track sets which instances of a cluster to listen to. The fleet keeps what it
// knows of an instance when the address changes, and drops it when the instance is
// no longer named.
func (f *Fleet) Track(cluster types.NamespacedName, targets []Target) {
	f.mu.Lock()
	defer f.mu.Unlock()
	listeners := f.clusters[cluster]
	if listeners == nil {
		listeners = map[string]*listener{}
		f.clusters[cluster] = listeners
	}
	named := map[string]bool{}
	for _, target := range targets {
		named[target.Name] = true
		l := listeners[target.Name]
		if l == nil {
			l = &listener{cluster: cluster}
			listeners[target.Name] = l
		}
		f.aim(l, target)
	}
	for name, l := range listeners {
		if !named[name] {
			f.silenceListener(l)
			delete(listeners, name)
			f.unsustained.raise(cluster)
		}
	}
}

// Identify says which cluster has a name now, and forgets an earlier one. A deletion and a creation can
// arrive as one change, and the servers that are about to end would then pass for those of the new cluster.
func (f *Fleet) Identify(cluster types.NamespacedName, uid types.UID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if known, ok := f.uids[cluster]; ok && known != uid {
		f.forget(cluster)
	}
	f.uids[cluster] = uid
}

// Forget stops listening to a cluster.
func (f *Fleet) Forget(cluster types.NamespacedName) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.forget(cluster)
}

// forget is Forget for a caller that holds the mutex.
func (f *Fleet) forget(cluster types.NamespacedName) {
	for _, l := range f.clusters[cluster] {
		f.silenceListener(l)
	}
	delete(f.clusters, cluster)
	delete(f.uids, cluster)
	f.heard.raise(cluster)
	f.unsustained.raise(cluster)
	f.connect.Forget(cluster)
}

// signals wake those who wait for something to happen to one cluster. The Fleet's mutex guards them.
type signals map[types.NamespacedName]chan struct{}

// next returns a channel that the next raise closes.
func (s signals) next(cluster types.NamespacedName) <-chan struct{} {
	if s[cluster] == nil {
		s[cluster] = make(chan struct{})
	}
	return s[cluster]
}

func (s signals) raise(cluster types.NamespacedName) {
	if waiting := s[cluster]; waiting != nil {
		close(waiting)
		delete(s, cluster)
	}
}

// awaitDue returns when a lease may need renewals or ctx ends, and reports whether it had to wait.
func (f *Fleet) awaitDue(ctx context.Context, cluster types.NamespacedName, a decide.LeaseAssignment) (waited bool) {
	f.mu.Lock()
	if l := f.clusters[cluster][a.Name]; l == nil || a.Due(l.view) {
		f.mu.Unlock()
		return false
	}
	due := f.unsustained.next(cluster)
	f.mu.Unlock()
	select {
	case <-ctx.Done():
	case <-due:
	}
	return true
}

// Record stores the status in the answer to a request that was sent at sentAt.
func (f *Fleet) Record(cluster types.NamespacedName, name string, sentAt time.Time, st *instance.Status) {
	f.mu.Lock()
	l := f.clusters[cluster][name]
	// A late answer from a process that was replaced meanwhile would look like a
	// newer process.
	late := l != nil && l.view.Status != nil && l.view.Status.BootID != st.BootID && sentAt.Before(l.view.BootHeardAt)
	f.mu.Unlock()
	if l != nil && !late {
		f.hear(l, st, sentAt, false)
	}
}

// Views are copies of what is known of a cluster's instances.
func (f *Fleet) Views(cluster types.NamespacedName, epoch uint64) map[string]decide.View {
	f.mu.Lock()
	defer f.mu.Unlock()
	views := map[string]decide.View{}
	for name, l := range f.clusters[cluster] {
		view := l.view
		if l.fenceEpoch != epoch {
			view.FenceTriedAt = time.Time{}
		}
		views[name] = view
	}
	return views
}

// Await returns when holds accepts the views of a cluster's instances, or when done is
// closed.
func (f *Fleet) Await(cluster types.NamespacedName, done <-chan struct{}, holds func(map[string]decide.View) bool) {
	for {
		f.mu.Lock()
		heard := f.heard.next(cluster)
		f.mu.Unlock()
		if holds(f.Views(cluster, 0)) {
			return
		}
		select {
		case <-done:
			return
		case <-heard:
		}
	}
}

// Client returns the connection to an instance; ok is false while it has no address.
func (f *Fleet) Client(cluster types.NamespacedName, name string) (client Instance, ok bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	l := f.clusters[cluster][name]
	if l == nil || l.client == nil {
		return nil, false
	}
	return l.client, true
}

// Note changes what is known of an instance apart from its statuses.
func (f *Fleet) Note(cluster types.NamespacedName, name string, change func(*decide.View)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if l := f.clusters[cluster][name]; l != nil {
		change(&l.view)
	}
}

// NoteFenceTried remembers that an instance is being fenced with the epoch.
func (f *Fleet) NoteFenceTried(cluster types.NamespacedName, name string, epoch uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if l := f.clusters[cluster][name]; l != nil {
		l.view.FenceTriedAt, l.fenceEpoch = f.now(), epoch
	}
}

// matters reports whether the difference between two statuses can change a decision
// or a condition. Values that grow all the time (offsets, ages) reconcile only when
// they become known or unknown.
func matters(old, st *instance.Status, silence time.Duration) bool {
	if old == nil {
		return true
	}
	return gist(old, silence) != gist(st, silence) || old.Config != st.Config && !reflect.DeepEqual(old.Config, st.Config)
}

// statusGist is the part of a status whose change matters at once.
type statusGist struct {
	boot, version            string
	role                     instance.Role
	epoch, obeyed, roleEpoch uint64
	writes                   instance.WriteVerdict
	history                  instance.History
	knowsOffset, loading     bool
	linkAddress              string
	link                     instance.LinkState
	linkDown                 bool
	fullSyncs, partialSyncs  int64
	replicas, online, acking int
	leaseMembers             int
	leaseMillis              int64
	stalled                  bool
	capacity                 int64
	rateKnown                bool
	savedTail                string
	refusal                  instance.RefusalReason
	diskFails                bool
	stopping, knowsUsers     bool
	users                    string // their version
	lookups                  uint64 // for new passwords
	backlog                  decide.BacklogPressure
}

func gist(st *instance.Status, silence time.Duration) statusGist {
	g := statusGist{
		boot: st.BootID, version: st.Version,
		role: st.Role, epoch: st.Epoch, obeyed: st.ObeyedEpoch, roleEpoch: st.RoleEpoch, writes: st.Writes,
		history: st.History, knowsOffset: st.Offset != nil, loading: st.Loading != nil,
		stalled:  decide.Stalled(st, silence),
		capacity: st.Window.CapacityBytes, rateKnown: st.Window.WriteBytesPerSecond != nil,
		replicas: len(st.Replicas), stopping: st.Stopping, diskFails: st.DiskError != "",
	}
	if st.Refusal != nil {
		g.refusal = st.Refusal.Reason // without the message, which may hold growing numbers
	}
	if st.Config != nil {
		g.backlog = decide.PressureOn(st)
	}
	if st.Users != nil {
		g.knowsUsers, g.users, g.lookups = true, st.Users.Version, st.Users.Lookups
	}
	if u := st.Upstream; u != nil {
		g.linkAddress, g.link, g.linkDown = u.Address, u.State, u.DownMillis != nil
		g.fullSyncs, g.partialSyncs = u.FullSyncs, u.PartialSyncs
	}
	for _, r := range st.Replicas {
		if r.State == instance.FeedOnline {
			g.online++
		}
		if r.AckedOffset != nil {
			g.acking++
		}
	}
	if st.Lease != nil {
		g.leaseMembers, g.leaseMillis = st.Lease.Members, st.Lease.DurationMillis
	}
	if st.SavedTail != nil {
		g.savedTail = st.SavedTail.File
	}
	return g
}
