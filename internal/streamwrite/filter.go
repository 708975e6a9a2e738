package streamwrite

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// shownKeys is how many keys of one write a search returns.
const shownKeys = 8

// Keys selects keys. The zero value selects all.
type Keys struct {
	Patterns []string // as for SCAN; any of them has to match
	DB       *int
}

// InDB reports whether keys of a database can be selected.
func (k Keys) InDB(db int) bool { return k.DB == nil || *k.DB == db }

// Match reports whether a key's name is selected.
func (k Keys) Match(key []byte) bool {
	return len(k.Patterns) == 0 || slices.ContainsFunc(k.Patterns, func(p string) bool { return p == "*" || command.Match([]byte(p), key) })
}

// Filter selects writes. The zero value selects all.
type Filter struct {
	Keys
	Commands []string // any of them; none: all
}

// Matcher applies a Filter.
type Matcher struct {
	Filter
	table *command.Table
}

// NewMatcher builds the table of commands, which says where each command has its keys.
func NewMatcher(f Filter) *Matcher { return &Matcher{Filter: f, table: command.NewTable()} }

// Lookup returns the description of a write's command.
func (m *Matcher) Lookup(w Write) (*command.Spec, error) { return m.table.Lookup(w.Args) }

// change is a key that a write changes.
type change struct {
	db  int
	key []byte
}

// changes leaves out the keys that a write only reads, such as the sources of SUNIONSTORE.
func (m *Matcher) changes(w Write) (all []change) {
	spec, err := m.Lookup(w)
	if err != nil {
		return nil
	}
	for _, ref := range spec.KeyRefs(w.Args) {
		if ref.Flags&(command.KeyRO|command.KeyNotKey) == 0 {
			all = append(all, change{w.DB, w.Args[ref.Index]})
		}
	}
	switch w.Name {
	case "MOVE": // key db
		all = append(all, change{databaseAt(w, 2), w.Args[1]})
	case "COPY": // source destination [DB db] [REPLACE]
		for i := 3; i+1 < len(w.Args); i++ {
			if bytes.EqualFold(w.Args[i], []byte("DB")) {
				all = []change{{databaseAt(w, i+1), w.Args[2]}}
			}
		}
	}
	return all
}

// FirstKey returns the index in w.Args of the first selected key; 0 if there is none. A value of the same text does not count.
func (m *Matcher) FirstKey(w Write) int {
	if spec, err := m.Lookup(w); err == nil {
		for _, ref := range spec.KeyRefs(w.Args) {
			if m.Keys.Match(w.Args[ref.Index]) {
				return ref.Index
			}
		}
	}
	return 0
}

// databaseAt reads an argument that names a database. The log has only commands that have succeeded.
func databaseAt(w Write, index int) int {
	db, err := strconv.Atoi(string(w.Args[min(index, len(w.Args)-1)]))
	if err != nil {
		return w.DB
	}
	return db
}

// Match returns a write as it is shown, if it is selected. A command that affects a whole database matches every pattern.
func (m *Matcher) Match(w Write) (found control.Write, _ bool) {
	found = control.Write{Time: w.Time, DB: w.DB, Command: printable([]byte(w.Name))}
	switch {
	case len(m.Commands) > 0 && !slices.ContainsFunc(m.Commands, func(name string) bool { return strings.EqualFold(name, w.Name) }):
		return found, false
	case w.Name == "FLUSHALL":
		return found, true
	case w.Name == "SWAPDB":
		return found, m.InDB(databaseAt(w, 1)) || m.InDB(databaseAt(w, 2))
	case w.Name == "FLUSHDB":
		return found, m.InDB(w.DB)
	}
	changes := m.changes(w)
	if len(changes) == 0 {
		return found, len(m.Patterns) == 0 && m.InDB(w.DB)
	}
	for _, c := range changes {
		if len(found.Keys) == 0 {
			found.DB = c.db
		}
		if c.db == found.DB && len(found.Keys) < shownKeys && m.InDB(c.db) && m.Keys.Match(c.key) {
			found.Keys = append(found.Keys, printable(c.key))
		}
	}
	return found, len(found.Keys) > 0
}

// loggedAs names what the log has in the place of some commands, because replicas must not compute the result themselves.
var loggedAs = map[string]string{
	"EXPIRE": "PEXPIREAT", "PEXPIRE": "PEXPIREAT", "EXPIREAT": "PEXPIREAT", "HEXPIRE": "HPEXPIREAT", "HPEXPIRE": "HPEXPIREAT", "HEXPIREAT": "HPEXPIREAT",
	"SETEX": "SET", "PSETEX": "SET", "GETSET": "SET", "INCRBYFLOAT": "SET", "GETDEL": "DEL", "GETEX": "PEXPIREAT or PERSIST", "SPOP": "SREM",
	"HPERSIST": "HSET", "BLPOP": "LPOP", "BRPOP": "RPOP", "BLMOVE": "LMOVE", "BZPOPMIN": "ZPOPMIN", "BZPOPMAX": "ZPOPMAX",
	"MIGRATE": "DEL",
	"EVAL":    "the script's writes", "EVALSHA": "the script's writes", "FCALL": "the function's writes",
}

// CheckPatterns warns if all writes that were found concern whole databases, and so name none of the selected keys.
func (k Keys) CheckPatterns(shown []control.Write, total int64) (warnings []string) {
	namesAKey := slices.ContainsFunc(shown, func(w control.Write) bool { return len(w.Keys) > 0 })
	if namesAKey || total == 0 || total > int64(len(shown)) {
		return nil
	}
	for _, pattern := range k.Patterns {
		if pattern == "*" {
			continue
		}
		text := fmt.Sprintf("no write of this period names a key that matches %.200s", printable([]byte(pattern)))
		if strings.Contains(pattern, "[") && !strings.Contains(pattern, `\`) {
			text += fmt.Sprintf("; if the brackets are a part of the name, give --%s in place of --%s", control.FlagKey, control.FlagMatch)
		}
		warnings = append(warnings, text)
	}
	return warnings
}

// CheckCommands says which of the filter's commands could not match. That is an error if nothing else has matched. It takes
// the result of a search, because the stream of a Redis may have commands that Lockstep does not know.
func (f Filter) CheckCommands(shown []control.Write, total int64) (warnings []string, _ error) {
	table := command.NewTable()
	for _, name := range f.Commands {
		name = strings.ToUpper(name)
		if total > 0 && (len(f.Commands) == 1 || slices.ContainsFunc(shown, func(w control.Write) bool { return w.Command == name })) {
			continue
		}
		var mistake string
		switch spec, known := table.Find([]byte(name)); {
		case loggedAs[name] != "":
			warnings = append(warnings, fmt.Sprintf("the log has %s in the place of %s", loggedAs[name], name))
		case name == "FUNCTION":
		case !known:
			mistake = fmt.Sprintf("--%s: %.50q is not a write command that Lockstep knows", control.FlagCommand, name)
		case spec.Has(command.ReadOnly) && !spec.Has(command.MayReplicate):
			mistake = fmt.Sprintf("--%s: %s only reads, and the log has only writes", control.FlagCommand, name)
		}
		if mistake != "" && total == 0 {
			return warnings, errors.New(mistake)
		}
		if mistake != "" {
			warnings = append(warnings, mistake)
		}
	}
	return warnings, nil
}

// printable keeps a key from being taken for two, or for a terminal's control sequence.
func printable(word []byte) string {
	if quoted := strconv.Quote(string(word)); len(word) == 0 || len(quoted) != len(word)+2 || bytes.ContainsRune(word, ' ') {
		return quoted
	}
	return string(word)
}
