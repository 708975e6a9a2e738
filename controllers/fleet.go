package controllers

import (
	"context"
	"hash/maphash"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/controllers/fleet/schedule"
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
	// slotsChanged is the same for what matters only to a shard's set.
	slotsChanged func(cluster types.NamespacedName)
	// lostPrimary is called, without the mutex, when the stream of a primary has ended. It
	// must not block. Set before Start.
	lostPrimary func(cluster types.NamespacedName)
	// leaseAtRisk is called, without the mutex, when a primary may need the operator to renew its lease. It must not
	// block. Set before Start.
	leaseAtRisk func(cluster types.NamespacedName)
	// leads reports whether this operator is the one that would replace a primary. Set before Start.
	leads func() bool
	// starved reports whether this operator is short of CPU. Set before Start.
	starved func() bool

	dials  schedule.Dials // fixed
	seed   maphash.Seed   // fixed
	shards [256]shard
	wg     sync.WaitGroup
}

// shard holds some of the clusters. Thousands of statuses arrive in a second, and behind a single mutex all of them
// would wait whenever its holder has to assist the garbage collector.
type shard struct {
	mu          sync.Mutex // guards what follows, and the listeners
	running     context.Context
	clusters    map[types.NamespacedName]map[string]*listener
	uids        map[types.NamespacedName]types.UID // see Identify
	heard       signals                            // a view has changed
	unsustained signals                            // decide.View.Sustained has ended for one
}

// NewFleet makes a fleet that listens to no instance yet.
func NewFleet(connect Connector, now func() time.Time) *Fleet {
	f := &Fleet{
		connect:      connect,
		now:          now,
		changed:      func(types.NamespacedName) {},
		slotsChanged: func(types.NamespacedName) {},
		lostPrimary:  func(types.NamespacedName) {},
		leaseAtRisk:  func(types.NamespacedName) {},
		leads:        func() bool { return true },
		starved:      func() bool { return false },
		dials:        schedule.NewDials(),
		seed:         maphash.MakeSeed(),
	}
	for i := range f.shards {
		f.shards[i] = shard{
			clusters: map[types.NamespacedName]map[string]*listener{}, uids: map[types.NamespacedName]types.UID{},
			heard: signals{}, unsustained: signals{},
		}
	}
	return f
}

// lock returns the shard of a cluster with its mutex held.
func (f *Fleet) lock(cluster types.NamespacedName) *shard {
	s := &f.shards[maphash.Comparable(f.seed, cluster)%uint64(len(f.shards))]
	s.mu.Lock()
	return s
}

// Start listens until the context ends, and returns when every goroutine has.
func (f *Fleet) Start(ctx context.Context) error {
	f.eachShard(func(s *shard) {
		s.running = ctx
		for _, listeners := range s.clusters {
			for _, l := range listeners {
				f.listen(l)
			}
		}
	})
	<-ctx.Done()
	f.eachShard(func(s *shard) { s.running = nil }) // so no listener begins while it waits
	f.wg.Wait()
	return nil
}

func (f *Fleet) eachShard(locked func(*shard)) {
	for i := range f.shards {
		s := &f.shards[i]
		s.mu.Lock()
		locked(s)
		s.mu.Unlock()
	}
}

// NeedLeaderElection says that every replica of the operator listens.
func (f *Fleet) NeedLeaderElection() bool { return false }

// Track sets which instances of a cluster to listen to. The fleet keeps what it
// knows of an instance when the address changes, and drops it when the instance is
// no longer named.
func (f *Fleet) Track(cluster types.NamespacedName, targets []Target) {
	s := f.lock(cluster)
	defer s.mu.Unlock()
	listeners := s.clusters[cluster]
	if listeners == nil {
		listeners = map[string]*listener{}
		s.clusters[cluster] = listeners
	}
	named := map[string]bool{}
	for _, target := range targets {
		named[target.Name] = true
		l := listeners[target.Name]
		if l == nil {
			l = &listener{shard: s, cluster: cluster, name: target.Name}
			listeners[target.Name] = l
		}
		f.aim(l, target)
	}
	for name, l := range listeners {
		if !named[name] {
			f.silenceListener(l)
			delete(listeners, name)
			s.unsustained.raise(cluster)
		}
	}
}

// Identify says which cluster has a name now, and forgets an earlier one. A deletion and a creation can
// arrive as one change, and the servers that are about to end would then pass for those of the new cluster.
func (f *Fleet) Identify(cluster types.NamespacedName, uid types.UID) {
	s := f.lock(cluster)
	defer s.mu.Unlock()
	if known, ok := s.uids[cluster]; ok && known != uid {
		f.forget(s, cluster)
	}
	s.uids[cluster] = uid
}

// Forget stops listening to a cluster.
func (f *Fleet) Forget(cluster types.NamespacedName) {
	s := f.lock(cluster)
	defer s.mu.Unlock()
	f.forget(s, cluster)
}

// forget is Forget for a caller that holds the mutex.
func (f *Fleet) forget(s *shard, cluster types.NamespacedName) {
	for _, l := range s.clusters[cluster] {
		f.silenceListener(l)
	}
	delete(s.clusters, cluster)
	delete(s.uids, cluster)
	s.heard.raise(cluster)
	s.unsustained.raise(cluster)
	f.connect.Forget(cluster)
}

// signals wake those who wait for something to happen to one cluster. The shard's mutex guards them.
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
	s := f.lock(cluster)
	if l := s.clusters[cluster][a.Name]; l == nil || a.Due(l.View) {
		s.mu.Unlock()
		return false
	}
	due := s.unsustained.next(cluster)
	s.mu.Unlock()
	select {
	case <-ctx.Done():
	case <-due:
	}
	return true
}

// Record stores the status in the answer to a request that was sent at sentAt.
func (f *Fleet) Record(cluster types.NamespacedName, name string, sentAt time.Time, st *instance.Status) {
	s := f.lock(cluster)
	l := s.clusters[cluster][name]
	s.mu.Unlock()
	if l != nil {
		f.hear(l, func(now time.Time) bool { return l.Answer(st, sentAt, now) })
	}
}

// Views are copies of what is known of a cluster's instances.
func (f *Fleet) Views(cluster types.NamespacedName, epoch uint64) map[string]decide.View {
	s := f.lock(cluster)
	defer s.mu.Unlock()
	views := map[string]decide.View{}
	for name, l := range s.clusters[cluster] {
		l.share()
		views[name] = l.ViewIn(epoch)
	}
	return views
}

// Await returns when holds accepts the views of a cluster's instances, or when done is
// closed.
func (f *Fleet) Await(cluster types.NamespacedName, done <-chan struct{}, holds func(map[string]decide.View) bool) {
	for {
		s := f.lock(cluster)
		heard := s.heard.next(cluster)
		s.mu.Unlock()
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
	s := f.lock(cluster)
	defer s.mu.Unlock()
	l := s.clusters[cluster][name]
	if l == nil || l.client == nil {
		return nil, false
	}
	return l.client, true
}

// Note changes what is known of an instance apart from its statuses.
func (f *Fleet) Note(cluster types.NamespacedName, name string, change func(*decide.View)) {
	contacts{f, cluster}.Note(name, func(c *failover.Contact) { change(&c.View) })
}

// contacts implements failover.Contacts.
type contacts struct {
	fleet   *Fleet
	cluster types.NamespacedName
}

func (c contacts) Views(epoch uint64) map[string]decide.View { return c.fleet.Views(c.cluster, epoch) }

func (c contacts) Note(name string, change func(*failover.Contact)) {
	s := c.fleet.lock(c.cluster)
	defer s.mu.Unlock()
	if l := s.clusters[c.cluster][name]; l != nil {
		l.share()
		change(&l.Contact)
	}
}
