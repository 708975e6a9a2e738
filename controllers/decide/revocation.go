package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// Ended names how the operator knows that the old primary has ended, so that its lease
// is void.
type Ended string

const (
	// EndedUnknown: there is no proof, and it may live on out of reach. A pod that
	// is gone from the API server proves nothing: it may have been deleted by
	// force.
	EndedUnknown Ended = ""
	// EndedRole: its process has reported that its role is over. It may live on.
	EndedRole Ended = "RoleGivenUp"
	// EndedNewBoot: another process answers from the same data directory.
	EndedNewBoot Ended = "NewBoot"
	// EndedContainer: its connection to the operator was closed, and the kubelet
	// reports that its container has terminated.
	EndedContainer Ended = "ContainerTerminated"
	// EndedReplaced: it was the only voter, and another data directory is in its place.
	EndedReplaced Ended = "Replaced"
	// EndedKernel: its kernel closed the connection to the operator, a replica has lost
	// its link, and both ports refuse. A firewall can cause the last two, but it can
	// only reset the first, not close it.
	EndedKernel Ended = "KernelClosed"
)

// OldPrimary identifies the process that held the role before.
type OldPrimary struct {
	Name       string
	InstanceID string
	BootID     string
	Ended      Ended  // how that was proved before, perhaps by another operator
	Epoch      uint64 // in which it held the role
}

// gaveUp reports whether the old primary's last status said that its role has ended.
// It cannot get the role back within the epoch, so its lease is void, whatever the
// process has done since.
func (old OldPrimary) gaveUp(v View) bool {
	s := v.Status
	return s != nil && s.InstanceID == old.InstanceID && s.BootID == old.BootID &&
		s.Role == instance.RolePrimary && s.RoleEpoch == old.Epoch && s.Writes == instance.WritesFenced
}

// neverLed reports whether the old primary was chosen, but has not taken the role, and will not: it obeys the new epoch.
// That epoch need not be on its disk. If it restarts and forgets the epoch, it is another process than the one that the
// promotion names, and refuses that.
func (old OldPrimary) neverLed(v View, epoch uint64) bool {
	s := v.Status
	return s != nil && s.InstanceID == old.InstanceID && s.BootID == old.BootID && s.RoleEpoch < old.Epoch && Obeys(s, epoch)
}

// endedHow looks for a proof that the old primary's process has ended.
func endedHow(old OldPrimary, members []Member) Ended {
	if old.Ended != EndedUnknown {
		return old.Ended // a process that has ended does not come back
	}
	var m Member
	for _, candidate := range members {
		if candidate.Name == old.Name {
			m = candidate
		}
	}
	s := m.View.Status
	if s == nil || old.BootID == "" {
		return EndedUnknown
	}
	if s.InstanceID != old.InstanceID {
		// A server with another volume answers in its place, which takes the part of the replica in the proof by the kernel.
		last, proof := m.View.LastBoot, m.View.LastBootExit.Proof
		if last != nil && last.BootID == old.BootID && proof != EndedReplaced {
			return proof
		}
		return EndedUnknown
	}
	if s.BootID != old.BootID {
		return EndedNewBoot
	}
	if old.gaveUp(m.View) {
		return EndedRole
	}
	if !m.View.Severed && !m.View.SaidGoodBye {
		return EndedUnknown
	}
	// The container says more than the connection: here a reset is enough.
	if m.View.Exit.Proof == EndedContainer || (m.View.Container != "" && slices.Contains(m.Pod.EndedContainers, m.View.Container)) {
		return EndedContainer
	}
	if m.View.Closed && !m.View.PortsClosedAt.IsZero() && !m.Pod.Proxied && severedFromReplica(m, members) {
		return EndedKernel
	}
	return EndedUnknown
}

// severedFromReplica reports whether a replica of the old primary has reported,
// after the operator's own connection broke, that its link is down too.
func severedFromReplica(old Member, members []Member) bool {
	if old.Pod.IP == "" {
		return false
	}
	for _, m := range members {
		down := m.View.LinkDown
		if m.Name != old.Name && down.Address == clientAddress(old) && !down.HeardAt.Before(old.View.LostAt) {
			return true
		}
	}
	return false
}

// followsAddress reports whether an instance was told to follow the address at
// which old was last heard.
func followsAddress(s *instance.Status, old Member) bool {
	return old.Pod.IP != "" && s.Upstream.Address == clientAddress(old)
}

// Revocation reports whether the old primary can still have, or get, permission to
// take writes.
type Revocation struct {
	// Enough: it can get no new permission from a majority.
	Enough bool
	// Missing are the instances that were not fenced; some of them are needed
	// when Enough is false.
	Missing []string
	// VoidAt is when the last permission that it may have ends; zero when it has
	// none.
	VoidAt time.Time
	// Proof that it has ended, if there is any.
	Proof Ended
}

// revocation works out the state of the old primary's lease.
//
// voters is the smallest number of members from which it may compute its majority.
// With 3 it needs itself and one more, so both others have to be fenced; with 5 it
// needs itself and two more, so at most one other may be missing: missing <
// voters/2.
func revocation(ballot Ballot, old OldPrimary, members []Member, voters int, lease time.Duration, self Self) Revocation {
	var r Revocation
	if r.Proof = endedHow(old, members); r.Proof != EndedUnknown {
		r.Enough = true
		return r
	}
	needed := voters / 2 // replicas whose acknowledgement the old primary needs
	if needed == 0 && replaced(old, members) {
		return Revocation{Enough: true, Proof: EndedReplaced}
	}
	var acks []time.Time
	for _, m := range members {
		stopped, hasStopped := stoppedAt(m, self)
		switch {
		case m.Name == old.Name:
			if fencedAt(m, ballot.Epoch) && m.View.Status.InstanceID == old.InstanceID || old.neverLed(m.View, ballot.Epoch) {
				return Revocation{Enough: true}
			}
		case fencedAt(m, ballot.Epoch):
			acks = append(acks, lastAck(m.View))
		case hasStopped:
			acks = append(acks, stopped)
		case mayAcknowledge(m):
			r.Missing = append(r.Missing, m.Name)
		}
	}
	if len(r.Missing) >= needed && ballot.stoppedByWord {
		// The word replaces only the missing fences. What the operator knows of grants and acknowledgements is still waited out.
		needed = len(r.Missing) + 1
	}
	r.Enough = len(r.Missing) < needed
	if !r.Enough {
		return r
	}
	// The missing ones may acknowledge for ever. So the lease ends with the last
	// acknowledgement that the primary needs besides theirs.
	slices.SortFunc(acks, func(a, b time.Time) int { return b.Compare(a) })
	bounds := []time.Time{self.othersGrantedUntil(old, members), self.GrantedFrom}
	if nth := needed - len(r.Missing); nth <= len(acks) {
		bounds = append(bounds, acks[nth-1])
	}
	last := slices.MaxFunc(bounds, time.Time.Compare)
	if !last.IsZero() {
		r.VoidAt = last.Add(lease)
	}
	return r
}

// replaced reports whether an instance with another data directory has the old primary's name, as after
// the loss of a volume. Kubernetes starts its pod only when the node has confirmed the end of the old one,
// or when somebody has vouched for that by deleting the old one by force. A majority is the better judge
// of that, but a primary that was the only voter has none: no one else could ever end its lease.
func replaced(old OldPrimary, members []Member) bool {
	return slices.ContainsFunc(members, func(m Member) bool {
		return m.Name == old.Name && old.InstanceID != "" && m.View.Status != nil && m.View.Status.InstanceID != old.InstanceID
	})
}

// othersGrantedUntil is until when operators that led before this one may have granted leases to
// the old primary. The last of them did not once it had stored the election, and the others had
// stopped long before, unless they followed each other quickly.
func (s Self) othersGrantedUntil(old OldPrimary, members []Member) time.Time {
	for _, m := range members {
		seen := m.View.Replaced
		if m.Name == old.Name && seen.Epoch == old.Epoch && old.Epoch > 0 && !s.EarlierUntil.IsZero() &&
			!seen.SeenAt.Before(s.EarlierUntil) && seen.SeenAt.Before(s.OthersUntil) {
			return seen.SeenAt
		}
	}
	return s.OthersUntil
}

// mayAcknowledge reports whether an unfenced instance may be following the old
// primary. One that has never run, or was never told to, does not.
func mayAcknowledge(m Member) bool {
	return m.Voter || (m.Pod.State == PodRunning || m.Pod.State == PodUnknown) && !outsider(m.View)
}
