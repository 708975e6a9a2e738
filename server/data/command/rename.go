package command

import (
	"errors"
	"maps"
	"slices"
)

// Rename has clients call a command by another name, or not at all if that is empty. Effects, ACL rules and
// statistics keep the true name, so that replicas and the log do not depend on this server's configuration.
func (t *Table) Rename(from, to string) error {
	spec := t.offered([]byte(from))
	if spec == nil {
		return ErrNoSuchCommand
	}
	if other := t.offered([]byte(to)); other != nil && other != spec {
		return errors.New("the new name is that of another command")
	}
	if t.aliases == nil {
		t.aliases = map[string]*Spec{}
	}
	maps.DeleteFunc(t.aliases, func(_ string, s *Spec) bool { return s == spec })
	if to != "" {
		t.aliases[lower(to)] = spec
		t.longestAlias = max(t.longestAlias, len(to))
	}
	spec.trueName = []byte(upper(spec.Name))
	for _, sub := range spec.Subcommands {
		sub.trueName = spec.trueName
	}
	return nil
}

// AddInternal adds commands that only streams can call. Neither COMMAND nor ACL CAT lists them.
func (t *Table) AddInternal(specs ...*Spec) {
	t.Add(specs...)
	t.top = t.top[:len(t.top)-len(specs)]
	for _, s := range specs {
		s.trueName, s.Categories, s.internal = []byte(s.Name), 0, true
	}
}

// ErrNoSuchCommand says that there is nothing to rename.
var ErrNoSuchCommand = errors.New("there is no such command")

// Resolve is Lookup with the names that Rename has given. A primary's stream or a log has the true ones,
// unless Redis has written it.
func (t *Table) Resolve(args [][]byte, inStream bool) (*Spec, error) {
	spec := t.lookup.find(args[0])
	if spec == nil || spec.trueName != nil && !inStream {
		spec = t.offered(args[0])
	}
	return spec.match(args)
}

// offered returns the command that clients call by a name; nil when there is none.
func (t *Table) offered(name []byte) *Spec {
	if spec := t.lookup.find(name); spec != nil && spec.trueName == nil {
		return spec
	}
	if len(name) > t.longestAlias {
		return nil
	}
	return t.aliases[lower(string(name))]
}

// withTrueName leaves the request as it is, because one that has to wait is resolved again.
func (s *Spec) withTrueName(args [][]byte) [][]byte {
	return slices.Concat([][]byte{s.trueName}, args[1:])
}
