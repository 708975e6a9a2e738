package contract

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

// LockClient is one operator's connection to the leader's lock.
type LockClient interface {
	Read() failover.LockRecord
	// Write stores a record over the version that this client has last read or written. It returns false after a conflict.
	Write(failover.LockRecord) bool
}

// someMicros is a time in the middle of a second.
const someMicros = 1_767_225_600_123_456

func heldBy(holder string) failover.LockRecord {
	return failover.LockRecord{Holder: holder, Transitions: 7, Duration: 5 * time.Second, RenewMicros: someMicros}
}

func mustWrite(t *testing.T, c LockClient, record failover.LockRecord) {
	t.Helper()
	if !c.Write(record) {
		t.Fatalf("the write of %+v meets a conflict", record)
	}
}

func expectRecord(t *testing.T, c LockClient, want failover.LockRecord) {
	t.Helper()
	if got := c.Read(); got != want {
		t.Errorf("the lock is %+v, want %+v", got, want)
	}
}

var lockClauses = map[string]func(t *testing.T, a, b LockClient){
	"renewals that are a microsecond apart differ, and need no read between them": func(t *testing.T, a, b LockClient) {
		record := heldBy("a")
		for range 3 {
			record.RenewMicros++
			mustWrite(t, a, record)
			expectRecord(t, b, record)
		}
	},
	"a duration has whole seconds": func(t *testing.T, a, b LockClient) {
		record := heldBy("a")
		record.Duration += 900 * time.Millisecond
		mustWrite(t, a, record)
		expectRecord(t, b, heldBy("a"))
	},
	"of two writes over one version only the first is stored": func(t *testing.T, a, b LockClient) {
		mustWrite(t, a, heldBy("a"))
		if b.Write(heldBy("b")) {
			t.Error("both have taken the lock")
		}
		expectRecord(t, b, heldBy("a"))
		mustWrite(t, b, heldBy("b"))
	},
	"a record that has come back is another version": func(t *testing.T, a, b LockClient) {
		mustWrite(t, a, heldBy("a"))
		b.Read()
		mustWrite(t, a, heldBy("another"))
		mustWrite(t, a, heldBy("a"))
		if b.Write(heldBy("b")) {
			t.Error("the lock is taken although it has changed twice")
		}
	},
	"a write that changes nothing keeps the version": func(t *testing.T, a, b LockClient) {
		mustWrite(t, a, heldBy("a"))
		b.Read()
		mustWrite(t, a, heldBy("a"))
		mustWrite(t, b, heldBy("b"))
	},
}

// Lock tests the store of the lock. connect makes a lock that exists, and returns two clients.
func Lock(t *testing.T, connect func(*testing.T) (a, b LockClient)) {
	t.Helper()
	for name, clause := range lockClauses {
		t.Run(name, func(t *testing.T) {
			a, b := connect(t)
			a.Read()
			b.Read()
			clause(t, a, b)
		})
	}
}
