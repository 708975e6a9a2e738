package server

import "testing"

// TestAReplicaGainsOnABusyPrimary: with a pause after every piece, the replica of a primary whose clients
// write faster than that allows would never be level.
func TestAReplicaGainsOnABusyPrimary(t *testing.T) {
	var r pieceReader
	r.late.Store(int64(2 * pieceLate))
	r.owed.Store(2*pieceSize + pieceSize/2)
	for i, pauses := range []bool{false, false, true, true} {
		if rest := r.nextRest(); (rest > 0) != pauses {
			t.Errorf("after piece %d it pauses for %v", i+1, rest)
		}
	}
	r.owed.Add(pieceSize / 2)
	if rest := r.nextRest(); rest > 0 {
		t.Errorf("two halves of a piece were written, and it pauses for %v", rest)
	}
}
