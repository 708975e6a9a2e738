package keys

import "maps"

// A Go map keeps the memory of the most entries that it ever had, and a loop over it visits all of that room.
// So the server replaces those that clients can fill with millions of names when little is left in them.

// Peak is the most entries that a map has had.
type Peak int

const (
	// keepRoom is for how many entries a map may keep room. A loop over it takes a few microseconds.
	keepRoom = 1024
	// A map is replaced when one part in so many of its room is in use. Of a million entries 15,000 are left
	// then, which take some milliseconds to copy.
	sparseMap = 64
)

// Without deletes a key from m, and returns m or a smaller map to use in its place. A loop over m may
// go on, but still meets the keys that are deleted from the smaller one.
func Without[K comparable, V any](m map[K]V, key K, room *Peak) map[K]V {
	*room = max(*room, Peak(len(m)))
	delete(m, key)
	if *room <= keepRoom || len(m) > int(*room)/sparseMap {
		return m
	}
	*room = Peak(len(m))
	smaller := make(map[K]V, len(m))
	maps.Copy(smaller, m) // maps.Clone would keep the room
	return smaller
}
