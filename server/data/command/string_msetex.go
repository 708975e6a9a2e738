package command

import "github.com/lockstep-db/lockstep/server/data/store"

// MSETEX sets several strings with one time to live, on one condition.

const (
	errMSetEXNumKeys ReplyError = "ERR invalid numkeys value"
	errMSetEXPairs   ReplyError = "ERR wrong number of key-value pairs"
)

var msetCommand = []byte("MSET")

func msetexSpec() *Spec {
	return &Spec{Name: "msetex", Arity: -4, Flags: Write | DenyOOM, Run: runMSetEX,
		KeySpecs: []KeySpec{{Flags: KeyOW | KeyUpdate, Begin: KeyBegin{Index: 1}, Find: KeyFind{How: FindCount, FirstAt: 1, Step: 2}}},
		Doc: Doc{
			Since: "8.4.0", Complexity: "O(N) for N keys",
			Summary: "Sets the strings at several keys at once, with a time to live, and on condition that none or all of them exist",
			Tips:    []string{"request_policy:multi_shard", "response_policy:all_succeeded"},
			Args: []Arg{
				NewArg("numkeys", ArgInteger), Block("data", Key(), NewArg("value", ArgString)).Many(),
				OneOf("condition", Token("NX"), Token("XX")).Opt(),
				OneOf("expiration", append(expiryArgs("", ""), Token("KEEPTTL"))...).Opt(),
			},
		}}
}

func runMSetEX(c *Call) {
	n, ok := c.rangeArg(1, 1, 1<<31-1, errMSetEXNumKeys)
	if !ok {
		return
	}
	options := 2 + 2*int(n)
	if options > len(c.Args) {
		c.Fail(errMSetEXPairs)
		return
	}
	o, ok := parseExpiry(c, options, forMSetEX)
	if !ok {
		return
	}
	at, ok := o.expireAt(c)
	if !ok {
		return
	}
	pairs := c.Args[2:options]
	if o.nx || o.xx {
		for i := 0; i < len(pairs); i += 2 {
			if _, found := c.findWrite(pairs[i]); found != o.xx {
				c.Out.Int(0)
				return
			}
		}
	}
	for i := 0; i < len(pairs); i += 2 {
		c.setOneOfMany(o, pairs[i], pairs[i+1], at)
	}
	c.Out.Int(1)
	if o.unit != noExpiry || o.keepTTL {
		c.suppress() // each key has an effect of its own
	} else {
		c.Rewrite(append([][]byte{msetCommand}, pairs...)...)
	}
}

// setOneOfMany sets a key of MSETEX. Replicas are told in words that those understand,
// too, which do not know MSETEX.
func (c *Call) setOneOfMany(o setOptions, key, value []byte, at int64) {
	c.announceOverwrite(key, store.TypeString)
	switch {
	case o.keepTTL:
		c.findWrite(key) // removes an expired key, whose time would end the new value at once
		c.access(c.DB.SetStringKeepTTL(key, value))
		c.Also(setCommand, key, value, keepTTLOption)
	default:
		c.access(c.DB.SetString(key, value, at))
		if o.unit != noExpiry {
			c.Also(setCommand, key, value, pxatOption, c.spell(at))
		}
	}
	c.modified(EventString, "set", key)
	if o.unit != noExpiry {
		c.notify(EventGeneric, "expire", key)
	}
}
