package rdb

import (
	"hash/crc64"
	"math/rand/v2"
	"testing"
)

func TestChecksumIsThatOfTheStandardLibrary(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	table := crc64.MakeTable(jones)
	var data []byte
	for n := range 1500 {
		sum, p := rng.Uint64(), data[n%7:]
		want := ^crc64.Update(^sum, table, p)
		if got, plain := Checksum(sum, p), sumWords(sum, p); got != want || plain != want {
			t.Fatalf("%d bytes: %x, and %x word by word, want %x", len(p), got, plain, want)
		}
		data = append(data, byte(rng.Uint32()))
	}
}
