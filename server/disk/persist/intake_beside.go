package persist

import (
	"bytes"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
)

// besideLoad loads a data set beside the present one, while it arrives.
type besideLoad struct {
	r         *Receiver
	load      *snapshot.Load
	libraries [][]byte // of functions, to be loaded with the others gone
}

// loadBeside begins such a load. keep is called with each record, on the goroutine that checks them.
func (r *Receiver) loadBeside() (b *besideLoad, keep func(*rdb.Record) error) {
	b = &besideLoad{r: r}
	b.load, keep = r.host.SnapshotOwner().LoadArriving(snapshot.LoadOptions{
		Library: func(source []byte) error {
			b.libraries = append(b.libraries, bytes.Clone(source))
			return nil
		},
		Access: r.loader.loadedAccess,
		Into:   r.keyspace.Beside(),
	})
	return b, keep
}

// A snapshot that expands further than this is not loaded before its checksum has arrived: a few damaged bytes of
// bitmaps or templates could fill the memory. LZF, which is all that most servers use, stays below the ratio.
const (
	besideRatio = 100
	besideBytes = 4 << 20
)

// keepInProportion passes records on to keep while the data stays in proportion to the bytes that have arrived. Then
// it ends the load beside, so that the snapshot is loaded when it is complete and checked.
func (in *intake) keepInProportion(keep func(*rdb.Record) error) func(*rdb.Record) error {
	expanded, ended := int64(0), false
	return func(rec *rdb.Record) error {
		expanded += int64(len(rec.Key) + len(rec.Value.Data))
		if !ended && expanded > besideBytes+besideRatio*in.received.Load() {
			ended = true
			in.r.host.Post(func() {
				if !in.gone {
					in.beside.drop()
					in.beside = nil
				}
			})
		}
		if ended {
			return nil
		}
		return keep(rec)
	}
}

// drop gives up what was loaded.
func (b *besideLoad) drop() {
	if b != nil {
		b.load.Cancel()
		b.r.keyspace.DropBeside()
	}
}

// take puts the data set in place of the present one.
func (b *besideLoad) take() (*snapshot.Load, error) {
	b.r.keyspace.TakeBeside()
	var err error
	for _, source := range b.libraries {
		if err == nil {
			err = b.r.functions.Load(source, true)
		}
	}
	b.r.loader.noteLoad(b.load, err)
	return b.load, err
}
