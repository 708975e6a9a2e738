package store

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

// queues are lists and streams with what they must hold.
type queues struct {
	db      *DB
	lists   map[string]listModel
	streams map[string][]string
	added   uint64
}

// thinQueues lets lists and streams grow in turn, so that they share all spans, and deletes most of them.
func thinQueues(t *testing.T) (*Keyspace, *queues) {
	const names = 200
	k := New(Options{Databases: 1, Seed: 1})
	t.Cleanup(k.Close)
	q := &queues{db: k.DB(0), lists: map[string]listModel{}, streams: map[string][]string{}}
	for i := range 40 * names {
		q.add(i % names)
	}
	for i := range names {
		if i%7 != 0 {
			q.remove(i)
		}
	}
	k.Reclaim(1 << 30)
	return k, q
}

func (q *queues) add(i int) {
	q.added++
	list, stream, value := fmt.Sprint("list", i), fmt.Sprint("stream", i), fmt.Appendf(nil, "%900d", q.added)
	q.db.ListPush([]byte(list), false, value)
	q.lists[list] = append(q.lists[list], string(value))
	if q.streams[stream] == nil {
		q.db.CreateStream([]byte(stream), 0)
	}
	e, _ := q.db.Find([]byte(stream))
	id, pairs := StreamID{q.added, 0}, [][]byte{[]byte("field"), value}
	q.db.EditStream(e).Append(id, pairs)
	q.streams[stream] = append(q.streams[stream], entryText(id, pairs))
}

func (q *queues) remove(i int) {
	list, stream := fmt.Sprint("list", i), fmt.Sprint("stream", i)
	q.db.Delete([]byte(list))
	q.db.Delete([]byte(stream))
	delete(q.lists, list)
	delete(q.streams, stream)
}

func (q *queues) check(t *testing.T) {
	t.Helper()
	for name, want := range q.lists {
		checkList(t, q.db, name, want)
	}
	for name, want := range q.streams {
		if !slices.Equal(streamTexts(mustFind(t, q.db, name).Stream().Range(StreamID{}, MaxStreamID, false)), want) {
			t.Fatalf("%s has other entries", name)
		}
	}
}

// stepToTheEnd returns how many steps the deferred work takes.
func stepToTheEnd(t *testing.T, k *Keyspace, budget int) (steps int) {
	t.Helper()
	for steps = 1; k.Step(budget); steps++ {
		if steps == 100_000 {
			t.Fatal("deferred work does not end")
		}
	}
	return steps
}

func checkCompact(t *testing.T, k *Keyspace) {
	t.Helper()
	if m := k.MemoryStats(); m.Free > m.Entries/2 {
		t.Errorf("spans have %d free bytes beside %d in use", m.Free, m.Entries)
	}
}

// A cache of streams that other values replaced took twice its maxmemory.
func TestTheNodesOfListsAndStreamsAreCompacted(t *testing.T) {
	k, q := thinQueues(t)
	if m := k.MemoryStats(); m.Free < 3*m.Entries {
		t.Fatalf("only %d bytes are free beside %d: nothing is tested", m.Free, m.Entries)
	}
	steps := stepToTheEnd(t, k, 100)
	checkCompact(t, k)
	if steps < 20 {
		t.Errorf("%d small steps have done it all", steps)
	}
	q.check(t)
	k.FlushAll()
	checkReleased(t, k)
}

func TestListsAndStreamsChangeWhileTheirNodesAreCompacted(t *testing.T) {
	k, q := thinQueues(t)
	rng := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		k.Step(20)
		i := rng.IntN(30) * 7
		switch list := fmt.Sprint("list", i); {
		case rng.IntN(100) == 0:
			q.remove(i)
		case rng.IntN(4) == 0 && len(q.lists[list]) > 10:
			pop(q.db, []byte(list), true, 10)
			q.lists[list] = q.lists[list][10:]
		default:
			q.add(i)
		}
	}
	q.check(t)
	k.FlushAll()
	checkReleased(t, k)
}

func TestNodesStayWhereTheyAreWhileTheyAreFrozen(t *testing.T) {
	k, q := thinQueues(t)
	k.Step(100) // a sweep is under way
	frozen := map[string]*Frozen{}
	for name := range q.lists {
		frozen[name] = mustFind(t, q.db, name).Freeze(nil)
	}
	stepToTheEnd(t, k, 1000)
	for name, f := range frozen {
		if !slices.Equal(f.List().object.nodes(), mustFind(t, q.db, name).List().object.nodes()) {
			t.Fatalf("the frozen %s refers to blocks that are free", name)
		}
		f.Thaw()
	}
	stepToTheEnd(t, k, 1000)
	checkCompact(t, k)
	q.check(t)
}

func TestCompactionGivesUpOnTheNodesOfAListThatIsBeingLoaded(t *testing.T) {
	k := New(Options{Databases: 1, Seed: 1})
	defer k.Close()
	db, element := k.DB(0), make([]byte, 8000)
	loader := db.LoadList([]byte("loaded"), 0)
	for range 100 {
		loader.Add(element)
		db.ListPush([]byte("deleted"), false, element, element, element, element, element)
	}
	db.Delete([]byte("deleted"))
	stepToTheEnd(t, k, 1000)
	if k.arena.beginSweep() {
		t.Error("another sweep begins")
	}
}

func TestACursorComesToEveryNodeOfAStream(t *testing.T) {
	k := New(Options{Databases: 1, Seed: 1})
	defer k.Close()
	k.Limits.StreamNodeEntries = 1
	s := busyStream(k.DB(0), []byte("stream"), 3*orderedMax)
	s.Delete(StreamID{orderedMax + 5, 0})
	seen := map[handle]bool{}
	for h, next := s.part(0); h != nil; h, next = s.part(next) {
		seen[*h] = true
	}
	if len(seen) != s.Nodes() {
		t.Errorf("it comes to %d of %d", len(seen), s.Nodes())
	}
}
