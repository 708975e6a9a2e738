package command

import "slices"

// Effects receives what commands change, in the order in which a replica has to
// apply it.
type Effects interface {
	// Effect takes one command that applies to a database. The arguments are
	// valid only during the call.
	Effect(db int, args [][]byte)
	// Begin and End enclose effects that a replica must apply as one. They nest. Execute
	// calls them only around two or more effects; the caller encloses a whole
	// transaction.
	Begin()
	End()
}

type effect struct {
	db     int
	args   [][]byte
	expiry bool // it removes what has expired
}

// outcome collects what a command leaves behind until it has ended.
type outcome struct {
	dirty   int64
	pending []effect // effects before the command's own, e.g. DEL for keys that had expired
	own     ownEffect
	rewrite [][]byte // valid when own is rewritten
	words   [][]byte // what the arguments of the latest of pending are slices of; reused
	arena   []byte   // numbers spelled out for rewrites; reused
	// separate lets a replica apply the effects one by one: the DELs of a SCAN
	// have nothing to do with each other.
	separate bool
}

type ownEffect uint8

const (
	verbatim ownEffect = iota
	rewritten
	suppressed
)

// reset prepares for the next command. The last one has released its effects.
func (o *outcome) reset() {
	o.dirty = 0
	o.own = verbatim
	o.separate = false
}

// release forgets the effects. Their arguments may be large, and a Call may not be used again for days.
func (o *outcome) release() {
	if len(o.pending) > outcomeKept || max(len(o.words), len(o.rewrite)) > wordsKept || len(o.arena) > arenaKept {
		// Buffers that one command with very many effects has needed must not stay for ever.
		o.pending, o.rewrite, o.words, o.arena = nil, nil, nil, nil
	}
	if len(o.rewrite) > 0 {
		clear(o.rewrite)
		o.rewrite = o.rewrite[:0]
	}
	if len(o.words) > 0 {
		clear(o.pending)
		o.pending = o.pending[:0]
		clear(o.words)
		o.words = o.words[:0]
	}
	o.arena = o.arena[:0]
}

// outcomeKept is how many further effects a command may have for its buffers to be kept.
const outcomeKept = 1000

// wordsKept is the same for the arguments of these effects.
const wordsKept = 16 * outcomeKept

// arenaKept is the same in bytes for what was spelled or kept.
const arenaKept = 1 << 20

// Changed adds to the number of changes. If that stays 0, the command has no effect of its own.
// Otherwise its effect is the command as it was sent, unless Rewrite or suppress change that.
func (c *Call) Changed(n int) { c.left.dirty += int64(n) }

// ForceEffect is Changed for a command that has an effect although it has changed nothing, for
// example FLUSHALL of an empty server.
func (c *Call) ForceEffect() { c.forced = true }

// Dirty returns the changes counted so far in this call.
func (c *Call) Dirty() int64 { return c.left.dirty }

// Rewrite makes these arguments the command's effect, in place of the original ones. The
// bytes must not change until Execute returns.
func (c *Call) Rewrite(args ...[]byte) {
	c.left.own = rewritten
	earlier := c.left.rewrite
	c.left.rewrite = append(earlier[:0], args...)
	if len(earlier) > len(args) {
		clear(earlier[len(args):]) // release would not see these
	}
}

// Also adds an effect in front of the command's own one.
func (c *Call) Also(args ...[]byte) {
	c.left.pending = append(c.left.pending, effect{db: c.DBIndex, args: c.concat(args, nil)})
}

// alsoExpired is Also for the removal of a key or of fields that have expired.
func (c *Call) alsoExpired(db int, args ...[]byte) {
	c.left.pending = append(c.left.pending, effect{db: db, args: c.concat(args, nil), expiry: true})
}

// concat joins two lists of arguments. The result stays valid until Execute returns.
func (c *Call) concat(head, tail [][]byte) [][]byte {
	if n, words := len(head)+len(tail), c.left.words; n > cap(words)-len(words) {
		// Earlier effects keep the full buffer alive. With append they would keep every copy that it makes.
		c.left.words = make([][]byte, 0, max(n, min(2*cap(words), wordsKept)))
	}
	from := len(c.left.words)
	c.left.words = append(append(c.left.words, head...), tail...)
	return c.left.words[from:len(c.left.words):len(c.left.words)]
}

// suppress leaves the command without an effect of its own; those of Also stay.
func (c *Call) suppress() { c.left.own = suppressed }

// spell formats a number. The text stays valid until Execute returns.
func (c *Call) spell(n int64) []byte {
	from := len(c.left.arena)
	c.left.arena = appendInt(c.left.arena, n)
	return c.left.arena[from:len(c.left.arena):len(c.left.arena)]
}

// keep copies bytes that have to stay as they are until Execute returns.
func (c *Call) keep(b []byte) []byte {
	from := len(c.left.arena)
	c.left.arena = append(c.left.arena, b...)
	return c.left.arena[from:len(c.left.arena):len(c.left.arena)]
}

// deliver passes the effects on once the command has ended.
func (c *Call) deliver() {
	o := &c.left
	c.Stats.Dirty += o.dirty
	own := (o.dirty > 0 || c.forced) && o.own != suppressed
	if c.Unreplicated {
		own, o.pending = false, slices.DeleteFunc(o.pending, func(e effect) bool { return !e.expiry })
	}
	n := len(o.pending)
	if own {
		n++
	}
	if n == 0 || c.Effects == nil {
		return
	}
	if n > 1 && !o.separate {
		c.Effects.Begin()
		defer c.Effects.End()
	}
	for _, e := range o.pending {
		c.Effects.Effect(e.db, e.args)
	}
	switch {
	case !own:
	case o.own == rewritten:
		c.Effects.Effect(c.DBIndex, o.rewrite)
	default:
		c.Effects.Effect(c.DBIndex, c.Args)
	}
}
