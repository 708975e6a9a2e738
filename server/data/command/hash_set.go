package command

import "github.com/lockstep-db/lockstep/server/data/store"

var hsetCommand = []byte("HSET")

func runHSet(c *Call) {
	if added, ok := setFields(c); ok {
		c.Out.Int(added)
	}
}

func runHMSet(c *Call) {
	if _, ok := setFields(c); ok {
		c.Out.OK()
	}
}

// setFields is HSET without the reply.
func setFields(c *Call) (added int64, ok bool) {
	if len(c.Args)%2 == 1 {
		c.FailArity()
		return 0, false
	}
	key, pairs := c.Args[1], c.Args[2:]
	e, found, failed := c.findHashToWrite(key, pairs, 2)
	if failed {
		return 0, false
	}
	w := c.DB.EditHashFound(key, e, found)
	added = int64(w.SetAll(pairs))
	if !found {
		c.access(w.Entry())
	}
	c.modifiedFields("hset", key, pairs, 2)
	return added, true
}

func runHSetNX(c *Call) {
	key, field := c.Args[1], c.Args[2]
	e, found, failed := c.findHashToWrite(key, c.Args[2:3], 1)
	if failed {
		return
	}
	if found && e.Hash().Has(field) {
		c.Out.Int(0)
		return
	}
	w := c.DB.EditHashFound(key, e, found)
	w.Set(field, c.Args[3])
	if !found {
		c.access(w.Entry())
	}
	c.modifiedFields("hset", key, c.Args[2:3], 1)
	c.Out.Int(1)
}

// incrementField gives the field of HINCRBY or HINCRBYFLOAT the value that add makes of its present one. The
// field keeps its expiry time. If ok is false, the reply is an error already.
func (c *Call) incrementField(add func(was []byte) (sum []byte, ok bool)) (w store.HashEdit, ok bool) {
	if w, ok = c.editFields(c.Args[1], c.Args[2:3]); !ok {
		return w, false
	}
	existed := w.Exists()
	if ok = w.Modify(c.Args[2], zeroText, c.digits(), add); ok && !existed {
		c.access(w.Entry())
	}
	return w, ok
}

func runHIncrBy(c *Call) {
	delta, ok := c.intArg(3)
	if !ok {
		return
	}
	var sum int64
	_, ok = c.incrementField(func(was []byte) ([]byte, bool) {
		n, ok := parseInt(was)
		if !ok {
			c.Fail(errHashNotInteger)
			return nil, false
		}
		sum, ok = c.sum(n, delta)
		return appendInt(c.digits(), sum), ok
	})
	if ok {
		c.modifiedFields("hincrby", c.Args[1], c.Args[2:3], 1)
		c.Out.Int(sum)
	}
}

// runHIncrByFloat sends replicas the result, because other machines need not compute the same
// digits.
func runHIncrByFloat(c *Call) {
	if !c.checkIncrement(c.Args[3]) {
		return
	}
	var text []byte
	w, ok := c.incrementField(func(was []byte) (sum []byte, ok bool) {
		text, ok = c.extendedSum(was, c.Args[3], errHashNotFloat)
		return text, ok
	})
	if !ok {
		return
	}
	key, field := c.Args[1], c.Args[2]
	c.setWithTimes(&w, key, [][]byte{field, text})
	c.modifiedFields("hincrbyfloat", key, c.Args[2:3], 1)
	c.Out.Bulk(text)
}

func runHDel(c *Call) {
	key := c.Args[1]
	e, found, failed := c.findHashToWrite(key, c.Args[2:], 1)
	if failed {
		return
	}
	var removed [][]byte
	if found {
		w := c.DB.EditHashFound(key, e, found)
		for i, field := range c.Args[2:] {
			if w.Delete(field) {
				removed = appendFrom(removed, c.Args[2:], i)
			}
		}
		c.removedFields(key, removed, !w.Exists())
	}
	c.Out.Int(int64(len(removed)))
}

// removedFields reports that fields of a hash were removed, and the key as well if that was all.
func (c *Call) removedFields(key []byte, fields [][]byte, gone bool) {
	if len(fields) == 0 {
		return
	}
	c.modifiedFields("hdel", key, fields, 1)
	if gone {
		c.notify(EventGeneric, "del", key)
	}
}
