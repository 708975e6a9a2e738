package needs

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// usersSecret is the Secret that Spec names for the passwords, with a key for each user.
const usersSecret = "users"

// secretKey spells a possible name as the key of a Secret, which has no @. No two names get the same key.
var secretKey = strings.NewReplacer("_", "__", "@", "_a").Replace

// Spec returns the lines of YAML that make a LockstepCluster behave like the source: config and users, where the defaults
// do not do. The data or the stream is known to use so many databases.
func (n Needs) Spec(usedDatabases int) []string { return n.SpecWithHashes(usedDatabases, "") }

// SpecWithHashes is Spec for a cluster that takes the users' passwords from a Secret with the lines of Hashes.
func (n Needs) SpecWithHashes(usedDatabases int, hashesSecret string) []string {
	lines := n.configLines(usedDatabases)
	if n.Open {
		lines = append(lines, "# access: Open  # the source needs no password; without this line, give clients the one in NAME-app")
	}
	var users []string
	for _, u := range n.Users {
		users = append(users, u.line(hashesSecret))
	}
	if hashesSecret != "" && len(n.defaultHashes) > 0 && !slices.ContainsFunc(n.Users, User.isDefault) {
		users = append(users, User{Name: defaultUser, Rules: standardRules, hashes: n.defaultHashes}.line(hashesSecret))
	}
	if len(users) > 0 {
		lines = append(lines, "users:")
	}
	return append(lines, users...)
}

func (n Needs) configLines(usedDatabases int) []string {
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
	if len(config) == 0 {
		return nil
	}
	return []string{"config: {" + strings.Join(config, ", ") + "}"}
}

func (u User) line(hashesSecret string) string {
	entry := fmt.Sprintf("- {name: %q, rules: %+q", u.Name, u.Rules)
	switch {
	case !possibleName.MatchString(u.Name):
		return fmt.Sprintf("# %+.100q needs another name, of letters, digits and . _ @ -; its rules are %+q", u.Name, u.Rules)
	case hashesSecret != "" && len(u.hashes) > 0:
		return fmt.Sprintf("%s, passwordHashSecret: {name: %s, key: %q}}", entry, hashesSecret, secretKey(u.Name))
	case u.isDefault():
		return entry + "}"
	}
	return fmt.Sprintf("%s, passwordSecret: {name: %s, key: %q}}  # create that Secret", entry, usersSecret, secretKey(u.Name))
}

// Hashes returns the lines of YAML for the stringData of the Secret that SpecWithHashes names. Whoever reads them can try
// passwords without asking a server, so they belong in no report.
func (n Needs) Hashes() (lines []string) {
	others := slices.DeleteFunc(slices.Clone(n.Users), User.isDefault)
	for _, u := range append(others, User{Name: defaultUser, hashes: n.defaultHashes}) {
		if len(u.hashes) > 0 && possibleName.MatchString(u.Name) {
			lines = append(lines, fmt.Sprintf("%q: %+q", secretKey(u.Name), strings.Join(u.hashes, " ")))
		}
	}
	return lines
}
