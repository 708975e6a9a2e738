package store

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// spellGroups uses the cursors, as a walk through a frozen stream does. between is called after each step.
func spellGroups(s *Stream, between func()) string {
	var text strings.Builder
	groups := s.GroupCursor()
	for g := groups(); g != nil; g = groups() {
		between()
		fmt.Fprintln(&text, g.Name(), g.LastID, g.Pending(), g.ConsumerCount())
		consumers := g.ConsumerCursor()
		for c := consumers(); c != nil; c = consumers() {
			between()
			first, _ := c.NextPending(StreamID{})
			fmt.Fprintln(&text, c.Name(), c.Seen, c.Pending(), first)
		}
	}
	return text.String()
}

func TestAFrozenStreamKeepsItsGroupsAndConsumers(t *testing.T) {
	ks := New(Options{Databases: 1})
	defer ks.Close()
	key, random := []byte("s"), rand.New(rand.NewPCG(1, 2))
	s := ks.DB(0).CreateStream(key, 0)
	crowded := map[string]bool{} // the consumers of group 0
	change := func() {
		name := fmt.Append(nil, random.IntN(2)*random.IntN(3*namesPerBlock))
		g := s.Group(name)
		if g == nil {
			g = s.AddGroup(name, StreamID{}, 0)
		}
		consumer := fmt.Append(nil, random.IntN(8*namesPerBlock))
		c, id := g.Consumer(consumer), StreamID{Ms: random.Uint64N(500)}
		switch action := random.IntN(6); {
		case c == nil:
			g.AddConsumer(consumer, 0)
		case action == 0 && g.Name() != "0":
			s.RemoveGroup(name)
		case action < 2:
			g.RemoveConsumer(c)
		case action == 2:
			g.Acknowledge(id)
		default:
			g.Deliver(id, c, 1, 1) // often another consumer loses it
			g.LastID, c.Seen = id, random.Int64()
		}
		if g.Name() == "0" {
			crowded[string(consumer)] = g.Consumer(consumer) != nil
		}
	}
	for range 5 {
		for range 5000 {
			change()
		}
		e, _ := ks.DB(0).Find(key)
		want, frozen := spellGroups(s, func() {}), e.Freeze(nil)
		if got := spellGroups(frozen.Stream(), change); got != want {
			t.Fatal("the frozen stream has changed")
		}
		frozen.Thaw()
	}
	maps.DeleteFunc(crowded, func(_ string, exists bool) bool { return !exists })
	var names []string
	for _, c := range s.Group([]byte("0")).Consumers() {
		names = append(names, c.Name())
	}
	if !slices.Equal(names, slices.Sorted(maps.Keys(crowded))) {
		t.Errorf("the group has %d consumers, and should have %d, in order", len(names), len(crowded))
	}
}
