package keycopy

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"strings"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// isFile tells the path of an RDB file from an address.
func isFile(source string) bool {
	if strings.Contains(source, "://") || strings.HasPrefix(source, "unix:") {
		return false
	}
	info, err := os.Stat(source)
	return (err == nil && info.Mode().IsRegular()) || (strings.HasSuffix(source, ".rdb") && !strings.Contains(source, "@"))
}

// scratch holds one value at a time, as a server would. So its size is known, and it can become a payload whatever
// its form in a file was.
type scratch struct {
	keyspace *store.Keyspace
	loader   dataset.Loader
	key      []byte
}

func newScratch() *scratch { return &scratch{keyspace: store.New(store.Options{Databases: 1})} }

func (s *scratch) close() {
	s.loader.Abandon()
	s.keyspace.Close()
}

// begin replaces the value with another, or with its first part.
func (s *scratch) begin(key []byte, v *rdb.Value, expireAt int64) error {
	s.keyspace.DB(0).Delete(s.key)
	s.keyspace.Reclaim(math.MaxInt)
	s.key = append(s.key[:0], key...)
	return s.loader.Load(s.keyspace.DB(0), key, v, expireAt)
}

func (s *scratch) entry() (store.Entry, bool) { return s.keyspace.DB(0).Find(s.key) }

// fileVisitor gets what an RDB file holds. An entry is valid only during the call.
type fileVisitor struct {
	next        func(db int, key []byte) // before the value of that key is loaded; may be nil
	entry       func(db int, e store.Entry) error
	library     func(source string)
	unsupported func(db int, what *rdb.UnsupportedTypeError)
	warn        func(text string)
}

// fileWalk is the state of readFile.
type fileWalk struct {
	fileVisitor
	value   *scratch
	db      int
	pending bool // the value has not been visited, because its parts and notes may still come
}

// readFile visits a file up to its checksum.
func readFile(ctx context.Context, path string, visit fileVisitor) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	return readOpenFile(ctx, file, visit)
}

func readOpenFile(ctx context.Context, file *os.File, visit fileVisitor) error {
	w := fileWalk{fileVisitor: visit, value: newScratch()}
	defer w.value.close()
	r := rdb.NewReader(file)
	r.CutLongStrings()
	r.ListUnsupported(visit.unsupported)
	if info, err := file.Stat(); err == nil && info.Mode().IsRegular() { // a pipe cannot be read twice
		r.VerifyBeforeExpanding(file, info.Size())
	}
	for ctx.Err() == nil {
		rec, err := r.Next()
		if errors.Is(err, io.EOF) {
			return refuseCommands(file, r.Consumed())
		}
		if err == nil {
			err = w.take(&rec)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", file.Name(), err)
		}
	}
	return context.Cause(ctx)
}

// refuseCommands fails if commands follow the snapshot, as in the AOF of Redis 4 to 6: they are the newest writes.
func refuseCommands(file *os.File, end int64) error {
	var next [1]byte
	if n, _ := file.ReadAt(next[:], end); n == 1 && (next[0] == '*' || next[0] == '#') {
		return fmt.Errorf("%s is an AOF, with commands behind its snapshot: have a server load it, and use that as the source", file.Name())
	}
	return nil
}

func (w *fileWalk) take(rec *rdb.Record) error {
	switch {
	case rec.Kind == rdb.KindMore && w.pending:
		return w.ofKey(w.value.loader.More(&rec.Value))
	case rec.Kind == rdb.KindAux && dataset.IsNote(rec.Key):
		return w.ofKey(dataset.LoadNote(w.value.keyspace.DB(0), rec.Key, rec.Value.Data))
	case rec.Kind == rdb.KindAux && string(rec.Key) == slots.LedgerField:
		w.warn("the file is a shard's: it may also have outdated keys of slots that were moving")
	case rec.Kind == rdb.KindFunction:
		w.library(string(rec.Value.Data))
	case rec.Kind == rdb.KindEntry && !rec.Value.Empty():
		if err := w.flush(); err != nil {
			return err
		}
		w.db, w.pending = rec.DB, true
		if w.next != nil {
			w.next(rec.DB, rec.Key)
		}
		return w.ofKey(w.value.begin(rec.Key, &rec.Value, rec.ExpireAt))
	case rec.Kind == rdb.KindEntry:
		return w.flush()
	case rec.Kind == rdb.KindEnd:
		if len(rec.Value.Data) > 0 {
			w.warn(string(rec.Value.Data))
		}
		return w.flush()
	}
	return nil
}

func (w *fileWalk) ofKey(err error) error {
	if err != nil {
		return fmt.Errorf("key %.200q: %w", w.value.key, err)
	}
	return nil
}

func (w *fileWalk) flush() error {
	e, found := w.value.entry()
	if !w.pending || !found {
		return nil
	}
	w.pending = false
	return w.entry(w.db, e)
}
