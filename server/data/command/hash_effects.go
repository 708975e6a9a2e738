package command

// Replicas get the expiry times of fields only in HPEXPIREAT and HPERSIST. A server that does not
// know such times can ignore these two commands without harm; see effects_newer.go.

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
