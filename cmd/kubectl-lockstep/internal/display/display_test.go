package display

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/lockstep-db/lockstep/internal/human"
)

func FuzzANameStaysTextAndKeepsItsBytes(f *testing.F) {
	for _, name := range []string{"plain", "", " ", "购物车", "\x1b[2J", "\u009b31m", "\x7f", "\xff\xfe", "a\nb", "\u202eabc", `"a"`,
		"\U000e0041", "\ufffd"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		encoded, err := JSON(Name(name))
		shown := Name(name).String()
		for _, text := range []string{shown, Escape(name), strings.ReplaceAll(encoded, "\n", "")} {
			if !utf8.ValidString(text) || strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) }) {
				t.Errorf("%q is shown as %q", name, text)
			}
		}
		var decoded Name
		if err != nil || json.Unmarshal([]byte(encoded), &decoded) != nil || string(decoded) != name {
			t.Errorf("%q becomes %s and then %q (%v)", name, encoded, string(decoded), err)
		}
	})
}

func TestWideCharactersKeepColumnsAligned(t *testing.T) {
	got := Table([][]string{{"KEY", "BYTES", "TTL"}, {"购物车", human.ShortBytes(2048), "none"}, {"a", human.ShortBytes(-310 << 20), ""}}, 1)
	want := []string{"KEY      BYTES  TTL", "购物车   2.0Ki  none", "a       -310Mi"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
