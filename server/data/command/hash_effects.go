package command

import "github.com/lockstep-db/lockstep/server/data/store"

// Replicas get the expiry times of fields only in HPEXPIREAT. A server that does not
// know such times can ignore that command without harm; see effects_newer.go.

// tellPersisted makes HSET the effect of fields that have lost their TTL. HPERSIST would not do: a Redis that applies
// it after the old time, from an AOF or as a late replica, takes the field for expired. HSET keeps it on every server.
func (c *Call) tellPersisted(key []byte, h store.HashView, fields [][]byte) {
	c.rewriteLong(2*len(fields), []byte("HSET"), key)
	var digits [32]byte
	for _, field := range fields {
		value, _ := h.Get(field, digits[:0])
		c.rewriteNext(field, c.keep(value))
	}
}

// timesEffect is an effect on a hash, followed by the expiry times of its fields.
type timesEffect struct {
	c      *Call
	effect [][]byte // what has not been passed on yet
	key    []byte
	fields [][]byte // fields with the same time
	at     int64
}

// effectWithTimes begins with the effect, whose first argument is the key. Its end method makes
// all of it the effect of the command.
func (c *Call) effectWithTimes(effect [][]byte) timesEffect {
	return timesEffect{c: c, effect: effect, key: effect[1]}
}

// add gives a field a time, unless that is 0. The bytes of the name must not change until Execute
// returns.
func (t *timesEffect) add(field []byte, at int64) {
	if at == 0 {
		return
	}
	if at != t.at {
		t.flush()
	}
	t.fields, t.at = append(t.fields, field), at
}

func (t *timesEffect) flush() {
	if len(t.fields) > 0 {
		t.c.Also(t.effect...)
		t.effect, t.fields = t.c.setTimes(t.key, t.at, t.fields), nil
	}
}

func (t *timesEffect) end() {
	t.flush()
	t.c.Rewrite(t.effect...)
}
