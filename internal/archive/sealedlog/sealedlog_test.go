package sealedlog

import (
	"bytes"
	"io"
	"strings"
	"testing"
)

func newKey(t testing.TB) Key {
	key, err := NewKey()
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func FuzzOnlyTheOwnerOfTheKeyReadsTheOutput(f *testing.F) {
	for _, text := range []string{"session:1\n", "no end", mark + "\x00\r\n\n", strings.Repeat("long", pieceBytes)} {
		f.Add(text)
	}
	key, other := newKey(f), newKey(f)
	f.Fuzz(func(t *testing.T, text string) {
		_ = key.Open(io.Discard, strings.NewReader(mark+text)) // it must end
		var log, opened bytes.Buffer
		sealed, err := Seal(&log, key.Public())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.WriteString(sealed, "session:"+text); err != nil || strings.Contains(log.String(), "session:") {
			t.Fatalf("the log has %q (%v)", &log, err)
		}
		log.WriteString("panic: in plain text")
		if err := other.Open(io.Discard, bytes.NewReader(log.Bytes())); err == nil {
			t.Error("another key opens the log")
		}
		if err := key.Open(&opened, &log); err != nil || opened.String() != "session:"+text+"panic: in plain text" {
			t.Errorf("the output is %q (%v)", &opened, err)
		}
	})
}
