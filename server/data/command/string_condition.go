package command

import (
	"bytes"

	"github.com/zeebo/xxh3"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// Changes on condition that a string is what the client believes: SET with IFEQ and its
// like, DELEX, DELIFEQ. DIGEST saves sending the whole value to compare.

const (
	errDigestLength   ReplyError = "ERR must be exactly 16 hexadecimal characters"
	errDelexCondition ReplyError = "ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE"
	errDelexType      ReplyError = "ERR Key should be of string type if conditions are specified"
)

func stringConditionSpecs() []*Spec {
	// By comparing, a client can find out the value, so it must be allowed to read it.
	compared := KeyRW | KeyAccess | KeyDelete
	return []*Spec{
		{Name: "digest", Arity: 2, Flags: ReadOnly | Fast, FirstKey: 1, LastKey: 1, Run: runDigest, Doc: Doc{
			Since: "8.4.0", Complexity: "O(N) for N bytes",
			Summary: "Returns the XXH3 hash of the string at a key, to compare it by",
			Args:    []Arg{Key()},
		}},
		{Name: "delex", Arity: -2, Flags: Write | Fast, Run: runDelex, Keys: delexKeys,
			KeySpecs: []KeySpec{KeyAt(1, 0, 1, compared|KeyVariable)}, Doc: Doc{
				Since: "8.4.0", Complexity: "O(1), and O(N) to hash a string of N bytes",
				Summary: "Removes a key, on condition that its string is an expected one or has changed",
				Args:    []Arg{Key(), valueConditionArg().Opt()},
			}},
		{Name: "delifeq", Arity: 3, Flags: Write | Fast, Run: runDelIfEq,
			KeySpecs: []KeySpec{KeyAt(1, 0, 1, compared)}, Doc: Doc{
				Since: "9.0.0", Complexity: "O(1)",
				Summary: "Removes a key if its string is an expected one",
				Args:    []Arg{Key(), NewArg("value", ArgString)},
			}},
	}
}

// valueConditionArg documents the words of valueCondition.
func valueConditionArg() Arg {
	return OneOf("condition",
		NewArg("ifeq-value", ArgString).After("IFEQ"), NewArg("ifne-value", ArgString).After("IFNE"),
		NewArg("ifdeq-digest", ArgString).After("IFDEQ"), NewArg("ifdne-digest", ArgString).After("IFDNE"))
}

// valueCondition is what the string at a key has to be. The zero value demands nothing.
type valueCondition struct {
	word     string // IFEQ, IFNE, IFDEQ or IFDNE; empty: no condition
	expected []byte // the value, or its digest
}

// valueConditionWord returns the word of a condition in upper case, empty if it is none.
func valueConditionWord(arg []byte) string {
	for _, word := range [...]string{"IFEQ", "IFNE", "IFDEQ", "IFDNE"} {
		if equalFold(arg, word) {
			return word
		}
	}
	return ""
}

// met reports whether a value, which may be missing, is as expected. It answers with an
// error itself.
func (v valueCondition) met(c *Call, e store.Entry, found bool) (met, ok bool) {
	wanted := v.word == "IFEQ" || v.word == "IFDEQ"
	switch {
	case v.word == "":
		return true, true
	case !found:
		return !wanted, true
	case v.word == "IFEQ" || v.word == "IFNE":
		return bytes.Equal(c.value(e), v.expected) == wanted, true
	case len(v.expected) != digestLen:
		c.Fail(errDigestLength)
		return false, false
	}
	var digest [digestLen]byte
	return bytes.EqualFold(appendDigest(digest[:0], c.value(e)), v.expected) == wanted, true
}

// digestLen is the length of a digest in characters.
const digestLen = 16

// appendDigest spells the hash of a value as DIGEST does.
func appendDigest(dst, value []byte) []byte {
	const digits = "0123456789abcdef"
	hash := xxh3.Hash(value)
	for shift := 60; shift >= 0; shift -= 4 {
		dst = append(dst, digits[hash>>shift&15])
	}
	return dst
}

func runDigest(c *Call) {
	e, found, failed := c.findString(c.Args[1])
	switch {
	case failed:
	case !found:
		c.Out.Null()
	default:
		var digest [digestLen]byte
		c.Out.Bulk(appendDigest(digest[:0], c.value(e)))
	}
}

// delexKeys says what DELEX does with its key, which it compares only on condition.
func delexKeys(args [][]byte) []KeyRef {
	flags := KeyRM | KeyDelete
	if len(args) > 2 {
		flags = KeyRW | KeyAccess | KeyDelete
	}
	return []KeyRef{{1, flags}}
}

func runDelex(c *Call) {
	if len(c.Args) != 2 && len(c.Args) != 4 {
		c.FailArity()
		return
	}
	e, found := c.findWrite(c.Args[1])
	if !found {
		c.Out.Int(0)
		return
	}
	var condition valueCondition
	if len(c.Args) == 4 {
		condition = valueCondition{valueConditionWord(c.Args[2]), c.Args[3]}
		if e.Type() != store.TypeString {
			c.Fail(errDelexType)
			return
		}
		if condition.word == "" {
			c.Fail(errDelexCondition)
			return
		}
	}
	c.deleteIf(condition, e)
}

func runDelIfEq(c *Call) {
	e, found, failed := c.findStringToWrite(c.Args[1])
	switch {
	case failed:
	case !found:
		c.Out.Int(0)
	default:
		c.deleteIf(valueCondition{"IFEQ", c.Args[2]}, e)
	}
}

// deleteIf removes the command's key if its value is as expected. Replicas get a DEL,
// which all of them understand.
func (c *Call) deleteIf(condition valueCondition, e store.Entry) {
	met, ok := condition.met(c, e, true)
	switch {
	case !ok:
	case !met:
		c.Out.Int(0)
	default:
		key := c.Args[1]
		c.Remove(key)
		c.Rewrite(delCommand, key)
		c.Out.Int(1)
	}
}
