package command

import (
	"math"
	"slices"
)

// A sortKey stands for the element at an index while it is sorted by a number. Keys are compared
// without calling a function or looking at the elements, which is where a general sort spends its
// time.
type sortKey struct {
	number uint64
	index  int
}

// numberKey spells a number in bits that are in the same order. -0 is 0.
func numberKey(number float64) uint64 {
	if number < 0 {
		return ^math.Float64bits(number)
	}
	return math.Float64bits(number) | 1<<63
}

// textKey is the first 8 bytes of a text. Where two of these differ, they are in the order of the texts.
func textKey(text []byte) (key uint64) {
	for i, b := range text[:min(len(text), 8)] {
		key |= uint64(b) << (56 - 8*i)
	}
	return key
}

// orderByNumber returns the keys of n elements, the lowest number first. Elements with the same
// number are in the order of tie, or stay as they were if that is nil.
func orderByNumber(n int, number func(i int) float64, tie func(i, j int) int) []sortKey {
	return orderByKey(n, func(i int) uint64 { return numberKey(number(i)) }, tie)
}

// orderByKey is orderByNumber for what numberKey or textKey return.
func orderByKey(n int, key func(i int) uint64, tie func(i, j int) int) []sortKey {
	room := make([]sortKey, n+n/2)
	keys := room[:n]
	for i := range keys {
		keys[i] = sortKey{key(i), i}
	}
	mergeSort(keys, room[n:])
	for rest := keys; tie != nil && len(rest) > 1; {
		same := 1
		for same < len(rest) && rest[same].number == rest[0].number {
			same++
		}
		if same > 1 {
			slices.SortFunc(rest[:same], func(a, b sortKey) int { return tie(a.index, b.index) })
		}
		rest = rest[same:]
	}
	return keys
}

// mergeSort needs spare room for half of the keys. What is in order already, as the members from
// one sorted set are, costs it little.
func mergeSort(keys, spare []sortKey) {
	const few = 12 // are sorted faster by insertion
	if len(keys) <= few {
		for i, key := range keys {
			for ; i > 0 && key.number < keys[i-1].number; i-- {
				keys[i] = keys[i-1]
			}
			keys[i] = key
		}
		return
	}
	right := len(keys) / 2
	mergeSort(keys[:right], spare)
	mergeSort(keys[right:], spare)
	if keys[right-1].number <= keys[right].number {
		return
	}
	to := 0
	for _, left := range spare[:copy(spare, keys[:right])] {
		for ; right < len(keys) && keys[right].number < left.number; right++ {
			keys[to] = keys[right]
			to++
		}
		keys[to] = left
		to++
	}
}
