package server

import (
	"bytes"

	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// besideLoad loads a data set beside the present one, while it arrives.
type besideLoad struct {
	s         *Server
	load      *snapshot.Load
	libraries [][]byte // of functions, to be loaded with the others gone
}

// loadBeside begins such a load. keep is called with each record, on the goroutine that checks them.
func (s *Server) loadBeside() (b *besideLoad, keep func(*rdb.Record) error) {
	b = &besideLoad{s: s}
	b.load, keep = s.snapshotOwner().LoadArriving(snapshot.LoadOptions{
		Library: func(source []byte) error {
			b.libraries = append(b.libraries, bytes.Clone(source))
			return nil
		},
		Access: s.loadedAccess,
		Into:   s.keyspace.Beside(),
	})
	return b, keep
}

// drop gives up what was loaded.
func (b *besideLoad) drop() {
	if b != nil {
		b.load.Cancel()
		b.s.keyspace.DropBeside()
	}
}

// take puts the data set in place of the present one.
func (b *besideLoad) take() (*snapshot.Load, error) {
	b.s.keyspace.TakeBeside()
	var err error
	for _, source := range b.libraries {
		if err == nil {
			err = b.s.functions.Load(source, true)
		}
	}
	b.s.noteLoad(b.load, err)
	return b.load, err
}
