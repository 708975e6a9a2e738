// Package rdb reads and writes the snapshot format of Redis: whole files (or
// the same bytes coming over a socket) and the single-value payloads of DUMP and
// RESTORE.
//
// A Reader or an Encoder belongs to the goroutine that uses it. An Encoder hands
// over buffers, so that the reactor can encode entries and another goroutine can
// compress and write them.
//
// The package knows bytes, not keyspaces, clocks or replication: the caller decides
// whether to keep an expired key, whether a duplicate key is fatal, and which
// database indexes are too large. It never panics on foreign bytes, and never
// allocates more than a small multiple of the bytes that have arrived, whatever a
// length field claims. The exception is a roaring bitmap that is not read in parts: it
// becomes a string of up to MaxString bytes.
//
// A Reader accepts what Redis from 2.6 on and Valkey write, whatever the version (version.go). It refuses
// by name what this server cannot store, such as arrays and data of modules (read_unsupported.go). It reduces
// the many encodings of a value to a few forms (value.go), converts old packed ones (old_forms.go), and
// delivers a large value in parts.
//
// An Encoder writes version 10 with the types of Redis 7.0, which Redis from 7.0 on
// and every Valkey can load (encode.go). No format for the expiry times of hash fields is
// read by both families, so a Dialect says for which of them a snapshot is (dialect.go).
package rdb
