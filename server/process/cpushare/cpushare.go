// Package cpushare decides how much CPU time a walk through the keyspace leaves to others. Snapshots and
// consistency checks walk by it. It reads no clock: the reactor, which owns a Budget, passes the time.
package cpushare

import "time"

// CPU is the time on the processors that the process has used, and may use.
type CPU struct {
	Cores    float64              // seconds in a second; 0: there is no limit
	Used     func() time.Duration // so far, by all threads
	ByThread func() time.Duration // so far, by the one that calls; nil: the walk never rests
}

const (
	// paceShare is the part of the allowance that the process may use while a snapshot is under
	// way. A process that uses all of it is stopped for the rest of the period, with all that
	// its clients wait for.
	paceShare = 0.85
	// paceSaved is how much of the allowance is saved for later, at most. Kubernetes' period has
	// 100 ms: with this, no period sees more than 90 % of its allowance used.
	paceSaved = 5 * time.Millisecond
	// paceLongest is how long the walk pauses at most.
	paceLongest = 5 * time.Millisecond

	// paceWaited is how much longer than its work a slice takes, at least, when the thread had to
	// wait for a processor.
	paceWaited = 200 * time.Microsecond
	// paceRests is how many times as long as it has worked the walk rests, at most. So on a machine
	// where all processors are busy, a snapshot takes four times as long as its work.
	paceRests = 3
	// paceRecovers is how much less the walk rests after each slice that did not wait.
	paceRecovers = 0.05
)

// A request that arrives during a slice of the walk waits for its end.
const (
	shortestSlice = 100 * time.Microsecond
	scarceSlice   = 500 * time.Microsecond // while the allowance is used up
)

// Budget has the walk pause when the process uses too much of its allowance, or other threads want to
// run.
type Budget struct {
	cpu      CPU
	at, used time.Duration // the last look
	left     time.Duration // of the allowance; negative: too much was used
	paused   bool          // the walk has paused and not gone on yet

	began, worked time.Duration // when the last slice began, and what the thread had worked by then
	rests         float64       // how many times as long as it has worked the walk rests
	due           time.Duration // when the next slice was to begin
}

// Begin starts a walk.
func (p *Budget) Begin(cpu CPU, now time.Duration) {
	p.cpu = cpu
	if cpu.Cores > 0 {
		p.at, p.used = now, cpu.Used()
	}
}

// Pause is how long the walk has to pause now.
func (p *Budget) Pause(now time.Duration) time.Duration {
	if p.cpu.Cores <= 0 {
		return 0
	}
	rate, used := paceShare*p.cpu.Cores, p.cpu.Used()
	p.left += time.Duration(rate*float64(now-p.at)) - (used - p.used)
	p.at, p.used = now, used
	most := time.Duration(rate * float64(paceLongest))
	p.left = min(max(p.left, -most), time.Duration(p.cpu.Cores*float64(paceSaved)))
	// After each pause comes a slice, even if clients have used up the allowance meanwhile:
	// they must not keep a snapshot from ending.
	p.paused = p.left < 0 && !p.paused
	if !p.paused {
		return 0
	}
	return time.Duration(float64(-p.left) / rate)
}

// Slice is how long the walk keeps the reactor in a short turn. It takes more where clients use up the
// allowance: between its pauses it would hardly move otherwise.
func (p *Budget) Slice() time.Duration {
	if p.left < 0 {
		return scarceSlice
	}
	return shortestSlice
}

// SliceBegins notes the time at which a slice begins.
func (p *Budget) SliceBegins(now time.Duration) {
	if p.cpu.ByThread != nil {
		p.began, p.worked = now, p.cpu.ByThread()
	}
}

// Rest is how long the walk rests after the slice that ends now. When more threads want to run than
// there are processors, the kernel makes those wait that always want to, and clients wait with the
// reactor. A thread that sleeps now and then goes first.
func (p *Budget) Rest(now time.Duration) time.Duration {
	if p.cpu.ByThread == nil {
		return 0
	}
	took, worked := now-p.began, p.cpu.ByThread()-p.worked
	if took-worked > paceWaited {
		p.rests = min(p.rests+1, paceRests)
	} else {
		p.rests = max(p.rests-paceRecovers, 0)
	}
	// The reactor's timers are up to a millisecond late, which is many slices. That counts as rest, too.
	late := min(p.began-p.due, time.Millisecond)
	p.due = now + time.Duration(p.rests*float64(worked)) - late
	return max(0, p.due-now)
}
