package console

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Refusal is an error after which the connection is still good, such as an error reply.
type Refusal string

func (r Refusal) Error() string { return string(r) }

// Console is one connection. It does not replace one that has ended: that would drop SELECT and MULTI unnoticed.
type Console struct {
	// Pretty formats replies for a terminal.
	Pretty bool
	// Redirect, if set, closes the connection and opens one to the address in a MOVED.
	Redirect func(address string) (*Console, error)

	conn    io.ReadWriter
	replies *bufio.Reader
	session session
}

// New uses a connection.
func New(conn io.ReadWriter) *Console {
	return &Console{conn: conn, replies: bufio.NewReader(conn)}
}

func appendCommand(requests []byte, words []string) []byte {
	args := make([][]byte, len(words))
	for i, word := range words {
		args[i] = []byte(word)
	}
	return resp.AppendCommand(requests, args...)
}

func (c *Console) send(words ...string) error {
	if _, err := c.conn.Write(appendCommand(nil, words)); err != nil {
		return fmt.Errorf("send %s: %w", words[0], err)
	}
	return nil
}

// exchange is Run on the present connection.
func (c *Console) exchange(out io.Writer, words ...string) error {
	if err := c.send(words...); err != nil {
		return err
	}
	name := strings.ToLower(words[0])
	streams := slices.Contains([]string{"subscribe", "psubscribe", "ssubscribe", "monitor"}, name)
	for {
		r, err := readReply(c.replies, 0)
		if err != nil {
			return fmt.Errorf("read the reply to %s: %w", words[0], err)
		}
		if r.failed() {
			return Refusal(r.text)
		}
		format := r.raw
		if c.Pretty && name != "info" {
			format = r.pretty
		}
		unasked := r.kind == '>' && !strings.HasSuffix(name, "unsubscribe")
		if _, err := fmt.Fprintln(out, format()); err != nil || !streams && !unasked {
			return err
		}
	}
}

// Strings runs a command for a program, and returns the reply's value, or the values of a flat array or map.
func (c *Console) Strings(words ...string) ([]string, error) {
	if err := c.send(words...); err != nil {
		return nil, err
	}
	r, err := readReply(c.replies, 0)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read the reply to %s: %w", words[0], err)
	case r.failed():
		return nil, Refusal(r.text)
	case !r.aggregate():
		return []string{r.text}, nil
	}
	values := make([]string, len(r.items))
	for i, item := range r.items {
		values[i] = item.text
	}
	return values, nil
}

// Converse runs each line that next returns, until io.EOF, "quit" or "exit". It prints refusals and
// goes on, and returns how many there were.
func (c *Console) Converse(next func() (string, error), out, errOut io.Writer) (refused int, err error) {
	for {
		line, err := next()
		if word := strings.ToLower(strings.TrimSpace(line)); errors.Is(err, io.EOF) || word == "quit" || word == "exit" {
			return refused, nil
		}
		if err == nil {
			err = c.runLine(out, line)
		}
		if errors.As(err, new(Refusal)) {
			refused++
			fmt.Fprintln(errOut, "(error)", err)
		} else if err != nil {
			return refused, err
		}
	}
}

func (c *Console) runLine(out io.Writer, line string) error {
	args, err := resp.SplitArgs([]byte(line))
	if err != nil {
		return Refusal("the line has unbalanced quotes, and was not sent")
	}
	if len(args) == 0 {
		return nil
	}
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = string(arg)
	}
	return c.Run(out, words...)
}

// markLength is the length of the random text that ends a snapshot of unknown size.
const markLength = 40

// FieldTTLFormats has the words of REPLCONF by which a download gets field TTLs as Redis or Valkey spells them, or none.
// The first two are how those servers introduce themselves.
var FieldTTLFormats = map[string][]string{
	"redis":  {"capa", "rdb-channel-repl"},
	"valkey": {"version", "9.0.0"},
	"none":   {"capa", replication.DropsFieldTTLs},
}

// Snapshot writes the server's data as an RDB file. It fails unless all of it has arrived. format is one of FieldTTLFormats.
func (c *Console) Snapshot(to io.Writer, format ...string) error {
	// With "capa eof" the server needs no space on its volume.
	introduction := append([]string{"REPLCONF", "capa", "eof", "rdb-only", "1"}, format...)
	if err := c.Run(io.Discard, introduction...); err != nil {
		return err
	}
	if err := c.send("SYNC"); err != nil {
		return err
	}
	header := ""
	for header == "" { // empty lines keep the connection alive
		line, err := c.replies.ReadString('\n')
		if err != nil {
			return fmt.Errorf("wait for the snapshot: %w", err)
		}
		header = strings.TrimSpace(line)
	}
	if mark, ok := strings.CutPrefix(header, "$EOF:"); ok && len(mark) == markLength {
		return copyUntil(to, c.replies, mark)
	}
	size, err := strconv.ParseUint(header[1:], 10, 63)
	if header[0] != '$' || err != nil {
		return Refusal(strings.TrimPrefix(header, "-"))
	}
	if _, err := io.CopyN(to, c.replies, int64(size)); err != nil {
		return fmt.Errorf("copy the snapshot: %w", err)
	}
	return nil
}

// copyUntil copies a stream that ends with mark, without it.
func copyUntil(to io.Writer, from io.Reader, mark string) error {
	buf, held := make([]byte, 256<<10), 0
	for {
		n, err := from.Read(buf[held:])
		payload := max(0, held+n-len(mark))
		if _, err := to.Write(buf[:payload]); err != nil {
			return fmt.Errorf("write the snapshot: %w", err)
		}
		if held = copy(buf, buf[payload:held+n]); string(buf[:held]) == mark {
			return nil
		}
		if err != nil {
			return fmt.Errorf("the snapshot was cut short: %w", err)
		}
	}
}
