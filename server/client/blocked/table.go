// Package blocked knows which client waits for which key (command.Call.Block), and whose turn it is.
//
// A command that makes a key ready has Signal called. When it has ended, with its transaction or
// script, Serve has the blocked commands run again, in the order in which they began to wait. Keys
// that these make ready come afterwards. So no client sees a transaction half done, and no client
// overtakes another.
//
// The reactor owns a Table. It knows neither sockets nor timers.
package blocked

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
)

// Client is who waits.
type Client interface {
	// Retry runs its command again, and calls Remove if that ends the wait. It returns false if the
	// command may not run before SignalPutOff.
	Retry() (tried bool)
}

// Wait is a client's places in the queues. It can be a field, so that most waits need no allocation.
type Wait struct {
	client      Client
	kind        store.Type
	gone, timed bool
	places      []waitPlace // one for each key
	place       [1]waitPlace
}

// Table has all waits.
type Table struct {
	// Rehook is called when a wait has begun or ended.
	Rehook func()

	live     func(keys.Name) (store.Entry, bool)
	queues   map[keys.Name]*waitQueue // of keys that clients wait for; never empty
	room     keys.Peak                // of queues
	ready    []*waitQueue             // keys that have changed since Serve last checked them
	goneKeys int                      // keys for which a wait ends also when they vanish
	timed    int                      // waits with a deadline
	putOff   bool                     // a queue may be put off
	serving  bool
}

// New returns a table without waits. live finds a key unless it has expired.
func New(live func(keys.Name) (store.Entry, bool)) *Table {
	return &Table{live: live, queues: map[keys.Name]*waitQueue{}, Rehook: func() {}}
}

// Keys is the number of keys that clients wait for.
func (k *Table) Keys() int { return len(k.queues) }

// GoneKeys is the number of those whose deletion ends a wait.
func (k *Table) GoneKeys() int { return k.goneKeys }

// Timed is the number of waits with a deadline.
func (k *Table) Timed() int { return k.timed }

// Clients returns those that wait, each once.
func (k *Table) Clients() []Client { return k.ClientsOf(keys.All) }

// ClientsOf returns those that wait for one of some keys, each once.
func (k *Table) ClientsOf(some keys.Set) (all []Client) {
	among := func(p waitPlace) bool { return some(p.queue.key) }
	for _, q := range k.queues {
		for p := q.first; p != nil; p = p.next {
			if p == &p.wait.places[0] && slices.ContainsFunc(p.wait.places, among) {
				all = append(all, p.wait.client)
			}
		}
	}
	return all
}

// waitQueue holds the waits for one key, in the order in which they began.
type waitQueue struct {
	key         keys.Name
	first, last *waitPlace
	count       int
	gone        int  // how many of them end also when the key vanishes
	ready       bool // is in Table.ready
	putOff      bool // the key has changed while one of its waits could not run
}

// waitPlace is a wait's place in the queue of one of its keys.
type waitPlace struct {
	wait       *Wait
	queue      *waitQueue
	prev, next *waitPlace
}

// Join puts a client at the end of the queues of the keys that its command waits for. w must not move
// until Remove. Join returns about how much memory the wait occupies.
func (k *Table) Join(w *Wait, client Client, db int, what *command.Wait) (bytes int) {
	defer k.Rehook()
	*w = Wait{client: client, kind: what.Type, gone: what.Gone, timed: what.Deadline != 0}
	w.places = w.place[:0]
	if n := len(what.Keys); n > 1 {
		w.places = make([]waitPlace, 0, n) // never grows: queues point into it
	}
	for _, key := range what.Keys {
		id := keys.Name{DB: db, Key: string(key)}
		q := k.queues[id]
		if q == nil {
			q = &waitQueue{key: id}
			k.queues[id] = q
		}
		if q.last != nil && q.last.wait == w {
			continue // the key was named twice
		}
		w.places = append(w.places, waitPlace{wait: w, queue: q, prev: q.last})
		p := &w.places[len(w.places)-1]
		if q.last != nil {
			q.last.next = p
		} else {
			q.first = p
		}
		q.last = p
		q.count++
		bytes += keys.Interest(id.Key)
		if w.gone {
			if q.gone++; q.gone == 1 {
				k.goneKeys++
			}
		}
	}
	if w.timed {
		k.timed++
	}
	return bytes
}

// Remove ends a wait.
func (k *Table) Remove(w *Wait) {
	defer k.Rehook()
	for i := range w.places {
		p := &w.places[i]
		q := p.queue
		if p.prev != nil {
			p.prev.next = p.next
		} else {
			q.first = p.next
		}
		if p.next != nil {
			p.next.prev = p.prev
		} else {
			q.last = p.prev
		}
		q.count--
		if w.gone {
			if q.gone--; q.gone == 0 {
				k.goneKeys--
			}
		}
		if q.count == 0 {
			k.queues = keys.Without(k.queues, q.key, &k.room)
		}
	}
	if w.timed {
		k.timed--
	}
}
