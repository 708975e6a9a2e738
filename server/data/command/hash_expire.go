package command

import "github.com/lockstep-db/lockstep/server/data/store"

var hpexpireatCommand, hpersistCommand, fieldsOption = []byte("HPEXPIREAT"), []byte("HPERSIST"), []byte("FIELDS")

// The replies of HEXPIRE and HPERSIST for a field.
const (
	noSuchField  = -2
	neverExpires = -1 // HPERSIST, HTTL
	timeRefused  = 0
	timeChanged  = 1
	fieldRemoved = 2 // the time was in the past
)

func runHExpire(c *Call)    { expireFields(c, inSeconds) }
func runHPExpire(c *Call)   { expireFields(c, inMillis) }
func runHExpireAt(c *Call)  { expireFields(c, atSeconds) }
func runHPExpireAt(c *Call) { expireFields(c, atMillis) }

// parseFieldExpire reads what follows the time in HEXPIRE. It replies with an error itself.
func parseFieldExpire(c *Call) (o expireOptions, fields [][]byte, ok bool) {
	several := false // conditions
	for i := 3; i < len(c.Args); {
		arg := c.Args[i]
		if equalFold(arg, "FIELDS") {
			if fields != nil {
				c.failFields(errFieldsTwice)
				return o, nil, false
			}
			if fields, i, ok = c.fieldBlock(i, 1, errNumFields); !ok {
				return o, nil, false
			}
			continue
		}
		was := o
		if !o.take(arg) {
			c.failFields(errUnknownArgument(arg))
			return o, nil, false
		}
		several = several || was != (expireOptions{}) && was != o
		i++
	}
	switch {
	case fields == nil:
		c.failFields(errFieldsMissing)
	case several:
		c.failFields(errOneCondition)
	default:
		return o, fields, true
	}
	return o, nil, false
}

// editFields opens a hash for a command that names some of its fields.
func (c *Call) editFields(key []byte, fields [][]byte) (w store.HashEdit, ok bool) {
	e, found, failed := c.findHashToWrite(key, fields, 1)
	if failed {
		return w, false
	}
	return c.DB.EditHashFound(key, e, found), true
}

// editOnlyFields is editFields for a command that has no other arguments.
func (c *Call) editOnlyFields(key []byte) (w store.HashEdit, fields [][]byte, ok bool) {
	if fields, ok = c.onlyFields(); !ok {
		return w, nil, false
	}
	w, ok = c.editFields(key, fields)
	return w, fields, ok
}

func expireFields(c *Call, unit expiryUnit) {
	when, ok := c.fieldTime(c.Args[2], unit)
	if !ok {
		return
	}
	opts, fields, ok := parseFieldExpire(c)
	if !ok {
		return
	}
	key := c.Args[1]
	w, ok := c.editFields(key, fields)
	if !ok {
		return
	}
	done := int64(timeChanged)
	if c.past(when) {
		done = fieldRemoved
	}
	c.Out.Array(len(fields))
	c.changeTimes(&w, fields, when, func(was int64, found bool) bool {
		reply := done
		if !found {
			reply = noSuchField
		} else if !opts.allow(was, was != 0, when) {
			reply = timeRefused
		}
		c.Out.Int(reply)
		return reply == done
	})
}

// changeTimes gives a time to the fields that allow agrees to, and reports that. 0 takes their times away,
// and a time in the past removes them. allow must refuse a field that is not found.
func (c *Call) changeTimes(w *store.HashEdit, fields [][]byte, when int64, allow func(was int64, found bool) bool) {
	var changed [][]byte
	change := func(i int, was int64, found bool) bool {
		if !allow(was, found) {
			return false
		}
		changed = appendFrom(changed, fields, i)
		return true
	}
	if when != 0 && c.past(when) {
		for i, field := range fields {
			if was, found := w.Time(field); change(i, was, found) {
				w.Delete(field)
			}
		}
	} else {
		w.SetTimes(fields, when, change)
	}
	c.fieldsTimed(w, c.Args[1], changed, when)
}

// appendFrom appends all[i] to some of the earlier ones. It copies nothing until one was left out.
func appendFrom(some, all [][]byte, i int) [][]byte {
	if len(some) == i {
		return all[: i+1 : i+1]
	}
	return append(some, all[i])
}

// fieldsTimed reports that fields have got or lost a time, or were removed because that time is past.
func (c *Call) fieldsTimed(w *store.HashEdit, key []byte, fields [][]byte, when int64) {
	switch {
	case len(fields) == 0:
	case when == 0:
		c.tellPersisted(key, w.Hash(), fields)
		c.modifiedFields("hpersist", key, fields, 1)
	case c.past(when):
		c.fieldsDeleted(w, key, fields)
	default:
		c.Rewrite(c.setTimes(key, when, fields)...)
		c.modifiedFields("hexpire", key, fields, 1)
	}
}

// fieldsDeleted reports that fields were removed, and makes HDEL the command's effect.
func (c *Call) fieldsDeleted(w *store.HashEdit, key []byte, fields [][]byte) {
	c.Rewrite(c.concat([][]byte{hdelCommand, key}, fields)...)
	c.removedFields(key, fields, !w.Exists())
}

// setTimes is the command that gives fields a time.
func (c *Call) setTimes(key []byte, when int64, fields [][]byte) [][]byte {
	return c.concat([][]byte{hpexpireatCommand, key, c.spell(when), fieldsOption, c.spell(int64(len(fields)))}, fields)
}

func runHPersist(c *Call) {
	key := c.Args[1]
	w, fields, ok := c.editOnlyFields(key)
	if !ok {
		return
	}
	c.Out.Array(len(fields))
	c.changeTimes(&w, fields, 0, func(was int64, found bool) bool {
		switch {
		case !found:
			c.Out.Int(noSuchField)
		case was == 0:
			c.Out.Int(neverExpires)
		default:
			c.Out.Int(timeChanged)
		}
		return was != 0
	})
}

func runHTTL(c *Call)  { timesOf(c, func(at int64) int64 { return (c.remaining(at) + 999) / 1000 }) }
func runHPTTL(c *Call) { timesOf(c, c.remaining) }

func runHExpireTime(c *Call)  { timesOf(c, func(at int64) int64 { return (at + 999) / 1000 }) }
func runHPExpireTime(c *Call) { timesOf(c, func(at int64) int64 { return at }) }

// timesOf replies with the times of fields as show has them.
func timesOf(c *Call, show func(at int64) int64) {
	fields, ok := c.onlyFields()
	if !ok {
		return
	}
	e, found, failed := c.findAs(store.TypeHash, c.Args[1])
	if failed {
		return
	}
	c.Out.Array(len(fields))
	for _, field := range fields {
		at, has := int64(0), false
		if found {
			at, has = c.hash(e).Time(field)
		}
		switch {
		case !has:
			c.Out.Int(noSuchField)
		case at == 0:
			c.Out.Int(neverExpires)
		default:
			c.Out.Int(show(at))
		}
	}
}
