// Package telemetry records what commands cost, and decides nothing: the counters of INFO, the command logs, the
// latency monitor, hot keys and the load profile, with the commands that show them.
//
// The reactor owns all of its state. It knows neither connections nor replication.
package telemetry

import (
	"math/rand/v2"
	"time"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/report/loadprofile"
)

// Host is what a Recorder reads of its server.
type Host struct {
	Config   func() *config.Config // the one in force
	Commands *command.Table
	Stats    *Stats
	Clock    *reactor.Clock
	After    func(time.Duration, func()) *reactor.Timer
	Noticef  func(format string, args ...any)
	// Running returns the script that is running, or nil.
	Running func() *Execution
}

// Recorder keeps the commands and events that stand out.
type Recorder struct {
	notable  time.Duration // commands that take this long go to the slow log or the latency monitor
	sizeable int           // requests and replies of this many bytes go to the command log
	profile  loadprofile.Profiler

	host    Host
	logs    [logKinds]commandLog
	latency latencyMonitor
	hot     *hotkeys // what HOTKEYS has measured; nil: nothing
	stalls  stallLog
}

// NewRecorder returns a value, so that Notable follows no pointer. Call Configure before the first command.
func NewRecorder(host Host) Recorder {
	return Recorder{host: host, profile: loadprofile.New(loadprofile.Host{
		Elapsed:     func() time.Duration { return host.Clock.Elapsed() },
		After:       func(d time.Duration, f func()) { host.After(d, f) },
		Exponential: rand.ExpFloat64,
		Running: func() *loadprofile.Sample {
			if script := host.Running(); script != nil {
				return new(script.sample())
			}
			return nil
		},
	})}
}

// Specs are the commands that show what was recorded. The Recorder must not move afterwards.
func (r *Recorder) Specs() []*command.Spec {
	return []*command.Spec{r.slowlogSpec(), r.commandlogSpec(), r.hotkeysSpec(), r.latencySpec(), r.profile.Spec()}
}
