package streamwrite

import (
	"bytes"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/control"
)

func TestAValueIsNotTakenForTheKey(t *testing.T) {
	m := NewMatcher(Filter{Keys: Keys{Patterns: []string{"price"}}})
	if got := m.FirstKey(Write{Name: "MSET", Args: bytes.Fields([]byte("MSET a price b 1 price 9"))}); got != 5 {
		t.Errorf("the key is argument %d", got)
	}
}

func TestAFlushAloneDoesNotPassForAWriteOfTheKey(t *testing.T) {
	keys, shown := Keys{Patterns: []string{"user[7]"}}, []control.Write{{Command: "FLUSHALL"}}
	if got := keys.CheckPatterns(shown, 1); len(got) != 1 || !strings.Contains(got[0], "give --key") {
		t.Errorf("got %q", got)
	}
	if got := keys.CheckPatterns(append(shown, control.Write{Command: "SET", Keys: []string{"user7"}}), 2); got != nil {
		t.Errorf("with a write of such a key: %q", got)
	}
}

func TestThePatternOfAKeyMatchesNoOther(t *testing.T) {
	for key, other := range map[string]string{"user[7]": "user7", "a*": "ab", "a?": "ab", `a\b`: "ab"} {
		if keys := (Keys{Patterns: []string{control.PatternOf(key)}}); !keys.Match([]byte(key)) || keys.Match([]byte(other)) {
			t.Errorf("%s has the pattern %s", key, keys.Patterns[0])
		}
	}
}
