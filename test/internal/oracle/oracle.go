package oracle

import (
	"slices"
	"time"
)

// The times of the manual.
const (
	failoverMargin = 2 * time.Second        // G17: beyond the lease
	plannedPause   = 500 * time.Millisecond // G9
	shutdownWait   = 10 * time.Second       // G9: a deleted primary waits this long for a successor, and then as long for a replica
	staleAfter     = 10 * time.Second       // G14
	restartWait    = 45 * time.Second       // G14: for an instance that Kubernetes restarts
	quorumLeases   = 4                      // a primary refuses writes after so many leases without its replicas
	refusalWait    = 3 * time.Second        // G17: a primary that refuses writes is replaced after this time
	aloneAfter     = time.Second            // G18: a replica that is silent for this long stops counting
	noticeTime     = time.Second            // until the operator has seen what the primary had when an instance exited
)

// The judge of real clusters needs these times too.
const (
	// AbsentWait is how long an election waits for an instance that is out of reach (G14).
	AbsentWait = 10 * time.Second
	// HungAfter is how long a disk has to complete nothing before it counts as hung.
	HungAfter = 5 * time.Second
)

// Owes returns what a cluster owes if its faults last.
func Owes(s State) Duty {
	if !slices.ContainsFunc(s.Instances, Instance.canRun) {
		return Duty{Verdict: Down}
	}
	// Instances that have to start or to catch up lengthen the bound only if the others do not suffice.
	if obstacle, within := s.obstacle(Instance.ready); obstacle == "" {
		return Duty{Verdict: Serve, Within: within}
	}
	obstacle, within := s.obstacle(Instance.canRun)
	if obstacle != "" {
		return Duty{Verdict: Ask, Obstacle: obstacle}
	}
	for _, i := range s.Instances {
		if i.canRun() {
			within += s.delay(i)
		}
	}
	return Duty{Verdict: Serve, Within: within}
}

// BetterThan names a usable instance that an election, or the advice in the status, should have preferred to the chosen one;
// empty if there is none. An instance that has yet to start is awaited only if the chosen one is stale beside it (G14).
func (s State) BetterThan(chosen Instance) string {
	for n, i := range s.Instances {
		passedOver := n == 0 && s.keepsWrites() // G17 replaces a primary that cannot write, and G4 and G13 bound that loss
		margin := staleAfter + noticeTime
		if i.ready() {
			margin = noticeTime
		}
		hasMore := i.kept() > chosen.Has+margin || (chosen.Has == NoData && i.kept() != NoData)
		if hasMore && i.canRun() && s.mayStart(i) && !passedOver {
			return i.Name
		}
	}
	return ""
}

// obstacle applies the four conditions to the instances for which counts is true. If they hold, it returns the bound instead.
func (s State) obstacle(counts func(Instance) bool) (first Obstacle, within time.Duration) {
	s = s.afterGoingAlone().afterCatchingUp(counts)
	usable := slices.DeleteFunc(slices.Clone(s.Instances), func(i Instance) bool { return !counts(i) || !s.mayStart(i) })
	old, within := s.Instances[0], s.Lease+failoverMargin
	staysPrimary := s.Leads && old.ready() && !s.Evicted
	if staysPrimary && s.hasReplicas(old, usable) {
		switch {
		case s.Adapts && s.isReplacedForItsReplicas(usable):
			return "", within + s.waits(old) + aloneAfter
		case s.Adapts && slices.ContainsFunc(s.Instances, func(i Instance) bool { return i.Disk != Works }):
			return "", within + HungAfter
		case s.Moves && !s.Adapts && s.MinSync > 0 && len(usable) == s.MinSync+1:
			return "", within + s.PodStart // an update restarts an instance that writes need
		case s.Moves && slices.ContainsFunc(s.Instances, func(i Instance) bool { return i.Disk == Hangs }):
			return "", within + HungAfter // the target's disk may not count as hung yet
		case s.Moves && !slices.ContainsFunc(s.Instances, func(i Instance) bool { return !i.ready() || len(i.CutFrom) > 0 }):
			return "", plannedPause
		}
		return "", within
	}
	awaitsReplica := slices.ContainsFunc(s.Instances[1:], func(i Instance) bool { return !counts(i) && i.canRun() && i.reaches(old) })
	if s.Adapts && s.Leads && old.Process == Runs && awaitsReplica {
		return TooFew, 0 // G17: a running primary is not replaced while a replica can still get its writes
	}
	first = TooFew
	slices.SortStableFunc(usable, func(a, b Instance) int { return int(b.kept() - a.kept()) })
	for _, successor := range usable {
		switch {
		case !s.hasReplicas(successor, usable):
			continue
		case !s.oldPrimaryIsFenced(usable):
			return SecondPrimary, 0
		case s.mayLoseTooMuch(successor):
			return TooMuchLoss, 0
		case s.owesAnother(successor):
			return Owed, 0
		}
		return "", within + s.waits(successor)
	}
	return first, 0
}

// afterGoingAlone returns the state once mode Auto has noticed that no replica reaches a running primary. That takes less time than
// to find out that the primary's disk has failed too (G18).
func (s State) afterGoingAlone() State {
	old := s.Instances[0]
	hasReplica := slices.ContainsFunc(s.Instances[1:], func(i Instance) bool { return i.ready() && i.reaches(old) })
	staysUnreplaced := count(s.Instances[1:], Instance.ready) <= s.MinSync
	if s.Adapts && s.Leads && old.Process == Runs && old.Disk != Works && !hasReplica && staysUnreplaced {
		s.MinSync = 0
	}
	return s
}

// afterCatchingUp returns the state once each replica that reaches a running primary has got that primary's writes. The primary
// goes on writing for a moment, so all other instances lack something.
func (s State) afterCatchingUp(counts func(Instance) bool) State {
	if !s.Leads || s.Instances[0].Process == Silent {
		return s
	}
	s.Instances = slices.Clone(s.Instances)
	old := &s.Instances[0]
	old.Has++
	// An evicted primary hands over to the first replica that seems fit, and may learn too late of that replica's disk (G9).
	misled := slices.ContainsFunc(s.Instances[1:], func(i Instance) bool { return i.Process == Runs && i.Disk != Works })
	for n, i := range s.Instances {
		inTime := !s.Evicted || i.ready() || (s.delay(i) < max(shutdownWait, s.HandOn) && !misled)
		acknowledgesFromMemory := s.Adapts && s.Evicted && i.Process == Runs && i.Disk != Works
		if n > 0 && counts(i) && i.reaches(*old) && inTime {
			s.Instances[n] = Instance{Name: i.Name, CutFrom: i.CutFrom, Has: old.Has, Synced: old.Has}
		} else if n > 0 && acknowledgesFromMemory && i.reaches(*old) {
			s.Instances[n].Has = old.Has
		}
	}
	return s
}

// hasReplicas is the first condition: enough usable instances reach the one that is to lead. Mode Auto needs none.
func (s State) hasReplicas(leader Instance, usable []Instance) bool {
	return s.Adapts || count(usable, func(i Instance) bool { return i.Name != leader.Name && i.reaches(leader) }) >= s.MinSync
}

// isReplacedForItsReplicas reports whether mode Auto prefers two copies under another primary to one under the present one (G18).
func (s State) isReplacedForItsReplicas(usable []Instance) bool {
	cutOff := count(usable, func(i Instance) bool { return !i.reaches(s.Instances[0]) })
	return cutOff > s.MinSync && len(usable)-1-cutOff < s.MinSync
}

// keepsWrites reports whether the durability limits what a failover loses.
func (s State) keepsWrites() bool { return s.MinSync > 0 || s.Adapts }

// oldPrimaryIsFenced is the second condition. A voter that has exited cannot acknowledge, and one that runs on a working disk
// can be fenced, however far behind it is.
func (s State) oldPrimaryIsFenced(usable []Instance) bool {
	mayAcknowledge := count(s.Instances[1:], func(i Instance) bool {
		isUsable := slices.ContainsFunc(usable, func(u Instance) bool { return u.Name == i.Name })
		canBeFenced := isUsable || (i.Process == Runs && i.Disk == Works)
		return !canBeFenced && i.Process != Exited
	})
	return s.Instances[0].Process != Silent || mayAcknowledge < len(s.Instances)/2
}

// mayLoseTooMuch is the third condition. Each write that the durability keeps is on MinSync+1 instances, so that many
// must be gaps before one can be lost.
func (s State) mayLoseTooMuch(successor Instance) bool {
	old := s.Instances[0]
	oldCanTell := old.Forgot == 0 && (old.Process == Runs || old.Process == Restarts || s.Evicted)
	if !s.keepsWrites() || (oldCanTell && successor.kept() >= old.Has) {
		return false
	}
	gaps := []Instance{old}
	for _, i := range s.Instances[1:] {
		mayHaveHadMore := i.Forgot != 0 && successor.kept() < i.Forgot+noticeTime
		if i.Process == Silent || i.Has > successor.kept() || mayHaveHadMore {
			gaps = append(gaps, i)
		}
	}
	// Mode Auto goes on if no gap can bring a write back, and one holder of each write has kept its volume (G18).
	allAreBack := !slices.ContainsFunc(gaps, func(i Instance) bool { return !i.canRun() || i.Has > successor.kept() })
	isBounded := s.HandOn > 0 || count(gaps, func(i Instance) bool { return i.Has == NoData }) <= s.MinSync
	return len(gaps) > s.MinSync && (!s.Adapts || !allAreBack || !isBounded)
}

// owesAnother is the fourth condition.
func (s State) owesAnother(successor Instance) bool {
	old, inQuorum := s.Instances[0], s.keepsWrites() && s.MaxLoss == 0
	lacksWrites := successor.kept() < old.Has
	plannedLoss := s.Evicted && !inQuorum && lacksWrites && s.HandOn == 0              // G9
	unboundedLoss := s.Leads && old.Process == Runs && !s.keepsWrites() && lacksWrites // G17
	lastCopy := successor.kept() == NoData && (s.HandOn == 0 || slices.ContainsFunc(s.Instances, func(i Instance) bool {
		return i.Has != NoData || i.Process == Silent || i.Process == Exited // G10
	}))
	return plannedLoss || unboundedLoss || lastCopy
}

// waits adds up the waits of the manual that precede the promotion of a successor.
func (s State) waits(successor Instance) (total time.Duration) {
	old := s.Instances[0]
	if slices.ContainsFunc(s.Instances, func(i Instance) bool { return i.Disk != Works }) {
		total += HungAfter
	}
	isBlocked := s.MinSync > 0 && len(old.CutFrom) > 0
	if isBlocked {
		total += s.MaxLoss + quorumLeases*s.Lease + refusalWait + failoverMargin
	}
	if s.Evicted && (successor.kept() < old.Has || isBlocked) {
		total += max(2*shutdownWait, s.HandOn)
	}
	if s.Adapts {
		total += aloneAfter
	}
	if s.keepsWrites() && s.MaxLoss == 0 {
		return total // G14 does not apply in mode Quorum
	}
	var longest time.Duration
	for _, i := range s.Instances {
		stale := i.Has-successor.kept() >= s.staleAfter()-noticeTime || (i.Name == old.Name && !old.reaches(successor))
		switch {
		case i.ready():
		case stale && i.Process != Silent:
			longest = max(longest, restartWait)
		case stale || !successor.ready():
			longest = max(longest, AbsentWait)
		}
	}
	return total + longest
}

func (s State) staleAfter() time.Duration {
	if s.MaxLoss > 0 {
		return min(s.MaxLoss, staleAfter)
	}
	return staleAfter
}

// mayStart reports whether the operator may give an instance the new mount that it needs, if any. That ends its process, so
// the writes in its memory must be elsewhere too, or be lost in the failover anyway.
func (s State) mayStart(i Instance) bool {
	inFailover := !s.keepsWrites() && (!s.Leads || s.Instances[0].Process != Runs)
	return i.Disk != NeedsMount || i.Synced >= i.Has || slices.ContainsFunc(s.Instances, func(other Instance) bool {
		succeeds := inFailover && other.canRun() && other.Disk == Works && other.Has != NoData
		return other.Name != i.Name && (succeeds || (other.Process == Runs && other.Has >= i.Has))
	})
}

// delay is how long an instance that can run takes until it can lead or follow.
func (s State) delay(i Instance) time.Duration {
	if i.Process == Restarts || i.Disk == NeedsMount {
		return s.PodStart + i.CatchUp
	}
	return i.CatchUp
}

func (i Instance) canRun() bool {
	return (i.Process == Runs || i.Process == Restarts) && i.Disk != Hangs
}
func (i Instance) ready() bool { return i.Process == Runs && i.Disk == Works && i.CatchUp == 0 }

func (i Instance) reaches(other Instance) bool { return !slices.Contains(i.CutFrom, other.Name) }

// kept is what an instance has once it can lead.
func (i Instance) kept() time.Duration {
	if i.Disk == NeedsMount {
		return i.Synced
	}
	return i.Has
}

func count(instances []Instance, is func(Instance) bool) (n int) {
	for _, i := range instances {
		if is(i) {
			n++
		}
	}
	return n
}
