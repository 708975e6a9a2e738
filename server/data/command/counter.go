package command

import "math"

func runIncr(c *Call) { add(c, 1) }
func runDecr(c *Call) { add(c, -1) }

func runIncrBy(c *Call) {
	if n, ok := c.intArg(2); ok {
		add(c, n)
	}
}

func runDecrBy(c *Call) {
	n, ok := c.intArg(2)
	if !ok {
		return
	}
	if n == math.MinInt64 { // has no negative
		c.Fail(errDecrOverflow)
		return
	}
	add(c, -n)
}

func add(c *Call, delta int64) {
	key := c.Args[1]
	e, found, failed := c.findStringToWrite(key)
	if failed {
		return
	}
	var n int64
	if found {
		var ok bool
		if n, ok = e.Int(); !ok {
			// A number that APPEND or SETRANGE made is held as text.
			if n, ok = parseInt(c.value(e)); !ok {
				c.Fail(ErrNotInteger)
				return
			}
		}
	}
	sum, ok := c.sum(n, delta)
	if !ok {
		return
	}
	c.access(c.DB.SetIntFound(key, e, found, sum))
	c.modified(EventString, "incrby", key)
	c.Out.Int(sum)
}

// sum adds integers, or replies with an error if the result does not fit.
func (c *Call) sum(n, delta int64) (sum int64, ok bool) {
	sum = n + delta
	if (delta > 0) != (sum > n) && delta != 0 {
		c.Fail(errOverflow)
		return 0, false
	}
	return sum, true
}

// runIncrByFloat sends replicas the result, because other machines need not compute the same
// digits.
func runIncrByFloat(c *Call) {
	key := c.Args[1]
	e, found, failed := c.findStringToWrite(key)
	if failed {
		return
	}
	was := zeroText
	if found {
		was = c.value(e)
	}
	text, ok := c.extendedSum(was, c.Args[2], ErrNotFloat)
	if !ok {
		return
	}
	c.access(c.DB.SetStringKeepTTL(key, text))
	c.Rewrite(setCommand, key, text, keepTTLOption)
	c.modified(EventString, "incrbyfloat", key)
	c.Out.Bulk(text)
}
