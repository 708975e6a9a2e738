package command

import "github.com/lockstep-db/lockstep/server/data/store"

var (
	delCommand    = []byte("DEL")
	unlinkCommand = []byte("UNLINK")
)

// RemovalWord is the command that has a replica remove a key: UNLINK if it may take
// its time to give the memory back.
func RemovalWord(lazy bool) []byte {
	if lazy {
		return unlinkCommand
	}
	return delCommand
}

// FindRead looks a key up for a command that reads its value: it counts as a
// hit or miss and as an access.
func (c *Call) FindRead(key []byte) (store.Entry, bool) {
	e, ok := c.Peek(key)
	if ok && !c.NoTouch && !c.LRM {
		c.access(e)
	}
	return e, ok
}

// Peek is FindRead for a command that asks about a key: its access time stays.
func (c *Call) Peek(key []byte) (store.Entry, bool) {
	e, ok := c.inspect(key)
	if !ok {
		c.notify(EventMiss, "keymiss", key)
	}
	return e, ok
}

// inspect is Peek for commands that examine the server itself: a missing key causes no
// event.
func (c *Call) inspect(key []byte) (store.Entry, bool) {
	e, ok := c.find(c.DB, key)
	if ok {
		c.Stats.Hits++
	} else {
		c.Stats.Misses++
	}
	return e, ok
}

// findWrite looks a key up for a command that is going to modify it.
func (c *Call) findWrite(key []byte) (store.Entry, bool) {
	return c.findWriteIn(c.DB, key)
}

func (c *Call) findWriteIn(db *store.DB, key []byte) (store.Entry, bool) {
	if c.Expiry == ExpireHide {
		// A write on a writable replica must not build upon an expired value. The replica
		// sends no effect, because the primary will send a DEL. During an import this
		// server is the primary itself.
		if e, ok := db.Find(key); ok && c.expired(e) {
			if c.Importing {
				c.expire(db, key)
				return store.Entry{}, false
			}
			db.Delete(key)
			c.touchIn(db.Index(), key)
			return store.Entry{}, false
		}
	}
	e, ok := c.find(db, key)
	if ok && !c.NoTouch && !c.LRM {
		c.access(e)
	}
	return e, ok
}

// find looks a key up, and treats an expired one as Expiry says.
func (c *Call) find(db *store.DB, key []byte) (store.Entry, bool) {
	e, ok := db.Find(key)
	if !ok || !c.expired(e) {
		return e, ok
	}
	if c.removesExpired() {
		c.expire(db, key)
	}
	return store.Entry{}, false
}

// removesExpired reports whether the call removes the expired data that it reads. A write does so during an
// import, too, or replicas would compute its result from that data.
func (c *Call) removesExpired() bool {
	return c.Expiry == ExpireDelete || c.Expiry == ExpireHide && c.Importing && c.Spec.Has(Write)
}

// Remove removes a key of the call's database, and informs watchers and listeners. It reports
// whether there was one, expired or not.
func (c *Call) Remove(key []byte) bool {
	if !c.DB.Delete(key) {
		return false
	}
	c.modified(EventGeneric, "del", key)
	return true
}

// expired reports whether the call takes an entry for expired: its time has passed, or that of all
// fields of a hash. At its very millisecond the key still lives: EXPIREAT 1000 is gone at 1001.
func (c *Call) expired(e store.Entry) bool { return c.Expiry != ExpireIgnore && e.Expired(c.Now) }

// expire removes an expired key, and informs replicas and watchers.
func (c *Call) expire(db *store.DB, key []byte) {
	c.Env.Expire(db, key, c.Now)
	c.alsoExpired(db.Index(), RemovalWord(c.LazyExpire), key)
}

// Expire removes a key that has expired at now, in Unix milliseconds, and informs
// watchers and listeners. The caller has to inform the replicas.
func (env *Env) Expire(db *store.DB, key []byte, now int64) {
	if e, ok := db.Find(key); ok && e.AllFieldsExpired(now) {
		env.expireWholeHash(db, key, e.Hash(), now)
	} else {
		env.Stats.Expired++
		db.Delete(key)
		if env.Notify != nil {
			env.Notify(EventExpired, "expired", db.Index(), key)
		}
	}
	env.touchExpired(db.Index(), key)
}

// announceOverwrite looks up a key that is about to get a new value of a type. It does so
// only if listeners want the events of an overwritten or an expired key.
func (c *Call) announceOverwrite(key []byte, by store.Type) {
	if c.Notify == nil {
		return
	}
	if e, ok := c.find(c.DB, key); ok {
		c.notifyOverwritten(c.DBIndex, key, e.Type(), by)
	}
}

// notifyOverwritten informs listeners that a key's value was replaced, perhaps by one of
// another type.
func (c *Call) notifyOverwritten(db int, key []byte, was, is store.Type) {
	c.notifyIn(db, EventOverwritten, "overwritten", key)
	if was != is {
		c.notifyIn(db, EventTypeChanged, "type_changed", key)
	}
}

// findString is FindRead for a command on strings. When the key holds something
// else it replies with an error, and failed is true.
func (c *Call) findString(key []byte) (e store.Entry, found, failed bool) {
	return c.findAs(store.TypeString, key)
}

func (c *Call) findStringToWrite(key []byte) (e store.Entry, found, failed bool) {
	return c.findToWriteAs(store.TypeString, key)
}

// findAs is FindRead for a command on one type of value. When the key holds
// something else it replies with an error, and failed is true.
func (c *Call) findAs(t store.Type, key []byte) (e store.Entry, found, failed bool) {
	e, found = c.FindRead(key)
	return e, found, found && c.isNot(t, e)
}

// findToWriteAs is findAs for a command that is going to modify the value.
func (c *Call) findToWriteAs(t store.Type, key []byte) (e store.Entry, found, failed bool) {
	e, found = c.findWrite(key)
	return e, found, found && c.isNot(t, e)
}

// isNot replies with an error when an entry is not of the type.
func (c *Call) isNot(t store.Type, e store.Entry) bool {
	if e.Type() == t {
		return false
	}
	c.Fail(ErrWrongType)
	return true
}

// value returns a string's bytes, valid until the next mutation.
func (c *Call) value(e store.Entry) []byte {
	return e.StringBytes(c.digits())
}

// digits is room for a number that is spelled out before the next one is.
func (c *Call) digits() []byte {
	if c.scratch == nil {
		c.scratch = make([]byte, 0, 32)
	}
	return c.scratch[:0]
}
