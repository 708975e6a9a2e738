package blocked

import "github.com/lockstep-db/lockstep/server/client/keys"

// Signal records that a key has changed in a way that may end waits for it.
func (k *Table) Signal(db int, key []byte) {
	if q := k.queues[keys.Name{DB: db, Key: string(key)}]; q != nil {
		k.note(q)
	}
}

func (k *Table) note(q *waitQueue) {
	if !q.ready {
		q.ready = true
		k.ready = append(k.ready, q)
	}
}

// Changed is called for every change of a key, including its deletion.
func (k *Table) Changed(db int, key []byte) {
	if k.goneKeys == 0 {
		return
	}
	if q := k.queues[keys.Name{DB: db, Key: string(key)}]; q != nil && q.gone > 0 {
		k.note(q)
	}
}

// SignalPutOff signals the keys again that have changed while commands were held back. It leaves the others
// alone: a wait that ran again might be refused, although nothing has happened to its key.
func (k *Table) SignalPutOff() {
	if !k.putOff {
		return
	}
	k.putOff = false
	for _, q := range k.queues {
		if q.putOff {
			k.note(q)
		}
	}
}

// SignalAll is Signal for many keys, whose values may have changed.
func (k *Table) SignalAll(some keys.Set) {
	for name, q := range k.queues {
		if some(name) {
			k.note(q)
		}
	}
}

// SignalKeysOf is Signal for the keys of a wait that time alone can end.
func (k *Table) SignalKeysOf(w *Wait) {
	for i := range w.places {
		k.note(w.places[i].queue)
	}
}

// Due reports whether Serve has something to do, and is not running already.
func (k *Table) Due() bool { return len(k.ready) > 0 && !k.serving }

// Serve retries the waits for keys that have changed, until no more keys change.
func (k *Table) Serve() {
	k.serving = true
	for i := 0; i < len(k.ready); i++ {
		q := k.ready[i]
		k.ready[i] = nil
		q.ready, q.putOff = false, false
		k.serveQueue(q)
	}
	k.ready, k.serving = k.ready[:0], false
}

// serveQueue goes through a queue once. During that, only served waits leave it, each in its turn.
func (k *Table) serveQueue(q *waitQueue) {
	var next *waitPlace
	for p := q.first; p != nil; p = next {
		next = p.next
		e, found := k.live(q.key)
		if !found && q.gone == 0 {
			return // taken by those before
		}
		if w := p.wait; (w.gone || found && e.Type() == w.kind) && !w.client.Retry() {
			q.putOff, k.putOff = true, true
		}
	}
}
