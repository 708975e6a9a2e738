package archiver

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/aof"
)

// unit is a command outside a transaction, or a whole transaction.
type unit struct {
	timestamp   int64  // if it is one
	ping        bool   // a heartbeat without a time
	writes      bool   // it may change data, or publishes a message
	changesData bool   // it is more than messages
	ledger      bool   // it is a shard's ledger
	flush       string // the name of a flush in it
	unsupported string // the name of a command in it that Lockstep lacks
}

// scanner finds the units of a stream in constant memory. resp.Parser needs a whole
// command at once, and one value can be larger than the archiver's pod.
type scanner struct {
	foreign bool  // the source is not Lockstep
	words   int64 // of the current command that have not begun
	skip    int64 // bytes left of the current word, with its line end
	number  int64 // of the current header line, so far
	inLine  bool
	inMulti bool
	size    int // of the current command, so far
	head    [streamclock.Size]byte
	unit    unit
}

// scan consumes p up to the end of the next unit, or all of it.
func (s *scanner) scan(p []byte) (n int, u unit, complete bool, err error) {
	for n < len(p) {
		used, ended, err := s.command(p[n:])
		if err != nil {
			return n, unit{}, false, err
		}
		copy(s.head[min(s.size, len(s.head)):], p[n:n+used])
		s.size += used
		n += used
		if !ended {
			break
		}
		s.classify()
		if s.size = 0; !s.inMulti {
			u, s.unit = s.unit, unit{}
			return n, u, true, nil
		}
	}
	return n, unit{}, false, nil
}

// command consumes p up to the end of the current command.
func (s *scanner) command(p []byte) (n int, ended bool, err error) {
	for n < len(p) {
		if s.skip > 0 {
			step := min(s.skip, int64(len(p)-n))
			n += int(step)
			if s.skip -= step; s.skip == 0 && s.words == 0 {
				return n, true, nil
			}
			continue
		}
		switch c := p[n]; {
		case !s.inLine && (c == '*' && s.words == 0 || c == '$' && s.words > 0):
			s.inLine, s.number = true, 0
		case s.inLine && c >= '0' && c <= '9' && s.number < 1<<40:
			s.number = s.number*10 + int64(c-'0')
		case s.inLine && c == '\r':
		case s.inLine && c == '\n' && s.words > 0:
			s.inLine, s.skip, s.words = false, s.number+2, s.words-1
		case s.inLine && c == '\n' && s.number > 0:
			s.inLine, s.words = false, s.number
		default:
			return n, false, fmt.Errorf("unexpected byte %q", c)
		}
		n++
	}
	return n, false, nil
}

func (s *scanner) classify() {
	head := s.head[:min(s.size, len(s.head))]
	name := head
	for range 2 { // "*3\r\n$3\r\n"
		name = name[bytes.IndexByte(name, '\n')+1:]
	}
	name = name[:max(0, bytes.IndexByte(name, '\r'))]
	is := func(word string) bool { return len(name) == len(word) && bytes.EqualFold(name, []byte(word)) }
	switch {
	case is("multi"):
		s.inMulti = true
	case is("exec"), is("discard"):
		s.inMulti = false
	case is("ping") && !s.inMulti:
		millis, timed := streamclock.Parse(head)
		s.unit.timestamp = millis
		s.unit.ping = !timed && bytes.HasPrefix(head, []byte("*1\r\n")) // any other argument belongs to a consistency check
	case is("replconf"), is("select"):
	case is(slots.LedgerCommand):
		s.unit.writes, s.unit.changesData, s.unit.ledger = true, true, true
	case is("publish"), is("spublish"):
		s.unit.writes = true
	case aof.Empties(name):
		s.unit.writes, s.unit.changesData, s.unit.flush = true, true, strings.ToUpper(string(name))
	default:
		s.unit.writes, s.unit.changesData = true, true
		if s.foreign && !supported(name) {
			s.unit.unsupported = cmp.Or(strings.ToUpper(string(name)), "a command with a long name")
		}
	}
}

var dataCommands = sync.OnceValue(command.NewTable)

// serverCommands are the others that a replication stream can have.
var serverCommands = []string{"function", "script", "eval", "evalsha", "ping"}

func supported(name []byte) bool {
	_, found := dataCommands().Find(name)
	return found || slices.Contains(serverCommands, strings.ToLower(string(name)))
}
