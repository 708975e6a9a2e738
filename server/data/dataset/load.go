package dataset

import (
	"errors"
	"fmt"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// ErrDuplicate says that a value has the same member or field twice.
var ErrDuplicate = errors.New("an element occurs twice")

// ErrEnd says that a value has ended before its last part.
var ErrEnd = errors.New("the value ends too early")

// Loader puts values into databases, part by part where they come so. The zero value
// is ready to use.
type Loader struct {
	db   *store.DB // of the value under way; nil: none is
	key  []byte    // of the value under way
	list *store.ListLoader

	stream streamLoader // of a stream under way
	long   longString   // under way

	elements [][]byte // empty; its memory is used again for each batch of elements
}

// Load gives key the value v with an expiry time in Unix milliseconds (0: none). The key
// must not exist, and v must not be empty. If v is only the first part of a value, More
// adds the others; a list or a string appears with the last one. After an error no part of the value
// is left.
func Load(db *store.DB, key []byte, v *rdb.Value, expireAt int64) error {
	var l Loader
	return l.Load(db, key, v, expireAt)
}

// Load is the function of that name.
func (l *Loader) Load(db *store.DB, key []byte, v *rdb.Value, expireAt int64) error {
	if l.db != nil {
		l.Abandon()
		return ErrEnd
	}
	if v.Type == rdb.TypeString && !v.More {
		db.SetString(key, v.Data, expireAt)
		return nil
	}
	if v.More {
		l.db, l.key = db, append(l.key[:0], key...)
		key = l.key // the caller's bytes are only valid now
	}
	err := l.begin(db, key, v, expireAt)
	if err != nil {
		db.Delete(key)
		l.Abandon()
		return fmt.Errorf("load %v: %w", v.Type, err)
	}
	return nil
}

// More adds the next part of the value under way.
func (l *Loader) More(v *rdb.Value) error {
	if l.db == nil {
		return ErrEnd
	}
	if err := l.add(l.db, l.key, v); err != nil {
		l.Abandon()
		return fmt.Errorf("load %v: %w", v.Type, err)
	}
	if !v.More {
		l.db = nil
	}
	return nil
}

// Abandon removes the value under way, if there is one.
func (l *Loader) Abandon() {
	if l.list != nil {
		l.list.Drop()
		l.list = nil
	}
	l.long.drop()
	if l.db != nil {
		l.db.Delete(l.key)
		l.db = nil
	}
}

// begin makes the value, packed if it is.
func (l *Loader) begin(db *store.DB, key []byte, v *rdb.Value, expireAt int64) error {
	switch v.Type {
	case rdb.TypeString:
		if err := l.long.begin(db, key, int(v.Count), expireAt); err != nil {
			return err
		}
		return l.add(db, key, v)
	case rdb.TypeStream:
		return l.loadStream(db, key, v, expireAt)
	case rdb.TypeList:
		if node, ok := soleListpack(v); ok && db.SetListPacked(key, node, expireAt) {
			return nil
		}
		l.list = db.LoadList(key, expireAt)
		return l.add(db, key, v)
	case rdb.TypeSet:
		switch v.Form {
		case rdb.FormIntset:
			db.SetSetPacked(key, store.EncodingIntset, v.Data, expireAt)
			return nil
		case rdb.FormListpack:
			db.SetSetPacked(key, store.EncodingListpack, v.Data, expireAt)
			return nil
		}
	case rdb.TypeHash:
		if v.Form == rdb.FormListpack {
			db.SetHashPacked(key, v.Data, expireAt)
			return nil
		}
	case rdb.TypeSortedSet:
		if v.Form == rdb.FormListpack {
			_, err := db.SetSortedSetPacked(key, v.Data, expireAt)
			return err
		}
	}
	if err := l.add(db, key, v); err != nil {
		return err
	}
	if expireAt != 0 {
		db.SetExpire(key, expireAt)
	}
	return nil
}

// add adds elements to the value at a key.
func (l *Loader) add(db *store.DB, key []byte, v *rdb.Value) error {
	switch v.Type {
	case rdb.TypeString:
		l.long.add(key, v)
		return nil
	case rdb.TypeList:
		return l.addList(v)
	case rdb.TypeSet:
		return l.addSet(db, key, v)
	case rdb.TypeHash:
		return l.addHash(db, key, v)
	case rdb.TypeSortedSet:
		return l.addSortedSet(db, key, v)
	}
	return l.addStream(v)
}

// soleListpack returns the node of a list that consists of one listpack.
func soleListpack(v *rdb.Value) (node []byte, ok bool) {
	if v.Form != rdb.FormNodes || v.Count != 1 || v.More {
		return nil, false
	}
	for node, packed := range v.Nodes() {
		return node, packed
	}
	return nil, false
}

func (l *Loader) addList(v *rdb.Value) error {
	if v.Form == rdb.FormNodes {
		for node, packed := range v.Nodes() {
			if packed {
				l.list.AddListpack(node)
			} else {
				l.list.AddPlain(node)
			}
		}
	} else {
		for p := range v.Elements() {
			l.list.Add(p)
		}
	}
	if v.More {
		return nil
	}
	done := l.list.Done()
	l.list = nil
	if !done {
		return ErrEnd
	}
	return nil
}
