package contenthash

import (
	"bytes"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
)

// LibraryDB stands for the database of a function library.
const LibraryDB = -1

// Key is a key, or a function library by the first line of its source.
type Key struct {
	DB   int
	Name string
}

// Options say how to hash. Servers that want to compare need the same Salt and Now.
type Options struct {
	Salt uint64
	Now  int64   // in Unix milliseconds: what has expired by then is left out
	Find []KeyID // keys whose names to note
}

// Hasher makes the sums of the data set as it was at one moment, while the data goes on changing.
type Hasher struct {
	options Options
	cut     *store.Cut
	sums    Sums
	found   []Key

	walked, total int64 // keys, with those that have expired
	counted       int64 // keys in the sums

	pass   pass
	budget int // for pass.work
}

// Begin takes the keyspace's cut. The libraries are the sources of all function libraries. Whoever needs the cut
// before the hasher has finished gets it, and yielded is called; the hasher is useless then. The error is
// store.ErrCutActive.
func Begin(keyspace *store.Keyspace, libraries [][]byte, o Options, yielded func()) (*Hasher, error) {
	h := &Hasher{options: o, pass: pass{now: o.Now}, sums: Sums{salt: o.Salt}, total: int64(keyspace.Len())}
	cut, err := keyspace.Cut(h.addWhole)
	if err != nil {
		return nil, err
	}
	h.cut = cut
	cut.Parts = h.addInParts
	cut.Yielded = yielded
	for _, source := range libraries {
		firstLine, _, _ := bytes.Cut(source, []byte("\n"))
		name := h.identify(LibraryDB, firstLine)
		h.sums.add(idOf(name), join(name, xxh3.Hash(source)))
	}
	return h, nil
}

// Step does about the work of hashing n short keys or elements, and reports whether the sums are complete.
func (h *Hasher) Step(n int) (done bool) {
	h.pass.work, h.budget = 0, n
	return h.cut.Step(n)
}

// Abort releases the cut.
func (h *Hasher) Abort() { h.cut.Abort() }

// Progress is how many keys have been reached, and how many there are.
func (h *Hasher) Progress() (keys, total int64) { return h.walked, h.total }

// Buffered is about how many bytes are held only for the hasher, apart from store.Keyspace.Withheld.
func (h *Hasher) Buffered() int64 { return int64(h.cut.Kept() + h.cut.Settled()) }

// Result returns the sums, how many keys they cover, and which of the keys to find were among them.
func (h *Hasher) Result() (sums *Sums, keys int64, found []Key) { return &h.sums, h.counted, h.found }

// identify hashes the name of a key, and notes the name if it was asked for.
func (h *Hasher) identify(db int, key []byte) (name uint64) {
	name = join(xxh3.Hash(key), uint64(db))
	if slices.Contains(h.options.Find, idOf(name)) {
		h.found = append(h.found, Key{DB: db, Name: string(key)})
	}
	return name
}

func idOf(name uint64) KeyID { return KeyID(name >> (64 - keyIDBits)) }

// header is a key without its value.
type header struct {
	id   KeyID
	hash uint64
}

// reach begins with a key, unless it has expired.
func (h *Hasher) reach(db int, e store.Entry) (key header, live bool) {
	h.walked++
	expireAt, _ := e.ExpireAt()
	if h.pass.expired(expireAt) {
		return header{}, false
	}
	name := h.identify(db, e.Key())
	return header{id: idOf(name), hash: join(join(name, typeTags[e.Type()]), uint64(expireAt))}, true
}

// typeTags keep the hash independent of the numbers that package store gives its types.
var typeTags = [...]uint64{
	store.TypeString: 1, store.TypeList: 2, store.TypeSet: 3, store.TypeSortedSet: 4, store.TypeHash: 5, store.TypeStream: 6,
}

// finish adds a key to the sums, unless it is a hash whose fields have all expired.
func (h *Hasher) finish(key header, v *value) {
	if v.elements > 0 {
		h.counted++
		h.sums.add(key.id, join(key.hash, v.sum))
	}
	if h.pass.work > h.budget {
		h.cut.Enough()
	}
}

func (h *Hasher) addWhole(db int, e store.Entry) {
	key, live := h.reach(db, e)
	if !live {
		return
	}
	v := value{pass: &h.pass}
	v.addWhole(e)
	h.finish(key, &v)
}

// addInParts implements store.Cut.Parts.
func (h *Hasher) addInParts(db int, e store.Entry) (more func(n int) (done bool)) {
	expireAt, _ := e.ExpireAt()
	if !dataset.Large(e) || h.pass.expired(expireAt) {
		return nil
	}
	key, _ := h.reach(db, e)
	v := &value{pass: &h.pass}
	addPart := v.freeze(e)
	return func(n int) bool {
		if !addPart(n) {
			return false
		}
		h.finish(key, v)
		return true
	}
}
