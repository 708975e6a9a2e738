package rdb

import "fmt"

// Dialect says which servers a file is for. The dialects differ only in hashes whose
// fields have expiry times, because no encoding of them is read by all servers.
type Dialect uint8

// The dialects.
const (
	// Common is for every server from Redis 7.0 on. It has no times of fields; a writer
	// that wants to keep them adds auxiliary fields.
	Common Dialect = iota
	// ForRedis is for Redis from 7.4 on.
	ForRedis
	// ForValkey is for Valkey from 9.0 on.
	ForValkey
)

// AppendHeader appends the beginning of a file.
func (d Dialect) AppendHeader(dst []byte) []byte {
	if d == ForValkey {
		return fmt.Appendf(dst, "VALKEY%03d", ValkeyVersion)
	}
	return AppendHeader(dst)
}

// TimedHash returns the spelling of a hash whose fields have times; ok is false if there
// is none.
func (d Dialect) TimedHash() (shape Shape, ok bool) {
	switch d {
	case ForRedis:
		return ShapeHashTimed, true
	case ForValkey:
		return ShapeHashValkey, true
	}
	return 0, false
}
