package server

import (
	"errors"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/disk/persist"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
)

// This file shuts down a server of a cluster. Its status says at once that it is stopping, and
// the operator moves the primary's role. Until then the primary serves its clients, so that a
// deleted pod or a drained node costs them no more than a switchover does. Only then does it
// save, on another goroutine: a client that still connects is sent to the next primary instead of
// waiting for a disk.

// successorSettles is how long a primary that has handed over waits for the order to follow its
// successor before it saves. The order shows that the successor serves. Until then the change of
// primary needs the disk and the processor, which both instances may share, more urgently than
// the snapshot does.
const successorSettles = time.Second

// awaitSuccessor lets a primary continue to serve until another instance has taken over, and a replica until its
// readers have left. It returns false when none can take over: the cluster has no other instance, or the instance API does not
// run, through which the operator would move the role.
func (s *Server) awaitSuccessor() bool {
	m, now := &s.managed, s.clock.Elapsed()
	s.stopping.deadline, s.stopping.tookWrites = now+s.shutdownTimeout(), now // a former primary may get its role back
	s.expectReaders()
	hasReaders := s.stopping.signal == "SIGTERM" && now < m.lateClients.readersUntil
	if hasReaders {
		disk, _ := s.diskHealth()
		s.stopping.readersUntil = min(m.lateClients.readersUntil, now+longestWaitForReaders(disk))
	}
	if s.config.ShutdownTimeout != 0 && (hasReaders || s.proxy.Active() || s.core.HandedOver()) {
		return true // clients have yet to find another replica, or the successor of this former primary
	}
	if m.machine == nil || !m.machine.ActingPrimary() || s.config.ShutdownTimeout == 0 || m.alive.Err() != nil {
		return false
	}
	if lease, _ := m.machine.Lease(now); lease.Members < 2 {
		return false
	}
	if !s.guardLastCopy() {
		s.log.Noticef("Serving until another instance has taken over, for up to %v.", s.shutdownTimeout())
	}
	return true
}

// longestWaitForReaders is short if the file system has shut down, because writes may be waiting for the next pod's mount. The wait
// is never zero: if the primary has just died, the election still has to learn what this process has acknowledged.
func longestWaitForReaders(disk *instance.Disk) time.Duration {
	if disk != nil && disk.ShutDown {
		return instance.LeastRoutingDelay
	}
	return instance.LongestRoutingDelay
}

// mayBeSucceeded reports whether to continue serving, or to wait longer for the successor.
func (s *Server) mayBeSucceeded() bool {
	st, m, now := s.stopping, s.managed.machine, s.clock.Elapsed()
	hasLastCopy := s.guardLastCopy()
	if !m.ActingPrimary() {
		if st.succeededAt == 0 {
			st.succeededAt = now
		}
		st.tookWrites = now
		settles := m.Role() == instance.RolePrimary && now-st.succeededAt < successorSettles
		return s.proxy.Active() || s.core.HandedOver() || settles || now < st.readersUntil
	}
	st.succeededAt = 0
	if m.Verdict(now) != instance.WritesLeaseExpired {
		st.tookWrites = now
	}
	// Without a lease the primary accepts no writes. A majority or the operator would confirm one
	// within a quarter of its duration. If neither does, the cluster is being deleted, and
	// whoever deletes its namespace waits for this process.
	lease, _ := m.Lease(now)
	alone := now-st.tookWrites >= time.Duration(lease.DurationMillis)*time.Millisecond/4
	if hasLastCopy && s.repl.Behind() && !st.standstill.hasLasted(s.shutdownTimeout(), now) {
		alone = false // replicas that are far behind renew no lease, but still receive
	}
	return !alone && lease.Members > 1 && now < st.deadline
}

// leaveCluster ends a server that has stopped waiting for a successor. A primary without one
// first gives up its role, because a write after the cut would be in no snapshot. The operator
// learns of that, and need not wait for the lease.
func (s *Server) leaveCluster(save bool) error {
	st, m := s.stopping, &s.managed
	if m.machine.ActingPrimary() {
		s.core.Retire()
		s.log.Noticef("This instance takes no more writes in epoch %d", m.machine.RoleEpoch())
	} else {
		st.force = true // all data here is also at another instance, or on the disk already
	}
	s.publish()
	if !save {
		return s.exitUnlessUnsaved(nil)
	}
	st.step, st.deadline = stopSaves, 0
	if err := s.saver.StartFinal(func(err error) { s.savedLast(st, err) }); err != nil {
		return s.exitUnlessUnsaved(err)
	}
	return nil
}

// savedLast ends the server when its final snapshot is on the disk.
func (s *Server) savedLast(st *stopping, err error) {
	if s.stopping != st || s.stopped {
		return // the shutdown was called off
	}
	if errors.Is(err, snapshot.ErrCancelled) || errors.Is(err, persist.ErrSaveRunning) {
		// For example because a replica has received its next data set: save again, with the new
		// data.
		s.reactor.After(0, func() {
			if s.stopping == st && !s.stopped {
				_ = s.finishShutdown() // cancelShutdown tells those who wait of a failure
			}
		})
		return
	}
	_ = s.exitUnlessUnsaved(err) // as above
}
