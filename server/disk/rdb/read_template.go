package rdb

import (
	"fmt"

	"github.com/lockstep-db/lockstep/server/data/store/listpack"
)

// From Redis 8.10 on, hashes with the same fields can share a template of their names. A file defines templates
// before its keys, and a DUMP payload carries its own. All such hashes become FormElements.

// How a payload spells the names of its template.
const (
	namesPacked = 0 // a listpack
	namesListed = 1 // a number, and so many strings
)

// template is the names of the fields of a hash, in the order of its values.
type template struct {
	names []byte // see appendElement
	count int64
}

const aTemplate = "a hash template"

// defineTemplate reads what follows opTemplate.
func (r *Reader) defineTemplate() error {
	at := r.src.pos()
	id, err := r.count(aTemplate)
	if err != nil {
		return err
	}
	if _, defined := r.templates[id]; defined {
		return &FormatError{Pos: at, What: fmt.Sprintf("hash template %d is defined twice", id)}
	}
	t, err := r.listedNames()
	if err != nil {
		return err
	}
	if r.templates == nil {
		r.templates = map[int64]template{}
	}
	r.templates[id] = t
	return nil
}

func (r *Reader) listedNames() (t template, err error) {
	if t.count, err = r.count(aTemplate); err != nil {
		return t, err
	}
	for range t.count {
		if r.blob, err = r.str(recycled(r.blob), aTemplate); err != nil {
			return t, err
		}
		if r.purpose != forUse {
			r.blob = r.blob[:0]
		}
		t.names = appendElement(t.names, r.blob)
	}
	return t, nil
}

// ownTemplate reads the template that a value begins with.
func (r *Reader) ownTemplate() (t template, err error) {
	at := r.src.pos()
	spelling, err := r.count(aTemplate)
	if err != nil {
		return t, err
	}
	if spelling == namesListed {
		return r.listedNames()
	}
	if spelling != namesPacked {
		return t, &FormatError{Pos: at, What: fmt.Sprintf("%s has the unknown encoding %d", aTemplate, spelling)}
	}
	if r.blob, err = r.str(recycled(r.blob), aTemplate); err != nil {
		return t, err
	}
	if r.blob, err = listpack.Adopt(r.blob); err != nil {
		return t, &FormatError{Pos: at, What: fmt.Sprintf("%s is damaged: %v", aTemplate, err)}
	}
	for name := range (&Value{Form: FormListpack, Data: r.blob}).Elements() {
		t.names = appendElement(t.names, name)
		t.count++
	}
	return t, nil
}

// templatedHash reads a hash of one of the four types with a template, or its first part.
func (r *Reader) templatedHash(wireType byte) (Value, error) {
	at := r.src.pos()
	var t template
	var err error
	switch wireType {
	case wireHashOwnPacked, wireHashOwnListed:
		t, err = r.ownTemplate()
	case wireHashSharedListed:
		t, err = r.sharedTemplate()
	}
	if err != nil {
		return Value{}, err
	}
	if wireType == wireHashOwnListed || wireType == wireHashSharedListed {
		r.unread = unread{wireType: wireType, count: t.count, left: t.count, names: t.names}
		return r.part()
	}
	if r.blob, err = r.str(recycled(r.blob), "a listpack"); err != nil {
		return Value{}, err
	}
	v, err := r.packedValues(t, wireType == wireHashSharedPacked)
	return v, r.inBlob(err, "hash", at)
}

// sharedTemplate reads the ID of a template of the file.
func (r *Reader) sharedTemplate() (template, error) {
	at := r.src.pos()
	id, err := r.count(aTemplate)
	if err != nil {
		return template{}, err
	}
	t, defined := r.templates[id]
	if !defined {
		return t, &FormatError{Pos: at, What: fmt.Sprintf("key %s refers to hash template %d, which is not defined", KeyHint(r.key), id)}
	}
	return t, r.expands(int64(len(t.names)))
}

// packedValues joins names with the listpack in r.blob, which has an ID and then the values. If shared, the ID
// names the template; otherwise it means nothing, and the names are those of t.
func (r *Reader) packedValues(t template, shared bool) (v Value, err error) {
	if r.blob, err = listpack.Adopt(r.blob); err != nil {
		return v, err
	}
	first := listpack.First(r.blob)
	if shared && first != 0 {
		id, isInt := listpack.Int(r.blob, first)
		var defined bool
		if t, defined = r.templates[id]; !isInt || !defined {
			return v, fmt.Errorf("it refers to hash template %.40q, which is not defined", listpack.Get(r.blob, first, nil))
		}
		if err := r.expands(int64(len(t.names))); err != nil {
			return v, err
		}
	}
	if values := int64(listpack.Len(r.blob)) - 1; values != t.count {
		return v, fmt.Errorf("it has %d values for the %d fields of its template", max(values, 0), t.count)
	}
	r.value = recycled(r.value)
	var scratch [maxIntLen]byte
	for at := listpack.Next(r.blob, first); at != 0; at = listpack.Next(r.blob, at) {
		var name []byte
		name, t.names = cutElement(t.names)
		r.value = appendElement(appendElement(r.value, name), listpack.Get(r.blob, at, scratch[:0]))
	}
	return Value{Type: TypeHash, Form: FormElements, Count: t.count, Data: r.value}, nil
}

// templatedField appends the next name of the template, and its value.
func (r *Reader) templatedField() error {
	var name []byte
	name, r.unread.names = cutElement(r.unread.names)
	r.value = appendElement(r.value, name)
	return r.plain("a value of a hash")
}
