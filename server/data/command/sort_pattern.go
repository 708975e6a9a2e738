package command

import (
	"bytes"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// follow finds the value that a pattern of BY or GET leads to from an element: "#" is
// the element itself; otherwise the element takes the place of the "*" in a key's
// name, and after a "->" comes the name of a field of a hash. The value is valid
// until the next mutation.
func (s *sorting) follow(c *Call, pattern, element []byte) (value []byte, found bool) {
	if string(pattern) == "#" {
		return element, true
	}
	prefix, suffix, ok := bytes.Cut(pattern, []byte("*"))
	if !ok {
		return nil, false
	}
	suffix, field, inHash := bytes.Cut(suffix, []byte("->"))
	if inHash && len(field) == 0 { // then the arrow is a part of the name
		suffix, inHash = pattern[len(prefix)+1:], false
	}
	// This needs a new copy of the name, because an expired key puts it into the effect
	// of its removal.
	key := s.join(prefix, element, suffix)
	e, ok := c.FindRead(key)
	switch {
	case !ok:
		return nil, false
	case inHash && e.Type() == store.TypeHash:
		if s.store != nil && c.removesExpired() && e.HasExpiredFields(c.Now) {
			e, _, _ = c.findHashToWrite(key, [][]byte{field}, 1) // or replicas would store its value
		}
		return c.hash(e).Get(field, nil)
	case !inHash && e.Type() == store.TypeString:
		return c.value(e), true
	}
	return nil, false
}
