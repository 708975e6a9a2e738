package acl

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/server/process/plaintext"
)

// errUnchanged ends the report about a file with mistakes.
const errUnchanged = "WARNING: ACL errors detected, no change to the previously active ACL rules was performed"

// Load reads a file of users, one per line, into a new set. name is the file's name, for
// messages. After an error the whole file is unusable; the text describes every wrong
// line, as Redis does. A default user that the file does not mention is as in New.
func (all *Users) Load(name, content string) (*Users, error) {
	return all.LoadWithPassword(name, content, "")
}

// LoadWithPassword is Load, but a default user that the file does not mention needs a password, unless that is empty.
func (all *Users) LoadWithPassword(name, content, password string) (*Users, error) {
	loaded := New(all.table, all.databases, all.openChannels)
	if password != "" {
		if err := loaded.Set(DefaultName, "resetpass", ">"+password); err != nil {
			return nil, err
		}
	}
	fallback := loaded.fallback
	loaded.byName = map[string]*User{}
	var report strings.Builder
	for i, line := range plaintext.Lines(content) {
		loaded.loadLine(&report, fmt.Sprintf("%s:%d", name, i+1), i+1, strings.Trim(line, " \t\r\n"))
	}
	if report.Len() > 0 {
		return nil, errors.New(report.String() + errUnchanged)
	}
	if u := loaded.byName[DefaultName]; u != nil {
		*fallback = *u
	}
	loaded.byName[DefaultName] = fallback
	return loaded, nil
}

func (all *Users) loadLine(report *strings.Builder, where string, number int, line string) {
	if line == "" || line[0] == '#' {
		return
	}
	words := strings.FieldsFunc(line, func(r rune) bool { return r == ' ' || r == '\t' })
	switch {
	case strings.EqualFold(words[0], "role") || slices.ContainsFunc(words[min(2, len(words)):], namesRoles):
		fmt.Fprintf(report, "%s: ACL roles are not supported: give each user the rules of its roles. ", where)
		return
	case words[0] != "user" || len(words) < 2:
		fmt.Fprintf(report, "%s should start with user keyword followed by the username. ", where)
		return
	case hasSpaces(words[1]):
		fmt.Fprintf(report, "'%s: username '%s' contains invalid characters. ", where, words[1])
		return
	case all.byName[words[1]] != nil:
		fmt.Fprintf(report, "WARNING: Duplicate user '%s' found on line %d. ", words[1], number)
		return
	}
	u := all.newUser(words[1])
	all.byName[u.name] = u
	rules, err := mergeSelectors(words[2:])
	if err != nil {
		fmt.Fprintf(report, "%s: Unmatched parenthesis in selector definition.", where)
		return
	}
	told := false
	for _, rule := range rules {
		rule = strings.Trim(rule, "\t\r\n")
		switch err := u.apply(rule, all); {
		case err == nil:
		case errors.Is(err, errNoSuchCommand):
			fmt.Fprintf(report, "%s: Error in applying operation '%s': %s. ", where, rule, err)
		case !told:
			// One mistake often leads to others, which are not worth reporting. And a rule may
			// contain a password, which must not appear in a log.
			fmt.Fprintf(report, "%s: %s. ", where, err)
			told = true
		}
	}
}

func namesRoles(rule string) bool { return strings.HasPrefix(lower(rule), "role=") }

// Save writes all users in the form that Load reads.
func (all *Users) Save() string {
	var b strings.Builder
	for _, u := range all.Sorted() {
		b.WriteString(u.Line())
		b.WriteByte('\n')
	}
	return b.String()
}

// Line is the user's line in a file.
func (u *User) Line() string { return "user " + u.name + " " + u.Describe() }
