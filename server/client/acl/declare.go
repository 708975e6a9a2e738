package acl

import (
	"slices"
	"strings"
)

// Declaration describes one user completely.
type Declaration struct {
	Name      string
	Passwords []string // hashes in hexadecimal
	NoPass    bool     // any password will do
	Rules     []string // about commands, keys, channels and databases
}

// Mistake is why the rules of a declared user could not be used.
type Mistake struct {
	User string
	Err  error // a *RuleError, a *ParenthesisError, or about the name
}

// Declare returns a set of exactly these users. The users in force do not change. A user whose
// rules have a mistake keeps the rules that it has in all, but gets the new passwords, so that a
// typing error cannot keep a revoked password valid. The default user may not log in unless it is
// declared.
func (all *Users) Declare(users []Declaration) (*Users, []Mistake) {
	next := all.nobody()
	var mistakes []Mistake
	for _, d := range users {
		login := []string{"on", "resetpass"}
		if d.NoPass {
			login = append(login, "nopass")
		} else {
			for _, hash := range d.Passwords {
				login = append(login, "#"+hash)
			}
		}
		staged, err := next.Stage(d.Name, slices.Concat([]string{"reset"}, login, d.Rules))
		if err != nil {
			mistakes = append(mistakes, Mistake{d.Name, err})
			if all.byName[d.Name] == nil {
				continue
			}
			if staged, err = all.Stage(d.Name, login); err != nil {
				continue // the hash is invalid, so nobody can log in with it
			}
		}
		next.Put(staged)
	}
	return next, mistakes
}

// Restore returns the users in lines that Save has written. If a line is unusable, for example
// because this version does not know one of its commands, only that user is lost; wrong counts
// them. The default user may not log in unless there is a line for it.
func (all *Users) Restore(lines []string) (restored *Users, wrong int) {
	restored = all.nobody()
	for _, line := range lines {
		name, _, _ := strings.Cut(strings.TrimPrefix(line, "user "), " ")
		one, err := all.Load("", line)
		if err != nil || one.Find(name) == nil {
			wrong++
			continue
		}
		restored.Put(one.Find(name))
	}
	return restored, wrong
}

// nobody returns a set of users in which nobody can log in.
func (all *Users) nobody() *Users {
	none := New(all.table, all.databases, all.openChannels)
	*none.fallback = *none.newUser(DefaultName)
	return none
}
