package store

// Redis makes a hash table of a hash as soon as one field or value is longer than Limits.HashValue, 64
// bytes. Most sessions and jobs are such hashes: a few short fields and a longer one. A dict costs 250
// bytes before its first field, so here such a hash stays packed while it is small. It is then *wide*.
//
// Entry.Encoding names the encoding that Redis would have, and so snapshots and DUMP have the same form,
// too. A client can tell by MEMORY USAGE, and by HSCAN, which returns all fields whatever COUNT says.

const (
	// Up to these, a search or a move within the listpack takes about as long as a look-up in a dict.
	wideFields = 32
	wideBytes  = 4 << 10

	kindWide      = byte(TypeHash)<<4 | byte(encodingWide)
	kindTimedWide = byte(TypeHash)<<4 | byte(encodingWideEx)
)

func isWide(kind byte) bool { return kind == kindWide || kind == kindTimedWide }

// long reports whether a field or its value is too long for what Redis keeps packed.
func (l *Limits) long(field, value []byte) bool { return max(len(field), len(value)) > l.HashValue }

// makeRoomFor makes a dict of the hash before it gets a field that no wide one could hold.
func (w *HashEdit) makeRoomFor(field, value []byte) {
	if len(field)+len(value) > wideBytes && w.limits().long(field, value) {
		w.enlarge()
	}
}

// reform gives a packed hash the form that it needs after a field was set, which may be a new one.
func (w *HashEdit) reform(field, value []byte, added bool) {
	l, b := w.limits(), w.block()
	if l.long(field, value) {
		if isTimed(b[atKind]) {
			b[atKind] = kindTimedWide
		} else {
			b[atKind] = kindWide
		}
	}
	fields, bytes := l.HashEntries, maxPacked
	if isWide(b[atKind]) {
		fields, bytes = min(fields, wideFields), wideBytes
	} else if !added && len(value) <= wideBytes { // it has hardly grown
		return
	}
	if v := hashOf(w.arena(), b); v.Len() > fields || len(v.packed) > bytes {
		w.enlarge()
	}
}
