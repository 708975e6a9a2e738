package rdb

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
)

// footerSize: two bytes of version and eight of checksum end a payload.
const footerSize = 2 + 8

// ReadByAll reports whether every server from Redis 7.0 on reads a payload that ParseDump
// has taken.
func ReadByAll(payload []byte) bool {
	return binary.LittleEndian.Uint16(payload[len(payload)-footerSize:]) <= WriteVersion
}

// PayloadWarning returns a warning for the log about a payload that ParseDump has taken; it is empty unless the
// version is unknown.
func PayloadWarning(payload []byte) string { return payloadFormat(payload).warning() }

// payloadFormat tells the family by the version, since a payload has no magic.
func payloadFormat(payload []byte) format {
	version := int(binary.LittleEndian.Uint16(payload[len(payload)-footerSize:]))
	return format{valkey: version >= ValkeyVersion, version: version}
}

// ParseDump parses a payload that DUMP made, here or on another server. The value is
// complete (More is never set).
//
// Errors are ErrPayload when the checksum is wrong, *UnsupportedTypeError, and *FormatError when the bytes are
// invalid although the checksum is right, or when they are a collection without elements.
func ParseDump(payload []byte) (Value, error) { return ParseDumpWithin(payload, 0) }

// ParseDumpWithin is ParseDump for a payload whose compressed parts may stand for at most limit bytes; 0 means no limit.
// For a larger one it returns ErrExpansion, without having expanded it.
func ParseDumpWithin(payload []byte, limit int64) (Value, error) {
	if len(payload) < 1+footerSize {
		return Value{}, ErrPayload
	}
	body, f := payload[:len(payload)-footerSize], payloadFormat(payload)
	sum := binary.LittleEndian.Uint64(payload[len(payload)-8:])
	// Redis 8.10 leaves out the checksum of the payloads that it makes for HIMPORT.
	mayLackSum := !f.valkey && f.recent() && f.known()
	if (sum != 0 || !mayLackSum) && sum != Checksum(0, payload[:len(payload)-8]) {
		return Value{}, ErrPayload
	}
	r := payloadReader(payload)
	r.LimitExpansion(limit)
	r.measureBeforeExpanding(payload)
	if !knownWireType(body[0], f.valkey) {
		return Value{}, r.notAValue(body[0])
	}
	value, err := r.body(body[0], nil, 0)
	if err != nil {
		return Value{}, cmp.Or(r.expansion.refusal, err)
	}
	if err := r.endsPayload(); err != nil {
		return Value{}, err
	}
	if value.Empty() {
		return Value{}, &FormatError{What: "a " + wireTypes[body[0]].name + " without elements"}
	}
	return value, nil
}

// payloadReader reads what is between the type and the footer of a payload, in one part.
func payloadReader(payload []byte) *Reader {
	value := payload[1 : len(payload)-footerSize]
	r := newReader(bytes.NewReader(value), min(len(value)+16, bufferSize))
	r.format, r.partBytes, r.payloadEnd = payloadFormat(payload), math.MaxInt, int64(len(value))
	return r
}

// endsPayload returns an error if a DUMP payload goes on behind the value that has been read.
func (r *Reader) endsPayload() error {
	if left := r.payloadEnd - r.Consumed(); left > 0 {
		return &FormatError{Pos: 1 + r.Consumed(), What: fmt.Sprintf("%d bytes are left over", left)}
	}
	return nil
}

// notAValue returns the error for a payload that does not begin with a known type.
func (r *Reader) notAValue(first byte) error {
	if first == opNoEvict || first == opKeyMeta {
		if err := r.familyOpcode(first, 0); err != nil {
			return err
		}
		return r.unsupported(r.ahead.unsupported, nil, 0)
	}
	return r.unknown(first, 0, false)
}
