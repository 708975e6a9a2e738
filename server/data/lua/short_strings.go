package lua

import "strings"

// A short string that lives on keeps its neighbours alive, so the batches are small, and long
// strings are never in one.
const (
	maxShort        = 40 // bytes: a UUID or a SHA-1 fits
	objectsPerBatch = 10 // 480 bytes, which is one of the sizes of Go's allocator
	bytesPerBatch   = 256
)

// shortStrings allocates strings in batches. One by one, they take two allocations each, which
// is most of what it costs to read a reply or to split a text.
type shortStrings struct {
	objects *[objectsPerBatch]object
	left    int             // objects that are unused
	text    strings.Builder // only appended to, so strings may be parts of it
	keys    [256]*object    // recent results of Key, by their hashes
}

// reserve makes room for n more bytes of text.
func (s *shortStrings) reserve(n int) {
	if s.text.Cap()-s.text.Len() < n {
		s.text.Reset()
		s.text.Grow(bytesPerBatch)
	}
}

// last makes a string of the last n bytes of text.
func (s *shortStrings) last(n int) Value {
	if s.left == 0 {
		s.objects, s.left = new([objectsPerBatch]object), objectsPerBatch
	}
	s.left--
	o := &s.objects[s.left]
	o.kind, o.s = KindString, s.text.String()[s.text.Len()-n:]
	return Value{o: o}
}

// NewString is String at less cost. Like the functions below, it counts no memory.
func (l *State) NewString(s string) Value {
	if len(s) > maxShort {
		return String(s)
	}
	return l.CopyString(s)
}

// CopyString makes a string that does not keep alive the text of which s is a part.
func (l *State) CopyString(s string) Value {
	if len(s) > maxShort {
		return String(strings.Clone(s))
	}
	l.short.reserve(len(s))
	l.short.text.WriteString(s)
	return l.short.last(len(s))
}

// CopyBytes makes a string of bytes that the caller may change afterwards.
func (l *State) CopyBytes(b []byte) Value {
	if len(b) > maxShort {
		return String(string(b))
	}
	l.short.reserve(len(b))
	l.short.text.Write(b)
	return l.short.last(len(b))
}

// copyAll is CopyBytes for each item. Many of them make a batch of their own, however long they
// are: they are the arguments of a script, and few of those outlive it.
func (l *State) copyAll(to []Value, items [][]byte) {
	if len(items) < objectsPerBatch {
		for i, b := range items {
			to[i] = l.CopyBytes(b)
		}
		return
	}
	size := 0
	for _, b := range items {
		size += len(b)
	}
	var text strings.Builder
	text.Grow(size)
	objects := make([]object, len(items))
	for i, b := range items {
		text.Write(b)
		objects[i] = object{kind: KindString, s: text.String()[text.Len()-len(b):]}
		to[i] = Value{o: &objects[i]}
	}
}

// Key is CopyString for a text that is likely to come again, as the name of a field is.
func (l *State) Key(s string) Value {
	if len(s) > maxShort {
		return l.CopyString(s)
	}
	hash := (&object{s: s}).stringHash()
	recent := &l.short.keys[uint8(hash)]
	if *recent == nil || (*recent).s != s {
		*recent = l.CopyString(s).o
		(*recent).hash = hash
	}
	return Value{o: *recent}
}
