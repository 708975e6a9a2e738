package durable

import (
	"maps"
	"sync"
)

// Holder takes the locks of one owner, which may ask again for a file that a part of it still uses.
// The zero Holder has none.
type Holder struct {
	mu    sync.Mutex
	locks map[string]*Lock // by path
}

// Acquire is like the function of that name, but shares a lock that the holder still has.
func (h *Holder) Acquire(path string) (*Lock, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(h.locks, func(_ string, l *Lock) bool { return l.released() })
	if l := h.locks[path]; l != nil && l.shareIfHeld() {
		return l, nil
	}
	l, err := Acquire(path)
	if err != nil {
		return nil, err
	}
	if h.locks == nil {
		h.locks = map[string]*Lock{}
	}
	h.locks[path] = l
	return l, nil
}

// released does not wait for the mutex, which a Release keeps for as long as its volume hangs.
func (l *Lock) released() bool {
	select {
	case <-l.free:
		return true
	default:
		return false
	}
}

// shareIfHeld is Share for a caller that is no user, so that the last one may have left.
func (l *Lock) shareIfHeld() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.users > 0 {
		l.users++
	}
	return l.users > 0
}
