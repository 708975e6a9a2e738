package reactor

import (
	"testing"
	"time"
)

func TestASliceGrowsWithTheTurn(t *testing.T) {
	const usual, ms = 500 * time.Microsecond, time.Millisecond
	for _, tt := range []struct{ turn, slice, rest time.Duration }{
		{0, usual, usual},
		{usual / 5, usual, usual * 4 / 5},
		{ms, usual, 0},
		{9 * ms, 3 * ms, 0},
		{time.Minute, LongestSlice, 0},
	} {
		if slice, rest := share(usual, tt.turn); slice != tt.slice || rest != tt.rest {
			t.Errorf("after %v of a turn: a slice of %v and a rest of %v, want %v and %v", tt.turn, slice, rest, tt.slice, tt.rest)
		}
	}
}
