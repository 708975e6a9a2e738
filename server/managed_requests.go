package server

import (
	"context"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/admin"
	"github.com/lockstep-db/lockstep/server/role"
)

// managedBackend is the server as the instance API and the health checks see it. Its
// methods run on their goroutines.
type managedBackend struct{ s *Server }

// Status implements admin.Backend.
func (b managedBackend) Status() *instance.Status { return b.s.currentStatus() }

// Published implements admin.Backend.
func (b managedBackend) Published() <-chan struct{} { return b.s.managed.board.next() }

// SeenEpoch implements admin.Backend.
func (b managedBackend) SeenEpoch() uint64 { return b.s.managed.ledger.Seen() }

// RecordEpoch implements admin.Backend. After its first line the role machine treats this
// server as fenced; the rest is about the disk.
func (b managedBackend) RecordEpoch(epoch uint64, clusterUID string) error {
	ledger := b.s.managed.ledger
	ledger.See(epoch)
	// The function is posted before the epoch is on disk, because an election may need to know
	// only that this server accepts nothing more from the old primary.
	b.s.reactor.Post(b.s.noticeFencing)
	if ledger.Has(epoch, clusterUID) {
		return nil
	}
	err := ledger.RaiseIn(epoch, clusterUID)
	b.s.reactor.Post(b.s.statusChanged)
	return err
}

// Apply implements admin.Backend.
func (b managedBackend) Apply(ctx context.Context, request any) (*instance.Status, error) {
	type result struct {
		status *instance.Status
		err    error
	}
	done := make(chan result, 1) // room for the answer when the caller has given up
	answer := func(st *instance.Status, err error) { done <- result{st, err} }
	if !b.s.reactor.Post(func() { b.s.carryOut(ctx, request, answer) }) {
		return nil, admin.ErrShutDown
	}
	select {
	case r := <-done:
		return r.status, r.err
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for the reactor: %w", context.Cause(ctx))
	case <-b.s.managed.alive.Done():
		return nil, admin.ErrShutDown
	}
}

// ServeEverybody implements admin.Backend.
func (b managedBackend) ServeEverybody() { b.s.reactor.Post(b.s.serveEverybody) }

// carryOut does on the reactor what the operator asks for. It answers exactly once, now or later.
// It carries out a request even if the sender has given up, except for the one that would make
// clients wait.
func (s *Server) carryOut(ctx context.Context, request any, answer func(*instance.Status, error)) {
	var err *instance.Error
	switch r := request.(type) {
	case instance.FenceRequest:
		s.fence(r, answer)
		return
	case instance.PromoteRequest:
		s.electionIsOver(r.Epoch)
		err = s.promote(r)
	case instance.FollowRequest:
		s.electionIsOver(r.Epoch)
		err = s.follow(r)
	case instance.LeaseRequest:
		err = s.renewLease(r)
	case instance.TermsRequest:
		err = s.setTerms(r)
	case instance.WindowRequest:
		err = s.resize(r)
	case instance.UsersRequest:
		s.setUsers(r, answer)
		return
	case instance.HandoverRequest:
		if ctx.Err() == nil {
			s.beginHandover(r, answer)
		}
		return
	case instance.CutoverRequest:
		if ctx.Err() == nil {
			s.beginCutover(r, answer)
		}
		return
	default:
		panic(fmt.Sprintf("a request of type %T", request))
	}
	s.conclude(err, answer)
}

// conclude answers a request with its refusal, or else with the status that it has led to.
func (s *Server) conclude(refusal *instance.Error, answer func(*instance.Status, error)) {
	if refusal != nil {
		answer(nil, refusal)
		return
	}
	answer(s.publish(), nil)
}

func (s *Server) promote(r instance.PromoteRequest) *instance.Error {
	m := &s.managed
	if r.BootID != "" && r.BootID != s.runID {
		// The process that was chosen has ended, perhaps while the request was on its way. This
		// one may have less data.
		return &instance.Error{Code: instance.CodeConflict, Message: "another process of this instance was chosen, and it has ended; this one is " + s.runID}
	}
	if s.stopping != nil && s.stopping.step == stopSaves {
		return &instance.Error{Code: instance.CodeShuttingDown, Message: "the final snapshot is being written, so nothing can be added to the data"}
	}
	if r.Origin != nil {
		return s.promoteBehind(r)
	}
	if err := s.notReadyToLead(); err != nil && m.machine.RoleEpoch() != r.Epoch {
		return err
	}
	lease := time.Duration(r.LeaseMillis) * time.Millisecond
	result := m.machine.Promote(r.Epoch, r.Members, lease, s.clock.Mono)
	if !result.Accepted() {
		return refusal(result)
	}
	if result.Outcome == role.Unchanged {
		return nil
	}
	s.endSync()
	s.forgetOrigin()
	s.promoteHistory()
	s.setSync(syncTerms(r.Epoch, r.Sync))
	s.beginTerm(r, lease)
	s.releaseHeld() // clients may wait for a successor, which this server has turned out to be itself
	s.log.Noticef("Primary of epoch %d, at offset %d, in a cluster of %d", r.Epoch, s.repl.Offset(), r.Members)
	s.statusChanged()
	return nil
}

// beginTerm does what every new primary does, with or without an origin.
func (s *Server) beginTerm(r instance.PromoteRequest, lease time.Duration) {
	m := &s.managed
	s.repl.SetLease(0) // bytes that were sent in an earlier role do not extend this lease
	s.repl.SetLease(lease)
	m.assigned = nil
	s.keepClients()
	m.obeyed = max(m.obeyed, r.Epoch)
	m.machine.RenewLease(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq})
}

// notReadyToLead returns why the data in memory is not yet a whole data set.
func (s *Server) notReadyToLead() *instance.Error {
	if s.loading {
		return &instance.Error{Code: instance.CodeNotReady, Message: "the data set is being loaded"}
	}
	if d := s.repl.Divergence(); d != nil {
		return &instance.Error{Code: instance.CodeNotReady, Message: "the data set is not its primary's: " + d.String()}
	}
	if !s.repl.Whole() {
		return &instance.Error{Code: instance.CodeNotReady, Message: "a full resynchronization is under way, so the data set is not complete"}
	}
	return nil
}

func (s *Server) follow(r instance.FollowRequest) *instance.Error {
	m := &s.managed
	if s.loading && m.machine.Role() == instance.RoleUnassigned {
		return &instance.Error{Code: instance.CodeNotReady, Message: "the data set is being loaded"}
	}
	was, planned := m.machine.Role(), s.handedOver()
	result := m.machine.Follow(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}, s.clock.Elapsed())
	if !result.Accepted() {
		return refusal(result)
	}
	m.obeyed = max(m.obeyed, r.Epoch)
	s.endSync()
	s.forgetOrigin()
	s.repl.SetLease(time.Duration(r.LeaseMillis) * time.Millisecond)
	a := assignment{primary: r.Primary, source: r.Source, epoch: r.Epoch}
	if result.Outcome == role.Unchanged && m.assigned != nil && a.repeats(*m.assigned) {
		return nil
	}
	m.assigned = &a
	s.log.Noticef("Replica of %s in epoch %d", r.Primary.Address(), r.Epoch)
	if planned {
		s.beginPassing(a.primary)
	} else if was == instance.RoleReplica && s.passing.until != 0 {
		s.passing.leadTo(a.primary) // the role has moved on, and the first successor would refuse the clients
	}
	s.followAssigned(a)
	if was == instance.RolePrimary {
		if planned {
			s.passClientsOn()
		} else {
			s.sendClientsAway()
		}
		s.sendLateClientsAway()
	}
	s.statusChanged()
	return nil
}

func (s *Server) renewLease(r instance.LeaseRequest) *instance.Error {
	m := &s.managed
	if in, primary := m.machine.Lease(s.clock.Mono); r.SetsTerms() && primary && (r.Members != in.Members || r.LeaseMillis != in.DurationMillis) {
		// An operator that speaks level 0 of the API has no separate request for the terms.
		if err := s.setTerms(instance.TermsRequest{Epoch: r.Epoch, Members: r.Members, LeaseMillis: r.LeaseMillis}); err != nil {
			return err
		}
	}
	could := m.machine.CanWrite(s.clock.Mono)
	if result := m.machine.RenewLease(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}); !result.Accepted() {
		return refusal(result)
	}
	if could != m.machine.CanWrite(s.clock.Mono) {
		s.statusChanged()
	}
	return nil
}

func (s *Server) setTerms(r instance.TermsRequest) *instance.Error {
	lease := time.Duration(r.LeaseMillis) * time.Millisecond
	result := s.managed.machine.SetTerms(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}, r.Members, lease, s.clock.Elapsed())
	if !result.Accepted() {
		return refusal(result)
	}
	s.repl.SetLease(lease)
	if r.Sync != nil {
		s.setSync(syncTerms(r.Epoch, r.Sync))
	}
	s.statusChanged()
	return nil
}

func (s *Server) resize(r instance.WindowRequest) *instance.Error {
	// The API has already raised the epoch, and refused a stale one. Servers of any role have a
	// window.
	if result := s.managed.machine.ObserveEpoch(r.Epoch); !result.Accepted() {
		return refusal(result)
	}
	s.resizeWindow(r.CapacityBytes)
	s.statusChanged()
	return nil
}
