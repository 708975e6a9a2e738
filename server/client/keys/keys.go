// Package keys has what the parts of the server share that keep clients' interest in keys and
// channels: a key's name, the keys of a command, and maps that shrink. It has no state.
package keys

import (
	"slices"

	"github.com/lockstep-db/lockstep/internal/slots"
)

// Name is a key in a database.
type Name struct {
	DB  int
	Key string
}

// Set is some keys, such as those of a database. Nobody has to list them: each part asks about the
// keys that it knows.
type Set func(Name) bool

// All is the Set of all keys.
func All(Name) bool { return true }

// In is the Set of the keys in some databases.
func In(databases ...int) Set { return func(n Name) bool { return slices.Contains(databases, n.DB) } }

// InSlots is the Set of the keys in some hash slots.
func InSlots(set slots.Set) Set { return func(n Name) bool { return set.Has(slots.Of([]byte(n.Key))) } }

// Interest is roughly how many bytes a subscription, a prefix, or a key that is watched or waited
// for costs its client.
func Interest(name string) int { return len(name) + 100 }
