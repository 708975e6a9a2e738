package replication

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestTheFirstMarkIsFoundWhereverItIs(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	text := func(alphabet string, n int) (p []byte) {
		for range n {
			p = append(p, alphabet[random.IntN(len(alphabet))])
		}
		return p
	}
	for _, alphabet := range []string{"0", "01", "0123456789abcdef"} {
		mark := text(alphabet, MarkLen)
		transfer, err := parseTransferHeader("$EOF:" + string(mark))
		if err != nil {
			t.Fatal(err)
		}
		for before := range 3 * MarkLen {
			for _, middle := range [][]byte{mark, mark[1:], mark[:MarkLen-1], append(mark[:MarkLen:MarkLen], mark...)} {
				p := bytes.Join([][]byte{text(alphabet+"xy", before), middle, text(alphabet+"xy", random.IntN(3))}, nil)
				if got, want := transfer.findMark(p), bytes.Index(p, mark); got != want {
					t.Fatalf("mark %s in %s: at %d, want %d", mark, p, got, want)
				}
			}
		}
	}
}
