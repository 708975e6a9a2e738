package dataset

import (
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// IsNote reports whether an auxiliary field of a snapshot is about the value in front of
// it. Such notes hold what no encoding of the value can hold that all servers read.
func IsNote(name []byte) bool {
	switch string(name) {
	case timesNote, producersNote, releasedNote:
		return true
	}
	return false
}

// LoadNote applies such a note to the database of the value.
func LoadNote(db *store.DB, name, note []byte) error {
	switch string(name) {
	case producersNote:
		return loadProducers(db, note)
	case releasedNote:
		return loadReleased(db, note)
	}
	if string(note) == shardNote {
		return nil
	}
	return loadTimes(db, note)
}

// shardNote is too short for the length that it begins with.
const shardNote = "~this is the snapshot of a shard"

// AppendShardNote adds a note that releases without shards cannot read. They would drop the ledger, and serve
// hidden keys. Redis and Valkey ignore it.
func AppendShardNote(dst []byte) []byte { return rdb.AppendAux(dst, timesNote, shardNote) }
