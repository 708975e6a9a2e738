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
	db   int
	args [][]byte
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
	begun    bool // the command has passed on effects already, and their group is open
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
	o.separate, o.begun = false, false
}

// release forgets the effects. Their arguments may be large, and a Call may not be used again for days.
func (o *outcome) release() {
	if cap(o.pending) > 2*outcomeKept || max(cap(o.words), cap(o.rewrite)) > wordsKept || cap(o.arena) > arenaKept {
		// Buffers that one command with very many effects has needed must not stay for ever.
		o.pending, o.rewrite, o.words, o.arena = nil, nil, nil, nil
	}
	if len(o.rewrite) > 0 {
		clear(o.rewrite)
		o.rewrite = o.rewrite[:0]
	}
	if len(o.words) > 0 {
		clear(o.words)
		o.words = o.words[:0]
	}
	o.arena = o.arena[:0]
}

// outcomeKept is how many further effects wait for the end of their command. The buffers for so many
// are kept; append may have given them up to twice the room.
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

// rewriteLong is Rewrite for an effect of which so many more arguments follow, by rewriteNext. A list
// that the command grew for Rewrite would take six times the memory.
func (c *Call) rewriteLong(more int, head ...[]byte) {
	c.Rewrite(head...)
	c.left.rewrite = slices.Grow(c.left.rewrite, more)
}

// rewriteNext adds arguments to the effect that rewriteLong has begun.
func (c *Call) rewriteNext(args ...[]byte) { c.left.rewrite = append(c.left.rewrite, args...) }

// Also adds an effect in front of the command's own one.
func (c *Call) Also(args ...[]byte) { c.also(c.DBIndex, args, false) }

// alsoExpired is Also for the removal of a key or of fields that have expired.
func (c *Call) alsoExpired(db int, args ...[]byte) { c.also(db, args, true) }

// also keeps an effect until the command has ended, unless there are many: the list of a claim's arguments
// takes twice as much memory as its bytes in the stream, and one command may claim millions of entries.
func (c *Call) also(db int, args [][]byte, expiry bool) {
	o := &c.left
	if c.Effects == nil || c.Unreplicated && !expiry {
		return
	}
	kept := c.concat(args, nil)
	if !o.begun && (len(o.pending) < outcomeKept || o.separate) {
		o.pending = append(o.pending, effect{db, kept})
		return
	}
	if !o.begun {
		c.beginEffects()
		c.deliverPending()
	}
	c.Effects.Effect(db, kept)
	clear(kept)
	o.words = o.words[:len(o.words)-len(kept)]
}

// beginEffects opens the group of the command's effects, which deliver closes.
func (c *Call) beginEffects() {
	c.left.begun = true
	c.Effects.Begin()
}

func (c *Call) deliverPending() {
	o := &c.left
	for _, e := range o.pending {
		c.Effects.Effect(e.db, e.args)
	}
	clear(o.pending)
	o.pending = o.pending[:0]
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

// arenaRoom makes room for n more bytes in the arena, and returns where they will begin. As in concat,
// the bytes of a full one stay where they are.
func (o *outcome) arenaRoom(n int) int {
	if n > cap(o.arena)-len(o.arena) {
		o.arena = make([]byte, 0, max(n, min(2*cap(o.arena), arenaKept)))
	}
	return len(o.arena)
}

// spell formats a number. The text stays valid until Execute returns.
func (c *Call) spell(n int64) []byte {
	from := c.left.arenaRoom(len("-9223372036854775808"))
	c.left.arena = appendInt(c.left.arena, n)
	return c.left.arena[from:len(c.left.arena):len(c.left.arena)]
}

// keep copies bytes that have to stay as they are until Execute returns.
func (c *Call) keep(b []byte) []byte {
	from := c.left.arenaRoom(len(b))
	c.left.arena = append(c.left.arena, b...)
	return c.left.arena[from:len(c.left.arena):len(c.left.arena)]
}

// deliver passes the effects on once the command has ended.
func (c *Call) deliver() {
	o := &c.left
	c.Stats.Dirty += o.dirty
	own := (o.dirty > 0 || c.forced) && o.own != suppressed && !c.Unreplicated && c.Effects != nil
	if n := len(o.pending); n > 0 {
		if (n > 1 || own) && !o.separate {
			c.beginEffects()
		}
		c.deliverPending()
	}
	switch {
	case !own:
	case o.own == rewritten:
		c.Effects.Effect(c.DBIndex, o.rewrite)
	default:
		c.Effects.Effect(c.DBIndex, c.Args)
	}
	if o.begun {
		c.Effects.End()
	}
}
