// Package exporttest moves slots between two keyspaces, and compares what they have in the end.
package exporttest

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/client/parttest"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/shard/export"
)

// Hash tags. The lower half of the slots moves, which has {c} too.
const (
	Moves = "{b}" // slot 3300
	Stays = "{a}" // 15495
)

var moving = slots.Set{{First: 0, Last: slots.Count/2 - 1}}

// Move is a source and a target.
type Move struct {
	Source, Target *parttest.Host
	Export         *export.Export
	Err            error               // the first of Export.Effect
	Applied        func(args [][]byte) // called after each command of the target; may be nil

	t       testing.TB
	effects int
}

// New returns two empty keyspaces.
func New(t testing.TB) *Move {
	m := &Move{t: t, Source: parttest.New(t, 2), Target: parttest.New(t, 1)}
	m.Source.Env.Effects, m.Target.Env.Effects = nil, nil
	m.Target.Commands.Add(export.Specs()...)
	return m
}

type tap struct{ *Move }

func (tap) Begin() {}
func (tap) End()   {}

func (t tap) Effect(_ int, args [][]byte) {
	t.effects++
	t.Err = cmp.Or(t.Err, t.Export.Effect(args))
}

// Begin empties the target, and begins an export.
func (m *Move) Begin() {
	m.Target.Do(nil, "FLUSHALL")
	if m.Export, m.Err = export.Begin(m.Source.Env.Keyspace, m.Source.Commands, moving); m.Err != nil {
		m.t.Fatal(m.Err)
	}
	m.Source.Env.Effects = tap{m}
}

// Run has the source execute a client's command, and reports whether that had an effect.
func (m *Move) Run(args [][]byte) bool {
	before := m.effects
	m.execute(m.Source, &command.Call{Args: args})
	return m.effects > before
}

// Apply has the target execute a primary's command, and returns its error, if any.
func (m *Move) Apply(args [][]byte) (failure string) {
	call := &command.Call{Args: args, FromPrimary: true, Expiry: command.ExpireIgnore}
	if m.execute(m.Target, call); call.Failed {
		return string(call.Out.Buf)
	}
	return ""
}

func (m *Move) execute(h *parttest.Host, call *command.Call) {
	spec, err := h.Commands.Lookup(call.Args)
	if err != nil {
		m.t.Fatal(err)
	}
	call.Env, call.DB, call.Out, call.Now = &h.Env, h.Env.Keyspace.DB(0), &resp.Writer{}, h.Clock.UnixMilli
	h.Commands.Execute(call, spec)
}

// Step walks on, and applies all output.
func (m *Move) Step(entries int) (walked bool) {
	walked = m.Export.Step(entries)
	for parser := new(resp.Parser); len(m.Export.Output()) > 0; {
		args, n, err := parser.Next(m.Export.Output())
		if n == 0 {
			m.t.Fatalf("the output is no whole command: %.100q: %v", m.Export.Output(), err)
		}
		if failure := m.Apply(args); failure != "" {
			m.t.Fatalf("%.200q: %s", bytes.Join(args, []byte(" ")), failure)
		}
		if m.Applied != nil {
			m.Applied(args)
		}
		m.Export.Consume(n)
	}
	return walked
}

// Finish completes the walk, and checks that the target has exactly the source's keys of the moving slots.
func (m *Move) Finish() {
	m.t.Helper()
	for !m.Step(64) {
	}
	if m.Err != nil || m.Export.Buffered() != 0 {
		m.t.Fatalf("%d bytes are left, error %v", m.Export.Buffered(), m.Err)
	}
	want, got := contents(m.Source, moving), contents(m.Target, slots.All())
	for _, key := range slices.AppendSeq(slices.Collect(maps.Keys(want)), maps.Keys(got)) {
		if !slices.Equal(want[key], got[key]) {
			m.t.Fatalf("key %q:\nsource %.600s\ntarget %.600s", key, fmt.Sprint(want[key]), fmt.Sprint(got[key]))
		}
	}
}

// contents has the digest of each key, and what a digest leaves out.
func contents(h *parttest.Host, of slots.Set) map[string][]string {
	all := map[string][]string{}
	h.Env.Keyspace.DB(0).Each(func(e store.Entry) bool {
		if !of.Has(slots.Of(e.Key())) {
			return true
		}
		var facts []string
		note := func(fact ...any) { facts = append(facts, fmt.Sprintln(fact...)) }
		note(e.ExpireAt())
		note(e.Type(), dataset.OfValue(e))
		if e.Type() == store.TypeHash {
			e.Hash().EachTime(func(field []byte, at int64) bool { note(string(field), at); return true })
		}
		if e.Type() == store.TypeStream {
			describeStream(e.Stream(), note)
		}
		slices.Sort(facts)
		all[string(e.Key())] = facts
		return true
	})
	return all
}

func describeStream(s *store.Stream, note func(...any)) {
	note(s.StreamState)
	for _, g := range s.Groups() {
		note(g.Name(), g.LastID, g.Read, g.ReleasedInOrder())
		for _, c := range g.Consumers() {
			note(g.Name(), c.Name(), c.Pending())
		}
		var from store.StreamID
		for range g.Pending() {
			id, d, _ := g.NextPending(from)
			note(g.Name(), id, g.Owner(d).Name(), d.DeliveredAt(), d.Count)
			from, _ = id.Next()
		}
	}
	producers, _ := s.Producers().Len()
	for i := range producers {
		p := s.Producers().At(i)
		p.Each(func(name string, id store.StreamID) { note(p.Name(), name, id) })
	}
}
