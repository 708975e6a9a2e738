package command

import "github.com/lockstep-db/lockstep/server/data/store"

func runHGet(c *Call) {
	e, found, failed := c.findAs(store.TypeHash, c.Args[1])
	if failed {
		return
	}
	if found {
		c.replyField(c.hash(e), c.Args[2])
	} else {
		c.Out.Null()
	}
}

// replyField replies with the value of a field, or with null when there is none.
func (c *Call) replyField(hash store.HashView, field []byte) {
	if value, ok := hash.Get(field, c.digits()); ok {
		c.replyHashValue(&hash, field, value)
	} else {
		c.Out.Null()
	}
}

func runHMGet(c *Call) {
	e, found, failed := c.findAs(store.TypeHash, c.Args[1])
	if !failed {
		c.replyValues(e, found, c.Args[2:])
	}
}

// replyValues replies with the values of fields of a hash, which may be missing.
func (c *Call) replyValues(e store.Entry, found bool, fields [][]byte) {
	c.Out.Array(len(fields))
	if !found {
		for range fields {
			c.Out.Null()
		}
		return
	}
	hash := c.hash(e).Indexed(len(fields))
	for _, field := range fields {
		c.replyField(hash, field)
	}
}

func runHLen(c *Call) {
	e, found, failed := c.findAs(store.TypeHash, c.Args[1])
	switch {
	case failed:
	case found:
		c.Out.Int(int64(c.hash(e).Len()))
	default:
		c.Out.Int(0)
	}
}

func runHStrlen(c *Call) {
	e, found, failed := c.findAs(store.TypeHash, c.Args[1])
	if failed {
		return
	}
	length := 0
	if found {
		value, _ := c.hash(e).Get(c.Args[2], c.digits())
		length = len(value)
	}
	c.Out.Int(int64(length))
}

func runHExists(c *Call) {
	e, found, failed := c.findAs(store.TypeHash, c.Args[1])
	if !failed {
		c.replyFlag(found && c.hash(e).Has(c.Args[2]))
	}
}

// replyFlag replies with 1 or 0.
func (c *Call) replyFlag(yes bool) {
	if yes {
		c.Out.Int(1)
	} else {
		c.Out.Int(0)
	}
}

func runHKeys(c *Call)   { c.replyFields(c.Out.Array, fieldParts{name: true}) }
func runHVals(c *Call)   { c.replyFields(c.Out.Array, fieldParts{value: true}) }
func runHGetAll(c *Call) { c.replyFields(c.Out.Map, fieldParts{name: true, value: true}) }

// fieldParts says what a reply has of each field.
type fieldParts struct{ name, value bool }

// replyFields replies with something of every field, after a header.
func (c *Call) replyFields(header func(n int), parts fieldParts) {
	e, found, failed := c.findAs(store.TypeHash, c.Args[1])
	switch {
	case failed:
	case !found:
		header(0)
	default:
		hash := c.hash(e)
		header(hash.Len())
		hash.Each(func(field, value []byte) bool {
			if parts.name {
				c.Out.Bulk(field)
			}
			if parts.value {
				c.replyHashValue(&hash, field, value)
			}
			return true
		})
	}
}

func runHScan(c *Call) {
	scanElements(c, store.TypeHash, func(e store.Entry, cursor uint64, visit func(field, value []byte)) uint64 {
		return c.hash(e).Scan(cursor, visit)
	})
}
