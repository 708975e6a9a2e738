package reactor

import (
	"testing"
	"time"
)

func TestTheTimeOfDayFollowsAStepOfTheWallClockAndNoJitter(t *testing.T) {
	noon := time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	var c Clock
	for _, step := range []struct{ mono, wall, wantAtZero time.Duration }{
		{0, 0, 0},
		{time.Second, time.Second + time.Microsecond, 0},
		{2 * time.Second, 2*time.Second - time.Hour, -time.Hour},
	} {
		c.set(step.mono, noon.Add(step.wall).UnixNano())
		if got := c.Time(0).Sub(noon); got != step.wantAtZero {
			t.Errorf("after %v the clock began at noon and %v, want %v", step.mono, got, step.wantAtZero)
		}
	}
}
