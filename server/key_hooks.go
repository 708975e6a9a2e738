package server

// Commands report changes of keys to the server, for clients that watch keys, wait for them or
// cache them.

// hookEnv makes commands report those changes that somebody wants to know of, and no others. It
// is called when clients begin or stop to watch keys, to wait for them or to cache them.
func (s *Server) hookEnv() {
	watched, waited, held := s.watch.clients > 0, len(s.waits.queues) > 0, s.keyWrites.tracked()
	e, h := &s.env, &s.hooks
	e.Touched, e.Emptied, e.Swapped, e.Ready, e.Flushed, e.Dropped = nil, nil, nil, nil, nil, nil
	if watched || s.waits.gone > 0 || s.tracking.clients > 0 || held || !s.config.ReplicaReadOnly {
		e.Touched = h.Touched
	}
	if watched || waited || held {
		e.Emptied, e.Swapped = h.Emptied, h.Swapped
	}
	if s.tracking.clients > 0 {
		e.Flushed, e.Dropped = s.forgetAll, s.invalidateDropped
	}
	if waited {
		e.Ready = h.Ready
	}
}

func (s *Server) touched(db int, key []byte) {
	s.noteOwn(db, key)
	s.waits.changed(db, key)
	if s.keyWrites.tracked() {
		s.keyWrites.changed(s.keyspace.Hash(key))
	}
	if s.tracking.clients > 0 {
		s.invalidate(key, s.executing.client)
	}
	if len(s.watch.byKey) > 0 {
		_, exists := s.keyspace.DB(db).Find(key)
		s.watch.change(watchedKey{db, string(key)}, change{before: true, after: exists})
	}
}

// emptied is called before a database loses all its keys. For those who watch them, existing keys
// change, and missing keys do not.
func (s *Server) emptied(db int) {
	s.keyWrites.emptied = s.keyWrites.tracked()
	if s.waits.gone > 0 {
		s.waits.signalAll(db)
	}
	for k := range s.watch.byKey {
		if k.db == db {
			_, exists := s.keyspace.DB(db).Find([]byte(k.key))
			s.watch.change(k, change{before: exists})
		}
	}
}

// filled is called after a snapshot was loaded. Every watched key that exists now has changed.
func (s *Server) filled() {
	s.waits.signalAll(-1)
	for k := range s.watch.byKey {
		db, key := s.keyspace.DB(k.db), []byte(k.key)
		_, exists := db.Find(key)
		s.watch.change(k, change{after: exists, expired: expired(db, key, s.clock.UnixMilli)})
	}
}

// swapped is called after two databases have traded places. Every watched key that exists in
// either of them has changed.
func (s *Server) swapped(a, b int) {
	s.keyWrites.emptied = s.keyWrites.tracked()
	s.waits.signalAll(a)
	s.waits.signalAll(b)
	for k := range s.watch.byKey {
		if k.db != a && k.db != b {
			continue
		}
		now, then := s.keyspace.DB(k.db), s.keyspace.DB(a+b-k.db)
		_, before := then.Find([]byte(k.key))
		_, after := now.Find([]byte(k.key))
		s.watch.change(k, change{before, after, expired(now, []byte(k.key), s.clock.UnixMilli)})
	}
}
