package command

import (
	"bytes"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// How commands treat expired fields of a hash. Commands that read do not see them. A command that
// is about to change some fields first removes those of them that have expired: replicas leave
// expiry to their primary, so they need that removal to compute the same result. A hash whose
// fields have all expired has expired as a whole (lookup.go).

var hdelCommand = []byte("HDEL")

// hash returns the hash at e as the caller may see it.
func (c *Call) hash(e store.Entry) store.HashView {
	if c.Expiry == ExpireIgnore {
		return e.Hash()
	}
	return e.HashAt(c.Now)
}

// findHashToWrite is findToWriteAs for a command that is going to change fields of a hash, or
// asks about them: every step-th of args names one.
func (c *Call) findHashToWrite(key []byte, args [][]byte, step int) (e store.Entry, found, failed bool) {
	e, found, failed = c.findToWriteAs(store.TypeHash, key)
	if failed || !found || c.Expiry == ExpireIgnore || !e.HasExpiredFields(c.Now) {
		return e, found, failed
	}
	w := c.DB.EditHashFound(key, e, true)
	var expired [][]byte
	for i := 0; i < len(args); i += step {
		if at, has := w.Hash().Time(args[i]); has && at != 0 && at < c.Now {
			w.Delete(args[i]) // another field lives, or the hash had not been found
			expired = append(expired, args[i])
		}
	}
	if len(expired) > 0 {
		c.fieldsExpired(key, expired)
	}
	return w.Entry(), true, false
}

// ExpireFields removes up to limit fields of a hash that have expired at now, in Unix
// milliseconds, while another field lives. It informs watchers and listeners, and returns
// the effect for replicas.
func (env *Env) ExpireFields(db *store.DB, key []byte, now int64, limit int) (effect [][]byte) {
	e, ok := db.Find(key)
	if !ok {
		return nil
	}
	effect = [][]byte{hdelCommand, key}
	e.Hash().EachExpired(now, limit, func(field []byte) { effect = append(effect, bytes.Clone(field)) })
	w := db.EditHash(key)
	for _, field := range effect[2:] {
		w.Delete(field)
	}
	env.Stats.ExpiredFields += int64(len(effect) - 2)
	env.notifyFieldsIn(db.Index(), "hexpired", key, effect[2:], 1)
	env.touchExpired(db.Index(), key)
	return effect
}

// expireWholeHash removes a hash whose fields have all expired at now, and informs listeners.
func (env *Env) expireWholeHash(db *store.DB, key []byte, h store.HashView, now int64) {
	env.Stats.ExpiredFields += int64(h.Len())
	var fields [][]byte
	if env.NotifyFields != nil {
		h.EachExpired(now, h.Len(), func(field []byte) { fields = append(fields, bytes.Clone(field)) })
	}
	db.Delete(key)
	env.notifyFieldsIn(db.Index(), "hexpired", key, fields, 1)
	if env.Notify != nil {
		env.Notify(EventGeneric, "del", db.Index(), key)
	}
}

// fieldsExpired informs watchers and listeners that expired fields were removed.
func (c *Call) fieldsExpired(key []byte, fields [][]byte) {
	c.Expiring = !c.Spec.Has(Write) // a write may rely on this call to report its own change
	c.Touch(key)
	c.Expiring = false
	if c.Expiry == ExpireHide && !c.Importing {
		return // this is a writable replica, and its primary will send the removal
	}
	c.Stats.ExpiredFields += int64(len(fields))
	c.notifyFields("hexpired", key, fields, 1)
	c.alsoExpired(c.DBIndex, append([][]byte{hdelCommand, key}, fields...)...)
}
