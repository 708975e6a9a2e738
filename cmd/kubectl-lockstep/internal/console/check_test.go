package console

import (
	"io"
	"slices"
	"strings"
	"testing"
)

func TestFoundKeysCannotControlTheTerminal(t *testing.T) {
	long := strings.Repeat("k", 300)
	status := "*4\r\n$2\r\nid\r\n$1\r\na\r\n$5\r\nfound\r\n*2\r\n*2\r\n:0\r\n$5\r\n\x1b[2J\xff\r\n*2\r\n:3\r\n$300\r\n" + long + "\r\n"
	for check, want := range map[string][]string{
		"a":              {`db 0: "\x1b[2J\xff"`, `db 3: "` + long[:longestKey] + `"...`},
		"an earlier one": nil,
	} {
		server := New(struct {
			io.Reader
			io.Writer
		}{strings.NewReader(status), io.Discard})
		if got, err := server.FoundKeys(check); err != nil || !slices.Equal(got, want) {
			t.Errorf("check %s: got %q (%v), want %q", check, got, err, want)
		}
	}
}
