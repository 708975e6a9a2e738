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
