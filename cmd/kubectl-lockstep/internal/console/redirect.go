package console

import (
	"errors"
	"fmt"
	"io"
	"strings"
)

// mostRedirects ends a circle of shards whose maps disagree.
const mostRedirects = 5

// session is the state of a connection that a redirect must not drop.
type session struct {
	logins [][]string // AUTH and HELLO, to be repeated
	multi  bool
	// bound: a key is watched, or a command queued. Elsewhere the rest of the transaction would run without them.
	bound bool
}

func (s *session) note(words []string, refused bool) {
	switch name := strings.ToLower(words[0]); {
	case name == "exec" && s.multi, name == "discard" && !refused:
		s.multi, s.bound = false, false
	case name == "reset" && !refused:
		*s = session{logins: [][]string{words}}
	case s.multi:
		s.bound = true
	case refused:
	case name == "auth", name == "hello":
		s.logins = append(s.logins, words)
	case name == "multi":
		s.multi = true
	case name == "watch", name == "unwatch":
		s.bound = name == "watch"
	}
}

// Run sends a command of at least one word, and prints its reply. After a subscription or MONITOR
// it prints until the connection ends.
func (c *Console) Run(out io.Writer, words ...string) error {
	err := c.exchange(out, words...)
	for range mostRedirects {
		address, moved := movedTo(err)
		if !moved || c.Redirect == nil || c.session.bound {
			break
		}
		if err := c.moveTo(address); err != nil {
			return fmt.Errorf("follow a redirect to %s: %v", address, err) //nolint:errorlint // no Refusal: the connection is lost
		}
		err = c.exchange(out, words...)
	}
	c.session.note(words, err != nil)
	return err
}

func movedTo(err error) (address string, moved bool) {
	var refusal Refusal
	if errors.As(err, &refusal) {
		if words := strings.Fields(string(refusal)); len(words) == 3 && words[0] == "MOVED" {
			return words[2], true
		}
	}
	return "", false
}

func (c *Console) moveTo(address string) error {
	next, err := c.Redirect(address)
	if err != nil {
		return err
	}
	c.conn, c.replies = next.conn, next.replies
	for _, words := range c.session.logins {
		if err := c.exchange(io.Discard, words...); err != nil {
			return err
		}
	}
	if c.session.multi {
		return c.exchange(io.Discard, "MULTI")
	}
	return nil
}
