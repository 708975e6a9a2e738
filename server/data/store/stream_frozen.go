package store

import (
	"maps"
	"slices"
)

// To freeze a stream copies neither its groups, nor their consumers, nor its producers. The frozen stream shares them with
// the live one, which saves the state of each before it first changes it, or hands it to a caller who may change it.

// savedStates are the groups and consumers of a frozen stream that the live stream has handed out since.
type savedStates struct {
	owner     *Frozen
	groups    map[*StreamGroup]*StreamGroup
	consumers map[*StreamConsumer]*StreamConsumer
}

func newSavedStates(owner *Frozen) *savedStates {
	return &savedStates{owner: owner, groups: map[*StreamGroup]*StreamGroup{}, consumers: map[*StreamConsumer]*StreamConsumer{}}
}

// group returns g as it was when the stream was frozen. The result does not change.
func (v *savedStates) group(g *StreamGroup) *StreamGroup {
	if saved := v.groups[g]; saved != nil {
		return saved
	}
	state := g.share()
	state.stream = v.owner.stream
	return state
}

// share returns a copy that keeps the group's counters, pending entries and set of consumers as they are now.
func (g *StreamGroup) share() *StreamGroup {
	c := &StreamGroup{LastID: g.LastID, Read: g.Read, arena: g.arena, stream: g.stream, bytes: g.bytes, name: g.name,
		pending: g.pending.share(), consumers: g.consumers.share()}
	if g.released != nil {
		c.toNobody().pending = g.released.pending.share()
	}
	return c
}

// consumer is the same for a consumer.
func (v *savedStates) consumer(c *StreamConsumer) *StreamConsumer {
	if saved := v.consumers[c]; saved != nil {
		return saved
	}
	state := *c
	state.pending = c.pending.share()
	return &state
}

// reading returns a group of s, or nil, for a caller that changes nothing.
func (s *Stream) reading(g *StreamGroup) *StreamGroup {
	if g == nil || s.asFrozen == nil {
		return g
	}
	return s.asFrozen.group(g)
}

// handOut returns a group of s, or nil, for a caller that may change it.
func (s *Stream) handOut(g *StreamGroup) *StreamGroup {
	if g == nil || s.frozen == nil {
		return s.reading(g)
	}
	if saved := s.frozen.stream.asFrozen; saved.groups[g] == nil {
		saved.groups[g] = saved.group(g)
	}
	return g
}

// reading returns a consumer of g, or nil, for a caller that changes nothing.
func (g *StreamGroup) reading(c *StreamConsumer) *StreamConsumer {
	if c == nil || g.stream.asFrozen == nil {
		return c
	}
	return g.stream.asFrozen.consumer(c)
}

// handOut returns a consumer of g, or nil, for a caller that may change it.
func (g *StreamGroup) handOut(c *StreamConsumer) *StreamConsumer {
	frozen := g.stream.frozen
	if c == nil || frozen == nil {
		return g.reading(c)
	}
	if saved := frozen.stream.asFrozen; saved.consumers[c] == nil {
		saved.consumers[c] = saved.consumer(c)
	}
	return c
}

// handOutAll is handOut for many. Unless a freeze is involved, it returns the slice that it gets.
func handOutAll[T any](s *Stream, all []T, handOut func(T) T) []T {
	if s.frozen == nil && s.asFrozen == nil {
		return all
	}
	handed := make([]T, len(all))
	for i, item := range all {
		handed[i] = handOut(item)
	}
	return handed
}

// share returns the producers of a frozen stream, which can be listed but not searched. p may be nil. The live stream only
// appends to its list meanwhile, so the two can share the list's memory.
func (p *StreamProducers) share() *StreamProducers {
	if p == nil {
		return nil
	}
	return &StreamProducers{Duration: p.Duration, MaxSize: p.MaxSize, Added: p.Added, Duplicates: p.Duplicates,
		all: p.all, held: p.held, bytes: p.bytes, saved: map[*StreamProducer]*StreamProducer{}}
}

// saveProducer is called before a producer of s changes.
func (s *Stream) saveProducer(from *StreamProducer) {
	if s.frozen == nil {
		return
	}
	shared := s.frozen.stream.producers
	isShared := shared != nil && from.at < len(shared.all) && shared.all[from.at] == from
	if isShared && shared.saved[from] == nil {
		shared.saved[from] = &StreamProducer{name: from.name, added: maps.Clone(from.added), order: slices.Clone(from.order)}
	}
}
