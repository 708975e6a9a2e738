package command

import "github.com/lockstep-db/lockstep/server/data/bitop"

// Operations of BITOP that compare the sources with each other: the first one with the rest, or each
// with all others.

func (op bitwise) relative() bool { return op == bitDiff || op == bitDiff1 || op == bitAndOr }

func errBitopRelative(name []byte) ReplyError {
	return ReplyError("ERR BITOP " + upper(string(name)) + " must be called with at least two source keys.")
}

// combineRelative is combineBits for these operations.
func combineRelative(op bitwise, result []byte, sources [][]byte) {
	if op == bitOne {
		exactlyOne(result, sources)
		return
	}
	first := sources[0]
	combineBits(bitOr, result, sources[1:])
	for i := range result {
		a := byte(0)
		if i < len(first) {
			a = first[i]
		}
		switch op {
		case bitDiff:
			result[i] = a &^ result[i]
		case bitDiff1:
			result[i] &^= a
		case bitAndOr:
			result[i] &= a
		}
	}
}

// exactlyOne finds the bits that are set in one source and in no other.
func exactlyOne(result []byte, sources [][]byte) {
	var room, both [bitsPart]byte
	for from := 0; from < len(result); from += bitsPart {
		seen := result[from:min(len(result), from+bitsPart)]
		several := room[:len(seen)] // set in two sources or more
		clear(seen)
		clear(several)
		for _, s := range sources {
			part := s[min(from, len(s)):min(len(s), from+bitsPart)]
			n := len(part)
			bitop.And(both[:], seen[:n], part)
			bitop.Or(several, several[:n], both[:n])
			bitop.Or(seen, seen[:n], part)
		}
		bitop.Xor(seen, seen, several)
	}
}
