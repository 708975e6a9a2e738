package command

import (
	"bytes"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// runDel is DEL and UNLINK, which are the same here: the store always frees memory in small
// steps.
func runDel(c *Call) {
	n := 0
	for _, key := range c.Args[1:] {
		// An expired key does not count as removed by this command.
		if _, ok := c.find(c.DB, key); ok {
			c.DB.Delete(key)
			c.modified(EventGeneric, "del", key)
			n++
		}
	}
	c.Out.Int(int64(n))
}

func runExists(c *Call) { countKeys(c, (*Call).Peek) }
func runTouch(c *Call)  { countKeys(c, (*Call).touchAccess) }

// touchAccess is FindRead of TOUCH, which counts as an access even after CLIENT NO-TOUCH.
func (c *Call) touchAccess(key []byte) (store.Entry, bool) {
	e, ok := c.Peek(key)
	if ok {
		c.access(e)
	}
	return e, ok
}

func countKeys(c *Call, find func(*Call, []byte) (store.Entry, bool)) {
	n := 0
	for _, key := range c.Args[1:] {
		if _, ok := find(c, key); ok {
			n++
		}
	}
	c.Out.Int(int64(n))
}

func runType(c *Call) {
	if e, ok := c.Peek(c.Args[1]); ok {
		c.Out.Simple(e.Type().String())
		return
	}
	c.Out.Simple("none")
}

func runRename(c *Call) {
	if rename(c, false) {
		c.Out.OK()
	}
}

func runRenameNX(c *Call) {
	if rename(c, true) {
		c.Out.Int(1)
	}
}

// rename replies itself, unless it has renamed the key, or RENAME had nothing to do.
func rename(c *Call, unlessExists bool) bool {
	from, to := c.Args[1], c.Args[2]
	source, ok := c.findWrite(from)
	if !ok {
		c.Fail(ErrNoSuchKey)
		return false
	}
	is := source.Type()
	if bytes.Equal(from, to) {
		if unlessExists {
			c.Out.Int(0)
		}
		return !unlessExists
	}
	old, taken := c.findWrite(to)
	if taken && unlessExists {
		c.Out.Int(0)
		return false
	}
	was := is
	if taken {
		was = old.Type()
	}
	c.DB.Rename(from, to)
	c.modified(EventGeneric, "rename_from", from)
	c.Touch(to)
	c.ready(to)
	c.notify(EventGeneric, "rename_to", to)
	if taken {
		c.notifyOverwritten(c.DBIndex, to, was, is)
	}
	return true
}

func runMove(c *Call) {
	key := c.Args[1]
	replace := len(c.Args) > 3
	if replace && (len(c.Args) > 4 || !equalFold(c.Args[3], "REPLACE")) {
		c.Fail(ErrSyntax)
		return
	}
	dst, ok := c.DBArg(2)
	if !ok {
		return
	}
	if dst == c.DB {
		c.Fail(errSameObject)
		return
	}
	if _, found := c.findWrite(key); !found {
		c.Out.Int(0)
		return
	}
	old, taken := c.findWriteIn(dst, key)
	if taken && !replace {
		c.Out.Int(0)
		return
	}
	var was store.Type
	if taken {
		was = old.Type()
		dst.Delete(key)
		c.also(dst.Index(), [][]byte{RemovalWord(c.LazyServerDel), key}, false)
	}
	if replace { // which only Valkey 9.2 knows
		c.Rewrite(c.Args[:3]...)
	}
	c.DB.Move(key, dst, key)
	c.modified(EventGeneric, "move_from", key)
	c.touchIn(dst.Index(), key)
	c.readyIn(dst.Index(), key)
	c.notifyIn(dst.Index(), EventGeneric, "move_to", key)
	if taken {
		moved, _ := dst.Find(key)
		c.notifyOverwritten(dst.Index(), key, was, moved.Type())
	}
	c.Out.Int(1)
}

type copyOptions struct {
	dst     *store.DB
	replace bool
}

func parseCopy(c *Call) (o copyOptions, ok bool) {
	o.dst = c.DB
	for i := 3; i < len(c.Args); i++ {
		switch arg := c.Args[i]; {
		case equalFold(arg, "REPLACE"):
			o.replace = true
		case equalFold(arg, "DB") && i+1 < len(c.Args):
			i++
			if o.dst, ok = c.DBArg(i); !ok {
				return o, false
			}
		default:
			c.Fail(ErrSyntax)
			return o, false
		}
	}
	return o, true
}

func runCopy(c *Call) {
	opts, ok := parseCopy(c)
	if !ok {
		return
	}
	from, to := c.Args[1], c.Args[2]
	if opts.dst == c.DB && bytes.Equal(from, to) {
		c.Fail(errSameObject)
		return
	}
	source, found := c.FindRead(from)
	if !found {
		c.Out.Int(0)
		return
	}
	is := source.Type()
	old, taken := c.findWriteIn(opts.dst, to)
	if taken && !opts.replace {
		c.Out.Int(0)
		return
	}
	was := is
	if taken {
		was = old.Type()
	}
	c.DB.Copy(from, opts.dst, to)
	if e, ok := opts.dst.Find(to); ok {
		e.SetAccess(c.LoadedAccess(-1, -1, c.Now)) // the copy has not been used yet
	}
	c.Changed(1)
	c.touchIn(opts.dst.Index(), to)
	c.readyIn(opts.dst.Index(), to)
	c.notifyIn(opts.dst.Index(), EventGeneric, "copy_to", to)
	if taken {
		c.notifyOverwritten(opts.dst.Index(), to, was, is)
	}
	c.Out.Int(1)
}

// DBArg reads the number of a database, or replies with an error.
func (c *Call) DBArg(i int) (*store.DB, bool) {
	n, ok := c.int32Arg(i)
	if !ok {
		return nil, false
	}
	if n < 0 || n >= c.databases() {
		c.Fail(ErrDBOutOfRange)
		return nil, false
	}
	return c.Keyspace.DB(int(n)), true
}
