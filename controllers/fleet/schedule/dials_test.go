package schedule

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestDialsWaitOnlyForThoseUnderWayAndNotForLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, began := NewDials(), time.Now()
		for range 3 * dialsAtOnce {
			d.Begin(t.Context())()
		}
		for range dialsAtOnce {
			d.Begin(t.Context())
		}
		if waited := time.Since(began); waited != 0 {
			t.Errorf("waited %v for dials that had ended", waited)
		}
		d.Begin(t.Context())
		if waited := time.Since(began); waited != dialHold {
			t.Errorf("waited %v for dials without an answer, want %v", waited, dialHold)
		}
	})
}
