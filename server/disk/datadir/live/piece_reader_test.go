package live

import (
	"testing"
	"time"
)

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

// TestLongTurnsGetMorePieces: with eight pieces in a turn, a replica never caught up with clients that wrote more
// than half a megabyte in one.
func TestLongTurnsGetMorePieces(t *testing.T) {
	for name, tt := range map[string]struct {
		waiting [][]byte
		late    time.Duration
		written int64
		pieces  int
	}{
		"a short turn":   {nil, pieceLate, 1000, piecesAhead},
		"a long turn":    {nil, 20 * pieceTurn, 0, piecesAhead + 20},
		"many writes":    {nil, pieceLate, 20 * pieceSize, piecesAhead + 40},
		"a stall":        {nil, time.Minute, 1 << 30, mostPieces},
		"a slow replica": {[][]byte{{1}}, time.Minute, 1 << 30, piecesAhead},
	} {
		r := pieceReader{free: make(chan []byte, mostPieces), pieces: tt.waiting}
		r.allow(piecesAhead)
		if r.arrived([]byte{1}, tt.late, tt.written); len(r.free) != tt.pieces {
			t.Errorf("%s: %d pieces, want %d", name, len(r.free), tt.pieces)
		}
	}
}
