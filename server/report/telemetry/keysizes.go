package telemetry

import (
	"fmt"
	"math/bits"
	"math/rand/v2"
	"strings"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// mostSized is at how many keys INFO looks to tell how their sizes are distributed. It takes about
// half a millisecond, and no write has to count anything.
const mostSized = 8192

// sizeClasses is one more than the greatest power of two that a size can reach.
const sizeClasses = 64

// Keysizes tells for each database and type how many keys have how many bytes or items, by
// powers of two: 4=7 stands for seven keys with 4 to 7. If there are more keys than mostSized, the
// numbers are estimated from that many, which are drawn at random.
func (b *Info) Keysizes(keyspace *store.Keyspace) {
	b.Section("Keysizes")
	used := 0
	for i := range keyspace.Databases() {
		if keyspace.DB(i).Len() > 0 {
			used++
		}
	}
	for i := range keyspace.Databases() {
		db := keyspace.DB(i)
		if db.Len() == 0 {
			continue
		}
		var sizes [store.TypeStream][sizeClasses]int // the last type has none
		seen := db.Sample(rand.Uint64(), max(mostSized/used, 1), func(e store.Entry) {
			if e.Type() < store.TypeStream {
				sizes[e.Type()][bits.Len(uint(itemsOf(e)))]++
			}
		})
		for _, t := range []struct {
			of   store.Type
			name string
		}{
			{store.TypeString, "strings_sizes"}, {store.TypeList, "lists_items"}, {store.TypeSet, "sets_items"},
			{store.TypeSortedSet, "zsets_items"}, {store.TypeHash, "hashes_items"},
		} {
			if text := distribution(&sizes[t.of], db.Len(), seen); text != "" {
				b.Field(fmt.Sprintf("db%d_distrib_%s", i, t.name), text)
			}
		}
	}
}

// itemsOf is the length of a string, or how many items another value has.
func itemsOf(e store.Entry) int {
	switch e.Type() {
	case store.TypeList:
		return e.List().Len()
	case store.TypeSet:
		return e.Set().Len()
	case store.TypeSortedSet:
		return e.SortedSet().Len()
	case store.TypeHash:
		return e.Hash().Len()
	}
	return e.StringLen()
}

// distribution spells how many of all keys are in each class, when seen of them were looked at.
func distribution(classes *[sizeClasses]int, all, seen int) string {
	var parts []string
	for class, n := range classes {
		if n == 0 {
			continue
		}
		least := "0"
		if class > 0 {
			power := class - 1
			least = fmt.Sprint(1<<(power%10)) + strings.TrimSpace(" KMGTPE"[power/10:power/10+1])
		}
		parts = append(parts, fmt.Sprintf("%s=%d", least, (n*all+seen/2)/seen))
	}
	return strings.Join(parts, ",")
}
