package log

import "fmt"

// Cursor is one reader's position in the log. The bytes from Next on stay in the log
// until the cursor has passed them or is closed.
type Cursor struct {
	log  *Log
	next int64  // number of the byte that Peek starts with
	at   *block // the block that holds next, or one before it
}

// Cursor starts a reader at byte number next. The error wraps ErrOutsideWindow.
func (l *Log) Cursor(next int64) (*Cursor, error) {
	if !l.Has(next) {
		return nil, fmt.Errorf("read from byte %d of a log that holds %d to %d: %w", next, l.first, l.end, ErrOutsideWindow)
	}
	c := &Cursor{log: l, next: next, at: l.find(next)}
	l.cursors = append(l.cursors, c)
	return c, nil
}

// Next is the number of the byte that comes next.
func (c *Cursor) Next() int64 { return c.next }

// Pending is the number of bytes between the cursor and the end of the log.
func (c *Cursor) Pending() int64 {
	if c.log == nil {
		return 0
	}
	return c.log.end - c.next + 1
}

// Peek appends to parts the pending bytes, but not more than limit of them, in the pieces that lie together in
// memory. No piece is empty. They are valid until the cursor moves.
func (c *Cursor) Peek(parts [][]byte, limit int64) [][]byte {
	next, left := c.next, min(limit, c.Pending())
	for b := c.at; left > 0; b = b.next {
		if n := min(left, b.end()-next+1); n > 0 {
			parts = append(parts, b.data[next-b.start:][:n])
			next, left = next+n, left-n
		}
	}
	return parts
}

// Advance moves the cursor past n bytes, at most Pending.
func (c *Cursor) Advance(n int64) {
	if c.log == nil {
		return
	}
	c.next += min(n, c.Pending())
	for c.next > c.at.end() && c.at.next != nil {
		c.at = c.at.next
	}
	c.log.trim()
}

// Close lets go of the cursor's bytes. Closing twice is harmless.
func (c *Cursor) Close() {
	l := c.log
	if l == nil {
		return
	}
	c.log, c.at = nil, nil
	for i, o := range l.cursors {
		if o == c {
			l.cursors = append(l.cursors[:i], l.cursors[i+1:]...)
			break
		}
	}
	l.trim()
}
