package respclient

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"reflect"
	"strings"
	"testing"
)

type failure string

var long = strings.Repeat("x", 100) // beyond the buffer of reading

var replies = map[string]any{
	"+OK\r\n":                       "OK",
	"+" + long + "\r\n":             long,
	"-ERR no\r\n":                   failure("ERR no"),
	"!2\r\nno\r\n":                  failure("no"),
	":-7\r\n":                       int64(-7),
	",1.5\r\n":                      1.5,
	"#t\r\n":                        true,
	"(123\r\n":                      "123",
	"_\r\n":                         nil,
	"$-1\r\n":                       nil,
	"*-1\r\n":                       nil,
	"$0\r\n\r\n":                    "",
	"$4\r\n-\r\nb\r\n":              "-\r\nb",
	"=7\r\ntxt:a:b\r\n":             "a:b",
	"*0\r\n":                        []any{},
	"*2\r\n-ERR no\r\n~1\r\n:1\r\n": []any{failure("ERR no"), []any{int64(1)}},
	"%1\r\n+k\r\n_\r\n":             []any{"k", nil},
	"|1\r\n+k\r\n+v\r\n:1\r\n":      int64(1),
}

func reading(text string) *bufio.Reader { return bufio.NewReaderSize(strings.NewReader(text), 16) }

func TestEachKindOfReply(t *testing.T) {
	for reply, want := range replies {
		in := reading(reply + reply + "+next\r\n")
		raw, err := Read(in, nil)
		if got, failed := Decode[failure](raw); err != nil || failed != nil || string(raw) != reply || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: read %q (%v), decoded %#v (%v)", reply, raw, err, got, failed)
		}
		if err := Skip(in); errors.Is(err, ErrRefused) != strings.Contains(reply, "no\r\n") {
			t.Errorf("%q: skipped with %v", reply, err)
		}
		if rest, _ := io.ReadAll(in); string(rest) != "+next\r\n" {
			t.Errorf("%q: %q is left", reply, rest)
		}
		for cut := range len(reply) {
			if raw, err := Read(reading(reply[:cut]), nil); err == nil || string(raw) != reply[:cut] {
				t.Errorf("%q: read %q (%v)", reply[:cut], raw, err)
			}
		}
	}
}

func TestOnlyStringsAndArraysHaveANullLength(t *testing.T) {
	for _, kind := range "=!~>%|" {
		reply := string(kind) + "-1\r\n"
		if got, err := Decode[failure]([]byte(reply)); err == nil {
			t.Errorf("%q: decoded %#v", reply, got)
		}
	}
}

func TestEncode(t *testing.T) {
	if got := Encode([]string{"GET", ""}, []string{"PING"}); string(got) != "*2\r\n$3\r\nGET\r\n$0\r\n\r\n*1\r\n$4\r\nPING\r\n" {
		t.Errorf("got %q", got)
	}
}

// Whatever can be decoded is one whole reply for Skip, too.
func FuzzDecode(f *testing.F) {
	for reply := range replies {
		f.Add([]byte(reply))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		if _, err := Decode[failure](raw); err != nil {
			return
		}
		if err := Skip(bufio.NewReader(bytes.NewReader(raw))); err != nil && !errors.Is(err, ErrRefused) {
			t.Errorf("%q: %v", raw, err)
		}
	})
}
