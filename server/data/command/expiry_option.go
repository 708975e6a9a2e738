package command

import "math"

var (
	setCommand       = []byte("SET")
	persistCommand   = []byte("PERSIST")
	pexpireatCommand = []byte("PEXPIREAT")
	pxatOption       = []byte("PXAT")
	keepTTLOption    = []byte("KEEPTTL")
	absTTLOption     = []byte("ABSTTL")
)

// expiryUnit is one of the ways to specify a time.
type expiryUnit uint8

const (
	noExpiry expiryUnit = iota
	inSeconds
	inMillis
	atSeconds
	atMillis
)

func (u expiryUnit) absolute() bool { return u == atSeconds || u == atMillis }
func (u expiryUnit) seconds() bool  { return u == inSeconds || u == atSeconds }

// setOptions are the options of SET, MSETEX and GETEX.
type setOptions struct {
	nx, xx, get      bool
	condition        valueCondition
	keepTTL, persist bool
	unit             expiryUnit
	when             []byte // the number that came with unit
}

type expiryUser uint8

const (
	forSet expiryUser = iota
	forMSetEX
	forGetEX
)

// parseExpiry reads the options from an index on. It replies with an error itself.
func parseExpiry(c *Call, from int, user expiryUser) (o setOptions, ok bool) {
	for i := from; i < len(c.Args); i++ {
		arg, more := c.Args[i], i+1 < len(c.Args)
		unit := expiryUnitOf(arg)
		switch {
		// The same unit twice is accepted, and the last one counts; two units
		// are not.
		case unit != noExpiry && more && !o.keepTTL && !o.persist && (o.unit == noExpiry || o.unit == unit):
			i++
			o.unit, o.when = unit, c.Args[i]
		case user == forGetEX && equalFold(arg, "PERSIST") && o.unit == noExpiry:
			o.persist = true
		case user != forGetEX && equalFold(arg, "NX") && !o.xx && o.mayAskExistence(c):
			o.nx = true
		case user != forGetEX && equalFold(arg, "XX") && !o.nx && o.mayAskExistence(c):
			o.xx = true
		case user == forSet && more && valueConditionWord(arg) != "" && o.mayCompare(valueConditionWord(arg)):
			i++
			o.condition = valueCondition{valueConditionWord(arg), c.Args[i]}
		case user == forSet && equalFold(arg, "GET"):
			o.get = true
		case user != forGetEX && equalFold(arg, "KEEPTTL") && o.unit == noExpiry:
			o.keepTTL = true
		default:
			c.Fail(ErrSyntax)
			return o, false
		}
	}
	return o, true
}

// mayCompare reports whether a condition on the value may follow the options before it. It may
// not follow another such condition, nor NX or XX.
func (o *setOptions) mayCompare(word string) bool {
	return !o.nx && !o.xx && (o.condition.word == "" || o.condition.word == word)
}

// mayAskExistence reports whether NX or XX may follow the options before it. Redis 8.4 to 8.8 take them behind a
// condition on the value, and replicate that; then both have to hold.
func (o *setOptions) mayAskExistence(c *Call) bool { return o.condition.word == "" || c.FromPrimary }

func expiryUnitOf(arg []byte) expiryUnit {
	switch {
	case equalFold(arg, "EX"):
		return inSeconds
	case equalFold(arg, "PX"):
		return inMillis
	case equalFold(arg, "EXAT"):
		return atSeconds
	case equalFold(arg, "PXAT"):
		return atMillis
	}
	return noExpiry
}

// expireAt is the expiry time in Unix milliseconds, 0 without one. It replies with an error
// itself: the time must be positive, and must not overflow.
func (o *setOptions) expireAt(c *Call) (at int64, ok bool) {
	if o.unit == noExpiry {
		return 0, true
	}
	at, isInt := parseInt(o.when)
	if !isInt {
		c.Fail(ErrNotInteger)
		return 0, false
	}
	ok = at > 0
	if o.unit.seconds() {
		ok = ok && at <= math.MaxInt64/1000
		at *= 1000
	}
	if !o.unit.absolute() {
		at += c.Now // at most two positive numbers: an overflow is negative
	}
	if !ok || at <= 0 {
		c.Fail(errExpireTime(c.Spec.FullName()))
		return 0, false
	}
	return at, true
}

// past reports whether an expiry time given by a client is over, so that the key has to be
// removed at once. A key from a primary stays until the primary removes it.
func (c *Call) past(at int64) bool {
	return at <= c.Now && !c.FromPrimary && c.Expiry == ExpireDelete
}

// removeAsPast removes a key whose new expiry time is past, if the key exists.
func (c *Call) removeAsPast(key []byte) {
	if c.Remove(key) {
		c.Rewrite(RemovalWord(c.LazyExpire), key)
	}
}
