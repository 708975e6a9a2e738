package command

import "github.com/lockstep-db/lockstep/server/data/store"

// Deprecated: only the commands of this package need it.
const ErrSameObject = errSameObject

// Deprecated: only the commands of this package need it.
func (c *Call) FindString(key []byte) (e store.Entry, found, failed bool) { return c.findString(key) }

// Deprecated: only the commands of this package need it.
func (c *Call) FindWrite(key []byte) (store.Entry, bool) { return c.findWrite(key) }

// Deprecated: only the commands of this package need it.
func (c *Call) Suppress() { c.suppress() }

// Deprecated: Table.Lookup checks the number of arguments.
func (s *Spec) ArityOK(n int) bool { return s.arityOK(n) }
