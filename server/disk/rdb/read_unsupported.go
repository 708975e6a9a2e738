package rdb

import (
	"bytes"
	"errors"
	"fmt"
)

// What this server cannot store ends a load. Only a report on a file reads past it: see ListUnsupported.

// errListed says that an entry was reported and skipped.
var errListed = errors.New("the entry is not supported")

// ListUnsupported has Next report what this server cannot store, and continue with the next record. That is for
// telling users what a file holds; a load must not use it. Where the layout is not known, Next still fails.
func (r *Reader) ListUnsupported(report func(db int, what *UnsupportedTypeError)) {
	r.onUnsupported = report
}

func (r *Reader) unsupported(what string, key []byte, at int64) *UnsupportedTypeError {
	return &UnsupportedTypeError{Key: bytes.Clone(key), What: what, Pos: at, format: r.format}
}

// refuse returns the error for an unsupported value. skip reads past the value.
func (r *Reader) refuse(what string, key []byte, at int64, skip func() error) error {
	refusal := r.unsupported(what, key, at)
	if r.onUnsupported == nil {
		return refusal
	}
	if err := skip(); err != nil {
		return err
	}
	r.onUnsupported(r.db, refusal)
	return errListed
}

// firstOpcode divides the bytes without a meaning: types have been numbered from 0 up, and opcodes from 255 down.
const firstOpcode = 128

// unknown returns the error for a byte that is neither a known type nor a known opcode.
func (r *Reader) unknown(b byte, at int64, inFile bool) error {
	if !r.format.recent() {
		return &FormatError{Pos: at, What: fmt.Sprintf("%d is not the type of any value", b)}
	}
	if b >= firstOpcode {
		what := fmt.Sprintf("a record with the unknown opcode %d", b)
		if r.lastKey {
			what += " behind key " + KeyHint(r.key)
		}
		return r.unsupported(what, nil, at)
	}
	what := fmt.Sprintf("a value of the unknown type %d", b)
	if !inFile {
		return r.unsupported(fmt.Sprintf("%s (format %s)", what, r.format), nil, at)
	}
	key, _ := r.str([]byte{}, "a key") // the type is the reason, whatever follows it
	return r.unsupported(what, key, at)
}

// familyOpcode reads an opcode that is not the same in Redis and Valkey, except opTemplate.
func (r *Reader) familyOpcode(op byte, at int64) error {
	switch {
	case r.format.valkey && op == opSlotImport:
		return r.unsupported("a slot migration in progress", nil, at)
	case r.format.valkey && op == opInlineCommand:
		refusal := r.unsupported("a command within a forkless full sync", nil, at)
		refusal.remedy = "run SAVE on the Valkey replica that has written this file, and take the new file"
		return refusal
	case !r.format.valkey && op == opNoEvict && r.format.recent():
		r.ahead.unsupported = "a value that BLESS protects from eviction (BLESS CLEAR ends that)"
		return nil
	case !r.format.valkey && op == opKeyMeta && r.format.version >= producersVersion:
		r.ahead.unsupported = "a value with a module's metadata"
		return r.skipKeyMeta()
	}
	return r.unknown(op, at, true)
}

const timedSet = "a set whose members have TTLs"

// unsupportedValue refuses a value of a type that has a name, but no Type.
func (r *Reader) unsupportedValue(wireType byte, key []byte, at int64) error {
	switch wireType {
	case wireModule, wireModulePreGA:
		return r.refuseModule("a value of module type %s", key, at, wireType == wireModule)
	// To skip such keys would lose data without a word, and to keep them without their commands would help nobody.
	case wireArray:
		return r.refuse("an array", key, at, r.skipArray)
	case wirePathHash:
		return r.refuse("a path hash", key, at, r.skipPathHash)
	case wireSetTimed:
		return r.refuse(timedSet, key, at, func() error { return steps(r.skipWord, r.counted(r.skipLength, r.skipString)) })
	}
	return r.refuse("a GCRA rate limiter", key, at, r.skipLength)
}

// refuseModule reads the module's ID, so that the error can name the module: nine characters of
// six bits each, then ten bits of version. Data that is not annotated can be read only by the module.
func (r *Reader) refuseModule(what string, key []byte, at int64, annotated bool) error {
	id, special, err := r.length("a module's name")
	if err != nil {
		return err
	}
	if special {
		return &FormatError{Pos: at, What: "a module's name is missing"}
	}
	const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
	var name [9]byte
	for i := range name {
		name[i] = alphabet[id>>(10+6*(8-i))&63]
	}
	what = fmt.Sprintf(what, name[:])
	if !annotated {
		return r.unsupported(what, key, at)
	}
	return r.refuse(what, key, at, r.skipModuleData)
}

const anUnsupportedValue = "a value that this server cannot store"

// steps calls functions in their order, until one fails.
func steps(all ...func() error) error {
	for _, step := range all {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// counted returns a step that reads a number, and then takes the steps of each so many times.
func (r *Reader) counted(each ...func() error) func() error {
	return func() error {
		n, err := r.count(anUnsupportedValue)
		for ; err == nil && n > 0; n-- {
			err = steps(each...)
		}
		return err
	}
}

func (r *Reader) skipLength() error {
	_, _, err := r.length(anUnsupportedValue)
	return err
}

func (r *Reader) skipString() (err error) {
	r.blob, err = r.strUpTo(maxCompound, recycled(r.blob), anUnsupportedValue)
	return err
}

func (r *Reader) skipHalfWord() error {
	_, err := r.src.take(4, anUnsupportedValue)
	return err
}

func (r *Reader) skipWord() error { return steps(r.skipHalfWord, r.skipHalfWord) }

// skipTagged reads a number, and takes the step that it selects.
func (r *Reader) skipTagged(byTag ...func() error) error {
	at := r.src.pos()
	tag, err := r.count(anUnsupportedValue)
	if err != nil {
		return err
	}
	if tag >= int64(len(byTag)) {
		return &FormatError{Pos: at, What: fmt.Sprintf("%s has the unknown tag %d", anUnsupportedValue, tag)}
	}
	return byTag[tag]()
}

func (r *Reader) skipPathHash() error {
	return r.counted(r.skipString, r.counted(r.skipString, r.skipString))()
}

// skipArray reads past the number of elements, an optional index for inserts, and the elements: each has an index,
// and a string, an integer, a float or a short string.
func (r *Reader) skipArray() error {
	n, err := r.count(anUnsupportedValue)
	if err == nil {
		err = r.skipTagged(func() error { return nil }, r.skipLength)
	}
	for ; err == nil && n > 0; n-- {
		if err = r.skipLength(); err == nil {
			err = r.skipTagged(r.skipString, r.skipWord, r.skipWord, r.skipString)
		}
	}
	return err
}

// skipModuleData reads past items, whose tags are: the end, signed, unsigned, float, double and string.
func (r *Reader) skipModuleData() (err error) {
	ended := false
	end := func() error {
		ended = true
		return nil
	}
	for err == nil && !ended {
		err = r.skipTagged(end, r.skipLength, r.skipLength, r.skipHalfWord, r.skipWord, r.skipString)
	}
	return err
}

// skipKeyMeta reads past classes of metadata, each with four bytes of name and a module's data.
func (r *Reader) skipKeyMeta() error { return r.counted(r.skipHalfWord, r.skipModuleData)() }

// unsupportedEntry refuses an entry for what an opcode before it has said.
func (r *Reader) unsupportedEntry(what string, wireType byte, at int64) error {
	return r.refuse(what, r.key, at, func() error {
		v, err := r.body(wireType, r.key, at)
		for err == nil && v.More {
			v, err = r.part()
		}
		return err
	})
}
