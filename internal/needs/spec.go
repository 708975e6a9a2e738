package needs

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// usersSecret is the Secret that Spec names for the passwords, with a key for each user.
const usersSecret = "users"

var notInAKey = regexp.MustCompile(`[^A-Za-z0-9._-]`)

// Spec returns the lines of YAML that make a LockstepCluster behave like the source: config and users, where the defaults
// do not do. The data or the stream is known to use so many databases.
func (n Needs) Spec(usedDatabases int) (lines []string) {
	var config []string
	for _, s := range settings {
		value, known := n.Settings[s.name]
		if s.name == databases {
			value, known = strconv.Itoa(max(number(value), usedDatabases)), true
		}
		if known && !s.serves(s.standard, value) {
			config = append(config, fmt.Sprintf("%s: %+q", s.name, value))
		}
	}
	if len(config) > 0 {
		lines = append(lines, "config: {"+strings.Join(config, ", ")+"}")
	}
	if len(n.Users) > 0 {
		lines = append(lines, "users:  # create the Secret "+usersSecret+" with their passwords, which the source does not tell")
	}
	for _, u := range n.Users {
		switch {
		case u.Name == defaultUser:
			lines = append(lines, fmt.Sprintf("- {name: %s, rules: %+q}", defaultUser, u.Rules))
		case !possibleName.MatchString(u.Name):
			lines = append(lines, fmt.Sprintf("# %+.100q needs another name, of letters, digits and . _ @ -; its rules are %+q",
				u.Name, u.Rules))
		default:
			lines = append(lines, fmt.Sprintf("- {name: %q, rules: %+q, passwordSecret: {name: %s, key: %q}}",
				u.Name, u.Rules, usersSecret, notInAKey.ReplaceAllString(u.Name, "_")))
		}
	}
	return lines
}
