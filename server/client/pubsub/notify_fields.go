package pubsub

import (
	"bytes"
	"strconv"
)

// fieldNotifications decides on which channels the server publishes the fields that an event of a
// hash is about. The channels are those of Redis 8.8.
type fieldNotifications struct {
	byKey      bool   // S: __subkeyspace@0__:key
	byEvent    bool   // T: __subkeyevent@0__:event
	byField    bool   // I: __subkeyspaceitem@0__:key, a line feed, and the field
	byKeyEvent bool   // V: __subkeyspaceevent@0__:event|key
	names      []byte // the fields of the event at hand; reused
}

// add takes a letter of notify-keyspace-events.
func (f *fieldNotifications) add(letter rune) {
	switch letter {
	case 'S':
		f.byKey = true
	case 'T':
		f.byEvent = true
	case 'I':
		f.byField = true
	case 'V':
		f.byKeyEvent = true
	}
}

func (f *fieldNotifications) any() bool { return f.byKey || f.byEvent || f.byField || f.byKeyEvent }

// notifyFields publishes what has happened to fields of a hash: every step-th of args names one.
func (p *Hub) notifyFields(event string, db int, key []byte, args [][]byte, step int) {
	if len(args) == 0 || !p.listened() || p.keyspace.Hides(key) {
		return
	}
	n := &p.notifications
	f := &n.fields
	f.names = f.names[:0]
	for i := 0; i < len(args); i += step {
		if i > 0 {
			f.names = append(f.names, ',')
		}
		f.names = appendMeasured(f.names, args[i])
	}
	if f.byKey {
		n.payload = append(append(n.payload[:0], event...), '|')
		n.payload = append(n.payload, f.names...)
		p.Publish(Channel, n.name("__subkeyspace@", db, key), n.payload)
	}
	if f.byEvent {
		n.payload = append(appendMeasured(n.payload[:0], key), '|')
		n.payload = append(n.payload, f.names...)
		p.Publish(Channel, n.name("__subkeyevent@", db, []byte(event)), n.payload)
	}
	// A line feed in the key would make it unclear where the field begins.
	if f.byField && !bytes.ContainsRune(key, '\n') {
		n.payload = append(n.payload[:0], event...)
		for i := 0; i < len(args); i += step {
			channel := append(n.name("__subkeyspaceitem@", db, key), '\n')
			n.channel = append(channel, args[i]...)
			p.Publish(Channel, n.channel, n.payload)
		}
	}
	if f.byKeyEvent {
		channel := append(n.name("__subkeyspaceevent@", db, []byte(event)), '|')
		n.channel = append(channel, key...)
		p.Publish(Channel, n.channel, f.names)
	}
}

// appendMeasured appends a name with its length in front, so that it may contain any byte.
func appendMeasured(to, name []byte) []byte {
	return append(append(strconv.AppendInt(to, int64(len(name)), 10), ':'), name...)
}
