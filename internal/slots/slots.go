// Package slots has Redis Cluster's hash slots: which slot a key is in, and a map of who serves which.
// It is all values, and needs the standard library only.
package slots

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
)

// Count is the number of slots.
const Count = 16384

// Slot is one of them, from 0 on.
type Slot uint16

// Of returns the slot of a key or a shard channel: the CRC-16/XMODEM of its hash tag, or of all of it.
func Of(key []byte) Slot {
	if tag, _ := hashTag(key); len(tag) > 0 {
		key = tag
	}
	var sum uint16
	for _, b := range key {
		sum = sum<<8 ^ crcTable[byte(sum>>8)^b]
	}
	return Slot(sum % Count)
}

// OfPattern returns the slot of all keys that a glob matches; ok is false if they may be in several.
func OfPattern(pattern []byte) (slot Slot, ok bool) {
	deciding := pattern
	if tag, end := hashTag(pattern); len(tag) > 0 {
		deciding = pattern[:end]
	}
	return Of(pattern), !bytes.ContainsAny(deciding, `*?[\`)
}

// hashTag returns what is between the first { and the next }, which is at end.
func hashTag(key []byte) (tag []byte, end int) {
	begin := bytes.IndexByte(key, '{') + 1
	if begin == 0 {
		return nil, 0
	}
	end = begin + max(0, bytes.IndexByte(key[begin:], '}'))
	return key[begin:end], end
}

var crcTable = func() (table [256]uint16) {
	const polynomial = 0x1021
	for i := range table {
		sum := uint16(i) << 8
		for range 8 {
			sum = sum<<1 ^ sum>>15*polynomial
		}
		table[i] = sum
	}
	return table
}()

// Range is the slots from First through Last.
type Range struct{ First, Last Slot }

// String is "5" or "5-9".
func (r Range) String() string {
	if r.First == r.Last {
		return fmt.Sprint(r.First)
	}
	return fmt.Sprintf("%d-%d", r.First, r.Last)
}

func parseRange(text string) (Range, error) {
	from, through, two := strings.Cut(text, "-")
	if !two {
		through = from
	}
	first, err1 := strconv.ParseUint(from, 10, 16)
	last, err2 := strconv.ParseUint(through, 10, 16)
	if err1 != nil || err2 != nil || first > last || last >= Count {
		return Range{}, fmt.Errorf("%.64q is neither slots from 0 to %d, such as 0-8191, nor HOST:PORT", text, Count-1)
	}
	return Range{Slot(first), Slot(last)}, nil
}
