package needs

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

const (
	defaultUser   = "default"
	standardRules = "~* &* +@all" // of the default user
)

// User is an ACL user with which applications can log in.
type User struct {
	Name  string   `json:"name,omitempty"`
	Rules string   `json:"rules,omitempty"` // about commands, keys, channels and databases
	Roles []string `json:"roles,omitempty"` // of Valkey, which Lockstep lacks

	hashes []string // of its passwords
}

func (u User) isDefault() bool { return u.Name == defaultUser }

func (n *Needs) readUsers(ask Ask) error {
	lines, err := ask("ACL", "LIST")
	if errors.Is(err, ErrRefused) {
		n.Unseen = append(n.Unseen, "the ACL users: allow +acl|list, or compare them yourself")
		return nil
	}
	for _, line := range lines {
		u, matters := parseUser(line)
		if matters {
			n.Users = append(n.Users, u)
		}
		if u.isDefault() {
			n.defaultHashes, n.Open = u.hashes, slices.Contains(strings.Fields(line), "nopass")
		}
	}
	return err
}

// implied are the rules that say what a new user has anyway.
var implied = []string{"on", "nopass", "sanitize-payload", "skip-sanitize-payload", "resetchannels", "alldbs"}

// parseUser reads a line of ACL LIST. It leaves out users that are off, those that exist only for replication, and a
// default user who may do everything, as that of a cluster may.
func parseUser(line string) (u User, matters bool) {
	words := strings.Fields(line)
	if len(words) < 3 || words[0] != "user" || slices.Contains(words[2:], "off") || strings.HasPrefix(words[1], "lockstep-") {
		return u, false
	}
	u.Name = words[1]
	var rules []string
	for _, word := range words[2:] {
		if roles, are := strings.CutPrefix(word, "role="); are {
			u.Roles = strings.Split(roles, ",")
		} else if hash, is := strings.CutPrefix(word, "#"); is {
			u.hashes = append(u.hashes, hash)
		} else if !slices.Contains(implied, word) {
			rules = append(rules, word)
		}
	}
	u.Rules = strings.Join(rules, " ")
	onlyReplicates := slices.Contains(rules, "+psync") && !strings.Contains(u.Rules, "~")
	isStandard := u.isDefault() && u.Rules == standardRules
	return u, len(u.Roles) > 0 || (!onlyReplicates && !isStandard)
}

// userDifferences leaves out the password of the default user, for which every cluster brings its own.
func (n Needs) userDifferences(c Cluster) (all []string) {
	var missing, otherRules, otherPasswords []string
	for _, u := range n.Users {
		exists, sameRules, hashes := c.User(u.Name, u.Rules)
		if !exists {
			missing = append(missing, u.Name)
			continue
		}
		if !sameRules {
			otherRules = append(otherRules, u.Name)
		}
		if !u.isDefault() && slices.ContainsFunc(u.hashes, func(hash string) bool { return !slices.Contains(hashes, hash) }) {
			otherPasswords = append(otherPasswords, u.Name)
		}
	}
	tell := func(names []string, format string) {
		if len(names) > 0 {
			all = append(all, fmt.Sprintf(format, someOf(names)))
		}
	}
	tell(missing, "users exist only there (%s): add them to spec.users")
	tell(otherRules, "users have other permissions there (%s): give them the same rules in spec.users")
	tell(otherPasswords, "users have passwords there that do not work here (%s): put them, or their hashes, into the Secrets of spec.users")
	return all
}

// someOf lists names briefly enough for a condition's message.
func someOf(names []string) string {
	const most = 10
	var listed []string
	for _, name := range names[:min(len(names), most)] {
		listed = append(listed, fmt.Sprintf("%.64q", name))
	}
	if len(names) > most {
		listed = append(listed, fmt.Sprintf("and %d more", len(names)-most))
	}
	return strings.Join(listed, ", ")
}

// possibleName is the rule of spec.users.
var possibleName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$`)

// Obstacles names the users that a cluster cannot have as they are.
func (n Needs) Obstacles() (all []string) {
	for _, u := range n.Users {
		if len(u.Roles) > 0 {
			all = append(all, fmt.Sprintf("user %.64q has the ACL roles %.200q, and Lockstep has no roles: give the user their rules",
				u.Name, strings.Join(u.Roles, ",")))
		}
	}
	return all
}

// Anonymous returns the needs without the names of users, roles and keys.
func (n Needs) Anonymous() Needs {
	users := make([]User, len(n.Users))
	for i, u := range n.Users {
		users[i] = User{Name: fmt.Sprint("user", i+1), Rules: "(left out)"}
		if len(u.Roles) > 0 {
			users[i].Roles = []string{"(left out)"}
		}
	}
	n.Users, n.defaultHashes = users, nil
	return n
}
