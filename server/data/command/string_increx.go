package command

import (
	"math"
	"math/big"
)

// INCREX counts within bounds, and sets the time to live with it: what limits of rates and
// stocks need. Replicas get the result in a SET.

const (
	errIncrEXIncrement      ReplyError = "ERR Increment is not an integer or out of range"
	errIncrEXFloatIncrement ReplyError = "ERR Increment is not a valid float"
	errIncrEXInfinite       ReplyError = "ERR BYFLOAT increment cannot be Infinity"
	errIncrEXLower          ReplyError = "ERR LBOUND is not an integer or out of range"
	errIncrEXFloatLower     ReplyError = "ERR LBOUND is not a valid float"
	errIncrEXUpper          ReplyError = "ERR UBOUND is not an integer or out of range"
	errIncrEXFloatUpper     ReplyError = "ERR UBOUND is not a valid float"
	errIncrEXBounds         ReplyError = "ERR LBOUND can't be greater than UBOUND"
	errIncrEXCondition      ReplyError = "ERR ENX flag requires an expiration"
	errIncrEXValue          ReplyError = "ERR value cannot be Infinity"
	errIncrEXOverflow       ReplyError = "ERR applied increment would overflow"
	errIncrEXFloatOverflow  ReplyError = "ERR applied increment would be Infinity"
)

func increxSpec() *Spec {
	return &Spec{Name: "increx", Arity: -2, Flags: Write | DenyOOM | Fast, Run: runIncrEX,
		KeySpecs: []KeySpec{KeyAt(1, 0, 1, KeyRW|KeyAccess|KeyUpdate)}, Doc: Doc{
			Since: "8.8.0", Complexity: "O(1)",
			Summary: "Adds to the number at a key, which counts as 0 when missing, within bounds, and sets its time to live",
			Args: []Arg{
				Key(), OneOf("increment", NewArg("float", ArgDouble).After("BYFLOAT"), NewArg("integer", ArgInteger).After("BYINT")).Opt(),
				Token("SATURATE").Opt(), NewArg("lowerbound", ArgString).After("LBOUND").Opt(), NewArg("upperbound", ArgString).After("UBOUND").Opt(),
				OneOf("expiration", append(expiryArgs("", ""), Token("PERSIST"))...).Opt(), Token("ENX").Opt(),
				OneOf("condition", Token("NX"), Token("XX")).Opt(),
			},
		}}
}

// increxOptions are the options of INCREX.
type increxOptions struct {
	given        bool // an increment
	by           int64
	byFloat      *big.Float // nil: by counts
	lower, upper []byte     // as they were sent; nil: not given
	saturate     bool       // a result that is out of bounds becomes the bound; otherwise nothing changes
	expiry       setOptions // without keepTTL, which is what happens without any
	ifNone       bool       // ENX: only a key without a time to live gets one
	ifMissing    bool       // NX
	ifExists     bool       // XX
}

// skips reports whether NX or XX leave the key as it is.
func (o *increxOptions) skips(found bool) bool {
	return (o.ifMissing && found) || (o.ifExists && !found)
}

func parseIncrEX(c *Call) (o increxOptions, ok bool) {
	o.by = 1
	for i := 2; i < len(c.Args); i++ {
		arg, more := c.Args[i], i+1 < len(c.Args)
		unit := expiryUnitOf(arg)
		switch {
		case more && !o.given && equalFold(arg, "BYINT"):
			i++
			o.given = true
			if o.by, ok = c.intOr(c.Args[i], 1, errIncrEXIncrement); !ok {
				return o, false
			}
		case more && !o.given && equalFold(arg, "BYFLOAT"):
			i++
			o.given = true
			if o.byFloat, ok = c.extendedOr(c.Args[i], nil, errIncrEXFloatIncrement); !ok {
				return o, false
			}
			if o.byFloat.IsInf() {
				c.Fail(errIncrEXInfinite)
				return o, false
			}
		case more && o.lower == nil && equalFold(arg, "LBOUND"):
			i++
			o.lower = c.Args[i]
		case more && o.upper == nil && equalFold(arg, "UBOUND"):
			i++
			o.upper = c.Args[i]
		case !o.saturate && equalFold(arg, "SATURATE"):
			o.saturate = true
		case unit != noExpiry && more && o.expiry.unit == noExpiry && !o.expiry.persist:
			i++
			o.expiry.unit, o.expiry.when = unit, c.Args[i]
		case o.expiry.unit == noExpiry && !o.expiry.persist && !o.ifNone && equalFold(arg, "PERSIST"):
			o.expiry.persist = true
		case !o.ifNone && !o.expiry.persist && equalFold(arg, "ENX"):
			o.ifNone = true
		case !o.ifExists && equalFold(arg, "NX"):
			o.ifMissing = true
		case !o.ifMissing && equalFold(arg, "XX"):
			o.ifExists = true
		default:
			c.Fail(ErrSyntax)
			return o, false
		}
	}
	return o, true
}

func runIncrEX(c *Call) {
	o, ok := parseIncrEX(c)
	switch {
	case !ok:
	case o.byFloat != nil:
		increaseFloat(c, &o)
	default:
		increaseInt(c, &o)
	}
}

// intOr reads an integer, or returns other if it was not given.
func (c *Call) intOr(arg []byte, other int64, err ReplyError) (n int64, ok bool) {
	if arg == nil {
		return other, true
	}
	if n, ok = parseInt(arg); !ok {
		c.Fail(err)
	}
	return n, ok
}

func increaseInt(c *Call, o *increxOptions) {
	lower, ok := c.intOr(o.lower, math.MinInt64, errIncrEXLower)
	if !ok {
		return
	}
	upper, ok := c.intOr(o.upper, math.MaxInt64, errIncrEXUpper)
	if !ok {
		return
	}
	at, ok := o.expireAt(c, lower > upper)
	if !ok {
		return
	}
	e, found, failed := c.findStringToWrite(c.Args[1])
	if failed {
		return
	}
	was := int64(0)
	if found {
		if was, ok = e.Int(); !ok {
			if was, ok = parseInt(c.value(e)); !ok {
				c.Fail(ErrNotInteger)
				return
			}
		}
	}
	sum := was + o.by
	above, below := o.by > 0 && sum < was, o.by < 0 && sum > was // of what an integer can hold
	switch {
	case above, !below && sum > upper:
		sum, ok = upper, o.saturate
	case below, sum < lower:
		sum, ok = lower, o.saturate
	}
	if !ok || o.skips(found) {
		c.Out.Array(2)
		c.Out.Int(was)
		c.Out.Int(0)
		return
	}
	applied := sum - was
	if (sum > was) != (applied > 0) {
		c.Fail(errIncrEXOverflow)
		return
	}
	o.store(c, found, appendInt(nil, sum), at, "incrby")
	c.Out.Array(2)
	c.Out.Int(sum)
	c.Out.Int(applied)
}

// extendedOr reads a floating point number, or returns other if it was not given.
func (c *Call) extendedOr(arg []byte, other *big.Float, err ReplyError) (x *big.Float, ok bool) {
	if arg == nil {
		return other, true
	}
	if x, ok = parseExtended(arg); !ok {
		c.Fail(err)
	}
	return x, ok
}

func increaseFloat(c *Call, o *increxOptions) {
	greatest := greatestExtended()
	lower, ok := c.extendedOr(o.lower, newExtended().Neg(greatest), errIncrEXFloatLower)
	if !ok {
		return
	}
	upper, ok := c.extendedOr(o.upper, greatest, errIncrEXFloatUpper)
	if !ok {
		return
	}
	at, ok := o.expireAt(c, lower.Cmp(upper) > 0)
	if !ok {
		return
	}
	e, found, failed := c.findStringToWrite(c.Args[1])
	if failed {
		return
	}
	was := newExtended()
	if found {
		if was, ok = parseExtended(c.value(e)); !ok {
			c.Fail(ErrNotFloat)
			return
		}
		if was.IsInf() {
			c.Fail(errIncrEXValue)
			return
		}
	}
	sum := newExtended().Add(was, o.byFloat)
	if sum.Cmp(upper) > 0 {
		sum, ok = upper, o.saturate
	} else if sum.Cmp(lower) < 0 {
		sum, ok = lower, o.saturate
	}
	if !ok || o.skips(found) {
		c.replyExtended(was, newExtended())
		return
	}
	applied, ok := addExtended(sum, newExtended().Neg(was))
	if !ok {
		c.Fail(errIncrEXFloatOverflow)
		return
	}
	o.store(c, found, appendExtended(nil, sum), at, "incrbyfloat")
	c.replyExtended(sum, applied)
}

func (c *Call) replyExtended(both ...*big.Float) {
	c.Out.Array(len(both))
	for _, x := range both {
		c.Out.DoubleText(appendExtended(nil, x))
	}
}

// expireAt is the expiry time in Unix milliseconds, 0 without one. It replies with an error itself,
// that about the bounds first.
func (o *increxOptions) expireAt(c *Call, crossed bool) (at int64, ok bool) {
	switch {
	case crossed:
		c.Fail(errIncrEXBounds)
		return 0, false
	case o.ifNone && o.expiry.unit == noExpiry:
		c.Fail(errIncrEXCondition)
		return 0, false
	}
	return o.expiry.expireAt(c)
}

// store gives the key its new value and time.
func (o *increxOptions) store(c *Call, found bool, value []byte, at int64, event string) {
	key := c.Args[1]
	volatile := false
	if found {
		e, _ := c.DB.Find(key)
		_, volatile = e.ExpireAt()
	}
	expires := o.expiry.unit != noExpiry && !(o.ifNone && volatile)
	if expires && c.past(at) {
		c.removeAsPast(key)
		return
	}
	switch {
	case expires:
		c.access(c.DB.SetString(key, value, at))
		c.Rewrite(setCommand, key, value, pxatOption, c.spell(at))
	case o.expiry.persist:
		c.access(c.DB.SetString(key, value, 0))
		c.Rewrite(setCommand, key, value)
	default:
		c.access(c.DB.SetStringKeepTTL(key, value))
		c.Rewrite(setCommand, key, value, keepTTLOption)
	}
	c.modified(EventString, event, key)
	switch {
	case expires:
		c.notify(EventGeneric, "expire", key)
	case o.expiry.persist && volatile:
		c.notify(EventGeneric, "persist", key)
	}
}
