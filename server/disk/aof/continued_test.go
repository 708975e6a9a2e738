package aof

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
)

// framed spells a frame of a file whose salt is 7.
func framed(offset int64, commands []byte) []byte {
	f := frame{offset: offset, length: int64(len(commands)), sum: crc32.Update(7, castagnoli, commands)}
	return append(appendFrame(nil, f, 7), commands...)
}

// logOf is a log of one file, which has this behind its heading.
func logOf(content ...[]byte) Where {
	m := newMemFS(nil)
	w := Where{FS: m, Dir: "/d", Name: "a"}
	m.names[w.Manifest()] = &memData{now: manifest{{w.tailName(1), 1, tail, true}}.append(nil)}
	m.names[w.path(w.tailName(1))] = &memData{now: append(appendHeading(nil, heading{origin(), 7}), slices.Concat(content...)...)}
	return w
}

// TestWhatAnotherServerAppendsToHalfAWriteIsNotCut: our line seemed to describe its commands, and a
// start took all of them for a torn end.
func TestWhatAnotherServerAppendsToHalfAWriteIsNotCut(t *testing.T) {
	first, lost := set("a", "1"), set("b", strings.Repeat("x", 200))
	all := framed(100, slices.Concat(first, lost))
	half := all[:len(all)-len(lost)]
	line := half[:len(half)-len(first)]
	zero, one := appendSelect(nil, 0), appendSelect(nil, 1)
	few, many := set("c", "3"), bytes.Repeat(set("d", "4"), 50)
	exact := set("c", strings.Repeat("y", 200-len(zero)))
	zeros := set("c", string(make([]byte, 100)))
	holed := bytes.Replace(framed(100, slices.Concat(one, lost)), bytes.Repeat([]byte("x"), 100), make([]byte, 100), 1)
	rotten := bytes.Replace(all, []byte("xx"), []byte("xy"), 1)
	renamed := appendHeading(nil, heading{origin(), 7})
	type test struct {
		file, want    [][]byte
		sole          bool
		torn, refused bool
	}
	tests := map[string]test{
		"more than the line says":          {file: [][]byte{half, zero, many}, want: [][]byte{first, many}},
		"the same in a cluster":            {file: [][]byte{half, zero, many}, want: [][]byte{first, many}, sole: true},
		"more, with a torn end of its own": {file: [][]byte{half, zero, many, few[:9]}, want: [][]byte{first, many}, torn: true},
		"less":                             {file: [][]byte{half, zero, few}, want: [][]byte{first, few}},
		"less, with the time":              {file: [][]byte{half, []byte("#TS:1\r\n"), zero, few}, want: [][]byte{first, few}},
		"less, and copied to a cluster":    {file: [][]byte{half, zero, few, appendBuffer(nil, "")}, want: [][]byte{first, few}, sole: true},
		"right behind the line":            {file: [][]byte{line, zero, few}, want: [][]byte{few}},
		"right behind a heading's line":    {file: [][]byte{renamed[:len(renamed)-len(zero)], one, few}, want: [][]byte{one, few}},
		"half a line, with the time":       {file: [][]byte{line[:12], []byte("#TS:1\r\n"), zero, few}, want: [][]byte{few}},
		"exactly as much":                  {file: [][]byte{half, zero, exact}, refused: true},
		"less, with what may be a hole":    {file: [][]byte{half, zero, zeros}, refused: true},
		"behind damage and another frame":  {file: [][]byte{rotten, framed(100+int64(len(first)+len(lost)), few), zero, few}, refused: true},
		"nothing":                          {file: [][]byte{half}, torn: true},
		"nothing, after a power loss":      {file: [][]byte{holed}, torn: true},
		"nothing, in a cluster":            {file: [][]byte{half, zero, few}, torn: true, sole: true},
	}
	filled := func(n int) []byte { return slices.Concat(one, set("c", string(make([]byte, n)))) }
	for n := 100; n < 100+leastBlock; n++ {
		cut := bytes.TrimSuffix(framed(100, slices.Concat(filled(n), lost)), lost)
		if (len(renamed)+len(cut))%leastBlock == 0 {
			tests["nothing, on a disk that is full"] = test{file: [][]byte{cut}, torn: true}
		}
	}
	for n := 1; n < len(line); n++ {
		for _, end := range []string{"", "\r\n"} {
			tests[fmt.Sprintf("a lost block behind %s, up to %q", line[:n], end)] = test{file: [][]byte{line[:n], make([]byte, 4096), []byte(end), one, few}, torn: true}
		}
		tests["behind "+string(line[:n])] = test{file: [][]byte{line[:n], zero, few}, want: [][]byte{few}}
	}
	for name, tt := range tests {
		w := logOf(tt.file...)
		w.Sole = tt.sole
		got, end, err := replayed(t, w)
		var damage *DamageError
		if tt.refused {
			if !errors.As(err, &damage) || !strings.Contains(damage.Why, "BGREWRITEAOF") {
				t.Errorf("%s: %v, %v", name, end.Torn, err)
			}
			continue
		}
		want := string(slices.Concat(tt.want...))
		if err != nil || got != want || (end.Torn != nil) != tt.torn || (end.History.ID == "") != (want != "") {
			t.Errorf("%s: replayed %q up to %+v, %v", name, got, end, err)
			continue
		}
		found, _ := w.Find() // it was found for the replay
		l := New(Options{Where: w}, found)
		l.Continue(end, origin(), func(error) {})
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		if got, end, err := replayed(t, w); err != nil || got != want || end.Torn != nil {
			t.Errorf("%s: the next start replays %q up to %+v, %v", name, got, end, err)
		}
	}
}

// TestHalfAFrameThatSharedMemoryHasIsOurs: to read it as another server's would lose the rest, which was answered.
func TestHalfAFrameThatSharedMemoryHasIsOurs(t *testing.T) {
	name, last := strings.Repeat("a", bufferName), set("b", "2")
	commands := slices.Concat(appendSelect(nil, 1), set("a", "1"), last)
	w := logOf(appendBuffer(nil, name), bytes.TrimSuffix(framed(100, commands), last))
	w.Memory = newMemMemory()
	memory, _, _ := w.Memory.Make(name, 0) // it does not fail
	newBuffer(name, memory, nil).add(100, commands, 100)
	if got, end, err := replayed(t, w); err != nil || got != string(commands) || end.Altered {
		t.Errorf("replayed %q up to %+v, %v", got, end, err)
	}
}

// TestAnOlderFileThatLacksItsEndIsNotAnotherServers: the next file says that it went on from there.
func TestAnOlderFileThatLacksItsEndIsNotAnotherServers(t *testing.T) {
	last := set("b", "2")
	commands := slices.Concat(appendSelect(nil, 1), set("a", "1"), last)
	w := logOf(framed(100, commands))
	_, end, _ := replayed(t, w) // what went wrong shows below
	found, _ := w.Find()
	l := New(Options{Where: w}, found)
	l.Continue(end, end.Position, func(error) {})
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	older := w.FS.(*memFS).names[w.path(w.tailName(1))]
	older.now = bytes.TrimSuffix(older.now, last)
	var damage *DamageError
	if got, _, err := replayed(t, w); !errors.As(err, &damage) {
		t.Errorf("replayed %q, %v", got, err)
	}
}

func TestALogThatIsGivenUpDoesNotEndInHalfAFrame(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMemFS(rand.New(rand.NewPCG(1, 1)))
		w := Where{FS: m, Dir: "/d", Name: "a"}
		l := New(Options{Where: w, Retry: syncPeriod, MaxWaiting: 64 << 20}, nil)
		l.Restart("", origin(), func(error) {})
		synctest.Wait()
		m.fail = func(op string) error { return map[string]error{"write": errFull}[op] }
		l.Append(set("a", strings.Repeat("x", 1000)))
		if err := l.Close(); !errors.Is(err, errFull) {
			t.Fatal(err)
		}
		if _, end, err := replayed(t, w); err != nil || end.Torn != nil {
			t.Errorf("%v, %v", end.Torn, err)
		}
	})
}
