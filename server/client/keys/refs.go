package keys

import "github.com/lockstep-db/lockstep/server/data/command"

// Refs finds the keys among a command's arguments when they are first needed, and only once.
type Refs struct {
	refs  []command.KeyRef
	found bool
}

// keepRefs is the largest number of keys for which a command leaves its buffer to the next.
const keepRefs = 256

// Reset is called before each command.
func (r *Refs) Reset() { r.found = false }

// Of returns the keys of the present command, which stay valid until Reset.
func (r *Refs) Of(spec *command.Spec, args [][]byte) []command.KeyRef {
	if !r.found {
		if cap(r.refs) > keepRefs {
			r.refs = nil
		}
		r.refs, r.found = spec.AppendKeyRefs(r.refs[:0], args), true
	}
	return r.refs
}
