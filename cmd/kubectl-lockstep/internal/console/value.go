package console

import (
	"context"
	"fmt"
	"strconv"
)

// Session is a connection that a program asks questions on.
type Session interface {
	// Ask returns a Refusal for an error reply. After any other error the session has ended, and so it has when ctx
	// ends before the reply.
	Ask(ctx context.Context, words ...string) (Value, error)
	Close()
}

// Value is a reply of any depth. What it lacks reads as a null, which has no text and no items.
type Value struct{ reply reply }

// Ask runs a command for a program.
func (c *Console) Ask(words ...string) (Value, error) {
	if err := c.send(words...); err != nil {
		return Value{}, err
	}
	r, err := readReply(c.replies, 0)
	if err != nil {
		return Value{}, fmt.Errorf("read the reply to %s: %w", words[0], err)
	}
	if r.failed() {
		return Value{}, Refusal(r.text)
	}
	return Value{r}, nil
}

// Answer is a reply, or a Refusal.
type Answer struct {
	Value
	Err error
}

// Pipeline sends commands in one write, and returns an answer to each. After an error the connection has ended, and the answers are
// those that arrived before.
func (c *Console) Pipeline(commands ...[]string) (answers []Answer, _ error) {
	var requests []byte
	for _, words := range commands {
		requests = appendCommand(requests, words)
	}
	if _, err := c.conn.Write(requests); err != nil {
		return nil, fmt.Errorf("send %s: %w", commands[0][0], err)
	}
	for _, words := range commands {
		switch r, err := readReply(c.replies, 0); {
		case err != nil:
			return answers, fmt.Errorf("read the reply to %s: %w", words[0], err)
		case r.failed():
			answers = append(answers, Answer{Err: Refusal(r.text)})
		default:
			answers = append(answers, Answer{Value: Value{r}})
		}
	}
	return answers, nil
}

// IsNull reports whether the value is a null, or missing.
func (v Value) IsNull() bool { return v.reply.kind == 0 || v.reply.kind == '_' }

// Text is the value of a string, or the digits of a number.
func (v Value) Text() string { return v.reply.text }

// Int is 0 for anything but an integer.
func (v Value) Int() int64 {
	n, _ := strconv.ParseInt(v.reply.text, 10, 64)
	return n
}

// Items are those of an array.
func (v Value) Items() []Value {
	items := make([]Value, len(v.reply.items))
	for i, item := range v.reply.items {
		items[i] = Value{item}
	}
	return items
}

// At is one item of an array.
func (v Value) At(index int) Value {
	if index >= len(v.reply.items) {
		return Value{}
	}
	return Value{v.reply.items[index]}
}

// Field looks a name up in a map, which RESP2 sends as an array of names and values in turn.
func (v Value) Field(name string) Value {
	for i := 0; i+1 < len(v.reply.items); i += 2 {
		if v.reply.items[i].text == name {
			return Value{v.reply.items[i+1]}
		}
	}
	return Value{}
}
