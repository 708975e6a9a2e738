package server

import (
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/server/data/command"
)

// clientFilter is what CLIENT LIST and CLIENT KILL select by. A connection must meet every
// condition.
type clientFilter struct {
	ids    []int64 // one of these, in the order in which they were asked for; nil: any
	notIDs []int64
	must   map[string]func(*conn) bool // by option, because a repeated one replaces the earlier one
	lists  bool                        // of CLIENT LIST, where an impossible ID is not an error
}

// parse reads options.
func (f *clientFilter) parse(s *Server, me *conn, args [][]byte) command.ReplyError {
	for len(args) > 0 {
		if len(args) == 1 {
			return errSyntax
		}
		used, refusal := 2, command.ReplyError("")
		switch option := strings.ToLower(string(args[0])); option {
		case "id":
			used, refusal = f.idList(&f.ids, args)
		case "not-id":
			used, refusal = f.idList(&f.notIDs, args)
		case "skipme":
			refusal = f.skipMe(me, args[1])
		default:
			refusal = f.add(s, option, args[1])
		}
		if refusal != "" {
			return refusal
		}
		args = args[used:]
	}
	return ""
}

// idList reads the numbers behind an option until an argument is none, and returns how many
// arguments it has read.
func (f *clientFilter) idList(ids *[]int64, args [][]byte) (int, command.ReplyError) {
	for n, a := range args[1:] {
		id, ok := parseInt(a)
		switch {
		case !ok && n > 0:
			return 1 + n, ""
		case !ok && f.lists:
			return 0, "ERR Invalid client ID"
		case !ok, id < 1 && !f.lists:
			return 0, "ERR client-id should be greater than 0"
		}
		*ids = append(*ids, id)
	}
	return len(args), ""
}

func (f *clientFilter) skipMe(me *conn, answer []byte) command.ReplyError {
	switch {
	case foldIs(answer, "yes"):
		f.set("skipme", func(c *conn) bool { return c != me })
	case foldIs(answer, "no"):
		delete(f.must, "skipme")
	default:
		return errSyntax
	}
	return ""
}

func (f *clientFilter) set(option string, holds func(*conn) bool) {
	if f.must == nil {
		f.must = map[string]func(*conn) bool{}
	}
	f.must[option] = holds
}

// add adds the condition that an option and its value stand for. NOT- in front of most options
// turns them round.
func (f *clientFilter) add(s *Server, option string, value []byte) command.ReplyError {
	if option == "maxage" || option == "idle" {
		least, ok := parseInt(value)
		if !ok {
			return command.ReplyError(fmt.Sprintf("ERR %s is not an integer or out of range", option))
		}
		if least < 1 {
			return command.ReplyError(fmt.Sprintf("ERR %s should be greater than 0", option))
		}
		f.set(option, func(c *conn) bool {
			since := c.created
			if option == "idle" {
				since = c.lastUsed
			}
			return seconds(s.clock.Mono-since) >= least
		})
		return ""
	}
	plain, not := strings.CutPrefix(option, "not-")
	holds, refusal := s.clientCondition(plain, string(value))
	if refusal == "" {
		f.set(option, func(c *conn) bool { return holds(c) != not })
	}
	return refusal
}

// clientCondition returns whether a connection has a property. A connection without a name has
// none, not an empty one, and likewise for its library.
func (s *Server) clientCondition(property, value string) (func(*conn) bool, command.ReplyError) {
	is := func(of func(*conn) string) (func(*conn) bool, command.ReplyError) {
		return func(c *conn) bool { return value != "" && of(c) == value }, ""
	}
	switch property {
	case "addr":
		return is(func(c *conn) string { return c.peer })
	case "laddr":
		return is((*conn).localAddress)
	case "ip":
		return is(func(c *conn) string { host, _, _ := net.SplitHostPort(c.peer); return host })
	case "name":
		return is(func(c *conn) string { return c.name })
	case "lib-name":
		return is(func(c *conn) string { return c.libName })
	case "lib-ver":
		return is(func(c *conn) string { return c.libVer })
	case "user":
		user := s.users.Find(value)
		if user == nil {
			return nil, command.ReplyError(fmt.Sprintf("ERR No such user '%s'", value))
		}
		return func(c *conn) bool { return c.user == user }, ""
	case "type":
		kind, ok := parseClientType([]byte(value))
		if !ok {
			return nil, command.ReplyError(fmt.Sprintf("ERR Unknown client type '%s'", value))
		}
		return func(c *conn) bool { return clientType(c) == kind }, ""
	case "db":
		db, ok := parseInt([]byte(value))
		if !ok {
			return nil, "ERR DB is not an integer or out of range"
		}
		if db < 0 || db >= int64(s.config.Databases) {
			return nil, command.ReplyError(fmt.Sprintf("ERR DB number should be between 0 and %d", s.config.Databases-1))
		}
		return func(c *conn) bool { return int64(c.db) == db }, ""
	case "flags":
		return hasLetters(property, value, allClientFlags, clientFlags)
	case "capa":
		return hasLetters(property, value, allClientCapabilities, clientCapabilities)
	}
	return nil, errSyntax
}

// hasLetters returns whether a connection has all of some letters, of those that exist.
func hasLetters(property, letters, all string, of func(*conn) string) (func(*conn) bool, command.ReplyError) {
	if strings.Trim(letters, all) != "" {
		return nil, command.ReplyError(fmt.Sprintf("ERR Unknown %s found in the provided filter: %s", property, letters))
	}
	return func(c *conn) bool {
		has := of(c)
		return !strings.ContainsFunc(letters, func(l rune) bool { return !strings.ContainsRune(has, l) })
	}, ""
}

// selected returns the connections that meet the conditions, oldest first. With IDs, it returns them
// as often as they were asked for, and in that order.
func (f *clientFilter) selected(s *Server) []*conn {
	matches := f.matcher()
	if f.ids == nil {
		return s.connsWhere(matches)
	}
	var found []*conn
	for _, id := range f.ids {
		c := s.conns[id]
		if p := s.repl.primary; p != nil && p.c.id == id {
			c = p.c
		}
		if c != nil && matches(c) {
			found = append(found, c)
		}
	}
	return found
}

// matcher returns whether a connection meets the conditions other than ids.
func (f *clientFilter) matcher() func(*conn) bool {
	slices.Sort(f.notIDs)
	must := slices.Collect(maps.Values(f.must)) // to begin a loop over a map takes longer than most conditions
	return func(c *conn) bool {
		_, excluded := slices.BinarySearch(f.notIDs, c.id)
		return !excluded && !slices.ContainsFunc(must, func(holds func(*conn) bool) bool { return !holds(c) })
	}
}

// parseClientType understands the names of a type, including those of other versions.
func parseClientType(arg []byte) (string, bool) {
	for _, t := range []string{"normal", "master", "replica", "pubsub"} {
		if foldIs(arg, t) {
			return t, true
		}
	}
	switch {
	case foldIs(arg, "slave"):
		return "replica", true
	case foldIs(arg, "primary"):
		return "master", true
	}
	return "", false
}
