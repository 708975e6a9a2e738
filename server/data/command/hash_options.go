package command

import (
	"math"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// The commands about expiring fields name the fields after the word FIELDS and their number.
// Options may come before and after that, as in Redis 8.

// failFields replies with an error about the arguments. But if the key holds another type, that
// is the error, as in Redis, except for HSETEX.
func (c *Call) failFields(why ReplyError) {
	if e, found := c.inspect(c.Args[1]); found && e.Type() != store.TypeHash && c.Spec.Name != "hsetex" {
		why = ErrWrongType
	}
	c.Fail(why)
}

// fieldBlock reads the block that begins at an index, in which step arguments belong to each
// field, and returns the index behind it. It replies with an error itself.
func (c *Call) fieldBlock(at, step int, notPositive ReplyError) (fields [][]byte, next int, ok bool) {
	if at+2 >= len(c.Args) {
		c.failFields(errFieldsEmpty)
		return nil, 0, false
	}
	n, isInt := parseInt(c.Args[at+1])
	from := at + 2
	switch {
	case !isInt || n <= 0 || n > math.MaxInt32:
		c.failFields(notPositive)
	case n > int64((len(c.Args)-from)/step):
		c.failFields(errArgumentCount)
	default:
		next = from + int(n)*step
		return c.Args[from:next], next, true
	}
	return nil, 0, false
}

// onlyFields reads the arguments of a command that has none but the block, which begins
// at index 2.
func (c *Call) onlyFields() (fields [][]byte, ok bool) {
	n, isInt := parseInt(c.Args[3])
	switch {
	case !equalFold(c.Args[2], "FIELDS"):
		c.failFields(errFieldsMissing)
	case !isInt || n <= 0 || n > math.MaxInt32:
		c.failFields(errFieldCount)
	case n != int64(len(c.Args)-4):
		c.failFields(errFieldsOther)
	default:
		return c.Args[4:], true
	}
	return nil, false
}

// fieldOptions are the arguments of HSETEX and HGETEX behind the key.
type fieldOptions struct {
	fields           [][]byte // each with its value for HSETEX
	nx, xx           bool     // about the key, as in Valkey
	fnx, fxx         bool     // about the fields
	keepTTL, persist bool
	when             int64 // a time in Unix milliseconds; 0: none was given
}

func (o *fieldOptions) timed() bool { return o.keepTTL || o.persist || o.when != 0 }

// parseFieldOptions replies with an error itself.
func parseFieldOptions(c *Call, user expiryUser) (o fieldOptions, ok bool) {
	step, oneTime := 1, errOneFieldTime
	if user == forSet {
		step, oneTime = 2, errOneFieldTimeSet
	}
	for i := 2; i < len(c.Args); {
		arg := c.Args[i]
		unit := expiryUnitOf(arg)
		keep, persist := user == forSet && equalFold(arg, "KEEPTTL"), user == forGetEX && equalFold(arg, "PERSIST")
		fnx, fxx := user == forSet && equalFold(arg, "FNX"), user == forSet && equalFold(arg, "FXX")
		nx, xx := user == forSet && equalFold(arg, "NX"), user == forSet && equalFold(arg, "XX")
		i++
		switch {
		case equalFold(arg, "FIELDS"):
			if o.fields != nil {
				c.failFields(errFieldsTwice)
				return o, false
			}
			if behind := len(c.Args) - i; behind < 2 {
				c.failFields([]ReplyError{errArity(c.Spec.FullName()), errArgumentCount}[behind])
				return o, false
			}
			if o.fields, i, ok = c.fieldBlock(i-1, step, errFieldNumber); !ok {
				return o, false
			}
		case unit != noExpiry || keep || persist:
			if o.timed() {
				c.failFields(oneTime)
				return o, false
			}
			o.keepTTL, o.persist = keep, persist
			if unit == noExpiry {
				continue
			}
			if i == len(c.Args) {
				c.failFields(errNoFieldTime)
				return o, false
			}
			if o.when, ok = c.fieldTime(c.Args[i], unit); !ok {
				return o, false
			}
			i++
		case fnx || fxx:
			if o.fnx || o.fxx {
				c.failFields(errOneFieldCondition)
				return o, false
			}
			o.fnx, o.fxx = fnx, fxx
		case (nx || xx) && !o.nx && !o.xx:
			o.nx, o.xx = nx, xx
		default:
			c.failFields(errUnknownArgument(arg))
			return o, false
		}
	}
	if o.fields == nil {
		c.failFields(errFieldsMissing)
		return o, false
	}
	return o, true
}

// fieldTime turns an argument into Unix milliseconds, 1 or more. It replies with an error
// itself.
func (c *Call) fieldTime(arg []byte, unit expiryUnit) (at int64, ok bool) {
	at, ok = parseInt(arg)
	scale, base := int64(1), int64(0)
	if unit.seconds() {
		scale = 1000
	}
	if !unit.absolute() {
		base = c.Now
	}
	switch {
	case !ok:
		c.failFields(ErrNotInteger)
	case at < 0:
		c.failFields(errNegativeTime)
	case at <= (store.MaxFieldTime-base)/scale:
		return max(at*scale+base, 1), true
	case c.FromPrimary: // a Valkey, which allows later times
		return store.MaxFieldTime, true
	default:
		c.failFields(errExpireTime(c.Spec.FullName()))
	}
	return 0, false
}
