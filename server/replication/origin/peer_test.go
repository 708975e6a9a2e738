package origin

import (
	"bufio"
	"bytes"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/net/resp"
)

// endless repeats a text, and counts the bytes that were read.
type endless struct {
	text string
	read int
}

func (e *endless) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = e.text[(e.read+i)%len(e.text)]
	}
	e.read += len(p)
	return len(p), nil
}

func TestAReplyWithoutEndIsRefusedEarly(t *testing.T) {
	for _, tt := range []struct{ name, begin, repeated, want string }{
		{"a line", "+", "x", "bytes"},
		{"nested arrays", "", "*1\r\n", "levels"},
		{"many strings", "*1000\r\n", "$9999\r\n" + strings.Repeat("x", 9999) + "\r\n", "bytes"},
		{"many empty arrays", "*999999\r\n", "*0\r\n", "bytes"},
		{"a long string", "$9999999999\r\n", "x", "bytes"},
	} {
		rest := &endless{text: tt.repeated}
		_, err := readReply(bufio.NewReader(io.MultiReader(strings.NewReader(tt.begin), rest)))
		if err == nil || !strings.Contains(err.Error(), tt.want) || rest.read > 2*longest {
			t.Errorf("%s: %v after %d bytes", tt.name, err, rest.read)
		}
	}
}

func TestRandomArraysAreReadBack(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var words []string
		var args [][]byte
		for range random.IntN(6) {
			word := strings.Repeat([]string{"x", "\r\n", "$1", "*"}[random.IntN(4)], random.IntN(5000))
			words, args = append(words, word), append(args, []byte(word))
		}
		if got, err := readReply(bufio.NewReader(bytes.NewReader(resp.AppendCommand(nil, args...)))); err != nil || !slices.Equal(got, words) {
			t.Fatalf("%.40q was read as %.40q: %v", words, got, err)
		}
	}
}

func FuzzReply(f *testing.F) {
	for _, seed := range []string{"+OK\r\n", "-ERR no\r\n", "$-1\r\n", "*2\r\n$1\r\na\r\n*1\r\n:5\r\n", "*-1\r\n", "\r\n"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, input []byte) {
		words, err := readReply(bufio.NewReader(bytes.NewReader(input)))
		if size := len(strings.Join(words, "")); size > min(len(input), longest) || (err != nil && words != nil) {
			t.Errorf("%d bytes of words from %d bytes: %v", size, len(input), err)
		}
	})
}
