package controllers

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// fakeWorld is a set of instances that keep the contract of api/instance without
// being servers: replication is instantaneous, and faults are fields.
type fakeWorld struct {
	refreshes atomic.Int64 // of certificates

	mu        sync.Mutex
	instances map[string]*fakeInstance // by IP
	volumes   map[string]*fakeInstance // what is on an instance's volume: what its last process had
	nextIP    int
	origin    *fakeOrigin // outside the cluster; nil: there is none
	// beforeRequest is called before each request that changes something; an
	// error means that the operator does not live to send it.
	beforeRequest func(verb, name string) error
}

func newFakeWorld() *fakeWorld {
	return &fakeWorld{instances: map[string]*fakeInstance{}, volumes: map[string]*fakeInstance{}}
}

// fakeInstance is one server. The world's mutex guards it.
type fakeInstance struct {
	world *fakeWorld
	name  string
	ip    string

	id, boot   string
	clusterUID string
	seq        uint64
	role       instance.Role
	epoch      uint64
	roleEpoch  uint64
	yielded    bool
	history    instance.History
	offset     int64
	keys       int64
	first      int64 // oldest byte in the window
	capacity   int64
	members    int
	held       instance.SyncTerms // its replicas acknowledge at once, so they always hold as well
	caughtUp   bool
	lease      time.Duration
	// heardAt is when the operator or a majority was last heard.
	heardAt time.Time
	follows string // address
	ackedAt time.Time
	linkAt  time.Time // when the link was last seen up
	full    int64
	partial int64

	users   instance.UsersRequest // the last one
	release string                // "0.6.0" or "0.7.0": it leaves out what that release did not send

	dead    bool // its process has ended: the kernel refuses
	frozen  bool // stopped: the kernel accepts, nobody answers
	cut     bool // out of reach of the operator
	slow    bool // a replica that receives nothing
	loading bool // it reads its data from disk
	noRoom  bool // its writes wait for more memory
	changed chan struct{}

	// shows returns the certificate that clients see; nil: it does not encrypt.
	shows  func() (*x509.Certificate, error)
	behind *instance.Origin // that a primary follows; nil: it takes writes itself
	left   bool             // it has given its role up, because the cutover was done
}

// fakeOrigin is a server outside the cluster. The world's mutex guards it.
type fakeOrigin struct {
	history  string
	offset   int64
	password string
	obstacle string // why its writers cannot be stopped
	refuses  string // why a cutover fails
	stopped  bool   // it takes no more writes
}

func randomID() string {
	b := make([]byte, 20)
	_, _ = rand.Read(b)
	return hex.EncodeToString(b)
}

// start puts a new process in the place of an instance: unassigned, with the data
// that it had.
func (w *fakeWorld) start(name string, kept *fakeInstance) *fakeInstance {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.nextIP++
	f := &fakeInstance{
		world: w, name: name, ip: fmt.Sprintf("10.1.0.%d", w.nextIP),
		id: randomID(), boot: randomID(), role: instance.RoleUnassigned,
		history: instance.History{ReplicationID: randomID(), SecondValidThrough: -1},
		first:   1, capacity: 64 << 20, changed: make(chan struct{}),
	}
	if kept != nil {
		f.id, f.epoch, f.history, f.offset, f.keys, f.loading = kept.id, kept.epoch, kept.history, kept.offset, kept.keys, kept.loading
		f.clusterUID = kept.clusterUID
		if kept.ip != "" {
			f.ip, kept.ip = kept.ip, ""
		}
	}
	w.instances[f.ip] = f
	w.volumes[name] = f
	return f
}

// onVolume is what an instance's volume holds; nil when it is new.
func (w *fakeWorld) onVolume(name string) *fakeInstance {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.volumes[name]
}

// look runs f under the mutex. It gives the mutex back also when f panics: otherwise the operator,
// whose end the test waits for, would hang, and nobody would see the panic.
func (w *fakeWorld) look(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

// change runs f under the mutex and wakes the streams.
func (w *fakeWorld) change(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
	for _, i := range w.instances {
		close(i.changed)
		i.changed = make(chan struct{})
	}
}

// byName is the newest process of an instance; nil when none has run.
func (w *fakeWorld) byName(name string) *fakeInstance {
	w.mu.Lock()
	defer w.mu.Unlock()
	if i := w.volumes[name]; i != nil && i.ip != "" {
		return i
	}
	return nil
}

// write makes a primary's data grow. It fails when the primary takes no writes.
func (w *fakeWorld) write(name string, bytes int64) error {
	i := w.byName(name)
	if i == nil {
		return errors.New("no such instance")
	}
	var err error
	w.change(func() {
		if verdict := i.verdict(); i.dead || i.frozen || verdict != instance.WritesAllowed {
			err = fmt.Errorf("%s takes no writes: %s", name, verdict)
			return
		}
		i.offset += bytes
		i.keys++
		for _, r := range w.instances {
			if r.linked() == i && !r.slow {
				r.offset, r.keys = i.offset, i.keys
			}
		}
	})
	return err
}

// verdict is why the instance takes writes or not. The mutex is held.
func (i *fakeInstance) verdict() instance.WriteVerdict {
	switch {
	case i.role == instance.RoleUnassigned:
		return instance.WritesUnassigned
	case i.yielded || i.epoch > i.roleEpoch:
		return instance.WritesFenced
	case i.role == instance.RoleReplica:
		return instance.WritesReplica
	case i.behind != nil:
		return instance.WritesOrigin
	case i.members > 1 && time.Since(i.keptAt()) > i.lease:
		return instance.WritesLeaseExpired
	}
	return instance.WritesAllowed
}

// keptAt is when the lease was last confirmed.
func (i *fakeInstance) keptAt() time.Time {
	following := 1
	for _, r := range i.world.instances {
		if r.linked() == i {
			following++
		}
	}
	if following > i.members/2 {
		return time.Now()
	}
	return i.heardAt
}

// linked is the primary from which an instance receives the stream; nil when its
// link is down.
func (i *fakeInstance) linked() *fakeInstance {
	if i.dead || i.frozen || i.role != instance.RoleReplica || i.epoch > i.roleEpoch {
		return nil
	}
	for _, p := range i.world.instances {
		at := instance.Endpoint{Host: p.ip, Port: desired.ClientPort}
		if p != i && at.Address() == i.follows && !p.dead && !p.frozen && p.role == instance.RolePrimary &&
			p.roleEpoch == i.roleEpoch && p.epoch == p.roleEpoch && !p.yielded {
			return p
		}
	}
	return nil
}

// sync is what PSYNC would do. The mutex is held.
func (i *fakeInstance) sync() {
	if o := i.world.origin; i.verdict() == instance.WritesOrigin && i.behind.Password == o.password && !i.dead && !i.frozen {
		i.history, i.offset, i.keys = instance.History{ReplicationID: o.history, SecondValidThrough: -1}, o.offset, o.offset
		return
	}
	p := i.linked()
	if p == nil {
		return
	}
	i.caughtUp = i.caughtUp || !i.slow
	if i.history == p.history && i.offset == p.offset {
		return
	}
	if i.slow {
		return
	}
	continues := i.history.ReplicationID == p.history.ReplicationID && i.offset <= p.offset ||
		i.history.ReplicationID == p.history.SecondReplicationID && i.offset <= p.history.SecondValidThrough
	if continues && i.offset+1 >= p.first {
		i.partial++
	} else {
		i.full++
	}
	i.history, i.offset, i.keys = p.history, p.offset, p.keys
}

// status is what the instance tells. The mutex is held.
func (i *fakeInstance) status() *instance.Status {
	i.sync()
	i.seq++
	offset, keys, rate := i.offset, i.keys, 0.0
	st := &instance.Status{
		Seq: i.seq, InstanceID: i.id, BootID: i.boot, Name: i.name, Version: "fake", ClusterUID: i.clusterUID,
		TLS: i.shows != nil, Role: i.role, Epoch: i.epoch, ObeyedEpoch: i.epoch, RoleEpoch: i.roleEpoch, Writes: i.verdict(),
		History: i.history, Offset: &offset, Keys: &keys,
		Window: instance.Window{FirstOffset: i.first, Bytes: max(0, i.offset+1-i.first), CapacityBytes: i.capacity, WriteBytesPerSecond: &rate},
	}
	st.CaughtUp = i.caughtUp
	if i.release != "0.6.0" {
		st.Disk = &instance.Disk{Verdict: instance.DiskWorking}
	}
	if st.Disk != nil && i.role == instance.RolePrimary && i.behind == nil {
		st.Pacing = instance.Pacing{Supported: true, PerReplica: i.release == ""}
	}
	st.Users = &instance.UsersState{Version: i.users.Version, Open: len(i.users.Users) > 0 && i.users.Users[0].NoPassword}
	for _, u := range i.users.Users {
		if slices.Contains(u.Rules, "+nonsense") {
			st.Users.Mistakes = append(st.Users.Mistakes, instance.UserMistake{User: u.Name, Message: "Unknown command"})
		}
	}
	if i.noRoom {
		st.Memory = &instance.Memory{WritesDelayed: true}
	}
	if i.loading {
		st.Loading, st.Offset, st.Keys = &instance.Progress{}, nil, nil
	}
	if !i.ackedAt.IsZero() {
		age := time.Since(i.ackedAt).Milliseconds()
		st.LastAckAgeMillis = &age
	}
	if i.role == instance.RolePrimary {
		st.Lease = &instance.Lease{DurationMillis: i.lease.Milliseconds(), Members: i.members}
		st.Sync = &instance.Sync{SyncTerms: i.held, HeldOffset: i.offset, Settled: true}
		for _, r := range i.world.instances {
			if r.linked() == i {
				acked, age := i.offset, int64(0)
				st.Replicas = append(st.Replicas, instance.Replica{InstanceID: r.id, State: instance.FeedOnline, AckedOffset: &acked, LastAckAgeMillis: &age})
			}
		}
	}
	if i.role == instance.RoleReplica {
		st.Upstream = i.upstream()
	}
	if i.behind != nil {
		i.describeOrigin(st)
	}
	return st
}

func (i *fakeInstance) describeOrigin(st *instance.Status) {
	o, end := i.world.origin, i.world.origin.offset
	st.Origin = &instance.OriginState{Revision: i.behind.Revision, Left: i.left, Obstacle: o.obstacle}
	if i.left {
		st.Origin.Remark = "it refuses writes"
		return
	}
	st.Upstream = &instance.Upstream{Address: i.behind.Address(), State: instance.LinkConnecting, LastError: "WRONGPASS"}
	if i.behind.Password == o.password {
		st.Upstream.State, st.Upstream.LastError = instance.LinkConnected, ""
		st.Origin.Offset = &end
	}
}

func (i *fakeInstance) upstream() *instance.Upstream {
	if i.epoch > i.roleEpoch {
		// Fenced: it has dropped the link, and forgotten what had become of it.
		return &instance.Upstream{State: instance.LinkNone}
	}
	u := &instance.Upstream{Address: i.follows, FullSyncs: i.full, PartialSyncs: i.partial}
	if i.linked() != nil && i.epoch == i.roleEpoch {
		i.linkAt, i.ackedAt = time.Now(), time.Now()
		var none int64
		u.State, u.LastIOMillis = instance.LinkConnected, &none
		return u
	}
	u.State = instance.LinkConnecting
	if p := i.frozenPrimary(); p != nil {
		u.State = instance.LinkConnected // TCP does not know
	}
	if !i.linkAt.IsZero() {
		since := time.Since(i.linkAt).Milliseconds()
		u.LastIOMillis = &since
		if u.State != instance.LinkConnected {
			u.DownMillis = &since
		}
	}
	return u
}

// frozenPrimary is the one that the instance follows, if that is stopped.
func (i *fakeInstance) frozenPrimary() *fakeInstance {
	for _, p := range i.world.instances {
		at := instance.Endpoint{Host: p.ip, Port: desired.ClientPort}
		if at.Address() == i.follows && p.frozen && i.epoch == i.roleEpoch {
			return p
		}
	}
	return nil
}

// fakeConnection is a connection of the operator to an IP address.
type fakeConnection struct {
	world *fakeWorld
	ip    string
}

func (w *fakeWorld) Instance(_ context.Context, _ types.NamespacedName, ip string) (Instance, error) {
	return fakeConnection{w, ip}, nil
}

func (w *fakeWorld) Refresh(context.Context, types.NamespacedName) { w.refreshes.Add(1) }

func (w *fakeWorld) DialClientPort(ctx context.Context, ip string) error {
	return fakeConnection{w, ip}.Dial(ctx)
}

func (w *fakeWorld) ShownCertificate(_ context.Context, ip string) (*x509.Certificate, error) {
	var shows func() (*x509.Certificate, error)
	w.look(func() {
		if i := w.instances[ip]; i != nil {
			shows = i.shows
		}
	})
	if shows == nil {
		return nil, errors.New("it does not encrypt")
	}
	return shows()
}

func (w *fakeWorld) Forget(types.NamespacedName) {}

// reach finds the process behind the address, or how it cannot be reached.
func (c fakeConnection) reach() (*fakeInstance, instance.Failure) {
	i := c.world.instances[c.ip]
	switch {
	case i == nil || i.ip != c.ip:
		return nil, instance.FailureUnreachable
	case i.cut:
		return nil, instance.FailureTimeout
	case i.dead:
		return nil, instance.FailureRefused
	case i.frozen:
		return nil, instance.FailureTimeout
	}
	return i, ""
}

func (c fakeConnection) fail(ctx context.Context, f instance.Failure) error {
	if f == instance.FailureTimeout {
		<-ctx.Done()
	}
	return &instance.TransportError{Address: c.ip, Failure: f, Err: errors.New("fake")}
}

func (c fakeConnection) Dial(ctx context.Context) error {
	c.world.mu.Lock()
	i, failure := c.reach()
	if i == nil && failure == instance.FailureTimeout && c.world.instances[c.ip].frozen && !c.world.instances[c.ip].cut {
		failure = "" // the kernel accepts
	}
	c.world.mu.Unlock()
	if failure != "" {
		return c.fail(ctx, failure)
	}
	return nil
}

func (c fakeConnection) Close() {}

// call runs a request on the process behind the address.
func (c fakeConnection) call(ctx context.Context, verb string, f func(*fakeInstance) *instance.Error) (*instance.Status, error) {
	if ctx.Err() != nil {
		return nil, c.fail(ctx, instance.FailureCancelled)
	}
	c.world.mu.Lock()
	hook, name := c.world.beforeRequest, ""
	if i := c.world.instances[c.ip]; i != nil {
		name = i.name
	}
	c.world.mu.Unlock()
	if hook != nil && f != nil {
		if err := hook(verb, name); err != nil {
			return nil, &instance.TransportError{Address: c.ip, Failure: instance.FailureCancelled, Err: err}
		}
	}
	var st *instance.Status
	var refusal *instance.Error
	var failure instance.Failure
	c.world.change(func() {
		var i *fakeInstance
		if i, failure = c.reach(); i == nil {
			return
		}
		if f != nil {
			refusal = f(i)
		}
		st = i.status()
	})
	switch {
	case failure != "":
		return nil, c.fail(ctx, failure)
	case refusal != nil:
		refusal.Status = st
		return nil, refusal
	}
	return st, nil
}

// obey is what every request with an epoch begins with.
func (i *fakeInstance) obey(epoch uint64) *instance.Error {
	if epoch < i.epoch {
		return &instance.Error{Code: instance.CodeStaleEpoch, Message: fmt.Sprintf("epoch %d is over: this instance obeys epoch %d", epoch, i.epoch)}
	}
	i.epoch = epoch
	return nil
}

// obeyIn is obey for a request that may name the cluster.
func (i *fakeInstance) obeyIn(epoch uint64, clusterUID string) *instance.Error {
	if e := i.obey(epoch); e != nil {
		return e
	}
	if clusterUID != "" {
		i.clusterUID = clusterUID
	}
	return nil
}

func (c fakeConnection) Status(ctx context.Context) (*instance.Status, error) {
	return c.call(ctx, "status", nil)
}

func (c fakeConnection) Fence(ctx context.Context, r instance.FenceRequest) (*instance.Status, error) {
	return c.call(ctx, "fence", func(i *fakeInstance) *instance.Error { return i.obeyIn(r.Epoch, r.ClusterUID) })
}

func (c fakeConnection) Promote(ctx context.Context, r instance.PromoteRequest) (*instance.Status, error) {
	return c.call(ctx, "promote", func(i *fakeInstance) *instance.Error {
		if r.BootID != "" && r.BootID != i.boot {
			return &instance.Error{Code: instance.CodeConflict, Message: "another process was chosen"}
		}
		if e := i.obeyIn(r.Epoch, r.ClusterUID); e != nil {
			return e
		}
		if i.roleEpoch == r.Epoch && i.role == instance.RolePrimary && !i.yielded {
			if i.behind != nil && r.Origin != nil {
				i.behind = r.Origin
			}
			return nil
		}
		if i.roleEpoch == r.Epoch {
			return &instance.Error{Code: instance.CodeConflict, Message: "has another role in this epoch"}
		}
		i.role, i.roleEpoch, i.yielded = instance.RolePrimary, r.Epoch, false
		i.members, i.lease = r.Members, time.Duration(r.LeaseMillis)*time.Millisecond
		i.held, i.caughtUp = instance.SyncTerms{}, true
		if r.Sync != nil {
			i.held = *r.Sync
		}
		if i.behind, i.left = r.Origin, false; i.behind != nil {
			return nil
		}
		i.history = instance.History{ReplicationID: randomID(), SecondReplicationID: i.history.ReplicationID, SecondValidThrough: i.offset}
		if r.StatusSeq != 0 {
			i.heardAt = time.Now()
		}
		return nil
	})
}

func (c fakeConnection) Follow(ctx context.Context, r instance.FollowRequest) (*instance.Status, error) {
	return c.call(ctx, "follow", func(i *fakeInstance) *instance.Error {
		if e := i.obeyIn(r.Epoch, r.ClusterUID); e != nil {
			return e
		}
		if i.roleEpoch == r.Epoch && i.role == instance.RolePrimary {
			return &instance.Error{Code: instance.CodeConflict, Message: "is the primary of this epoch"}
		}
		i.role, i.roleEpoch, i.yielded = instance.RoleReplica, r.Epoch, false
		i.behind, i.left = nil, false
		i.follows = r.Primary.Address()
		return nil
	})
}

func (c fakeConnection) Lease(ctx context.Context, r instance.LeaseRequest) (*instance.Status, error) {
	return c.call(ctx, "lease", func(i *fakeInstance) *instance.Error {
		if e := i.obey(r.Epoch); e != nil {
			return e
		}
		if i.role != instance.RolePrimary || i.roleEpoch != r.Epoch || i.yielded {
			return &instance.Error{Code: instance.CodeNotPrimary, Message: "is not the primary"}
		}
		if r.BootID == i.boot {
			i.heardAt = time.Now()
		}
		return nil
	})
}

func (c fakeConnection) Terms(ctx context.Context, r instance.TermsRequest) (*instance.Status, error) {
	return c.call(ctx, "terms", func(i *fakeInstance) *instance.Error {
		if e := i.obey(r.Epoch); e != nil {
			return e
		}
		if i.role != instance.RolePrimary || i.roleEpoch != r.Epoch || i.yielded || r.BootID != i.boot {
			return &instance.Error{Code: instance.CodeNotPrimary, Message: "is not the primary"}
		}
		i.members, i.lease = r.Members, time.Duration(r.LeaseMillis)*time.Millisecond
		if r.Sync != nil {
			i.held = *r.Sync
		}
		return nil
	})
}

func (c fakeConnection) Handover(ctx context.Context, r instance.HandoverRequest) (*instance.Status, error) {
	return c.call(ctx, "handover", func(i *fakeInstance) *instance.Error {
		if i.role != instance.RolePrimary || i.roleEpoch != r.Epoch || i.epoch != r.Epoch {
			return &instance.Error{Code: instance.CodeNotPrimary, Message: "is not the primary"}
		}
		for _, t := range c.world.instances {
			if t.id == r.TargetInstanceID && t.linked() == i {
				if t.slow {
					return &instance.Error{Code: instance.CodeHandoverTimeout, Message: "did not catch up"}
				}
				t.sync()
				i.yielded = true
				return nil
			}
		}
		return &instance.Error{Code: instance.CodeUnknownTarget, Message: "is not an online replica"}
	})
}

func (c fakeConnection) Cutover(ctx context.Context, r instance.CutoverRequest) (*instance.Status, error) {
	return c.call(ctx, "cutover", func(i *fakeInstance) *instance.Error {
		switch o := i.world.origin; {
		case i.verdict() != instance.WritesOrigin || i.roleEpoch != r.Epoch:
			return &instance.Error{Code: instance.CodeConflict, Message: "follows no server outside the cluster"}
		case r.Mode != instance.CutoverLeave && o.refuses != "":
			return &instance.Error{Code: instance.CodeOrigin, Message: o.refuses}
		default:
			o.stopped = r.Mode == instance.CutoverStop
			i.sync()
			i.yielded, i.left = true, true
		}
		return nil
	})
}

func (c fakeConnection) Users(ctx context.Context, r instance.UsersRequest) (*instance.Status, error) {
	return c.call(ctx, "users", func(i *fakeInstance) *instance.Error {
		if e := i.obey(r.Epoch); e != nil {
			return e
		}
		i.users = r
		return nil
	})
}

// Watch sends a status at every change and every 100 ms.
func (c fakeConnection) Watch(ctx context.Context, silence time.Duration, each func(*instance.Status) error) error {
	boot, spoke := "", false
	for {
		c.world.mu.Lock()
		i, failure := c.reach()
		var st *instance.Status
		changed := make(chan struct{})
		if i != nil && (boot == "" || boot == i.boot) {
			st, changed, boot = i.status(), i.changed, i.boot
		} else if i != nil {
			failure = instance.FailureReset // another process is there now
		}
		if spoke && failure == instance.FailureRefused {
			failure = instance.FailureClosed
		}
		c.world.mu.Unlock()
		if failure == instance.FailureTimeout {
			select {
			case <-ctx.Done():
				failure = instance.FailureCancelled
			case <-time.After(silence):
				failure = instance.FailureSilence
			}
		}
		if failure != "" {
			return &instance.TransportError{Address: c.ip, Failure: failure, Err: errors.New("fake")}
		}
		if err := each(st); err != nil {
			return err
		}
		spoke = true
		select {
		case <-ctx.Done():
			return &instance.TransportError{Address: c.ip, Failure: instance.FailureCancelled, Err: ctx.Err()}
		case <-changed:
		case <-time.After(100 * time.Millisecond):
		}
	}
}
