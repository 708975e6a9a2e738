package needs

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

const defaultUser = "default"

// User is an ACL user with which applications can log in.
type User struct {
	Name  string   `json:"name,omitempty"`
	Rules string   `json:"rules,omitempty"` // about commands, keys, channels and databases
	Roles []string `json:"roles,omitempty"` // of Valkey, which Lockstep lacks
}

func (n *Needs) readUsers(ask Ask) error {
	lines, err := ask("ACL", "LIST")
	if errors.Is(err, ErrRefused) {
		n.Unseen = append(n.Unseen, "the ACL users: allow +acl|list, or compare them yourself")
		return nil
	}
	for _, line := range lines {
		if u, matters := parseUser(line); matters {
			n.Users = append(n.Users, u)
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
		} else if word[0] != '#' && !slices.Contains(implied, word) {
			rules = append(rules, word)
		}
	}
	u.Rules = strings.Join(rules, " ")
	onlyReplicates := slices.Contains(rules, "+psync") && !strings.Contains(u.Rules, "~")
	isStandard := u.Name == defaultUser && u.Rules == "~* &* +@all"
	return u, len(u.Roles) > 0 || (!onlyReplicates && !isStandard)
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
	n.Users = users
	return n
}
