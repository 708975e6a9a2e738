package tracking

import "github.com/lockstep-db/lockstep/server/net/resp"

// tell sends c an encoded list of invalid keys; nil stands for all. If c's own command is running, that
// waits for Release: the message must not come before the reply that it makes invalid.
func (t *Table) tell(c *Tracker, list []byte) {
	if c.client.ID() == t.host.Executing() {
		c.held = append(c.held, list)
		return
	}
	t.sendInvalid(c, list)
}

// Release tells a client, after the reply, which keys its own command has invalidated.
func (t *Table) Release(c *Tracker) {
	held := c.held
	c.held = nil
	for _, list := range held {
		t.sendInvalid(c, list)
	}
}

// keyList encodes keys as an array, which is the same in both protocols.
func keyList(keys ...[]byte) []byte {
	w := resp.Writer{}
	w.Array(len(keys))
	for _, key := range keys {
		w.Bulk(key)
	}
	return w.Buf
}

const invalidateChannel = "__redis__:invalidate"

// sendInvalid tells c, or the client to which c redirects its messages, that the encoded keys are
// invalid. A RESP2 connection gets this only if it is subscribed to channels.
func (t *Table) sendInvalid(c *Tracker, keys []byte) {
	to := c.client
	w := resp.Writer{Proto: 3}
	if id := c.redirect; id != 0 {
		if to = t.host.Client(id); to == nil {
			c.broken = true
			if c.client.RESP3() {
				w.Push(2)
				w.BulkString("tracking-redir-broken")
				w.Int(id)
				c.client.Push(w.Buf)
			}
			return
		}
	}
	switch {
	case to.RESP3():
		w.Push(2)
		w.BulkString("invalidate")
	case c.redirect != 0 && to.Listens():
		w.Push(3)
		w.BulkString("message")
		w.BulkString(invalidateChannel)
	default:
		return
	}
	if keys != nil {
		w.Raw(keys)
	} else if c.client.RESP3() { // in the protocol of the client that tracks, as Redis does
		w.Null()
	} else {
		w.Raw([]byte("$-1\r\n"))
	}
	to.Push(w.Buf)
}
