// Package preview spells users' values for a terminal: on one line, without control characters, and cut if they are long.
package preview

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/lockstep-db/lockstep/internal/human"
	"github.com/lockstep-db/lockstep/server/data/store"
)

const (
	// shownBytes of a text are enough to recognize it, and leave room for others on its line.
	shownBytes = 100
	// shownWords is how many arguments of a command, or names and values of a collection, are shown.
	shownWords = 12
)

// Quoted spells a text as a Go string. A long one is cut, and followed by its length.
func Quoted(text []byte) string {
	if len(text) <= shownBytes {
		return strconv.Quote(string(text))
	}
	end := shownBytes
	for end > shownBytes-utf8.UTFMax && !utf8.RuneStart(text[end]) {
		end--
	}
	return fmt.Sprintf("%q…(%d bytes)", text[:end], len(text))
}

// Word is Quoted, but leaves out quotation marks that change nothing.
func Word(text []byte) string {
	quoted := Quoted(text)
	if len(text) > 0 && quoted == `"`+string(text)+`"` && !strings.ContainsAny(quoted, " …") {
		return string(text)
	}
	return quoted
}

// Arguments spells those of a command. If there are many, the ones that are shown include the argument at the index focus.
func Arguments(args [][]byte, focus int) (words []string) {
	if focus >= shownWords-1 { // with the value behind a key
		words, args = append(words, "…"), args[focus:]
	}
	for _, arg := range args[:min(len(args), shownWords)] {
		words = append(words, Word(arg))
	}
	if more := len(args) - shownWords; more > 0 {
		words = append(words, fmt.Sprintf("…(%d more)", more))
	}
	return words
}

// Value spells the value that a key had at a time, in Unix milliseconds.
func Value(e store.Entry, at int64) string {
	var c collection
	switch e.Type() {
	case store.TypeString:
		return Quoted(e.StringBytes(nil))
	case store.TypeList:
		e.List().Each(func(element []byte) bool { return c.add(element) })
		return c.text(e.List().Len(), "element", "elements")
	case store.TypeSet:
		e.Set().Each(func(member []byte) bool { return c.add(member) })
		return c.text(e.Set().Len(), "member", "members")
	case store.TypeSortedSet:
		e.SortedSet().Each(func(member []byte, score float64) bool {
			return c.add(member, strconv.AppendFloat(nil, score, 'f', -1, 64))
		})
		return c.text(e.SortedSet().Len(), "member", "members")
	case store.TypeHash:
		live := e.HashAt(at)
		live.Each(func(field, value []byte) bool { return c.add(field, value) })
		return c.text(live.Len(), "field", "fields")
	default:
		s := e.Stream()
		return fmt.Sprintf("%s, the last ID is %d-%d", human.Count(s.Length, "entry", "entries"), s.LastID.Ms, s.LastID.Seq)
	}
}

// collection gathers the first elements of a value.
type collection struct {
	elements []string
	words    int
}

// add takes a member, or a name with its value, and reports whether there is room for another.
func (c *collection) add(words ...[]byte) bool {
	spelled := make([]string, len(words))
	for i, word := range words {
		spelled[i] = Quoted(word)
	}
	c.elements, c.words = append(c.elements, strings.Join(spelled, ": ")), c.words+len(words)
	return c.words < shownWords
}

func (c *collection) text(length int, one, other string) string {
	if length > len(c.elements) {
		c.elements = append(c.elements, "…")
	}
	return fmt.Sprintf("%s {%s}", human.Count(length, one, other), strings.Join(c.elements, ", "))
}
