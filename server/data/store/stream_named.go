package store

import (
	"slices"
	"sort"
)

// byName keeps the groups of a stream, or the consumers of a group, in the order of their names: a directory of blocks,
// as in ordered. Applications that name a consumer after their process collect hundreds of thousands.
type byName[T interface {
	comparable
	Name() string
}] struct {
	blocks []*nameBlock[T] // none is empty
	count  int
}

type nameBlock[T any] struct {
	items  []T
	shared bool // a copy made by share has the block too, so it must not change
}

// namesPerBlock bounds what an insertion moves to 2 KiB.
const namesPerBlock = 256

// seek returns the place of the first item whose name is not smaller, or else the place behind the last item.
func (n *byName[T]) seek(name []byte) (block, i int, found bool) {
	if n.count == 0 {
		return 0, 0, false
	}
	block = sort.Search(len(n.blocks)-1, func(b int) bool {
		items := n.blocks[b].items
		return items[len(items)-1].Name() >= string(name)
	})
	items := n.blocks[block].items
	i = sort.Search(len(items), func(i int) bool { return items[i].Name() >= string(name) })
	return block, i, i < len(items) && items[i].Name() == string(name)
}

// find returns the zero value if no item has the name.
func (n *byName[T]) find(name []byte) (item T) {
	if block, i, found := n.seek(name); found {
		return n.blocks[block].items[i]
	}
	return item
}

// insert adds an item whose name is new.
func (n *byName[T]) insert(item T) {
	block, i, _ := n.seek([]byte(item.Name()))
	if n.count == 0 {
		n.blocks = []*nameBlock[T]{{}}
	}
	n.count++
	b := n.own(block)
	b.items = slices.Insert(b.items, i, item)
	if len(b.items) > namesPerBlock {
		half := len(b.items) / 2
		n.blocks = slices.Insert(n.blocks, block+1, &nameBlock[T]{items: slices.Clone(b.items[half:])})
		b.items = slices.Clone(b.items[:half])
	}
}

// remove takes out an item that is there.
func (n *byName[T]) remove(item T) {
	block, i, _ := n.seek([]byte(item.Name()))
	n.count--
	b := n.own(block)
	b.items = slices.Delete(b.items, i, i+1)
	if len(b.items) == 0 {
		n.blocks = slices.Delete(n.blocks, block, block+1)
	} else if len(b.items) < cap(b.items)/4 {
		b.items = slices.Clone(b.items)
	}
}

// own returns a block that may be changed.
func (n *byName[T]) own(block int) *nameBlock[T] {
	if b := n.blocks[block]; b.shared {
		n.blocks[block] = &nameBlock[T]{items: slices.Clone(b.items)}
	}
	return n.blocks[block]
}

// share returns a copy that keeps the present items, in a time for each block. The items themselves are not copied.
func (n *byName[T]) share() byName[T] {
	for _, b := range n.blocks {
		b.shared = true
	}
	return byName[T]{blocks: slices.Clone(n.blocks), count: n.count}
}

func (n *byName[T]) each(yield func(T) bool) {
	for _, b := range n.blocks {
		for _, item := range b.items {
			if !yield(item) {
				return
			}
		}
	}
}

// all returns the items, which the caller must not reorder. Up to a block of them take no memory.
func (n *byName[T]) all() []T {
	if len(n.blocks) == 1 {
		return n.blocks[0].items
	}
	return slices.AppendSeq(make([]T, 0, n.count), n.each)
}

// cursor returns a function that gives one item after the other, and then the zero value. n must not change meanwhile.
func (n *byName[T]) cursor() (next func() T) {
	blocks, i := n.blocks, 0
	return func() (item T) {
		if len(blocks) == 0 {
			return item
		}
		item = blocks[0].items[i]
		i++
		if i == len(blocks[0].items) {
			blocks, i = blocks[1:], 0
		}
		return item
	}
}
