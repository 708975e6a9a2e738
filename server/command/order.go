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

// sortKeyOf spells a number in bits that are in the same order. -0 is 0.
func sortKeyOf(number float64, index int) sortKey {
	if number < 0 {
		return sortKey{^math.Float64bits(number), index}
	}
	return sortKey{math.Float64bits(number) | 1<<63, index}
}

// orderByNumber returns the keys of n elements, the lowest number first. Elements with the same
// number are in the order of tie, or stay as they were if that is nil.
func orderByNumber(n int, number func(i int) float64, tie func(i, j int) int) []sortKey {
	room := make([]sortKey, n+n/2)
	keys := room[:n]
	for i := range keys {
		keys[i] = sortKeyOf(number(i), i)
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
