package config

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/internal/keymetrics"
)

// addNames reads a line of lockstep-key-groups or lockstep-watched-keys. The lines of one file add up, and so do those
// of the command line. A line from another source replaces them, and so does an empty one.
func (l *loader) addNames(d *directive, words []string) error {
	names, err := namesOfLine(d.name, words)
	if err != nil {
		return err
	}
	if source, given := l.nameLists[d.name]; given && source == l.sourceName && len(names) > 0 {
		earlier := strings.Fields(d.get(l.config))
		names = slices.Concat(earlier, slices.DeleteFunc(names, func(name string) bool { return slices.Contains(earlier, name) }))
	}
	l.nameLists[d.name] = l.sourceName
	return d.set(l.config, names)
}

// namesOfLine takes each word for one name, and encodes the spaces of a quoted one. But a single word may be the whole
// list in quotes, as CONFIG SET takes it.
func namesOfLine(directive string, words []string) (names []string, _ error) {
	if len(words) != 1 {
		for _, word := range words {
			names = append(names, encodeSpaces(word))
		}
		return names, nil
	}
	names = strings.Fields(words[0])
	lacksWildcard := func(pattern string) bool { return !strings.ContainsAny(pattern, "*?[") }
	if directive == keymetrics.GroupsDirective && len(names) > 1 && slices.ContainsFunc(names, lacksWildcard) {
		return nil, fmt.Errorf("%.60q could be one pattern or %d: write %.80s for one, or leave out the quotes",
			words[0], len(names), encodeSpaces(words[0]))
	}
	return names, nil
}

// spaces are the characters at which strings.Fields splits.
var spaces = regexp.MustCompile(`[\s\v\x{85}\p{Z}]`)

func encodeSpaces(name string) string { return spaces.ReplaceAllStringFunc(name, keymetrics.Encode) }
