package tailname

import (
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"testing"
)

const history = "0123456789abcdef0123456789abcdef01234567"

func TestNamesAreThoseOfEarlierReleases(t *testing.T) {
	for file, want := range map[string]Name{
		"diverged-" + history + "-101-250.resp":              {History: history, From: 101, Through: 250},
		"diverged-" + history + "-0-9223372036854775807.rdb": {History: history, Through: math.MaxInt64, Snapshot: true},
	} {
		if got, valid := Parse(file); !valid || got != want || want.String() != file {
			t.Errorf("%s is %+v (valid: %v), and %+v is %s", file, got, valid, want, want)
		}
	}
}

func TestOtherFilesAreNoTails(t *testing.T) {
	const prefix = "diverged-" + history
	for _, file := range []string{
		"", "dump.rdb", "diverged-mine.rdb", prefix + "-1-2.rdb.bak", prefix + "-1-2.resp\n", prefix + "-1.resp", prefix + "-01-2.resp",
		prefix + "-1-9223372036854775808.resp", "../" + prefix + "-1-2.resp", "diverged-" + history[1:] + "-1-2.resp",
	} {
		if name, valid := Parse(file); valid {
			t.Errorf("%q is %+v", file, name)
		}
	}
}

func TestParseUndoesString(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	offset := func() int64 { return random.Int64() >> random.IntN(64) }
	for range 1000 {
		want := Name{History: fmt.Sprintf("%040x", random.Uint64()), From: offset(), Through: offset(), Snapshot: random.IntN(2) == 0}
		if got, valid := Parse(want.String()); !valid || got != want {
			t.Fatalf("%s is %+v (valid: %v)", want, got, valid)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("diverged-" + history + "-101-250.resp")
	f.Fuzz(func(t *testing.T, file string) {
		name, valid := Parse(file)
		if valid && (name.String() != file || filepath.Base(file) != file || name.From < 0 || name.Through < 0) {
			t.Fatalf("%q is %+v", file, name)
		}
	})
}
