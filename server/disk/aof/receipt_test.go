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
	where, a, b := Where{Memory: leftMemory{}, Sole: true}, strings.Repeat("a", 40), strings.Repeat("b", 40)
	receipt := where.OpenReceipt()
	afterRestart := func(covers bool, id string, offset int64) {
		t.Helper()
		receipt = where.OpenReceipt()
		if got := receipt.IsCoveredBy(id, offset); got != covers {
			t.Errorf("data up to %d of %.1s covers the receipt: %t", offset, id, got)
		}
	}
	afterRestart(false, a, 100)
	receipt.Note(a, 100)
	afterRestart(true, a, 100)
	afterRestart(false, a, 99)
	afterRestart(false, b, 100)
	receipt.Note(b, 50)
	afterRestart(true, b, 60)
	afterRestart(false, a, 100)
	receipt.Note("", 0)
	afterRestart(false, b, 60)
	receipt.Note(a, 10)
	receipt.Close()
	afterRestart(false, a, 10)
}
