package listpack

// knownSizes is the size of an entry by its first byte, 0 where that byte does not tell or begins no entry.
var knownSizes = func() (sizes [256]uint8) {
	for c := range sizes {
		if c < str12 || (c > str32 && c <= int64_) {
			sizes[c] = uint8(EntrySize([]byte{byte(c)}, 0))
		}
	}
	return sizes
}()

// Skip is Next n times: the position of a later element, or 0 if there are not so many.
func Skip(lp []byte, at, n int) int {
	for ; n > 0; n-- {
		size := int(knownSizes[lp[at]])
		if size == 0 {
			size = EntrySize(lp, at)
		}
		if at += size; lp[at] == end {
			return 0
		}
	}
	return at
}

// skipBack is Prev n times.
func skipBack(lp []byte, at, n int) int {
	for ; n != 0; n-- {
		if at <= headerSize {
			return 0
		}
		if size := int(lp[at-1]); size < 1<<7 { // most lengths have one byte
			at -= size + 1
		} else {
			at = Prev(lp, at)
		}
	}
	return at
}
