package durable

import (
	"errors"
	"path/filepath"
	"testing"
)

func TestAHolderSharesItsOwnLocksOnly(t *testing.T) {
	path := filepath.Join(t.TempDir(), "dump.rdb")
	owner, other := &Holder{}, &Holder{}
	for range 3 { // in the third round the first holder returns to a lock that it has released
		var locks []*Lock
		for range 2 {
			lock, err := owner.Acquire(path)
			if err != nil {
				t.Fatal(err)
			}
			locks = append(locks, lock)
		}
		for released, lock := range locks {
			if _, err := other.Acquire(path); !errors.As(err, new(*HeldError)) {
				t.Fatalf("after %d of 2 releases another holder got %v", released, err)
			}
			lock.Release()
		}
		owner, other = other, owner
	}
}
