package lua

// A table that begins empty is rebuilt at its 1st, 2nd, 3rd, 5th, 9th... key, and that history
// decides the order of pairs. The builders here arrive at the same table without the steps
// between. Values wait on the stack, so a builder that is begun later must be finished earlier.

// maxWaiting bounds the values that wait for one table; further ones are set one by one.
const maxWaiting = 64

type builder struct {
	t     *Thread
	from  int    // the stack index of the first value that waits
	table *Table // nil while values wait
}

func (b *builder) hasRoom() bool { return b.table == nil && b.t.top-b.from < maxWaiting }

// take removes the values that wait. They are valid until the next Push.
func (b *builder) take() []Value {
	values := b.t.stack[b.from:b.t.top]
	b.t.top = b.from
	return values
}

// ListBuilder makes the table that setting the keys 1, 2, 3... in an empty one would.
type ListBuilder struct {
	builder
	n int
}

// BuildList begins a list.
func (t *Thread) BuildList() ListBuilder { return ListBuilder{builder: builder{t: t, from: t.top}} }

// Append sets the next element, which may be nil.
func (b *ListBuilder) Append(v Value) {
	b.n++
	if b.hasRoom() && !v.IsNil() {
		b.t.Push(v)
	} else {
		b.Table().SetInt(b.n, v)
	}
}

// Table returns the table with all that has been appended.
func (b *ListBuilder) Table() *Table {
	if b.table == nil {
		values := b.take()
		b.table = b.t.l.NewTable(grownSize(len(values)), 0)
		copy(b.table.arr, values)
	}
	return b.table
}

// RecordBuilder makes the table that setting any keys in an empty one would.
type RecordBuilder struct {
	builder
	hash uint32 // of the keys that wait
}

// BuildRecord begins a record.
func (t *Thread) BuildRecord() RecordBuilder {
	return RecordBuilder{builder: builder{t: t, from: t.top}}
}

// Set is Table.Set. The machine may remember short keys beyond the run, so they should come from Key.
func (b *RecordBuilder) Set(key, v Value) {
	if b.hasRoom() && key.IsString() && len(key.o.s) <= maxShort && !v.IsNil() {
		b.hash = b.hash*31 + key.o.stringHash()
		b.t.Push(key)
		b.t.Push(v)
	} else {
		b.Table().Set(key, v)
	}
}

// Table returns the table with all that has been set.
func (b *RecordBuilder) Table() *Table {
	if b.table == nil {
		l, pairs := b.t.l, b.take()
		if known := &l.layouts[b.hash%uint32(len(l.layouts))]; known.fits(pairs) {
			b.table = known.repeat(l, pairs)
		} else {
			b.table = known.learn(l, pairs)
		}
	}
	return b.table
}

// layout is where a sequence of keys ends up in a table that begins empty. The documents of an
// application have the same few sequences again and again. In its methods, pairs is keys and
// values in turn.
type layout struct {
	keys     []placedKey
	nodes    int
	lastFree int32
}

type placedKey struct {
	key        Value
	node, next int32
}

func (y *layout) fits(pairs []Value) bool {
	if len(pairs) != 2*len(y.keys) {
		return false
	}
	for i, k := range y.keys {
		if !Equal(k.key, pairs[2*i]) {
			return false
		}
	}
	return true
}

// repeat makes a table of pairs that fit.
func (y *layout) repeat(l *State, pairs []Value) *Table {
	t := l.NewTable(0, y.nodes)
	t.lastFree = y.lastFree
	for i, k := range y.keys {
		n := &t.nodes[k.node]
		n.key, n.val, n.next = k.key, pairs[2*i+1], k.next
	}
	return t
}

// learn makes a table key by key, and becomes its layout.
func (y *layout) learn(l *State, pairs []Value) *Table {
	t := l.NewTable(0, min(1, len(pairs)))
	for i := 0; i < len(pairs); i += 2 {
		t.Set(pairs[i], pairs[i+1])
	}
	y.keys, y.nodes, y.lastFree = y.keys[:0], len(t.nodes), t.lastFree
	for i := 0; i < len(pairs); i += 2 {
		at := t.positionAfter(pairs[i]) - 1
		y.keys = append(y.keys, placedKey{t.nodes[at].key, int32(at), t.nodes[at].next})
	}
	return t
}
