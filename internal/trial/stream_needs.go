package trial

import (
	"bytes"
	"strconv"
	"strings"
)

// What only the stream shows of a source.

// databasesOf returns how many databases a replica needs for a command; 0 if the command names none.
func databasesOf(args [][]byte) (count int) {
	is := func(i int, word string) bool { return i < len(args) && bytes.EqualFold(args[i], []byte(word)) }
	var numbers [][]byte
	switch {
	case is(0, "SELECT"), is(0, "SWAPDB"):
		numbers = args[1:]
	case is(0, "MOVE") && len(args) > 2:
		numbers = args[2:3]
	case is(0, "COPY") && len(args) > 3: // source destination [DB number] [REPLACE]
		numbers = args[3:]
	}
	for _, number := range numbers {
		if db, err := strconv.Atoi(string(number)); err == nil {
			count = max(count, db+1)
		}
	}
	return count
}

var errSlotsMoved = &Cause{
	Problem: "slots were moved at the source meanwhile, and its stream does not name the keys that have left",
	Remedy:  "Try again while no slots move",
}

// movesSlots reports whether the stream has a command with which Redis or Valkey drop or import whole slots.
func movesSlots(calls map[string]int64) bool {
	for name := range calls {
		if strings.EqualFold(name, "TRIMSLOTS") || strings.EqualFold(name, "CLUSTER") {
			return true
		}
	}
	return false
}
