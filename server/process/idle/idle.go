// Package idle spaces out the periodic work of a server that nobody uses. For such a server, waking up costs more than
// all that it does when awake. The reactor owns a Pacer.
package idle

import "time"

// After is how long a server must have been unused before it sleeps.
const After = 5 * time.Second

// Timer can be stopped, also after it has run.
type Timer interface{ Stop() }

// Pacer runs periodic jobs: each at its own period, or all together at a longer one while the server sleeps.
type Pacer struct {
	// Next runs fn once, at the next multiple of d on the clock. Set it before Every.
	Next func(d time.Duration, fn func()) Timer

	jobs      []*job
	used      bool          // since the last Settle
	idleSince time.Duration // on the clock
	sleep     time.Duration // the longer period; 0 while awake
}

type job struct {
	period func() time.Duration
	run    func()
	timer  Timer
}

// Every adds a job. Its period may change between runs.
func (p *Pacer) Every(period func() time.Duration, fn func()) {
	j := &job{period: period}
	j.run = func() {
		fn()
		p.arm(j)
	}
	p.jobs = append(p.jobs, j)
	p.arm(j)
}

func (p *Pacer) arm(j *job) {
	if j.timer != nil {
		j.timer.Stop()
	}
	j.timer = p.Next(p.Stretch(j.period()), j.run)
}

// Stretch returns what has become of a period.
func (p *Pacer) Stretch(period time.Duration) time.Duration { return max(period, p.sleep) }

// Wake records a use, and restores the usual periods at once. It is cheap enough for every request.
func (p *Pacer) Wake() {
	if p.used = true; p.sleep != 0 {
		p.rearm()
	}
}

func (p *Pacer) rearm() {
	p.sleep = 0
	for _, j := range p.jobs {
		p.arm(j)
	}
}

// Settle lets jobs run only every sleep if there was no Wake for After. Call it periodically.
func (p *Pacer) Settle(now, sleep time.Duration) {
	if p.used {
		p.used, p.idleSince = false, now
	} else if now-p.idleSince >= After {
		p.sleep = sleep
	}
}
