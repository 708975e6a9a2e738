package archiver

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

type scanned struct {
	unit
	end int
}

// scanAll feeds a stream to a scanner in reads of a size, up to the first error.
func scanAll(stream []byte, size int) (units []scanned) {
	var s scanner
	for at := 0; at < len(stream); {
		n, u, complete, err := s.scan(stream[at:min(at+size, len(stream))])
		if err != nil {
			break
		}
		if at += n; complete {
			units = append(units, scanned{u, at})
		}
	}
	return units
}

func TestUnitsAreFoundHoweverTheStreamArrives(t *testing.T) {
	command := func(name string, args ...[]byte) []byte {
		return resp.AppendCommand(nil, append([][]byte{[]byte(name)}, args...)...)
	}
	stamp := streamclock.Append(nil, 2e12)
	kinds := []struct {
		bytes []byte
		unit  unit
	}{
		{stamp, unit{timestamp: 2e12}},
		{command("PING"), unit{ping: true}},
		{command("SELECT", []byte("1")), unit{}},
		{command("MSET", nil, stamp, command("FLUSHALL"), command("MULTI")), unit{writes: true, changesData: true}},
		{command("PUBLISH", nil, nil), unit{writes: true}},
		{slices.Concat(command("MULTI"), command("flushdb"), command("EXEC")), unit{writes: true, changesData: true, flush: "FLUSHDB"}},
	}
	r := rand.New(rand.NewPCG(1, 0))
	for size := 1; size < 200; size++ {
		var stream []byte
		var want []scanned
		for range 30 {
			kind := kinds[r.IntN(len(kinds))]
			stream = append(stream, kind.bytes...)
			want = append(want, scanned{kind.unit, len(stream)})
		}
		if got := scanAll(stream, size); !slices.Equal(got, want) {
			t.Fatalf("reads of %d: got %v, want %v", size, got, want)
		}
	}
}

func FuzzScanner(f *testing.F) {
	f.Add(streamclock.Append([]byte("*1\r\n$8\r\nflushall\r\n"), 2e12))
	f.Fuzz(func(t *testing.T, stream []byte) {
		if whole, bytewise := scanAll(stream, len(stream)), scanAll(stream, 1); !slices.Equal(whole, bytewise) {
			t.Errorf("%v at once, %v byte by byte", whole, bytewise)
		}
	})
}
