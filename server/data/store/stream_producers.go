package store

import (
	"cmp"
	"slices"
)

// StreamProducers is a stream's memory of producers that may repeat themselves: which
// entry each has added under which name of its own, so that a repeated entry is added
// only once.
//
// It may be changed under the same conditions as its stream, except by
// Keyspace.ForgetProduced, which removes old names.
type StreamProducers struct {
	// Duration is for how many seconds an entry is remembered, counted from its ID.
	Duration int64
	// MaxSize is how many entries are remembered of each producer.
	MaxSize int64
	// Added and Duplicates count the entries that producers have named and that were
	// added, and those that were there already.
	Added, Duplicates int64

	arena  *arena
	byName map[string]*StreamProducer
	all    []*StreamProducer // in no order
	held   int               // entries of all of them
	bytes  int               // what all of it takes, about
	sweep  int               // the one to look at next for old entries
	at     int               // of the stream in Keyspace.producing; -1: it is not there

	saved map[*StreamProducer]*StreamProducer // of a frozen stream: the earlier state of each producer that has changed since
}

// StreamProducer is one producer of a stream.
type StreamProducer struct {
	name  string
	at    int // in StreamProducers.all
	added map[string]StreamID
	order []string // names of entries, the oldest one first
}

// Name is the name of the producer.
func (p *StreamProducer) Name() string { return p.name }

// Len is how many entries are remembered.
func (p *StreamProducer) Len() int { return len(p.order) }

// Each visits what the producer has added, the oldest first.
func (p *StreamProducer) Each(visit func(name string, id StreamID)) {
	for _, name := range p.order {
		visit(name, p.added[name])
	}
}

// Producers is what the stream remembers of its producers; nil: none has named an entry.
func (s *Stream) Producers() *StreamProducers { return s.producers }

// RememberProducers begins to remember what producers add, for so many seconds and up to
// so many entries of each. What was remembered before is forgotten, the counters excepted.
func (s *Stream) RememberProducers(duration, maxSize int64) *StreamProducers {
	p := &StreamProducers{Duration: max(1, duration), MaxSize: max(1, maxSize), arena: s.ks.arena, byName: map[string]*StreamProducer{}, at: -1}
	if old := s.producers; old != nil {
		p.Added, p.Duplicates = old.Added, old.Duplicates
		s.forgetProducers()
	}
	s.producers = p
	return p
}

// Len is the number of producers of which something is remembered, and that of what they
// have added.
func (p *StreamProducers) Len() (producers, entries int) {
	if p == nil {
		return 0, 0
	}
	return len(p.all), p.held
}

// At is producer i, in no order that lasts longer than until the next change.
func (p *StreamProducers) At(i int) *StreamProducer { return cmp.Or(p.saved[p.all[i]], p.all[i]) }

// Find is the ID of the entry that a producer has added under a name, if it is
// remembered at a time in Unix milliseconds.
func (p *StreamProducers) Find(producer, name []byte, now int64) (id StreamID, ok bool) {
	if p == nil {
		return id, false
	}
	from := p.byName[string(producer)]
	if from == nil {
		return id, false
	}
	id, ok = from.added[string(name)]
	return id, ok && !p.over(id, now)
}

func (p *StreamProducers) over(id StreamID, now int64) bool {
	return uint64(now) >= id.Ms && uint64(now)-id.Ms >= uint64(p.Duration)*1000
}

// Remember notes that a producer has added an entry under a name. If there is no room for
// more, the producer's oldest one is forgotten.
func (s *Stream) Remember(producer, name []byte, id StreamID) {
	p := s.producers
	from := p.byName[string(producer)]
	if from == nil {
		from = &StreamProducer{name: string(producer), at: len(p.all), added: map[string]StreamID{}}
		p.byName[from.name] = from
		p.all = append(p.all, from)
		p.hold(producerBytes(from.name))
	}
	s.saveProducer(from)
	if _, again := from.added[string(name)]; again {
		// The name becomes the newest, as on a server that had already forgotten it.
		i := slices.Index(from.order, string(name))
		own := from.order[i]
		from.order = append(slices.Delete(from.order, i, i+1), own)
		from.added[own] = id
		return
	}
	for int64(len(from.order)) >= p.MaxSize {
		p.forgetOldest(from)
	}
	own := string(name)
	from.added[own] = id
	from.order = append(from.order, own)
	p.held++
	p.hold(producedBytes(own))
	if p.at < 0 {
		p.at = len(s.ks.producing)
		s.ks.producing = append(s.ks.producing, s)
	}
}

// What a producer and an entry of it take: two strings, and a place in a map that is
// three quarters full.
func producerBytes(name string) int { return 160 + len(name) }
func producedBytes(name string) int { return 64 + len(name) }

func (p *StreamProducers) hold(bytes int) {
	p.bytes += bytes
	p.arena.objects.outside += bytes
}

func (p *StreamProducers) forgetOldest(from *StreamProducer) {
	name := from.order[0]
	from.order = from.order[1:]
	delete(from.added, name)
	p.held--
	p.hold(-producedBytes(name))
}

// drop forgets a producer of which nothing is remembered.
func (p *StreamProducers) drop(from *StreamProducer) {
	last := p.all[len(p.all)-1]
	p.all[from.at], last.at = last, from.at
	p.all[len(p.all)-1] = nil
	p.all = p.all[:len(p.all)-1]
	delete(p.byName, from.name)
	p.hold(-producerBytes(from.name))
}

// forgetProducers is for a stream that is going, or that begins anew to remember.
func (s *Stream) forgetProducers() {
	p := s.producers
	if p == nil {
		return
	}
	p.hold(-p.bytes)
	s.ks.dropProducing(s)
	s.producers = nil
}

func (k *Keyspace) dropProducing(s *Stream) {
	if s.producers.at < 0 {
		return
	}
	last := k.producing[len(k.producing)-1]
	k.producing[s.producers.at], last.producers.at = last, s.producers.at
	k.producing[len(k.producing)-1] = nil
	k.producing = k.producing[:len(k.producing)-1]
	s.producers.at = -1
}

// ForgetProduced removes names that streams have remembered for longer than their Duration. now
// is in Unix milliseconds. It looks at up to budget producers and entries, and continues with
// others the next time. During a cut it does nothing, because the cut emits these names, and a frozen stream
// relies on the order of its producers.
func (k *Keyspace) ForgetProduced(now int64, budget int) {
	for k.cut == nil && budget > 0 && len(k.producing) > 0 {
		if k.nextProducing >= len(k.producing) {
			k.nextProducing = 0
		}
		s := k.producing[k.nextProducing]
		p := s.producers
		if p.sweep >= len(p.all) {
			p.sweep = 0
			k.nextProducing++
		}
		from := p.all[p.sweep]
		for budget--; budget > 0 && len(from.order) > 0 && p.over(from.added[from.order[0]], now); budget-- {
			p.forgetOldest(from)
		}
		if len(from.order) > 0 {
			p.sweep++
			continue
		}
		p.drop(from)
		if len(p.all) == 0 {
			k.dropProducing(s)
		}
	}
}

func (p *StreamProducers) clone(to *Stream) {
	if p == nil {
		return
	}
	c := to.RememberProducers(p.Duration, p.MaxSize)
	c.Added, c.Duplicates = p.Added, p.Duplicates
	for _, from := range p.all {
		from.Each(func(name string, id StreamID) { to.Remember([]byte(from.name), []byte(name), id) })
	}
}
