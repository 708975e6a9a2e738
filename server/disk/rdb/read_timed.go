package rdb

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/lockstep-db/lockstep/server/data/store/listpack"
)

// Hashes whose fields have times. Redis and Valkey spell them differently; all become
// FormTimed.

// time reads a time in Unix milliseconds.
func (r *Reader) time() (int64, error) {
	p, err := r.src.take(8, "the time of a field")
	if err != nil {
		return 0, err
	}
	return int64(binary.LittleEndian.Uint64(p)), nil
}

// timedField appends a field with its value and its time.
func (r *Reader) timedField(wireType byte) error {
	at, pos := int64(0), r.src.pos()
	if wireType == wireHashTimed {
		// 0 is none, 1 is the first time, 2 a millisecond later.
		n, err := r.count("the time of a field")
		if err != nil {
			return err
		}
		if n > 0 {
			if n > math.MaxInt64-max(r.unread.first, 0) {
				return &FormatError{Pos: pos, What: "the time of a field is out of range"}
			}
			at = max(r.unread.first+n-1, 1)
		}
	}
	if err := r.plain("a field of a hash"); err != nil {
		return err
	}
	if err := r.plain("a value of a hash"); err != nil {
		return err
	}
	if wireType == wireHashValkey {
		var err error
		if at, err = r.time(); err != nil {
			return err
		}
		if at != -1 { // none
			at = max(at, 1)
		} else {
			at = 0
		}
	}
	r.value = binary.LittleEndian.AppendUint64(r.value, uint64(at))
	return nil
}

// triples reads a listpack of fields, values and times.
func (r *Reader) triples() (v Value, err error) {
	if _, err = r.time(); err != nil { // the earliest one, perhaps of a field that is gone
		return v, err
	}
	pos := r.src.pos()
	if r.blob, err = r.str(recycled(r.blob), "a listpack"); err != nil {
		return v, err
	}
	if r.blob, err = listpack.Adopt(r.blob); err != nil {
		return v, r.inBlob(err, "hash", pos)
	}
	n := listpack.Len(r.blob)
	if n%3 != 0 {
		return v, r.inBlob(fmt.Errorf("%d elements do not make fields, values and times", n), "hash", pos)
	}
	r.value = recycled(r.value)
	var scratch [maxIntLen]byte
	for at := listpack.First(r.blob); at != 0; {
		for range 2 {
			r.value = appendElement(r.value, listpack.Get(r.blob, at, scratch[:0]))
			at = listpack.Next(r.blob, at)
		}
		time, isInt := listpack.Int(r.blob, at)
		if !isInt || time < 0 {
			return v, r.inBlob(fmt.Errorf("%.40q is not the time of a field", listpack.Get(r.blob, at, scratch[:0])), "hash", pos)
		}
		r.value = binary.LittleEndian.AppendUint64(r.value, uint64(time))
		at = listpack.Next(r.blob, at)
	}
	return Value{Type: TypeHash, Form: FormTimed, Count: int64(n / 3), Data: r.value}, nil
}

// formerlyTimedSet reads a listpack of members and times, and refuses it if a member has a TTL. Redis keeps a small
// set in that form after its last TTL is gone; a large one it writes as an ordinary set then.
func (r *Reader) formerlyTimedSet(key []byte, at int64) (v Value, err error) {
	if _, err = r.time(); err != nil {
		return v, err
	}
	pos := r.src.pos()
	if r.blob, err = r.str(recycled(r.blob), "a listpack"); err != nil {
		return v, err
	}
	if r.blob, err = listpack.Adopt(r.blob); err != nil {
		return v, r.inBlob(err, "set", pos)
	}
	n := listpack.Len(r.blob)
	if n%2 != 0 {
		return v, r.inBlob(fmt.Errorf("%d elements do not make members and times", n), "set", pos)
	}
	r.value = recycled(r.value)
	var scratch [maxIntLen]byte
	for member := listpack.First(r.blob); member != 0; {
		r.value = appendElement(r.value, listpack.Get(r.blob, member, scratch[:0]))
		expiry := listpack.Next(r.blob, member)
		if time, isInt := listpack.Int(r.blob, expiry); !isInt || time != 0 {
			return v, r.refuse(timedSet, key, at, func() error { return nil })
		}
		member = listpack.Next(r.blob, expiry)
	}
	return Value{Type: TypeSet, Form: FormElements, Count: int64(n / 2), Data: r.value}, nil
}
