package dataset

import (
	"errors"
	"fmt"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

var errNoMemory = errors.New("the operating system refuses the memory")

// longString collects the parts of a string at its final place, so that it is never in memory twice.
type longString struct {
	db       *store.DB
	draft    store.Draft // nil: no string is under way
	have     int         // bytes of the draft that are filled
	expireAt int64
}

// begin makes room. That takes no pages yet, so a file gains nothing by claiming a length.
func (s *longString) begin(db *store.DB, key []byte, length int, expireAt int64) error {
	*s = longString{db: db, draft: db.Keyspace().Draft(len(key), length), expireAt: expireAt}
	if s.draft == nil {
		return fmt.Errorf("%d bytes: %w", length, errNoMemory)
	}
	return nil
}

// add takes a part, and gives the key its value with the last one.
func (s *longString) add(key []byte, v *rdb.Value) {
	s.have += copy(s.draft[s.have:], v.Data)
	if !v.More {
		s.db.SetString(key, s.draft, s.expireAt)
		s.drop()
	}
}

func (s *longString) drop() {
	if s.draft != nil {
		s.db.Keyspace().DropDraft(s.draft)
		*s = longString{}
	}
}
