package keypatterns

import (
	"regexp"
	"strings"
)

// through returns a name up to and including the first of some delimiters, or all of it.
func through(name, delimiters string) string {
	if i := strings.IndexAny(name, delimiters); i >= 0 {
		return name[:i+1]
	}
	return name
}

func firstPiece(name string) string { return through(name, delimiters) }

// firstSegment is what a wildcard and its delimiter stand for.
func firstSegment(name string) string { return through(name, majorDelimiters) }

// nextMajorDelimiter is empty if there is none.
func nextMajorDelimiter(name string) string {
	if i := strings.IndexAny(name, majorDelimiters); i >= 0 {
		return name[i : i+1]
	}
	return ""
}

var numberedWord = regexp.MustCompile(`^([A-Za-z]{3,})[0-9]+(?:[:/|._-]|$)`)

// wordBeforeNumber returns "user" for "user17", and nothing for a name of another form.
func wordBeforeNumber(name string) string {
	if match := numberedWord.FindStringSubmatch(name); match != nil {
		return match[1]
	}
	return ""
}

type pieceKind int

const (
	word        pieceKind = iota // such as "cart:", "v2:", "{default}:" or a lone delimiter
	shortNumber                  // one or two digits and a major delimiter
	identifier                   // never stays, however many names share it
)

var (
	shortNumberPiece = regexp.MustCompile(`^[0-9]{1,2}[:/|]$`)
	// identifierPiece has digits but no letter, three digits, or digits in two places, as hashes and UUIDs do.
	identifierPiece = regexp.MustCompile(`(?s)^\PL*[0-9]\PL*$|[0-9]{3}|[0-9][^0-9]+[0-9]|^[0-9a-f]{8,}\PL?$`)
)

func kindOf(piece string) pieceKind {
	switch {
	case shortNumberPiece.MatchString(piece):
		return shortNumber
	case identifierPiece.MatchString(piece):
		return identifier
	}
	return word
}
