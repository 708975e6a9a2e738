// Package loadprofile tells which clients, keys and commands take the server's time, for the command LOADPROFILE.
//
// It samples by time, as a CPU profiler does. Think of the commands' durations laid end to end, with points on that line
// at random, exponentially distributed distances. A command of duration d holds a point with the probability
// p = 1 - exp(-d/mean), and then stands for 1/p calls. So a slow command is always seen, no periodic load can hide, and
// a command without a point costs one subtraction.
//
// Sampling runs only while somebody asks. The reactor owns all state.
package loadprofile

import (
	"math"
	"time"
)

const (
	// windowLength is the time that one profile covers.
	windowLength = 2 * time.Second
	// lease is for how long sampling goes on after the last LOADPROFILE, so that a killed viewer leaves nothing running.
	lease = 10 * time.Second

	// With wantedSamples in a window, a share of 50 % has a standard error of 1.1 points.
	wantedSamples = 2000
	// The mean distance doubles whenever a window has taken another surplusSamples, which bounds the cost of a burst.
	surplusSamples = 4000
	firstMean      = 10 * time.Microsecond
	leastMean      = time.Microsecond

	never = time.Duration(math.MaxInt64)
)

// Viewer is the name of the connections of "kubectl lockstep top". Their commands are left out, or an idle server would show little else.
const Viewer = "kubectl-lockstep-top"

// Host is what a Profiler uses of its server.
type Host struct {
	Elapsed func() time.Duration
	After   func(time.Duration, func())
	// Exponential returns a random number with an exponential distribution and the mean 1.
	Exponential func() float64
	// Running returns the script that is running, with the time that it has taken so far, or nil.
	Running func() *Sample
}

// Profiler samples commands.
type Profiler struct {
	untilSample time.Duration // of command time; negative: the last command is to be sampled
	mean        time.Duration // between two samples

	host        Host
	wantedUntil time.Duration
	current     *window  // nil: sampling is off
	last        *profile // of the last complete window since sampling was turned on; nil: there is none
}

// New returns a value, so that Spend follows no pointer.
func New(host Host) Profiler { return Profiler{untilSample: never, host: host} }

// Spend accounts for the duration of any command, and reports whether to pass the command to Observe.
func (p *Profiler) Spend(took time.Duration) (due bool) {
	p.untilSample -= took
	return p.untilSample < 0
}

// Due reports what the last call of Spend has returned, until Observe is called.
func (p *Profiler) Due() bool { return p.untilSample < 0 }

// Sample is a command that Spend has chosen.
type Sample struct {
	Took     time.Duration
	Command  string
	Database int
	Key      []byte // the first; nil: the command has none
	Client   Client
	// Duplicate says that other commands account for the same time. The sample is dropped, which leaves the chances of
	// those commands as they are.
	Duplicate bool
}

// isLoad reports whether a sample belongs in the profile. The acknowledgements of replicas are nobody's load.
func (s Sample) isLoad() bool {
	return !s.Duplicate && s.Client.Name != Viewer && s.Command != "replconf"
}

// Client is who has sent a command. The connections of one process count as one client.
type Client struct {
	Host, Name, User string
	Stream           bool // the replication stream; the other fields are empty
}

// Observe takes a sample, and draws the distance to the next.
func (p *Profiler) Observe(s Sample) {
	w := p.current
	if w == nil {
		p.untilSample = never
		return
	}
	w.add(s, -1/math.Expm1(-float64(s.Took)/float64(p.mean)))
	if w.samples%surplusSamples == 0 {
		p.mean *= 2
	}
	p.draw()
}

func (p *Profiler) draw() { p.untilSample = time.Duration(p.host.Exponential() * float64(p.mean)) }

// want turns sampling on, or keeps it on.
func (p *Profiler) want() {
	p.wantedUntil = p.host.Elapsed() + lease
	if p.current == nil {
		p.beginWindow(firstMean)
	}
}

func (p *Profiler) beginWindow(mean time.Duration) {
	p.current, p.mean = newWindow(p.host.Elapsed()), mean
	p.draw()
	p.host.After(windowLength, p.endWindow)
}

func (p *Profiler) endWindow() {
	now, ended := p.host.Elapsed(), p.current
	if now+windowLength > p.wantedUntil {
		p.current, p.last, p.untilSample = nil, nil, never
		return
	}
	p.last = ended.profile(now)
	p.beginWindow(max(ended.line/wantedSamples, leastMean))
}
