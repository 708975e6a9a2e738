package lineage

import (
	"fmt"
	"strconv"
	"strings"
)

// The kinds of fork in the text form.
const (
	forkFailover = "failover"
	forkReloaded = "reloaded"
)

// FormatAncestors writes each ancestor as ID/THROUGH/KIND, with spaces between them. It avoids the
// characters at which clients split the fields of INFO.
func FormatAncestors(ancestors []Ancestor) string {
	words := make([]string, len(ancestors))
	for i, a := range ancestors {
		kind := forkFailover
		if a.Reloaded {
			kind = forkReloaded
		}
		words[i] = fmt.Sprintf("%s/%d/%s", a.ID, a.Through, kind)
	}
	return strings.Join(words, " ")
}

// ParseAncestors reads what FormatAncestors writes. An unknown kind counts as Reloaded, which asks a person.
func ParseAncestors(text string) (ancestors []Ancestor, err error) {
	for word := range strings.FieldsSeq(text) {
		id, rest, _ := strings.Cut(word, "/")
		offset, kind, _ := strings.Cut(rest, "/")
		through, err := strconv.ParseInt(offset, 10, 64)
		if err != nil || through < 0 || id == "" {
			return nil, fmt.Errorf("ancestor %.80q: want ID/OFFSET/KIND", word)
		}
		ancestors = append(ancestors, Ancestor{ID: id, Through: through, Reloaded: kind != forkFailover})
	}
	return ancestors, nil
}
