package aof

import (
	"strings"
	"testing"
)

// leftMemory is shared memory that a later process finds as the earlier one has left it.
type leftMemory map[string][]byte

func (m leftMemory) Make(name string, size int) ([]byte, func(), error) {
	m[name] = make([]byte, size)
	return m[name], func() { m.Remove(name) }, nil
}
func (m leftMemory) Read(name string) ([]byte, error) { return m[name], nil }
func (m leftMemory) Remove(name string)               { delete(m, name) }

func TestAReceiptIsCoveredOnlyByAllOfItsHistory(t *testing.T) {
	where, a, b := Where{Memory: leftMemory{}}, strings.Repeat("a", 40), strings.Repeat("b", 40)
	must := func(want bool, id string, offset int64) {
		t.Helper()
		if got := where.Receipt().IsCoveredBy(id, offset); got != want {
			t.Errorf("data up to %d of %.1s covers the receipt: %t", offset, id, got)
		}
	}
	must(false, a, 100)
	first := where.Receipt()
	first.Note(a, 100)
	must(true, a, 100)
	must(false, a, 99)
	must(false, b, 100)
	first.Note(b, 50)
	must(true, b, 60)
	must(false, a, 100)

	where.Receipt().Note("", 0) // a later process withdraws it
	must(false, b, 60)
	last := where.Receipt()
	last.Note(a, 10)
	last.Close()
	must(false, a, 10)
}
