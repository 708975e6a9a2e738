package acl

import (
	"maps"
	"slices"
)

// Permits reports whether a user may do just what other rules allow, however they are spelled: "+@all -flushall" equals
// "allcommands -FLUSHALL". Patterns count as equal only letter for letter. Rules that cannot be used equal nothing.
func (all *Users) Permits(u *User, rules []string) bool {
	other, err := all.Stage(u.name, append([]string{"reset"}, rules...))
	return err == nil && slices.EqualFunc(u.selectors, other.selectors, (*selector).equals)
}

func (s *selector) equals(o *selector) bool {
	sameWords := func(a, b []string) bool {
		return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
	}
	sameCommands := slices.Equal(s.allowed, o.allowed) && maps.EqualFunc(s.firstArgs, o.firstArgs, sameWords)
	sameData := sameWords(s.keyRules(), o.keyRules()) && s.databaseRule() == o.databaseRule()
	return sameCommands && sameData && sameWords(s.channelRules(), o.channelRules())
}
