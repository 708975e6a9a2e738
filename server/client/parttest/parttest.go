// Package parttest stands in for the server in the tests of its parts: a keyspace, a clock that the
// test moves, and clients without sockets.
package parttest

import (
	"bytes"
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Host has the methods that several parts ask of the server.
type Host struct {
	Env      command.Env
	Clock    reactor.Clock
	Settings *config.Config
	Commands *command.Table
	Is       admit.State
	Effects  []string // what has gone into the stream

	now    time.Duration
	timers []*timer
}

type timer struct {
	at time.Duration
	f  func()
}

func (t *timer) Stop() { t.f = func() {} }

// New returns a host with empty databases.
func New(t testing.TB, databases int) *Host {
	h := &Host{Clock: reactor.NewClock(), Settings: config.Default(), Commands: command.NewTable()}
	h.Env = command.Env{Keyspace: store.New(store.Options{Databases: databases}), Effects: h, Rand: rand.NewPCG(1, 2).Uint64}
	t.Cleanup(h.Env.Keyspace.Close)
	return h
}

// Call executes a command in database 0, with RESP3.
func (h *Host) Call(session any, line string) *command.Call {
	call := &command.Call{Env: &h.Env, Args: bytes.Fields([]byte(line)), DB: h.Env.Keyspace.DB(0), Out: &resp.Writer{Proto: 3},
		Now: h.Clock.UnixMilli, Session: session, MayWait: true}
	spec, err := h.Commands.Lookup(call.Args)
	if err != nil {
		panic(err)
	}
	h.Commands.Execute(call, spec)
	return call
}

// Do is Call, and returns the reply as Words.
func (h *Host) Do(session any, line string) string { return Words(h.Call(session, line).Out.Buf) }

// Words makes RESP readable: its lines, without those that give a length.
func Words(reply []byte) string {
	return strings.Join(slices.DeleteFunc(strings.Fields(string(reply)), func(w string) bool {
		return len(w) > 1 && strings.ContainsAny(w[:1], "$*>%~")
	}), " ")
}

// Pass moves Elapsed on, and runs the timers that become due.
func (h *Host) Pass(d time.Duration) {
	until := h.now + d
	for len(h.timers) > 0 && h.timers[0].at <= until {
		t := h.timers[0]
		h.timers, h.now = h.timers[1:], t.at
		t.f()
	}
	h.now = until
}

func (h *Host) After(d time.Duration, f func()) link.Timer {
	t := &timer{h.now + d, f}
	h.timers = append(h.timers, t)
	slices.SortStableFunc(h.timers, func(a, b *timer) int { return cmp.Compare(a.at, b.at) })
	return t
}

func (h *Host) Later(d time.Duration, f func())                 { h.After(d, f) }
func (h *Host) Elapsed() time.Duration                          { return h.now }
func (h *Host) Config() *config.Config                          { return h.Settings }
func (h *Host) State() admit.State                              { return h.Is }
func (*Host) Share(d time.Duration) (slice, rest time.Duration) { return d, d }
func (*Host) Spike(string, time.Duration)                       {}
func (*Host) Verbosef(string, ...any)                           {}
func (*Host) Noticef(string, ...any)                            {}
func (*Host) Warningf(string, ...any)                           {}
func (*Host) Begin()                                            {}
func (*Host) End()                                              {}

func (h *Host) Effect(_ int, args [][]byte) {
	h.Effects = append(h.Effects, string(bytes.Join(args, []byte(" "))))
}

// Inbox collects what a client is sent.
type Inbox struct{ got []byte }

// Push adds a message.
func (i *Inbox) Push(message []byte) { i.got = append(i.got, message...) }

// Expect checks the Words that have come since the last call.
func (i *Inbox) Expect(t testing.TB, want string) {
	t.Helper()
	if got := Words(i.got); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	i.got = nil
}
