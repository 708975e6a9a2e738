package command

import (
	"math"
	"math/big"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// Wait is what a blocked call waits for.
type Wait struct {
	// Keys are the keys that can end the wait, in the call's database. They alias the arguments.
	Keys [][]byte
	// Type is the type of value that the call waits for. A key with another type does not end the
	// wait, unless Gone is set.
	Type store.Type
	// Gone ends the wait, too, when a key is removed or gets a value of another
	// type (XREADGROUP, which then has an error to reply).
	Gone bool
	// Deadline is in Unix milliseconds; 0 waits for ever.
	Deadline int64
	// Retry is when to run the call again although no key has changed, in Unix
	// milliseconds; 0: never. Each call of Block sets it.
	Retry int64
	// Args replace the call's arguments when it runs again, in case the original ones would then
	// mean something else; nil: they would not.
	Args [][]byte
	// TimedOut replies when the deadline has passed.
	TimedOut func(*Call)
}

// Block makes the call wait. The call must not have replied or changed anything. When
// Env.Ready is called for one of the keys, package server runs the command again:
// after the command, transaction or script that made the key ready, and in the order in
// which clients began to wait. A command that still finds nothing calls Block again, and
// keeps its place and its deadline.
//
// If the call may not wait (MayWait), Block ends it as if the time were over.
func (c *Call) Block(w Wait) {
	if !c.MayWait {
		w.TimedOut(c)
		return
	}
	c.wait = w
	c.Waiting = &c.wait
}

// replyNullArray is how most calls reply when their time is over.
func (c *Call) replyNullArray() { c.Out.NullArray() }

// ready wakes the clients that wait for a key, because it has elements now.
func (c *Call) ready(key []byte) { c.readyIn(c.DBIndex, key) }

func (c *Call) readyIn(db int, key []byte) {
	if c.Ready != nil {
		c.Ready(db, key)
	}
}

const (
	errTimeoutNotFloat ReplyError = "ERR timeout is not a float or out of range"
	errTimeoutNotInt   ReplyError = "ERR timeout is not an integer or out of range"
	errTimeoutRange    ReplyError = "ERR timeout is out of range"
	errTimeoutNegative ReplyError = "ERR timeout is negative"
)

// timeoutArg reads how long a call may wait, in seconds with a fraction, and
// returns the deadline in Unix milliseconds, 0 for none; or it answers with an
// error.
func (c *Call) timeoutArg(i int) (deadline int64, ok bool) {
	if n, isInt := parseInt(c.Args[i]); isInt && n <= math.MaxInt64/1000 && n >= math.MinInt64/1000 {
		return c.deadlineIn(n * 1000)
	}
	x, ok := parseExtended(c.Args[i])
	if !ok {
		c.Fail(errTimeoutNotFloat)
		return 0, false
	}
	x.Mul(x, big.NewFloat(1000))
	if x.Cmp(new(big.Float).SetInt64(math.MaxInt64)) > 0 {
		c.Fail(errTimeoutRange)
		return 0, false
	}
	ms, accuracy := x.Int64()
	if accuracy == big.Below && !x.IsInf() {
		ms++ // rounded down to 0, it would mean for ever
	}
	return c.deadlineIn(ms)
}

// timeoutMillisArg is timeoutArg for whole milliseconds.
func (c *Call) timeoutMillisArg(i int) (deadline int64, ok bool) {
	ms, ok := parseInt(c.Args[i])
	if !ok {
		c.Fail(errTimeoutNotInt)
		return 0, false
	}
	return c.deadlineIn(ms)
}

func (c *Call) deadlineIn(ms int64) (deadline int64, ok bool) {
	switch {
	case ms < 0:
		c.Fail(errTimeoutNegative)
		return 0, false
	case ms == 0:
		return 0, true
	case ms > math.MaxInt64-c.Now:
		c.Fail(errTimeoutRange)
		return 0, false
	}
	return c.Now + ms, true
}
