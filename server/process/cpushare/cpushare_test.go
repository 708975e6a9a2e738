package cpushare

import (
	"testing"
	"time"
)

// walked simulates a process whose walk keeps one processor busy whenever it may, beside clients that need a
// part of one.
func walked(cores, clients float64) (share float64, mostInPeriod time.Duration) {
	const step, period, end = 100 * time.Microsecond, 100 * time.Millisecond, 10 * time.Second
	var now, used, walking, next, inPeriod time.Duration
	var p Budget
	p.Begin(CPU{Cores: cores, Used: func() time.Duration { return used }}, now)
	for ; now < end; now += step {
		if now%period == 0 {
			inPeriod = 0
		}
		spent := time.Duration(clients * float64(step))
		if now >= next {
			if pause := p.Pause(now); pause > 0 {
				next = now + pause
			} else {
				spent, walking = spent+step, walking+step
			}
		}
		used += spent
		inPeriod += spent
		mostInPeriod = max(mostInPeriod, inPeriod)
	}
	return float64(walking) / float64(end), mostInPeriod
}

func TestTheWalkLeavesAPartOfTheAllowance(t *testing.T) {
	const period = 100 * time.Millisecond
	for _, tt := range []struct {
		name           string
		cores, clients float64
		least, most    float64       // of the walk, on one processor
		inPeriod       time.Duration // 0: as much as it takes
	}{
		{"alone on one core", 1, 0, 0.8, 0.9, 92 * period / 100},
		{"on one core, with clients that need a third of it", 1, 0.33, 0.45, 0.6, 92 * period / 100},
		{"on half a core", 0.5, 0.1, 0.3, 0.4, 48 * period / 100},
		{"beside clients that need all, it goes on", 1, 1, 0.01, 0.2, 0},
		{"with more than it can use", 4, 0.5, 1, 1, 0},
		{"without a limit", 0, 0.5, 1, 1, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			share, inPeriod := walked(tt.cores, tt.clients)
			if share < tt.least || share > tt.most {
				t.Errorf("the walk takes %.2f of a processor, want %.2f to %.2f", share, tt.least, tt.most)
			}
			if tt.inPeriod > 0 && inPeriod > tt.inPeriod {
				t.Errorf("the process uses up to %v in %v, want at most %v", inPeriod, period, tt.inPeriod)
			}
		})
	}
}

func TestTheWalkRestsWhileItsThreadHasToWaitForAProcessor(t *testing.T) {
	const slice = 500 * time.Microsecond
	var now, worked, rest time.Duration
	var p Budget
	p.Begin(CPU{ByThread: func() time.Duration { return worked }}, now)
	for _, part := range []struct {
		when        string
		slices      int
		waits       time.Duration // in each slice
		least, most time.Duration // of the last rest
	}{
		{"on a free machine", 100, 0, 0, 0},
		{"when it waits for the first time", 1, 3 * time.Millisecond, slice, slice},
		{"on a busy machine", 100, 3 * time.Millisecond, paceRests * slice, paceRests * slice},
		{"when the machine has just become free", 10, 0, slice, paceRests * slice},
		{"on a machine that is free again", 100, 0, 0, 0},
	} {
		for range part.slices {
			p.SliceBegins(now)
			worked += slice
			now += slice + part.waits
			rest = p.Rest(now)
			now += rest
		}
		if rest < part.least || rest > part.most {
			t.Errorf("%s the walk rests for %v, want %v to %v", part.when, rest, part.least, part.most)
		}
	}
}

func TestLateTimersDoNotSlowTheWalkOnABusyMachine(t *testing.T) {
	var now, worked, rested time.Duration
	var p Budget
	p.Begin(CPU{ByThread: func() time.Duration { return worked }}, now)
	for range 1000 {
		p.SliceBegins(now)
		worked += shortestSlice
		now += shortestSlice + 2*paceWaited
		rest := (p.Rest(now) + time.Millisecond - 1).Truncate(time.Millisecond)
		now, rested = now+rest, rested+rest
	}
	if off := (rested - paceRests*worked).Abs(); off > 2*time.Millisecond {
		t.Errorf("for %v of work the walk has rested %v; want %d times as long", worked, rested, paceRests)
	}
}
