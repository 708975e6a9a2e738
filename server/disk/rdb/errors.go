package rdb

import (
	"cmp"
	"errors"
	"fmt"
)

var (
	// ErrChecksum says that the bytes have changed since they were written.
	ErrChecksum = errors.New("checksum does not match: the data was damaged on its way or on its disk")
	// ErrPayload says that a DUMP payload is damaged.
	ErrPayload = errors.New("payload version or checksum are wrong")
)

// FormatError says what is wrong with the bytes, and where.
type FormatError struct {
	Pos  int64 // number of bytes before the one that was not understood
	What string
	Err  error // io.ErrUnexpectedEOF when the data ends too early, or nil
}

func (e *FormatError) Error() string {
	if e.Err != nil {
		return fmt.Sprintf("rdb: byte %d: %s: %v", e.Pos, e.What, e.Err)
	}
	return fmt.Sprintf("rdb: byte %d: %s", e.Pos, e.What)
}

func (e *FormatError) Unwrap() error { return e.Err }

// VersionError says that data of an unknown version cannot be read. It may well be intact.
type VersionError struct {
	Magic   string // REDIS or VALKEY
	Version int
	why     string
}

func (e *VersionError) Error() string {
	return fmt.Sprintf("rdb: the data has format %s version %d, which this server does not know, and cannot be read: %s",
		e.Magic, e.Version, cmp.Or(e.why, "it was made by a newer server"))
}

// UnsupportedTypeError says that the data contains a type that this server cannot store.
// The reader must not skip it: the data set would silently be incomplete.
type UnsupportedTypeError struct {
	Key  []byte // nil when it belongs to no key
	What string // in words, e.g. "a value of module type ReJSON-RL"
	Pos  int64  // byte position of the type, from 0

	format format // of the data; zero: not known
	remedy string // for what belongs to no key; empty: remove it
}

func (e *UnsupportedTypeError) Error() string {
	where := fmt.Sprintf("byte %d", e.Pos)
	upgrade := ""
	if e.format.version != 0 {
		where = fmt.Sprintf("format %s, %s", e.format, where)
	}
	if !e.format.known() {
		upgrade = "; a later version of Lockstep may read it"
	}
	if e.Key == nil {
		return fmt.Sprintf("rdb: %s: there is %s, which this server cannot store; %s%s",
			where, e.What, cmp.Or(e.remedy, "remove it where the data comes from"), upgrade)
	}
	return fmt.Sprintf("rdb: %s: key %s holds %s, which this server cannot store; "+
		"delete the key where the data comes from, or move it elsewhere%s", where, KeyHint(e.Key), e.What, upgrade)
}
