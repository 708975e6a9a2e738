package command

import "github.com/lockstep-db/lockstep/server/store"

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
	w.Expect(pairs)
	for i := 0; i < len(pairs); i += 2 {
		if w.Set(pairs[i], pairs[i+1]) {
			added++
		}
	}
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
	c.setField(e, found, key, field, c.Args[3])
	c.modifiedFields("hset", key, c.Args[2:3], 1)
	c.Out.Int(1)
}

// setField sets one field of a hash that was found or has to be created. The field keeps its
// expiry time.
func (c *Call) setField(e store.Entry, found bool, key, field, value []byte) store.HashEdit {
	w := c.DB.EditHashFound(key, e, found)
	w.Update(field, value)
	if !found {
		c.access(w.Entry())
	}
	return w
}

func runHIncrBy(c *Call) {
	delta, ok := c.intArg(3)
	if !ok {
		return
	}
	key, field := c.Args[1], c.Args[2]
	e, found, failed := c.findHashToWrite(key, c.Args[2:3], 1)
	if failed {
		return
	}
	var n int64
	if found {
		if value, has := e.Hash().Get(field, c.digits()); has {
			if n, ok = parseInt(value); !ok {
				c.Fail(errHashNotInteger)
				return
			}
		}
	}
	sum, ok := c.sum(n, delta)
	if !ok {
		return
	}
	c.setField(e, found, key, field, appendInt(c.digits(), sum))
	c.modifiedFields("hincrby", key, c.Args[2:3], 1)
	c.Out.Int(sum)
}

// runHIncrByFloat sends replicas the result, because other machines need not compute the same
// digits.
func runHIncrByFloat(c *Call) {
	if !c.checkIncrement(c.Args[3]) {
		return
	}
	key, field := c.Args[1], c.Args[2]
	e, found, failed := c.findHashToWrite(key, c.Args[2:3], 1)
	if failed {
		return
	}
	was := zeroText
	if found {
		if value, has := e.Hash().Get(field, c.digits()); has {
			was = value
		}
	}
	text, ok := c.extendedSum(was, c.Args[3], errHashNotFloat)
	if !ok {
		return
	}
	w := c.setField(e, found, key, field, text)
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
			switch there := w.Delete(field); {
			case there && len(removed) == i: // so far all were there: nothing to copy
				removed = c.Args[2 : i+3 : i+3]
			case there:
				removed = append(removed, field)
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
