package trial

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/data/store"
)

// namedDifferences are enough to tell which part of an application is concerned.
const namedDifferences = 20

// summary is all that is compared of a key. The zero value is a key that does not exist.
type summary struct {
	kind     store.Type
	expireAt int64 // Unix milliseconds; 0: never
	value    server.ValueHash
	expired  bool // at the moment of the comparison, though the key has not been deleted yet
}

func summarize(e store.Entry, now int64) summary {
	s := summary{kind: e.Type(), value: server.HashValue(e, now)}
	s.expireAt, _ = e.ExpireAt()
	s.expired = s.value.Empty || (s.expireAt != 0 && s.expireAt <= now)
	return s
}

func (s summary) live() bool { return s.kind != 0 && !s.expired }

// differ says in what two sides of a key differ; empty if in nothing that replication keeps equal.
func differ(ours, theirs summary) Aspect {
	switch {
	case !ours.live() && !theirs.live():
		return ""
	case ours.kind == 0:
		return OnlyAtSource
	case theirs.kind == 0:
		return OnlyInLockstep
	case ours.kind != theirs.kind:
		return InType
	case ours.value.Sum != theirs.value.Sum:
		return InValue
	case ours.expireAt != theirs.expireAt:
		return InTTL
	}
	return ""
}

// comparison takes each key of the source's snapshot out of Lockstep's data, so that what remains is only in Lockstep.
// It implements keycopy.SnapshotVisitor.
type comparison struct {
	ours      *store.Keyspace
	libraries map[string]string // ours that the snapshot has not had yet: sources by their first line
	now       int64             // Unix milliseconds
	taken     summary           // our side of the key that was announced last
	theirDBs  map[int]bool      // those in which the snapshot has had a key
	result    Compared
}

func newComparison(ours *store.Keyspace, libraries [][]byte, now int64) *comparison {
	c := &comparison{ours: ours, libraries: map[string]string{}, now: now, theirDBs: map[int]bool{}}
	for _, source := range libraries {
		c.libraries[firstLine(string(source))] = string(source)
	}
	return c
}

// largeValue is the size from which on the memory of our value is returned before the source's value takes as much.
const largeValue = 1 << 20

func (c *comparison) Next(db int, key []byte) {
	c.taken, c.theirDBs[db] = summary{}, true
	if db >= c.ours.Databases() {
		return
	}
	e, found := c.ours.DB(db).Find(key)
	if !found {
		return
	}
	c.taken = summarize(e, c.now)
	large := e.Size() >= largeValue
	c.ours.DB(db).Delete(key)
	if large {
		c.ours.Reclaim(math.MaxInt)
		c.ours.GiveBack(1)
		for c.ours.Step(math.MaxInt32) {
		}
	}
}

func (c *comparison) Entry(db int, e store.Entry) { c.judge(db, e.Key(), c.taken, summarize(e, c.now)) }

// Unsupported keys are reported as such, and not once more as differences.
func (c *comparison) Unsupported(db int, key []byte) {
	if db < c.ours.Databases() {
		c.ours.DB(db).Delete(key)
	}
}

func (c *comparison) Library(source string) {
	name := firstLine(source)
	switch ours, found := c.libraries[name]; {
	case !found:
		c.note(Difference{Key: Key{Name: name}, Type: libraryType, Aspect: OnlyAtSource})
	case ours != source:
		c.note(Difference{Key: Key{Name: name}, Type: libraryType, Aspect: InValue})
	}
	delete(c.libraries, name)
}

// allowFlush takes the command behind the snapshot's offset, and the database in which it runs. A replica of Redis 8 counts
// a flush into its offset only when it has freed the memory, so a snapshot that it makes meanwhile has that flush already.
func (c *comparison) allowFlush(command string, selected int) {
	switch {
	case command == "FLUSHALL" && len(c.theirDBs) == 0:
		c.ours.FlushAll()
	case command == "FLUSHDB" && !c.theirDBs[selected]:
		c.ours.DB(selected).Clear()
	}
}

// finish is called behind the end of the snapshot.
func (c *comparison) finish() *Compared {
	for db := range c.ours.Databases() {
		c.ours.DB(db).Each(func(e store.Entry) bool {
			c.judge(db, e.Key(), summarize(e, c.now), summary{})
			return true
		})
	}
	for _, name := range slices.Sorted(maps.Keys(c.libraries)) {
		c.note(Difference{Key: Key{Name: name}, Type: libraryType, Aspect: OnlyInLockstep})
	}
	return &c.result
}

func (c *comparison) judge(db int, key []byte, ours, theirs summary) {
	if ours.live() || theirs.live() {
		c.result.Keys++
	}
	aspect := differ(ours, theirs)
	if aspect == "" {
		if theirs.live() && ours.value.Bookkeeping != theirs.value.Bookkeeping {
			c.result.Bookkeeping++
		}
		return
	}
	kind := theirs.kind
	if aspect == OnlyInLockstep {
		kind = ours.kind
	}
	c.note(Difference{Key: Key{DB: db, Name: string(key)}, Type: kind.String(), Aspect: aspect})
}

func (c *comparison) note(d Difference) {
	c.result.Different++
	if len(c.result.Examples) < namedDifferences {
		d.Name = quoted(d.Name)
		c.result.Examples = append(c.result.Examples, d)
	}
}

// firstLine has the name of a function library.
func firstLine(source string) string {
	line, _, _ := strings.Cut(source, "\n")
	return line
}
