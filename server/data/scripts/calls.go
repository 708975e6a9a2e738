package scripts

import (
	"regexp"
	"slices"
)

var (
	quotedWord   = regexp.MustCompile(`["'\[](\w+)["'\]]`)
	computedCall = regexp.MustCompile(`call\s*\(\s*[^\s"']`)
)

// MayCall guesses from the script's text whether it calls a command that matches: one whose name it quotes, or any if a
// call does not begin with a quoted name.
func (cs *Cached) MayCall(matches func(name string) bool) bool {
	quotesOne := slices.ContainsFunc(quotedWord.FindAllStringSubmatch(cs.body, -1), func(m []string) bool { return matches(m[1]) })
	return quotesOne || computedCall.MatchString(cs.body)
}
