package store

// The lag of a group, how many entries it has yet to read, follows from two counters: Added,
// how many entries the stream ever got, and Read, how many of these come up to the last one
// delivered. If entries were deleted among the rest, the difference is wrong. Then the lag
// follows from the first and last entries of the stream, or is unknown.

// Delivered notes that a group is given an entry: ID must be one of the stream's
// and greater than LastID.
func (s *Stream) Delivered(g *StreamGroup, id StreamID) {
	if g.Read != UnknownRead && !g.LastID.Less(s.FirstID) && !s.gapFrom(g.LastID) {
		g.Read++
	} else if s.Added != 0 {
		g.Read = s.readUpTo(id)
	}
	g.Read = max(min(g.Read, s.Added), UnknownRead) // clients can set the counters so high that they wrap around
	g.LastID = id
}

// Lag is how many entries a group has yet to read; ok is false if that cannot
// be told.
func (s *Stream) Lag(g *StreamGroup) (lag int64, ok bool) {
	switch {
	case s.Length == 0:
		return 0, true
	case g.LastID.Less(s.FirstID) && s.MaxDeletedID.Less(s.FirstID):
		// All that is there is still to come, without a gap.
		return s.Length, true
	case g.Read != UnknownRead && !s.gapFrom(g.LastID):
		return max(s.Added-g.Read, 0), true
	}
	read := s.readUpTo(g.LastID)
	return max(s.Added-read, 0), read != UnknownRead
}

// gapFrom reports whether an entry with an ID of from or greater was deleted.
func (s *Stream) gapFrom(from StreamID) bool {
	return s.Length > 0 && !s.MaxDeletedID.IsZero() && !s.MaxDeletedID.Less(from)
}

// GuessRead sets what a group has read where nobody has counted, as in what Redis
// wrote before 7.0.
func (s *Stream) GuessRead(g *StreamGroup) { g.Read = s.readUpTo(g.LastID) }

// readUpTo is how many entries that were ever added have an ID up to one,
// UnknownRead if that cannot be told: within the stream nobody counts.
func (s *Stream) readUpTo(id StreamID) int64 {
	switch {
	case s.Added == 0:
		return 0
	case s.Length == 0 && !s.LastID.Less(id):
		return s.Added
	case !id.IsZero() && id.Less(s.MaxDeletedID):
		return UnknownRead
	case id == s.LastID:
		return s.Added
	case s.LastID.Less(id):
		return UnknownRead
	case s.MaxDeletedID.IsZero() || s.MaxDeletedID.Less(s.FirstID):
		if id.Less(s.FirstID) {
			return s.Added - s.Length
		}
		if id == s.FirstID {
			return s.Added - s.Length + 1
		}
	}
	return UnknownRead
}

// LimitReads lowers what groups have read to what was ever added. Redis 8.12 does not load a stream with more.
func (s *Stream) LimitReads() {
	for _, g := range s.Groups() {
		g.Read = max(min(g.Read, s.Added), UnknownRead)
	}
}
