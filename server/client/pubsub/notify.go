package pubsub

import (
	"strconv"

	"github.com/lockstep-db/lockstep/server/data/command"
)

// notifications decides which events of keys are published, and where.
type notifications struct {
	classes          command.EventClass
	byKey, byEvent   bool // on __keyspace@0__:key, on __keyevent@0__:event
	fields           fieldNotifications
	payload, channel []byte
}

var eventClasses = map[rune]command.EventClass{
	'g': command.EventGeneric, '$': command.EventString, 'l': command.EventList, 's': command.EventSet,
	'h': command.EventHash, 'z': command.EventSortedSet, 'x': command.EventExpired, 'e': command.EventEvicted,
	't': command.EventStream, 'd': command.EventModule, 'n': command.EventNew, 'm': command.EventMiss,
	'o': command.EventOverwritten, 'c': command.EventTypeChanged,
}

// SetEvents makes commands report the events that the letters of notify-keyspace-events select. Keys
// that appear while loading is true are not new.
func (p *Hub) SetEvents(letters string, env *command.Env, loading func() bool) {
	n := notifications{}
	for _, letter := range letters {
		switch letter {
		case 'K':
			n.byKey = true
		case 'E':
			n.byEvent = true
		case 'S', 'T', 'I', 'V':
			n.fields.add(letter)
		default:
			n.classes |= eventClasses[letter]
		}
	}
	p.notifications = n
	env.Notify, env.NotifyFields, p.keyspace.Added = nil, nil, nil
	if n.classes&command.EventHash != 0 && n.fields.any() {
		env.NotifyFields = p.notifyFields
	}
	if n.classes == 0 || !n.byKey && !n.byEvent {
		return // commands then report no events
	}
	env.Notify = p.notify
	if n.classes&command.EventNew != 0 {
		p.keyspace.Added = func(db int, key []byte) {
			if !loading() {
				p.notify(command.EventNew, "new", db, key)
			}
		}
	}
}

// notify publishes what has happened to a key.
func (p *Hub) notify(class command.EventClass, event string, db int, key []byte) {
	n := &p.notifications
	if class&n.classes == 0 || !p.listened() || p.keyspace.Hides(key) {
		return
	}
	n.payload = append(n.payload[:0], event...)
	if n.byKey {
		p.Publish(Channel, n.name("__keyspace@", db, key), n.payload)
	}
	if n.byEvent {
		channel := n.name("__keyevent@", db, n.payload)
		p.Publish(Channel, channel, key)
	}
}

// name makes the name of a channel, valid until the next one is made.
func (n *notifications) name(prefix string, db int, what []byte) []byte {
	n.channel = strconv.AppendInt(append(n.channel[:0], prefix...), int64(db), 10)
	n.channel = append(append(n.channel, "__:"...), what...)
	return n.channel
}
