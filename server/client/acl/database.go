package acl

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/server/data/command"
)

var errDatabaseID = errors.New("The provided database ID is out of range") //nolint:staticcheck // Valkey's text

// databaseUse says which databases a command touches.
type databaseUse struct {
	current bool // the selected one, even if the command names no keys
	all     bool
	args    [2]int // arguments that name others; 0: none
	option  string // the argument after this word names another one
}

// names reports whether argument i of a command names a database.
func (u *databaseUse) names(args [][]byte, i int) bool {
	if u.option != "" {
		return i >= 4 && lower(string(args[i-1])) == u.option
	}
	return i == u.args[0] || i == u.args[1]
}

func databaseUses(t *command.Table) []databaseUse {
	uses := make([]databaseUse, t.Len())
	for name, use := range map[string]databaseUse{
		"dbsize": {current: true}, "keys": {current: true}, "scan": {current: true}, "randomkey": {current: true}, "flushdb": {current: true},
		"flushall": {all: true}, "select": {args: [2]int{1}}, "swapdb": {args: [2]int{1, 2}}, "move": {args: [2]int{2}}, "copy": {option: "db"},
	} {
		if spec, ok := t.Find([]byte(name)); ok {
			uses[spec.ID()] = use
		}
	}
	return uses
}

// applyDatabases applies what follows db=. It replaces the earlier list.
func (s *selector) applyDatabases(list string) error {
	var databases []int
	for word := range strings.SplitSeq(list, ",") {
		n, err := strconv.Atoi(word)
		switch {
		case err != nil:
			return errRuleSyntax
		case n < 0 || n > math.MaxInt32:
			return errDatabaseID
		}
		databases = append(databases, n)
	}
	slices.Sort(databases)
	s.allDatabases, s.databases = false, slices.Compact(databases)
	return nil
}

// databaseRule returns the rule for the databases of the selector, "" for none.
func (s *selector) databaseRule() string {
	if s.allDatabases {
		return "alldbs"
	}
	if len(s.databases) == 0 {
		return ""
	}
	words := make([]string, len(s.databases))
	for i, n := range s.databases {
		words[i] = strconv.Itoa(n)
	}
	return "db=" + strings.Join(words, ",")
}

func (s *selector) opens(database int) bool {
	return s.allDatabases || slices.Contains(s.databases, database)
}

// checkDatabases returns which argument names a database that the selector does not permit; 0
// stands for the selected one, of which users are told only when no argument is at fault. It skips
// arguments that are no numbers, because the command refuses those.
func (s *selector) checkDatabases(r *request) (arg int, ok bool) {
	use := &r.databases
	if use.args[0] != 0 || use.option != "" {
		for i := 1; i < len(r.args); i++ {
			if !use.names(r.args, i) {
				continue
			}
			if n, err := strconv.Atoi(string(r.args[i])); err == nil && n >= 0 && n < r.count && !s.opens(n) {
				return i, false
			}
		}
	}
	if !s.opens(r.database) && (use.current || r.spec.HasKeys() && len(r.keyRefs()) > 0) {
		return 0, false
	}
	if use.all {
		for n := range r.count {
			if !s.opens(n) {
				return 0, false
			}
		}
	}
	return 0, true
}
