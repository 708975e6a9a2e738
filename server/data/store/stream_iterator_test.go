package store

import (
	"math/rand/v2"
	"testing"
)

// TestSeekFindsWhatARangeDoes with IDs that mostly rise, some of them twice, deleted, or never there.
func TestSeekFindsWhatARangeDoes(t *testing.T) {
	s := filled(t, 0).DB(0).CreateStream(key(0), 0)
	rnd := rand.New(rand.NewPCG(1, 2))
	const ids = 1000
	for i := 5; i < ids-5; i += 1 + rnd.IntN(2) {
		s.Append(StreamID{Ms: uint64(i)}, [][]byte{key(i % 2), key(i), key(3), key(4)})
	}
	for range ids / 5 {
		s.Delete(StreamID{Ms: rnd.Uint64N(ids)})
	}
	it, at := s.Finder(), 0
	for range 20 * ids {
		at = (at + ids - 1 + rnd.IntN(6)) % ids
		id := StreamID{Ms: uint64(at)}
		found := it.Seek(id)
		if found != s.Contains(id) {
			t.Fatalf("%v was found: %v", id, found)
		}
		if found && rnd.IntN(2) == 0 {
			if name, value := it.Field(); string(name) != string(key(at%2)) || string(value) != string(key(at)) {
				t.Fatalf("%v has %s = %s", id, name, value)
			}
		}
	}
}

// The counts in front of the entries change their size at 128.
func TestWalksSkipOnlyTheDeletedHeadOfANode(t *testing.T) {
	k := filled(t, 0)
	k.Limits.StreamNodeEntries, k.Limits.StreamNodeBytes = 300, 0
	s := k.DB(0).CreateStream(key(0), 0)
	const kept = 127
	for i := range uint64(1000) {
		s.Append(StreamID{Ms: i + 1}, [][]byte{key(int(i % 2)), key(1)})
		s.Trim(StreamTrim{MaxLength: kept})
		gone := max(i+1, kept) - kept
		if it := s.Range(StreamID{}, MaxStreamID, false); !it.Next() || it.ID().Ms != gone+1 {
			t.Fatalf("%d entries are gone, and the first is %v", gone, it.ID())
		}
		if floor := s.FloorID(); floor.Ms != gone/300*300+1 {
			t.Fatalf("%d entries are gone, and the nodes begin with %v", gone, floor)
		}
	}
}
