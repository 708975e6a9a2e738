package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/controllers/decide/liveness"
)

// An operator's connections to the servers: a stream of statuses from each, and requests.

// contact is the product's, with the connection that feeds it.
type contact struct {
	failover.Contact
	stream    *stream // nil while none is open
	gone      bool    // its pod is gone, and it is not dialed any more
	probing   bool    // a request for a quiet primary's status is under way
	pushed    serverStanding
	usersBoot string // the process that has been told its users
}

type stream struct {
	boot   int
	heard  bool
	lastAt time.Duration      // when it was opened, or its socket last received a status
	unread []*instance.Status // in the socket
}

func failure(f instance.Failure) error { return &instance.TransportError{Failure: f} }

// aim points the contacts at the members' pods, and forgets all others.
func (o *operator) aim(members []decide.Member) {
	for _, m := range members {
		c := o.contacts[m.Name]
		if c == nil {
			c = &contact{}
			o.contacts[m.Name] = c
		}
		if redial := c.SetPod(failover.Pod{UID: m.Pod.UID, IP: m.Pod.IP}, c.stream != nil, o.Now()); redial {
			c.stream, c.gone = nil, false
		}
	}
	for name := range o.contacts {
		if !slices.ContainsFunc(members, func(m decide.Member) bool { return m.Name == name }) {
			delete(o.contacts, name)
		}
	}
}

// dialable returns the contact with a server that has an address; nil otherwise.
func (o *operator) dialable(name string) *contact {
	if c := o.contacts[name]; c != nil && c.IP() != "" && !c.gone {
		return c
	}
	return nil
}

// listen is one status of the stream. The kernel receives that even if the operator has no CPU.
func (o *operator) listen(s *server) {
	w, c := o.world, o.dialable(s.name)
	if !o.runs() || c == nil || c.stream == nil || !o.carries(c.stream, s) {
		return
	}
	k, st := c.stream, s.status()
	// The bound on what a failover loses supposes that a status is not under way for longer than this.
	w.after(200*time.Microsecond+w.upTo(90*time.Millisecond), func() {
		if !w.reachable(o.name, s.name) || !o.runs() || o.contacts[s.name] != c {
			return
		}
		k.lastAt, k.unread = w.now, append(k.unread, st)
		if len(k.unread) == 1 {
			o.whenScheduled(readingStreams, func() { o.readStream(c, k) })
		}
	})
}

// carries reports whether a server sends statuses on a stream, and they arrive.
func (o *operator) carries(k *stream, s *server) bool {
	return o.reaches(s) && s.alive && s.boots == k.boot && !s.stopped()
}

func (o *operator) reaches(s *server) bool { return o.world.reachable(o.name, s.name) && !s.nodeDown }

func (o *operator) readStream(c *contact, k *stream) {
	if c.stream != k || len(k.unread) == 0 {
		return
	}
	for _, st := range k.unread {
		c.Stream(st, o.Now())
	}
	k.heard, k.unread = true, nil
	o.tellNews()
}

// tendStream is what the listener's timers do: open a stream, probe a quiet primary, and end a stream whose socket is silent.
func (o *operator) tendStream(s *server) {
	w, c := o.world, o.dialable(s.name)
	if !o.runs() || c == nil {
		return
	}
	if c.stream == nil {
		c.stream = &stream{boot: s.boots, lastAt: w.now}
		switch {
		case o.reaches(s) && !s.alive:
			o.breakStream(c, instance.FailureRefused)
		case o.losesHandshake():
			o.breakStream(c, instance.FailureLate)
		}
		return
	}
	k, timeout := c.stream, o.cached.Spec.Failover.DetectionTimeout.Duration
	o.probe(s.name, c, timeout)
	if !o.carries(k, s) && len(k.unread) == 0 && w.now-k.lastAt >= timeout {
		o.breakStream(c, instance.FailureSilence)
	}
}

// probe is Fleet.probe of package controllers.
func (o *operator) probe(name string, c *contact, timeout time.Duration) {
	isPrimary := c.View.Open() && c.View.Status.Role == instance.RolePrimary
	if !o.leads || !isPrimary || c.probing || !c.View.Quiet(o.Now(), timeout) {
		return
	}
	c.probing = true
	sentAt := o.Now()
	o.send(name, failover.StatusRequest{}, failover.ProbeTimeout(timeout), func(_ *instance.Status, err error) {
		c.probing = false
		if liveness.IsEvidence(err) {
			c.Unanswered(sentAt, o.Now())
		}
	})
}

func (o *operator) breakStream(c *contact, how instance.Failure) {
	c.gone = c.Break(failure(how), c.stream.heard, o.Now())
	c.stream = nil
}

func (o *operator) tellNews() {
	if o.onNews != nil {
		o.onNews()
	}
}

// severed is the end of a process's stream. If its kernel has closed that, the ports refuse a little later.
func (o *operator) severed(s *server, boot int, how instance.Failure) {
	c := o.contacts[s.name]
	if c == nil || c.stream == nil || c.stream.boot != boot {
		return
	}
	k := c.stream
	s.closeReached = append(s.closeReached, o)
	o.whenScheduled(readingStreams, func() {
		o.readStream(c, k)
		if c.stream != k {
			return
		}
		o.breakStream(c, how)
		lostAt := o.Now()
		o.world.deliver(s.name, &o.process, func() {
			c.RecordPortCheck(!s.alive, lostAt, o.Now())
			o.tellNews()
		})
	})
}

// rejected is a firewall between the operator and a server that begins to answer in the server's place: it resets
// the stream, and every new connection.
func (o *operator) rejected(s *server) {
	if c := o.contacts[s.name]; o.runs() && c != nil && c.stream != nil {
		o.breakStream(c, instance.FailureReset)
		c.RecordPortCheck(true, o.Now(), o.Now())
	}
}

// Views implements failover.Contacts.
func (o *operator) Views(epoch uint64) map[string]decide.View {
	views := make(map[string]decide.View, len(o.contacts))
	for name, c := range o.contacts {
		views[name] = c.ViewIn(epoch)
	}
	return views
}

// Note implements failover.Contacts.
func (o *operator) Note(name string, change func(*failover.Contact)) {
	if c := o.contacts[name]; c != nil {
		change(&c.Contact)
	}
}

// send sends a request, and calls then once: with the answer, or when the socket has received none within the timeout.
func (o *operator) send(name string, request failover.Request, timeout time.Duration, then func(*instance.Status, error)) {
	w, s, c, sentAt := o.world, o.world.server(name), o.dialable(name), o.Now()
	o.checkOrder(request)
	if c == nil {
		then(nil, failure(instance.FailureRefused))
		return
	}
	ended, received := false, false
	end := func(st *instance.Status, err error) {
		if !ended {
			ended = true
			then(st, err)
		}
	}
	if o.losesHandshake() {
		o.later(timeout, func() { end(nil, failure(instance.FailureLate)) })
		return
	}
	o.later(timeout, func() {
		o.whenScheduled(runningTimers, func() {
			if !received {
				end(nil, failure(instance.FailureSilence))
			}
		})
	})
	if !s.alive {
		if !s.nodeDown {
			w.deliver(name, &o.process, func() { end(nil, failure(instance.FailureRefused)) })
		}
		return
	}
	read := func(st *instance.Status, refusal *instance.Error) {
		if ended {
			return // the connection was closed at the timeout
		}
		c.Answer(st, sentAt, o.Now())
		o.tellNews()
		if refusal != nil {
			end(st, refusal)
		} else {
			end(st, nil)
		}
	}
	w.deliver(o.name, &s.process, func() {
		s.thread().run(func() {
			s.obeyAndServe(request, func(refusal *instance.Error) {
				st := s.status()
				w.deliver(name, &o.process, func() {
					received = true
					o.whenScheduled(readingAnswers, func() { read(st, refusal) })
				})
			})
		})
	})
}

// serve is the instance API.
func (s *server) serve(request failover.Request, answer func(*instance.Error)) {
	switch r := request.(type) {
	case failover.StatusRequest:
		answer(nil)
	case instance.FenceRequest:
		s.fence(r, answer)
	case instance.PromoteRequest:
		s.lastCopyFor = time.Duration(r.LastCopyMillis) * time.Millisecond
		answer(s.promote(r))
	case instance.FollowRequest:
		answer(s.follow(r))
	case instance.TermsRequest:
		answer(s.setTerms(r))
	case instance.LeaseRequest:
		answer(s.core.RenewLease(r))
	case instance.HandoverRequest:
		s.handOver(r, answer)
	case instance.CutoverRequest:
		answer(s.cutOver(r))
	case instance.RecordRequest:
		answer(s.changeRecord(r))
	case instance.CheckRequest:
		answer(s.startCheck(r))
	case instance.UsersRequest:
		s.belong(r.Epoch, "")
		answer(nil)
	default:
		panic(fmt.Sprintf("no server takes a %T", request))
	}
}

// Ask implements failover.Instances.
func (o *operator) Ask(name string, request failover.Request, timeout time.Duration) (st *instance.Status, err error) {
	o.await(func(done func()) {
		o.send(name, request, timeout, func(answer *instance.Status, failed error) {
			st, err = answer, failed
			done()
		})
	})
	return st, err
}

// Broadcast implements failover.Instances.
func (o *operator) Broadcast(
	request failover.Request, names, awaited []string, timeout time.Duration, enough func(map[string]decide.View) bool,
) {
	o.await(func(done func()) {
		pending := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !slices.Contains(awaited, name) })
		for _, name := range names {
			o.send(name, request, timeout, func(*instance.Status, error) {
				pending = slices.DeleteFunc(pending, func(other string) bool { return other == name })
				if len(pending) == 0 {
					done()
				}
			})
		}
		o.onNews = func() {
			if len(pending) == 0 || enough(o.Views(0)) {
				done()
			}
		}
		o.onNews()
	})
	o.onNews = nil
}

// Prepare implements failover.Instances. The users are none, but their request names the epoch, as in the product.
func (o *operator) Prepare(name string) error {
	if c := o.contacts[name]; c.lacksUsers() {
		request := instance.UsersRequest{Epoch: uint64(o.Cluster.Status.Epoch)}
		if st, err := o.driver.Order(name, request, failover.RequestTimeout); err == nil {
			c.usersBoot = st.BootID
		}
	}
	return nil
}

func (c *contact) lacksUsers() bool {
	return c != nil && c.View.Open() && c.View.Status.BootID != c.usersBoot
}

func (o *operator) spreadUsers() {
	lacking := slices.DeleteFunc(slices.Clone(o.Obs.Members), func(m decide.Member) bool { return !o.contacts[m.Name].lacksUsers() })
	o.Concurrently(len(lacking), func(i int) { _ = o.Prepare(lacking[i].Name) })
}

// These implement failover.Leases.

func (o *operator) Lock() failover.Lock             { return o.known }
func (o *operator) Grants() failover.Grants         { return o.grants }
func (o *operator) Assign(a decide.LeaseAssignment) { o.grants.Assign(a) }
func (o *operator) Revoke()                         { o.grants.Revoke() }

func (o *operator) GrantFirst(epoch uint64, heardAt time.Time) bool {
	return o.grants.GrantFirst(epoch, heardAt, o.known, o.Now())
}

func (o *operator) renewing() bool {
	_, renewing := o.grants.Assigned()
	return renewing
}

// renew is the lease keeper: it works beside the reconciles.
func (o *operator) renew() {
	a, _ := o.grants.Assigned()
	c := o.dialable(a.Name)
	if !o.runs() || c == nil || !a.Due(c.View) {
		return
	}
	if request, ok := o.grants.Renew(c.View, o.known, o.Now()); ok {
		o.send(a.Name, request, a.Duration/4, func(*instance.Status, error) {})
	}
}
