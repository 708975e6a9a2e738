package sim

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/role"
)

// server is one instance: the real role machine and the real replication. The data is
// simulated; see data_test.go.
type server struct {
	process
	id      string
	ip      string
	boot    string
	disk    disk
	hasPod  bool // false: scaled away; its volume is kept
	ledger  *role.Ledger
	machine *role.Machine
	node    *link.Node
	sockets map[*socket]struct{}
	data

	obeyed   uint64 // the newest epoch whose fencing was carried out
	draining bool   // before that, what the old primary has sent is taken in
	fences   []func()
	follows  string // address of the primary; empty: nobody
	lastAck  time.Duration
	hasAcked bool
}

func (w *world) addServer(n int) *server {
	s := &server{id: hexID(fmt.Sprintf("id%d", n)), ip: fmt.Sprintf("10.0.0.%d", n)}
	s.process = process{world: w, name: fmt.Sprintf("demo-%d", n), skew: w.upTo(time.Hour)}
	s.disk.state.InstanceID = s.id
	w.servers = append(w.servers, s)
	s.hasPod = true
	s.start()
	return s
}

func (w *world) serverAt(address string) *server {
	for _, s := range w.servers {
		if (instance.Endpoint{Host: s.ip, Port: 6379}).Address() == address {
			return s
		}
	}
	panic("no server at " + address)
}

// hexID makes a name look like an ID.
func hexID(name string) string {
	id := fmt.Sprintf("%x", name)
	for len(id) < 40 {
		id += "0"
	}
	return id[:40]
}

// start begins a new process with what is on the disk.
func (s *server) start() {
	s.alive, s.frozen = true, 0
	s.boots++
	s.boot = hexID(fmt.Sprintf("%s boot %04d", s.name, s.boots))
	s.ledger = role.NewLedger(s.disk.state, &s.disk)
	s.machine = role.New(s.ledger, s.boot)
	s.sockets, s.follows, s.hasAcked = map[*socket]struct{}{}, "", false
	s.obeyed, s.draining, s.fences = s.disk.state.Epoch, false, nil
	s.data = data{}
	h := host{s.thread()}
	s.node = link.New(link.Options{Host: h, Role: h, Clock: h, Logger: h, NewID: func() string {
		s.world.nextID++
		return hexID(fmt.Sprintf("%d%s", s.world.nextID, s.name))
	}})
	s.load()
	h.every(time.Second, s.node.Tick)
	h.every(100*time.Millisecond, s.noticeFencing)
}

// load reads what is on the disk. Meanwhile the server answers the operator.
func (s *server) load() {
	loaded := func() {
		s.loading = false
		s.restore()
		s.world.say("%s starts with %d writes of history %.12s, epoch %d", s.name, len(s.writes), s.node.History().ID, s.disk.state.Epoch)
	}
	if s.disk.loadTime == 0 {
		loaded()
		return
	}
	s.world.say("%s loads for %v", s.name, s.disk.loadTime.Round(time.Millisecond))
	s.loading, s.loadingSince = true, s.world.now
	host{s.thread()}.After(s.disk.loadTime, loaded)
}

// starting reports whether the process has yet to load what is on its disk.
func (s *server) starting() bool { return s.loading && s.machine.Role() == instance.RoleUnassigned }

// thread is the one on which a process of a server does everything.
type thread struct {
	*server
	life int
}

func (s *server) thread() thread { return thread{s, s.boots} }

func (t thread) lives() bool { return t.alive && t.boots == t.life }

// run has the server do something in one turn of its loop: now, or when it is not stopped
// any more.
func (t thread) run(f func()) {
	switch {
	case !t.lives():
	case t.stopped():
		t.world.after(t.frozen-t.world.now+t.world.upTo(5*time.Millisecond), func() { t.run(f) })
	default:
		f()
		t.node.FeedReplicas()
		t.answer()
	}
}

func (t thread) every(d time.Duration, f func()) {
	t.world.after(t.world.upTo(d), func() {
		if t.lives() {
			t.run(f)
			t.every(d, f)
		}
	})
}

// kill ends the process. Its kernel closes its connections.
func (s *server) kill() {
	w := s.world
	w.say("%s is killed", s.name)
	s.alive = false
	for _, k := range s.connections() {
		k.Close()
	}
	s.node.Close()
	for _, o := range w.operators {
		w.deliver(s.name, &o.process, func() { o.severed(s) })
	}
}

// connections are the open ones, in an order that follows from the seed.
func (s *server) connections() (all []*socket) {
	for _, o := range s.world.servers {
		for k := range s.sockets {
			if k.peer.on.server == o {
				all = append(all, k)
			}
		}
	}
	return all
}

// resetLinks ends the connections with another server, as a firewall does.
func (s *server) resetLinks(to *server) {
	for _, k := range s.connections() {
		if k.peer.on.server == to {
			k.reset()
		}
	}
}

// stop ends the process in order, because its pod is deleted.
func (s *server) stop() {
	s.hasPod = false
	if s.alive {
		s.save()
		s.kill()
	}
}

func (s *server) canWrite() bool { return s.alive && !s.stopped() && s.machine.CanWrite(s.clock()) }

// linked reports whether the server follows another one and is connected.
func (s *server) linked() bool { return s.alive && s.node.Follows() && !s.node.Stale() }

// status is what the server tells of itself.
func (s *server) status() *instance.Status {
	m, now := s.machine, s.clock()
	keys, rate := int64(len(s.writes)), peakRate
	st := &instance.Status{
		Seq: m.StatusMade(now), InstanceID: s.id, BootID: s.boot, Name: s.name, ClusterUID: s.ledger.ClusterUID(),
		Role: m.Role(), Epoch: m.Epoch(), ObeyedEpoch: s.obeyed, RoleEpoch: m.RoleEpoch(), Writes: m.Verdict(now), Keys: &keys,
	}
	s.node.Describe(st, now)
	st.Intact, st.Log = s.disk.intact, s.log()
	st.Window.WriteBytesPerSecond = &rate
	if s.starting() {
		st.Writes, st.Loading = instance.WritesLoading, &instance.Progress{DoneBytes: (s.world.now - s.loadingSince).Milliseconds()}
	}
	if l, ok := m.Lease(now); ok {
		st.Lease = &l
	}
	if s.hasAcked {
		age := (now - s.lastAck).Milliseconds()
		st.LastAckAgeMillis = &age
	}
	if st.Role != instance.RoleReplica {
		st.Upstream = nil
	} else if st.Upstream == nil {
		st.Upstream = &instance.Upstream{State: instance.LinkNone}
	}
	return st
}

// refusal turns an outcome of the machine into the answer to a request.
func refusal(r role.Result) *instance.Error {
	codes := map[role.Outcome]instance.Code{
		role.Stale: instance.CodeStaleEpoch, role.Conflict: instance.CodeConflict, role.NotPrimary: instance.CodeNotPrimary,
		role.Outdated: instance.CodeOutdated,
	}
	if r.Accepted() {
		return nil
	}
	return &instance.Error{Code: codes[r.Outcome], Message: r.Reason}
}

// The requests of the operator are carried out as in the product: the machine decides, and
// then replication is told.

func (s *server) fence(r instance.FenceRequest, answer func(*instance.Error)) {
	result := s.machine.Fence(r.Epoch)
	s.belong(r.Epoch, r.ClusterUID)
	s.noticeFencing()
	if !s.draining {
		answer(refusal(result))
		return
	}
	s.fences = append(s.fences, func() { answer(refusal(result)) })
}

// belong stores whose the volume is.
func (s *server) belong(epoch uint64, clusterUID string) {
	_ = s.ledger.RaiseIn(epoch, clusterUID) // this disk never fails
}

// noticeFencing has a replica take in what its old primary has sent, and then obey.
func (s *server) noticeFencing() {
	if s.obeyed >= s.machine.Epoch() || s.draining {
		return
	}
	s.draining = true
	s.node.Drain(func() {
		s.draining = false
		s.obeyFencing()
		for _, answer := range s.fences {
			answer()
		}
		s.fences = nil
	})
}

// obeyFencing ends what a fenced instance must not go on with.
func (s *server) obeyFencing() {
	if s.obeyed >= s.machine.Epoch() {
		return
	}
	s.obeyed = s.machine.Epoch()
	if s.machine.Fenced() {
		s.node.SetLease(0)
		s.node.Resign()
		s.node.DropReplicas("this instance has been fenced")
		s.follows = ""
	}
}

func (s *server) promote(r instance.PromoteRequest) *instance.Error {
	if r.BootID != "" && r.BootID != s.boot {
		return &instance.Error{Code: instance.CodeConflict, Message: "another process was chosen"}
	}
	if !s.node.Whole() && s.machine.RoleEpoch() != r.Epoch {
		return &instance.Error{Code: instance.CodeNotReady, Message: "the data set is not complete"}
	}
	result := s.machine.Promote(r.Epoch, r.Members, millis(r.LeaseMillis), s.clock())
	if result.Outcome == role.Applied {
		s.belong(r.Epoch, r.ClusterUID)
		s.obeyed = r.Epoch
		s.node.Promote()
		s.setSync(r.Epoch, r.Sync)
		s.node.SetLease(0)
		s.node.SetLease(millis(r.LeaseMillis))
		s.follows = ""
		s.world.say("%s is the primary of epoch %d from byte %d on, history %.12s", s.name, r.Epoch, s.node.Offset(), s.node.History().ID)
		s.world.promoted(s, r.Epoch)
		s.machine.RenewLease(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq})
	}
	return refusal(result)
}

func (s *server) follow(r instance.FollowRequest) *instance.Error {
	if s.starting() {
		return &instance.Error{Code: instance.CodeNotReady, Message: "the data set is being loaded"}
	}
	result := s.machine.Follow(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}, s.clock())
	if !result.Accepted() {
		return refusal(result)
	}
	s.belong(r.Epoch, r.ClusterUID)
	s.obeyed = max(s.obeyed, r.Epoch)
	s.node.SetLease(millis(r.LeaseMillis))
	if result.Outcome == role.Applied || s.follows != r.Primary.Address() {
		s.follows = r.Primary.Address()
		s.node.Follow(link.Target{Host: r.Primary.Host, Port: r.Primary.Port, Hello: &replication.Hello{Epoch: r.Epoch, InstanceID: s.id}})
	}
	return nil
}

func (s *server) lease(r instance.LeaseRequest) *instance.Error {
	return refusal(s.machine.RenewLease(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}))
}

func (s *server) terms(r instance.TermsRequest) *instance.Error {
	if s.world.mutation.obeysLateTerms {
		r.StatusSeq = s.status().Seq
	}
	result := s.machine.SetTerms(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}, r.Members, millis(r.LeaseMillis), s.clock())
	if result.Accepted() {
		s.node.SetLease(millis(r.LeaseMillis))
		s.setSync(r.Epoch, r.Sync)
	}
	return refusal(result)
}

func (s *server) setSync(epoch uint64, t *instance.SyncTerms) {
	if t != nil {
		s.node.SetSync(link.SyncTerms{Replicas: t.Replicas, Instances: t.Instances, Epoch: epoch})
	}
}

// handover holds writes back until the target has everything, and gives the role up.
func (s *server) handover(r instance.HandoverRequest, answer func(*instance.Error)) {
	if result := s.machine.Pause(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}, s.clock()); !result.Accepted() {
		answer(refusal(result))
		return
	}
	s.node.Append(replication.GetAck)
	deadline := s.clock() + millis(r.TimeoutMillis)
	var poll func()
	poll = func() {
		online, complete := false, false
		for _, f := range s.node.Feeds() {
			if p := f.Progress(); f.InstanceID() == r.TargetInstanceID && f.Online() {
				online, complete = true, p.Holds(s.node.Offset())
			}
		}
		switch {
		case complete:
			s.node.SetLease(0)
			s.machine.Yield()
			s.node.DropReplicas("this instance has handed over")
			s.world.say("%s hands over at byte %d", s.name, s.node.Offset())
			answer(nil)
		case !online || s.clock() >= deadline:
			s.machine.Resume()
			answer(&instance.Error{Code: instance.CodeHandoverTimeout, Message: "the target did not catch up in time"})
		default:
			host{s.thread()}.After(5*time.Millisecond, poll)
		}
	}
	poll()
}

func millis(ms int64) time.Duration { return time.Duration(ms) * time.Millisecond }
