package slots

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestAHashTagDecidesTheSlot(t *testing.T) {
	if got := Of([]byte("123456789")); got != 0x31c3 { // the check value of CRC-16/XMODEM
		t.Errorf("got %#x", got)
	}
	for key, tagged := range map[string]bool{"{t}": true, "a{t}b{u}": true, "}{t}": true, "{}{t}": false, "{t": false, "{{t}}": false} {
		if (Of([]byte(key)) == Of([]byte("t"))) != tagged {
			t.Errorf("%s has the tag t: %v", key, !tagged)
		}
	}
	for pattern, one := range map[string]bool{"{t}*": true, "plain": true, "*{t}": false, "{t*}": false, "{}*": false} {
		if _, ok := OfPattern([]byte(pattern)); ok != one {
			t.Errorf("%s is in one slot: %v", pattern, ok)
		}
	}
}

func TestAWrongMapSaysWhatIsWrong(t *testing.T) {
	for text, want := range map[string]string{
		"0-8191 a:1":                "slot 8192 has no server",
		"0-8192 a:1 8192-16383 b:1": "slot 8192 is given to a:1 and again to b:1",
		"0-16384 a:1":               "from 0 to 16383",
		"9-0 a:1":                   `"9-0"`,
		"0-16383 a":                 "want slots and then HOST:PORT",
		"a:1 0-16383":               "want slots and then HOST:PORT",
		"0-16383 a:0":               "a port from 1",
		"0 a:1 b:1 1-16383 B:1":     "b:1 has two roles",
		"0 a:1 1-16383 b:1 a:1":     "a:1 has two roles",
	} {
		if _, err := ParseMap(strings.Fields(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

func checkRanges(t *testing.T, m *Map) {
	t.Helper()
	n := 0
	for _, s := range m.Shards {
		for i, r := range s.Ranges {
			for slot := r.First; slot <= r.Last; slot++ {
				if n++; m.Owner(slot) != s || i > 0 && s.Ranges[i-1].Last+1 >= r.First {
					t.Fatalf("slot %d in %v", slot, s)
				}
			}
		}
	}
	if n != Count {
		t.Fatalf("the ranges have %d slots", n)
	}
}

func TestRandomMapsAreReadAsWritten(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 50 {
		want := map[Range]Address{}
		var words []string
		for first := Slot(0); first < Count; {
			r, a := Range{first, min(first+Slot(random.IntN(3000)), Count-1)}, Address{"::1", 1 + random.IntN(4)}
			want[r], first = a, r.Last+1
			words = slices.Insert(words, 2*random.IntN(len(words)/2+1), r.String(), a.String())
		}
		m, err := ParseMap(words)
		if err != nil {
			t.Fatal(words, err)
		}
		checkRanges(t, m)
		for r, a := range want {
			if m.Owner(r.First).Nodes[0] != a || m.Owner(r.Last).Nodes[0] != a {
				t.Fatalf("%v: %v is not at %v", words, r, a)
			}
		}
	}
}

func FuzzParseMap(f *testing.F) {
	f.Add("0-99,200-16383 a:6379 [::1]:6379 100-199 c:6379")
	f.Fuzz(func(t *testing.T, text string) {
		if m, err := ParseMap(strings.Fields(text)); err == nil {
			checkRanges(t, m)
		}
	})
}
