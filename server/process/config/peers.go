package config

import (
	"errors"
	"fmt"
	"regexp"
)

// Directives by which this server takes the place of a Redis or Valkey.

// redisVersion is the newest version of Redis whose commands are all here: 8.0 has vector sets.
const redisVersion = "7.4.0"

// Rename is a rename-command line. An empty To switches the command off.
type Rename struct{ From, To string }

func peerDirectives() []directive {
	all := []directive{redisVersionDirective(), renameDirective()}
	// Redis has retired these, and still starts with them.
	for _, name := range []string{"list-max-ziplist-entries", "list-max-ziplist-value", "lua-replicate-commands"} {
		d := inert(name, "", "", nil)
		d.flags = fileOnly | verbatim
		all = append(all, d)
	}
	gopher := unsupported("gopher-enabled", "no", "clients speak RESP")
	gopher.flags = fileOnly | verbatim
	role := unsupported("role", "", "there are no ACL roles: give each user the rules of its roles")
	role.flags = fileOnly | verbatim
	return append(all, gopher, role)
}

var threeNumbers = regexp.MustCompile(`^\d{1,2}\.\d{1,2}\.\d{1,2}$`)

func redisVersionDirective() directive {
	d := text("lockstep-redis-version", "", func(c *Config) *string { return &c.RedisVersion }, immutable)
	plain := d.set
	d.set = func(c *Config, words []string) error {
		if len(words) == 1 && !threeNumbers.MatchString(words[0]) {
			return errors.New("argument must be a version of three numbers, such as 7.2.4")
		}
		return plain(c, words)
	}
	return d
}

// renameDirective never shows its value, since a new name serves as a password.
func renameDirective() directive {
	return directive{name: "rename-command", flags: secret | verbatim | immutable,
		get: func(*Config) string { return "" },
		set: func(c *Config, words []string) error {
			if len(words) == 1 && words[0] == "" {
				return nil
			}
			if len(words) != 2 {
				return fmt.Errorf(`%w: want a command and its new name, or "" to switch it off`, errArgs)
			}
			c.Renames = append(c.Renames, Rename{From: words[0], To: words[1]})
			return nil
		}}
}
