package config

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Pair is a directive's name and value.
type Pair struct{ Name, Value string }

// Get returns the directives that match any of the glob patterns, sorted by
// name, under the name that matched: an alias that is asked for is answered as
// an alias. A pattern without wildcards is answered the way it was spelled, and is
// the only way to see a directive for tests.
func (c *Config) Get(match func(pattern, name string) bool, patterns []string) []Pair {
	var pairs []Pair
	var globs []string
	for _, pattern := range patterns {
		lower := strings.ToLower(pattern)
		if d := byName[lower]; d != nil && !d.has(fileOnly) {
			pairs = append(pairs, Pair{pattern, d.get(c)})
		} else if strings.ContainsAny(lower, "*?[") {
			globs = append(globs, lower)
		}
	}
	if len(globs) > 0 {
		pairs = c.appendMatching(pairs, match, globs)
	}
	if len(patterns) > 1 {
		slices.SortFunc(pairs, func(a, b Pair) int { return strings.Compare(a.Name, b.Name) })
		pairs = slices.Compact(pairs)
	}
	return pairs
}

// sortedNames are the keys of byName.
var sortedNames = slices.Sorted(maps.Keys(byName))

// appendMatching appends the directives that any of the globs finds, sorted by name.
func (c *Config) appendMatching(pairs []Pair, match func(pattern, name string) bool, globs []string) []Pair {
	for _, name := range sortedNames {
		if !slices.ContainsFunc(globs, func(glob string) bool { return match(glob, name) }) {
			continue
		}
		if d := byName[name]; !d.hidden() {
			pairs = append(pairs, Pair{name, d.get(c)})
		}
	}
	return pairs
}

// Secret reports whether logs must not show the value of a directive, which may go by any of its
// names.
func Secret(name string) bool {
	d := byName[strings.ToLower(name)]
	return d != nil && d.has(secret)
}

// SetError names the directive because of which CONFIG SET changed nothing.
type SetError struct {
	Name    string
	Unknown bool
	Err     error
}

func (e *SetError) Error() string {
	if e.Unknown {
		return fmt.Sprintf("Unknown option or number of arguments for CONFIG SET - '%s'", e.Name)
	}
	return fmt.Sprintf("CONFIG SET failed (possibly related to argument '%s') - %v", e.Name, e.Err)
}

func (e *SetError) Unwrap() error { return e.Err }

// Set checks several new values and returns the configuration with all of them, and the
// names (never the aliases) of the changed directives. One that names a file of TLS always counts as
// changed, because the file may have. c does not change, so that the caller can go back.
// local says that the request came from this machine.
func (c *Config) Set(pairs []Pair, local bool) (*Config, []string, error) {
	next := c.clone()
	var changed []string
	seen := map[*directive]bool{}
	for _, p := range pairs {
		d := byName[strings.ToLower(p.Name)]
		if d == nil || d.has(fileOnly) {
			return nil, nil, &SetError{Name: p.Name, Unknown: true}
		}
		if err := c.settable(d, seen, local); err != nil {
			return nil, nil, &SetError{Name: p.Name, Err: err}
		}
		seen[d] = true
		before := d.get(next)
		if err := d.set(next, []string{p.Value}); err != nil {
			return nil, nil, &SetError{Name: p.Name, Err: err}
		}
		if d.get(next) != before || d.has(reread) {
			changed = append(changed, d.name)
		}
	}
	return next, changed, nil
}

func (c *Config) settable(d *directive, seen map[*directive]bool, local bool) error {
	switch {
	case d.has(immutable):
		return errImmutable
	case d.has(protected) && (c.EnableProtectedConfs == "no" || c.EnableProtectedConfs == "local" && !local):
		return errProtected
	case seen[d]:
		return errors.New("duplicate parameter")
	}
	return nil
}

func (c *Config) clone() *Config {
	next := *c
	next.Users, next.Renames = slices.Clip(c.Users), slices.Clip(c.Renames) // lines are appended in place
	next.inert = maps.Clone(c.inert)
	return &next
}
