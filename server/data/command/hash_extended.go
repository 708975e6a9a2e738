package command

import "github.com/lockstep-db/lockstep/server/data/store"

// HSETEX, HGETEX and HGETDEL. Replicas get commands that every server knows, except for the
// expiry times.

func runHSetEX(c *Call) {
	opts, ok := parseFieldOptions(c, forSet)
	if !ok {
		return
	}
	key, pairs, when := c.Args[1], opts.fields, opts.when
	e, found, failed := c.findHashToWrite(key, pairs, 2)
	if failed {
		return
	}
	if opts.nx && found || opts.xx && !found || !opts.allowFields(e, found) {
		c.Out.Int(0)
		return
	}
	c.Out.Int(1)
	w := c.DB.EditHashFound(key, e, found)
	if when != 0 && c.past(when) {
		setAndExpire(c, &w, key, pairs)
		return
	}
	w.Expect(pairs)
	for i := 0; i < len(pairs); i += 2 {
		if opts.keepTTL || when != 0 { // a time that is replaced need not be taken away first
			w.Update(pairs[i], pairs[i+1])
		} else {
			w.Set(pairs[i], pairs[i+1])
		}
	}
	if !found {
		c.access(w.Entry())
	}
	c.modifiedFields("hset", key, pairs, 2)
	if when == 0 {
		c.setWithTimes(&w, key, pairs)
		return
	}
	fields := make([][]byte, 0, 16) // most commands need no garbage
	for i := 0; i < len(pairs); i += 2 {
		fields = append(fields, pairs[i])
	}
	w.SetTimes(fields, when, func(int, int64, bool) bool { return true })
	c.notifyFields("hexpire", key, pairs, 2)
	c.Also(c.concat([][]byte{hsetCommand, key}, pairs)...)
	c.Rewrite(c.setTimes(key, when, fields)...)
}

// allowFields reports whether the conditions on the fields are met: none of them is there,
// or all are.
func (o *fieldOptions) allowFields(e store.Entry, found bool) bool {
	if !o.fnx && !o.fxx {
		return true
	}
	for i := 0; i < len(o.fields); i += 2 {
		if has := found && e.Hash().Has(o.fields[i]); has == o.fnx {
			return false
		}
	}
	return true
}

// setAndExpire is HSETEX with a time in the past: the fields are set, and removed at once.
func setAndExpire(c *Call, w *store.HashEdit, key []byte, pairs [][]byte) {
	for i := 0; i < len(pairs); i += 2 {
		w.Set(pairs[i], pairs[i+1])
	}
	var removed [][]byte
	for i := 0; i < len(pairs); i += 2 {
		if w.Delete(pairs[i]) {
			removed = append(removed, pairs[i])
		}
	}
	c.notifyFields("hset", key, pairs, 2)
	c.fieldsDeleted(w, key, removed)
}

// setWithTimes makes replicas set fields, which removes their times, and then gives them the same
// times as here.
func (c *Call) setWithTimes(w *store.HashEdit, key []byte, pairs [][]byte) {
	times := c.effectWithTimes(c.concat([][]byte{hsetCommand, key}, pairs))
	for i := 0; i < len(pairs) && w.HasTimes(); i += 2 {
		at, _ := w.Time(pairs[i])
		times.add(pairs[i], at)
	}
	times.end()
}

func runHGetEX(c *Call) {
	opts, ok := parseFieldOptions(c, forGetEX)
	if !ok {
		return
	}
	key, when := c.Args[1], opts.when
	e, found, failed := c.findHashToWrite(key, opts.fields, 1)
	if failed {
		return
	}
	c.replyValues(e, found, opts.fields)
	if !found || !opts.timed() {
		return
	}
	w := c.DB.EditHashFound(key, e, true)
	c.changeTimes(&w, opts.fields, when, func(was int64, found bool) bool { return found && (was != 0 || !opts.persist) })
}

func runHGetDel(c *Call) {
	key := c.Args[1]
	w, fields, ok := c.editOnlyFields(key)
	if !ok {
		return
	}
	var removed [][]byte
	c.Out.Array(len(fields))
	for i, field := range fields {
		if !w.Exists() {
			c.Out.Null()
			continue
		}
		c.replyField(w.Hash(), field)
		if w.Delete(field) {
			removed = appendFrom(removed, fields, i)
		}
	}
	c.fieldsDeleted(&w, key, removed)
}
