package command

import (
	"fmt"
	"regexp"
	"strconv"
	"sync"

	"github.com/lockstep-db/lockstep/internal/slots"
)

// CLUSTERSCAN iterates over the keys of all shards. A cursor other than 0 is FINGERPRINT-{TAG}-POSITION. Its hash tag routes
// it to the owner of the first slot that is not finished. That shard walks its table once for all the slots that it
// serves from there on without a gap, and then hands out a cursor for the slot behind them.

const (
	errScanSlot       ReplyError = "ERR Invalid or out of range slot"
	errSlotCursor     ReplyError = "ERR Invalid cursor"
	errCursorMismatch ReplyError = "ERR Cursor slot mismatch with SLOT argument"
)

var slotCursor = regexp.MustCompile(`^([^-{}]+)-\{[^{}]+\}-(\d+)$`)

// ScanSlots runs CLUSTERSCAN in a shard that serves the cursor's slot.
func (c *Call) ScanSlots(serves func(slots.Slot) bool) {
	o, ok := parseScan(c, 2)
	if !ok {
		return
	}
	wanted, possible := o.wantedSlots()
	cursor, first := slotCursor.FindSubmatch(c.Args[1]), slots.Of(c.Args[1])
	switch isStart := string(c.Args[1]) == "0"; {
	case !isStart && cursor == nil:
		c.Fail(errSlotCursor)
	case !isStart && o.slots != nil && first != o.slots.First:
		c.Fail(errCursorMismatch)
	case !possible || (!isStart && first > wanted.Last):
		c.replyEmptyPage("0")
	case isStart || first < wanted.First:
		c.replyEmptyPage(cursorAt("0", wanted.First, 0))
	default:
		o.slots = &slots.Range{First: first, Last: first}
		for o.slots.Last < wanted.Last && serves(o.slots.Last+1) {
			o.slots.Last++
		}
		// A position holds only for the slots that the earlier pages have covered.
		fingerprint := strconv.Itoa(int(o.slots.Last) + 1)
		position, isNumber := parseCursor(cursor[2])
		if !isNumber || string(cursor[1]) != fingerprint {
			position = 0
		}
		c.replySlotPage(o, fingerprint, position, wanted.Last)
	}
}

// wantedSlots are those that SLOT and MATCH leave.
func (o *scanOptions) wantedSlots() (wanted slots.Range, possible bool) {
	wanted = slots.Range{Last: slots.Count - 1}
	if o.slots != nil {
		wanted = *o.slots
	}
	if slot, decides := slots.OfPattern(o.pattern); o.pattern != nil && decides {
		return slots.Range{First: slot, Last: slot}, inRange(slot, wanted)
	}
	return wanted, true
}

func inRange(slot slots.Slot, r slots.Range) bool { return r.First <= slot && slot <= r.Last }

func (c *Call) replyEmptyPage(next string) {
	c.Out.Array(2)
	c.Out.BulkString(next)
	c.Out.Array(0)
}

func (c *Call) replySlotPage(o scanOptions, fingerprint string, position uint64, lastWanted slots.Slot) {
	it, ok := c.resume(position)
	if !ok {
		return
	}
	c.left.separate = true
	mark := c.Out.Mark()
	position, keys := c.scanPage(it.position, o)
	next := "0"
	switch {
	case position != 0:
		next = cursorAt(fingerprint, o.slots.First, it.cursor(position))
	case o.slots.Last < lastWanted:
		next = cursorAt("0", o.slots.Last+1, 0)
	}
	c.Out.InsertArray(mark, keys)
	c.Out.InsertBulk(mark, []byte(next))
	c.Out.InsertArray(mark, 2)
}

func cursorAt(fingerprint string, slot slots.Slot, position uint64) string {
	return fmt.Sprintf("%s-{%d}-%d", fingerprint, slotTags()[slot], position)
}

// slotTags has, for each slot, a positive number whose digits hash to that slot.
var slotTags = sync.OnceValue(func() *[slots.Count]int32 {
	var tags [slots.Count]int32
	var digits [12]byte
	for n, missing := int32(1), slots.Count; missing > 0; n++ {
		if slot := slots.Of(strconv.AppendInt(digits[:0], int64(n), 10)); tags[slot] == 0 {
			tags[slot] = n
			missing--
		}
	}
	return &tags
})
