// Package keypatterns learns from a sample of names the glob patterns that a person would write for them, such as
// "user:*:cart". It is one pure function.
//
// Names are split into pieces, each of which ends with a delimiter, and are arranged as a tree of those pieces. A piece
// that many names share stays as text. Any other becomes a *, which reaches to the next major delimiter.
package keypatterns

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

const (
	majorDelimiters = ":/|"
	delimiters      = majorDelimiters + "._-"

	deepest = 12
	// longestText leaves room for wildcards within keymetrics.MaxNameBytes, and stays short of where sampled names are cut.
	longestText = 200

	// A piece stays if fewestNames sampled names have it, and they stand for leastShare of their parent's keys or bytes.
	fewestNames = 8
	leastShare  = 0.01
	// A first piece also stays with two names if it has heavyShare of all bytes, since a few keys may fill the memory.
	heavyShare = 0.05
	// More than mostSiblings pieces in one place are names of users or tenants. Only those with crowdShare stay then.
	mostSiblings = 16
	crowdShare   = 0.1
	// A short number stays if nearly all names have it, as the version does in Django's ":1:views".
	numberShare = 0.9
)

// Sample is a sampled name, and how many keys and bytes it stands for.
type Sample struct {
	Name        string
	Keys, Bytes float64
}

// Learn returns up to most patterns, the most specific first. Each matches a sampled name. Names that
// have nothing in common with others get none.
func Learn(samples []Sample, most int) []string {
	byName := map[string]Sample{} // a key may have been sampled both by count and by size
	for _, s := range samples {
		byName[s.Name] = Sample{Name: s.Name, Keys: byName[s.Name].Keys + s.Keys, Bytes: byName[s.Name].Bytes + s.Bytes}
	}
	var all names
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		all = append(all, byName[name])
	}
	found := learned{}
	found.descend(pattern{}, all)
	return found.best(most)
}

// names are samples without the beginning that a pattern has matched.
type names []Sample

func (n names) sum() (keys, bytes float64) {
	for _, s := range n {
		keys, bytes = keys+s.Keys, bytes+s.Bytes
	}
	return keys, bytes
}

// shares returns which part of a whole's keys and bytes the names stand for.
func (n names) shares(wholeKeys, wholeBytes float64) (keys, bytes float64) {
	keys, bytes = n.sum()
	return keys / max(wholeKeys, 1), bytes / max(wholeBytes, 1)
}

// groupBy groups names by the beginning that cut finds.
func (n names) groupBy(cut func(name string) string) map[string]names {
	groups := map[string]names{}
	for _, s := range n {
		beginning := cut(s.Name)
		groups[beginning] = append(groups[beginning], s)
	}
	return groups
}

// after returns the names without the beginning that cut finds.
func (n names) after(cut func(name string) string) names {
	rests := slices.Clone(n)
	for i := range rests {
		rests[i].Name = rests[i].Name[len(cut(rests[i].Name)):]
	}
	return rests
}

// pattern is the beginning of a glob.
type pattern struct {
	glob    string
	closed  string // glob with a final *, but without wildcards and delimiters that add nothing to it: "a:*" for "a:*:"
	literal int    // bytes of text in closed
	depth   int
}

var globEscapes = strings.NewReplacer(`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`, `]`, `\]`)

func (p pattern) withText(text string) pattern {
	glob := p.glob + globEscapes.Replace(text)
	return pattern{glob: glob, closed: glob + "*", literal: p.literal + len(text), depth: p.depth + 1}
}

func (p pattern) withWildcard(delimiter string) pattern {
	p.glob, p.depth = p.glob+"*"+delimiter, p.depth+1
	return p
}

// learned has the weight of each glob.
type learned map[string]weight

type weight struct {
	literal int
	bytes   float64
}

func (l learned) add(glob string, literal int, members names) {
	if glob != "" && len(members) > 0 {
		_, bytes := members.sum()
		l[glob] = weight{literal: literal, bytes: l[glob].bytes + bytes}
	}
}

// descend finds the patterns for names that begin with p.
func (l learned) descend(p pattern, members names) {
	if p.depth >= deepest {
		l.add(p.closed, p.literal, members)
		return
	}
	wholeKeys, wholeBytes := members.sum()
	var variable names
	pieces := members.groupBy(firstPiece)
	staying := stayingPieces(p, pieces, wholeKeys, wholeBytes)
	for _, piece := range slices.Sorted(maps.Keys(pieces)) {
		next := p.withText(piece)
		switch {
		case !staying[piece]:
			variable = append(variable, pieces[piece]...)
		case strings.ContainsAny(piece[len(piece)-1:], delimiters):
			l.descend(next, pieces[piece].after(firstPiece))
		default: // the names end here
			l.add(next.glob, next.literal, pieces[piece])
		}
	}
	l.generalize(p, variable, wholeKeys, wholeBytes)
}

// generalize finds the patterns for names that go on with a piece that does not stay.
func (l learned) generalize(p pattern, variable names, wholeKeys, wholeBytes float64) {
	var rest names
	stems := variable.groupBy(wordBeforeNumber)
	for _, stem := range slices.Sorted(maps.Keys(stems)) {
		members, next := stems[stem], p.withText(stem)
		keys, bytes := members.shares(wholeKeys, wholeBytes)
		if stem != "" && len(members) >= fewestNames && max(keys, bytes) >= crowdShare && len(next.glob) <= longestText {
			l.addWildcard(next, members)
		} else {
			rest = append(rest, members...)
		}
	}
	l.addWildcard(p, rest)
}

// addWildcard goes on behind the names' next major delimiter.
func (l learned) addWildcard(p pattern, members names) {
	groups := members.groupBy(nextMajorDelimiter)
	for _, delimiter := range slices.Sorted(maps.Keys(groups)) {
		if group := groups[delimiter]; delimiter == "" || len(group) < fewestNames {
			l.add(p.closed, p.literal, group)
		} else {
			l.descend(p.withWildcard(delimiter), group.after(firstSegment))
		}
	}
}

// stayingPieces decides which of the pieces that follow p are text.
func stayingPieces(p pattern, pieces map[string]names, wholeKeys, wholeBytes float64) map[string]bool {
	shares := map[string]float64{}
	for piece, members := range pieces {
		keys, bytes := members.shares(wholeKeys, wholeBytes)
		common := len(members) >= fewestNames
		stays := false
		switch kind := kindOf(piece); {
		case piece == "" || len(p.withText(piece).glob) > longestText:
		case kind == word:
			stays = (common && max(keys, bytes) >= leastShare) || (p.depth == 0 && len(members) > 1 && bytes >= heavyShare)
		case kind == shortNumber:
			stays = common && keys >= numberShare
		}
		if stays {
			shares[piece] = max(keys, bytes)
		}
	}
	crowded := p.depth > 0 && len(shares) > mostSiblings
	staying := map[string]bool{}
	for piece, share := range shares {
		staying[piece] = !crowded || share >= crowdShare
	}
	return staying
}

func (l learned) best(most int) []string {
	globs := slices.SortedFunc(maps.Keys(l), func(a, b string) int {
		return cmp.Or(cmp.Compare(l[b].bytes, l[a].bytes), cmp.Compare(a, b))
	})
	globs = globs[:min(len(globs), most)]
	slices.SortStableFunc(globs, func(a, b string) int { return cmp.Compare(l[b].literal, l[a].literal) })
	return globs
}
