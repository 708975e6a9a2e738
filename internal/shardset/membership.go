package shardset

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// enlist brings the list of shards up to date, and joins it with the observation.
func (s *situation) enlist(obs Observation) {
	exists := func(name string) bool { _, ok := obs[name]; return ok }
	adopts, restores := s.isNew() && s.spec.Adopt != "", s.isNew() && len(s.spec.Restored) > 0
	s.State.Shards = slices.DeleteFunc(s.State.Shards, func(h Shard) bool { return (h.Removing || adopts) && !exists(h.Name) })
	if adopts && exists(s.spec.Adopt) {
		s.add(s.spec.Adopt)
	}
	if restores {
		s.add(s.spec.Restored...)
	}
	// A cluster that the state does not know may have slots.
	s.add(slices.SortedFunc(maps.Keys(obs), func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })...)

	staying := slices.DeleteFunc(slices.Clone(s.State.Shards), func(h Shard) bool { return h.Removing || obs[h.Name].Deleting })
	wanted := max(1, s.spec.Shards)
	// A server may yet refuse its adoption, and no shard is created for nothing.
	adopting := adopts || slices.ContainsFunc(staying, func(h Shard) bool { return h.Name == s.spec.Adopt && h.Position == 0 })
	for n := len(staying); n < wanted && !adopting && !restores; n++ {
		s.add(fmt.Sprintf("%s-%d", s.spec.Name, s.State.NextOrdinal))
	}
	for i, stored := range s.State.Shards {
		if stored.Removing {
			s.Delete = append(s.Delete, stored.Name)
			continue
		}
		h := newShard(&s.State.Shards[i], obs[stored.Name])
		if !exists(h.Name) {
			s.Create, h.Unstarted = append(s.Create, h.Name), true
		}
		if h.wanted = wanted > 0 && !h.Deleting; h.wanted {
			wanted--
		}
		if h.wanted || len(h.Slots) > 0 {
			h.EmptiedAt = time.Time{}
		}
		s.shards = append(s.shards, h)
	}
}

// add lists the shards that are not listed yet, and keeps their names from being given out again.
func (s *situation) add(names ...string) {
	for _, name := range names {
		if !slices.ContainsFunc(s.State.Shards, func(h Shard) bool { return h.Name == name }) {
			s.State.Shards = append(s.State.Shards, Shard{Name: name})
		}
		if ordinal, err := strconv.ParseUint(strings.TrimPrefix(name, s.spec.Name+"-"), 10, 62); err == nil {
			s.State.NextOrdinal = max(s.State.NextOrdinal, int(ordinal)+1)
		}
	}
}

// retire removes the emptied shards whose time is up. The caller has seen every slot in the pinned ledger of its owner.
func (s *situation) retire() {
	say := func(why Why, format string, args ...any) {
		if s.Why == WhyBalanced {
			s.say(why, format, args...)
		}
	}
	for _, h := range s.all(func(h *shard) bool { return !h.wanted && len(h.Slots) == 0 }) {
		if h.EmptiedAt.IsZero() {
			h.EmptiedAt = s.now
		}
		switch stays := cmp.Or(s.spec.RedirectFor, DefaultRedirectFor); {
		case s.spec.Paused:
			say(WhyPaused, "%s has no slots, and stays while spec.paused is set", h.Name)
		case h.Position != 0 && !s.reached(h.EmptiedAt.Add(stays)):
			say(WhyRedirecting, "%s has no slots, and redirects clients for %v before it goes", h.Name, stays)
		case h.Position != 0 && !h.archived(): // a restore to an earlier time needs all that it has served
			say(WhyRedirecting, "%s has no slots, and goes when its backup has caught up", h.Name)
		default:
			h.Removing, s.Delete = true, append(s.Delete, h.Name)
		}
	}
	if len(s.Delete) > 0 {
		say(WhyRedirecting, "%s is being deleted", s.Delete[0])
	}
}

// rollOut gives the template to one shard, when all that have it are well: a bad one stops at the first. Shards that
// are unwell come first, since the template may be their cure.
func (s *situation) rollOut() {
	due := func(h *shard) bool { return h.Outdated && (h.Name != s.spec.Adopt || h.Position != 0) } // an adoption may yet fail
	next := cmp.Or(s.first(func(h *shard) bool { return due(h) && !h.Settled }), s.first(due))
	if m := s.State.Move; next == nil || m != nil && m.Phase != Done && m.Error == "" {
		return // a switchover would undo the move
	}
	busy := s.first(func(h *shard) bool { return !h.Outdated && !h.Settled && (h.wanted || len(h.Slots) > 0) })
	if busy == nil {
		s.Update = next.Name
	}
	if s.Why == WhyBalanced {
		s.say(WhyUpdating, "shards get the template one by one, and it is the turn of %s", cmp.Or(busy, next).Name)
	}
}
