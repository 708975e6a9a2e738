package snapshot

import (
	"encoding/hex"
	"strconv"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Header is the beginning of a snapshot, before the first entry.
type Header struct {
	Dialect    rdb.Dialect // of all of the snapshot
	Version    string      // of Redis, whose format it is
	Created    int64       // in Unix seconds
	Position   Position
	Libraries  [][]byte // the sources of the function libraries
	Ledger     string   // of a shard's slots; empty: the data is no shard's
	HashSecret []byte   // a store.HashSecret; nil: whoever loads the snapshot keeps its own
}

// Append spells the header.
func (h *Header) Append(dst []byte) []byte {
	dst = h.Dialect.AppendHeader(dst)
	dst = rdb.AppendAux(dst, "redis-ver", h.Version)
	dst = rdb.AppendAux(dst, "redis-bits", "64")
	dst = rdb.AppendAux(dst, notedTime, strconv.FormatInt(h.Created, 10))
	if p := &h.Position; p.Known() {
		dst = rdb.AppendAux(dst, notedDB, strconv.Itoa(p.DB))
		dst = rdb.AppendAux(dst, notedID, p.ID)
		dst = rdb.AppendAux(dst, notedOffset, strconv.FormatInt(p.Offset, 10))
	}
	dst = rdb.AppendAux(dst, "aof-base", "0")
	if h.HashSecret != nil {
		dst = rdb.AppendAux(dst, notedSecret, hex.EncodeToString(h.HashSecret))
	}
	if h.Ledger != "" {
		dst = dataset.AppendShardNote(rdb.AppendAux(dst, slots.LedgerField, h.Ledger))
	}
	for _, source := range h.Libraries {
		dst = rdb.AppendFunction(dst, source)
	}
	return dst
}

// Position is how much of a replication stream a data set has. With it a restarted server can
// ask for the missing rest alone.
type Position struct {
	ID     string // of the history; empty: the data has no position in one
	Offset int64  // how many bytes of the stream the data set has
	DB     int    // the database that the stream has selected there
}

// Known reports whether the data can be continued from somewhere.
func (p *Position) Known() bool { return p.ID != "" }

// notedTime is the name of the auxiliary field with the time at which a snapshot was made.
const notedTime = "ctime"

// notedSecret is the name of the one with the hash secret, by which a cursor of SCAN is valid on replicas and after a restart.
const notedSecret = "lockstep-hash-secret"

// The names of the auxiliary fields that make up a position, as in Redis.
const (
	notedDB     = "repl-stream-db"
	notedID     = "repl-id"
	notedOffset = "repl-offset"
)

// notes collects a position from the auxiliary fields of a snapshot that is being read.
type notes struct {
	found   Position
	offsets bool // there was an offset
}

func (n *notes) take(key, value []byte) {
	v, err := strconv.ParseInt(string(value), 10, 64)
	switch string(key) {
	case notedID:
		n.found.ID = ""
		if replication.ValidID(string(value)) {
			n.found.ID = string(value)
		}
	case notedOffset:
		if n.offsets = err == nil && v >= 0; n.offsets {
			n.found.Offset = v
		}
	case notedDB:
		if err == nil && v >= 0 && v < 1<<31 {
			n.found.DB = int(v)
		}
	}
}

// position returns the position, which exists only if all fields do. The database is set even
// without a position.
func (n *notes) position() Position {
	if !n.offsets {
		return Position{DB: n.found.DB}
	}
	return n.found
}
