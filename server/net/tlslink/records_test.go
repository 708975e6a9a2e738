package tlslink

import (
	"slices"
	"testing"
)

func TestRecordsEndAtTheSamePlacesHoweverTheyArrive(t *testing.T) {
	var stream []byte
	var ends []int
	for _, length := range []int{0, 1, 300, 0, 16<<10 + 17, 4} {
		stream = append(stream, 23, 3, 3, byte(length>>8), byte(length))
		stream = append(stream, make([]byte, length)...)
		ends = append(ends, len(stream))
	}
	for _, piece := range []int{1, 2, 5, 6, 1000, len(stream)} {
		var r records
		for at := 0; at < len(stream); {
			next, _ := slices.BinarySearch(ends, at+1)
			want := min(piece, ends[next]-at)
			if n := r.pass(stream[at:min(at+piece, len(stream))]); n != want {
				t.Fatalf("in pieces of %d bytes, at %d: %d bytes pass, want %d", piece, at, n, want)
			}
			at += want
		}
	}
}
