package model

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/replication/role"
)

// Host is a server without data and network, whose time passes only when a test says so. Host implements commit.Host
// and Process.
type Host struct {
	link.Host // nil: it neither sends nor receives snapshots

	Core     *commit.Core   // the Core under test
	Settings *config.Config // what Config returns
	// Time is the present, and Began the beginning of the event-loop iteration, both on the simulated monotonic clock.
	Time, Began time.Duration
	// Frozen is how long the process has been suspended since it read Time. Only Elapsed includes Frozen, until the
	// next Pass adds Frozen to Time.
	Frozen time.Duration
	// DB is the database that the stream has selected.
	DB int
	// Misuse is the last error that Misused has got.
	Misuse error

	timers []*timer      // the timers that have not fired
	cut    func(ok bool) // ends the running snapshot; nil if none is running
}

// timer calls f in the first Pass that reaches the time at.
type timer struct {
	at time.Duration
	f  func()
}

func (t *timer) Stop() { t.f = func() {} }

// NewHost returns a Host with a Core. ledger is nil for a standalone server.
func NewHost(settings *config.Config, ledger *role.Ledger) *Host {
	h, ids := &Host{Settings: settings, Time: time.Hour, Began: time.Hour}, 0
	h.Core = commit.New(commit.Options{Host: h, Logger: h, Ledger: ledger, BootID: "boot", NewID: func() string {
		ids++
		return fmt.Sprintf("%040x", ids)
	}})
	return h
}

// Pass lets d pass, begins a new event-loop iteration, and runs the timers that have expired.
func (h *Host) Pass(d time.Duration) {
	h.Time += h.Frozen + d
	h.Began, h.Frozen = h.Time, 0
	timers := h.timers
	h.timers = nil
	for _, t := range timers {
		if t.at <= h.Time {
			t.f()
		} else {
			h.timers = append(h.timers, t)
		}
	}
}

// After implements link.Clock.
func (h *Host) After(d time.Duration, f func()) link.Timer {
	t := &timer{h.Time + d, f}
	h.timers = append(h.timers, t)
	return t
}

// CutBase implements Process. The snapshot is only a text with the present offset. The snapshot runs until EndSnapshot.
func (h *Host) CutBase(done func([]byte)) {
	snapshot := fmt.Append(nil, "at ", h.Core.Node().Offset())
	h.Core.SetSlot(commit.ForBase)
	h.cut = func(ok bool) {
		if !ok {
			snapshot = nil
		}
		done(snapshot)
	}
}

// EndSnapshot completes the running snapshot if ok, and otherwise aborts it. Without a running snapshot it does
// nothing.
func (h *Host) EndSnapshot(ok bool) {
	if end := h.cut; end != nil {
		h.cut = nil
		h.Core.SetSlot(commit.NoSnapshot)
		end(ok)
	}
}

// The rest of the interfaces.

func (h *Host) AbortSnapshot()           { h.EndSnapshot(false) }
func (h *Host) Config() *config.Config   { return h.Settings }
func (h *Host) Now() time.Duration       { return h.Time }
func (h *Host) Elapsed() time.Duration   { return h.Time + h.Frozen }
func (h *Host) TurnBegan() time.Duration { return h.Began }
func (h *Host) Post(f func())            { h.After(0, f) }
func (h *Host) Misused(err error)        { h.Misuse = err }

func (*Host) Dial(link.Target, func(link.Socket, error)) func() { return func() {} }

func (*Host) Loading() bool                 { return false }
func (*Host) HasFieldTimes() bool           { return false }
func (*Host) MayBeginSnapshot() bool        { return false }
func (h *Host) StreamDB() int               { return h.DB }
func (*Host) WakeDisk()                     {}
func (*Host) Changed()                      {}
func (*Host) Select(int)                    {}
func (*Host) StoreEpoch(uint64)             {}
func (*Host) RoleChanged(commit.RoleChange) {}
func (*Host) QuorumChanged()                {}
func (*Host) PauseWrites(time.Duration)     {}
func (*Host) UnpauseWrites()                {}
func (*Host) Verbosef(string, ...any)       {}
func (*Host) Noticef(string, ...any)        {}
func (*Host) Warningf(string, ...any)       {}
