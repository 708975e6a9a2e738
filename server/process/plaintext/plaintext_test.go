package plaintext

import (
	"bufio"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf8"
)

func TestEveryLineEndEndsOneLine(t *testing.T) {
	if got, want := Lines("\ufeffa\r\n\rb\rc\n\ufeffd"), []string{"a", "", "b", "c", "d"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestOnlyWhatBreaksALineIsEscaped(t *testing.T) {
	if got, want := Escape("é:\n\x1b[0m\u0085\xff", ":"), `é\x3a\x0a\x1b[0m\xc2\x85\xff`; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func FuzzLines(f *testing.F) {
	f.Add("\ufeffa\r\n\r\rb\n\xff\r")
	f.Fuzz(func(t *testing.T, text string) {
		var streamed []string
		in := bufio.NewScanner(iotest.OneByteReader(strings.NewReader(text)))
		in.Split(ScanLines)
		for in.Scan() {
			streamed = append(streamed, in.Text())
		}
		if in.Err() == nil && !slices.Equal(streamed, Lines(text)) {
			t.Errorf("byte by byte %q, at once %q", streamed, Lines(text))
		}
		if escaped := Escape(text, ""); len(Lines(escaped)) > 1 || !utf8.ValidString(escaped) {
			t.Errorf("escaped as %q", escaped)
		}
	})
}
