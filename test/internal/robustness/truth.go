package robustness

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/test/internal/oracle"
)

// The record's faults, in the terms of package oracle.

const (
	// podStart is how long the local Kubernetes may take from the end of a fault to a server that has loaded its data.
	podStart = 10 * time.Second
	// gracePeriod is that of the instances' pods.
	gracePeriod = 60 * time.Second
	// slowCatchUp is how long a replica behind a slow link takes to catch up, for each second for which it has fallen behind.
	slowCatchUp = 2
	// longestResync is what a full resync takes on the slow link of the test.
	longestResync = 25 * time.Second
)

// lingers reports whether an instance needs a start, or a link needs a retransmission, after the fault itself has ended.
func (f Fault) lingers() bool { return f.Effect != "" && f.Effect != DiskHangs && f.Effect != SlowLink }

func (f Fault) endsProcess() bool {
	return slices.Contains([]Effect{Killed, NoNode, PoweredOff, VolumeLost, Evicted, Drained}, f.Effect)
}

// aftermath is for how long after its end a fault still counts, during a span. That is longer for a restarted instance that has had no
// primary to follow since, because the election first waits for the absent instances.
func (r *Record) aftermath(f Fault, w span, podStart time.Duration) time.Duration {
	if !f.isCrash() || !f.endsProcess() || r.Episode.Kind.KeepsWrites() {
		return podStart
	}
	isAwaited := func(other Fault) bool {
		isAbsent := other.isCrash() && (other.endsProcess() || other.Effect == Silent) && !slices.Equal(other.Impairs, f.Impairs)
		tookPrimaryDuringStart := other.strikes(r.primaryAt(other.From)) && other.From >= f.From && other.From < f.Until+podStart
		return isAbsent && (f.strikes(r.primaryAt(w.from)) || tookPrimaryDuringStart)
	}
	if r.anyFault(w.from, w.until, isAwaited) {
		return podStart + oracle.AbsentWait
	}
	return podStart
}

// podStart returns how long a new pod's server may take to start, with what the faults add.
func (r *Record) podStart() time.Duration {
	start := podStart
	for _, f := range r.Faults {
		start += f.StartDelay
	}
	return start
}

// truth returns the state of the cluster with every fault that was in force during a span. lastWrite is when the primary's writes end.
func (r *Record) truth(w span, lastWrite time.Duration) oracle.State {
	kind, primary := r.Episode.Kind, r.primaryAt(w.from)
	state := oracle.State{Lease: kind.Lease, MaxLoss: kind.MaxLoss, PodStart: r.podStart(), Leads: !r.statusAt(w.from).Electing}
	if kind.NeedsReplicas() {
		state.MinSync = len(r.Instances) / 2
	}
	if kind.Auto {
		state.Adapts, state.MinSync = true, r.statusAt(w.from).SyncReplicas
	}
	if kind.Ephemeral {
		state.HandOn = gracePeriod
	}
	names := slices.Insert(slices.DeleteFunc(slices.Clone(r.Instances), func(name string) bool { return name == primary }), 0, primary)
	for _, name := range names {
		state.Instances = append(state.Instances, oracle.Instance{Name: name, Has: lastWrite, Synced: lastWrite - 2*time.Second})
	}
	for _, f := range r.Faults {
		if f.Effect != Drained {
			state = f.appliedTo(state, w, r.aftermath(f, w, state.PodStart))
		}
		if r.isUnmended(f, w, lastWrite) {
			state = f.forgottenIn(state)
		}
	}
	for _, f := range r.Faults {
		if f.Effect != Drained {
			continue
		}
		// The operator has to refuse an eviction that would stop the writes, unless the cluster can never spare an instance (G9).
		drained := f.appliedTo(state, w, state.PodStart)
		stopsWrites := oracle.Owes(state).Verdict == oracle.Serve && oracle.Owes(drained).Verdict != oracle.Serve
		state.Moves = drained.Moves
		if !stopsWrites || len(names) <= 2 || r.precedesVerdictOnDisk(f) {
			state = drained
		}
	}
	return state
}

// isUnmended reports whether a crash has ended processes, and no write and no failover has followed until a span. What the crash
// has made instances forget then still counts, however long ago they came back.
func (r *Record) isUnmended(f Fault, w span, lastWrite time.Duration) bool {
	hasSameEpoch := r.statusAt(f.From).Epoch == r.statusAt(w.from).Epoch
	return f.isCrash() && f.endsProcess() && f.overlaps(lastWrite, w.until) && hasSameEpoch
}

// forgottenIn returns a state in which the processes that the fault strikes have ended once.
func (f Fault) forgottenIn(state oracle.State) oracle.State {
	state.Instances = slices.Clone(state.Instances)
	for n, i := range state.Instances {
		if f.strikes(i.Name) {
			f.forget(&state, n)
		}
	}
	return state
}

// forget takes from the nth instance what ends with its process: the primary's role, and the certainty that it has all that it
// has acknowledged.
func (f Fault) forget(state *oracle.State, n int) {
	i, isPrimary := &state.Instances[n], n == 0
	state.Leads = state.Leads && (!isPrimary || f.Planned)
	if !isPrimary || f.Effect == PoweredOff || f.Effect == VolumeLost {
		i.Forgot = max(i.Forgot, f.From)
	}
}

// precedesVerdictOnDisk reports whether an instance was taken away so soon after a disk began to hang that nobody could know of it.
func (r *Record) precedesVerdictOnDisk(removal Fault) bool {
	return r.anyFault(removal.From, removal.From, func(f Fault) bool {
		return f.Effect == DiskHangs && removal.From-f.From < oracle.HungAfter
	})
}

// appliedTo returns a state with the fault, if that was in force during a span or has only just ended.
func (f Fault) appliedTo(state oracle.State, w span, aftermath time.Duration) oracle.State {
	inForce := f.overlaps(w.from, w.until)
	justEnded := !inForce && f.lingers() && f.overlaps(w.from-aftermath, w.from)
	state.Moves, state.Instances = state.Moves || (f.Planned && inForce), slices.Clone(state.Instances)
	for n, i := range state.Instances {
		if f.strikes(i.Name) && (inForce || justEnded) {
			f.apply(&state, n, w, inForce)
		}
	}
	return state
}

// apply changes the state of the nth instance. A fault that is no longer in force leaves an instance that is about to return.
func (f Fault) apply(state *oracle.State, n int, w span, inForce bool) {
	i, isPrimary := &state.Instances[n], n == 0
	exits := f.endsProcess()
	if !isPrimary && f.Effect != DiskHangs && f.Effect != ShutDown {
		i.Has = min(i.Has, f.From) // it has got nothing since, or little
	}
	if exits {
		i.Process = max(i.Process, oracle.Restarts)
		f.forget(state, n)
	}
	if exits && state.HandOn > 0 && !f.Planned {
		i.Has, i.Synced = oracle.NoData, oracle.NoData // ephemeral storage has no AOF
	}
	switch {
	case f.Effect == VolumeLost:
		i.Has, i.Synced = oracle.NoData, oracle.NoData
	case f.Effect == Evicted:
	case f.Effect == SlowLink && !isPrimary:
		i.CatchUp = max(slowCatchUp*(w.from-f.From), longestResync)
	case !inForce:
		i.CatchUp = max(i.CatchUp, state.PodStart)
	case f.Effect == NoNode || f.Effect == Drained:
		i.Process = max(i.Process, oracle.Exited)
	case f.Effect == Silent || f.Effect == PoweredOff:
		i.Process = oracle.Silent
	case f.Effect == DiskHangs:
		i.Disk = oracle.Hangs
	case f.Effect == ShutDown && i.Disk == oracle.Works:
		i.Disk = oracle.NeedsMount
	case f.Effect == CutOff:
		peer := slices.IndexFunc(state.Instances, func(other oracle.Instance) bool { return other.Name == f.Peer })
		i.CutFrom, state.Instances[peer].CutFrom = append(i.CutFrom, f.Peer), append(state.Instances[peer].CutFrom, i.Name)
	}
	state.Evicted = state.Evicted || (isPrimary && (f.Effect == Evicted || f.Effect == Drained))
}

// primaryAt names the last primary as of a moment.
func (r *Record) primaryAt(t time.Duration) string {
	primary := r.Instances[len(r.Instances)-1]
	for _, s := range r.Statuses {
		if s.At <= t && s.Primary != "" && !s.Electing {
			primary = s.Primary
		}
	}
	return primary
}
