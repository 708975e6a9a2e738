package batching

import (
	"testing"
	"time"
)

func TestLowWater(t *testing.T) {
	const ms = time.Millisecond
	write := func(after time.Duration, bytes int) Turn { return Turn{Now: after, Bytes: bytes, Commands: 1} }
	for name, tt := range map[string]struct {
		turns []Turn // each with the time since the one before
		want  int
	}{
		"heartbeats are read at once":      {[]Turn{write(300*ms, 30), write(300*ms, 30)}, 0},
		"so are writes now and then":       {[]Turn{write(3*ms, 100)}, 0},
		"close writes gather":              {[]Turn{write(ms, 100)}, 800},
		"and go on after a whole pause":    {[]Turn{write(ms, 100), {Now: Pause, Bytes: 300, Commands: 3}}, 800},
		"another event does not end that":  {[]Turn{write(ms, 100), {Now: Pause - 1}}, 800},
		"a silent pause does":              {[]Turn{write(ms, 100), {Now: Pause}}, 0},
		"and so does a subscriber":         {[]Turn{write(ms, 100), {Watched: true}}, 0},
		"similar sizes change nothing":     {[]Turn{write(ms, 100), write(ms, 120), write(ms, 95)}, 800},
		"smaller writes lower it":          {[]Turn{write(ms, 100), write(ms, 80)}, 640},
		"larger ones raise it":             {[]Turn{write(ms, 100), write(ms, 200)}, 1600},
		"up to a part of the buffer":       {[]Turn{write(ms, 8<<10)}, mostBytes},
		"large values do not gather":       {[]Turn{write(ms, 100), write(ms, 16<<10)}, 0},
		"nor does the rest of such a one":  {[]Turn{write(ms, 100), {Now: ms, Bytes: 900}}, 0},
		"a pipeline counts by its command": {[]Turn{{Now: ms, Bytes: 50_000, Commands: 500}}, 800},
	} {
		var r Reader
		now := time.Hour
		r.EndTurn(write(now, 100))
		for _, turn := range tt.turns {
			now += turn.Now
			turn.Now = now
			r.EndTurn(turn)
		}
		if r.LowWater() != tt.want {
			t.Errorf("%s: %d bytes, want %d", name, r.LowWater(), tt.want)
		}
	}
}

func TestNothingGathersForAMinuteAfterWait(t *testing.T) {
	var r Reader
	r.Asked(time.Hour)
	for now := time.Hour; now < time.Hour+2*waitersStay; now += time.Millisecond {
		r.EndTurn(Turn{Now: now, Bytes: 100, Commands: 1})
		if gathers := r.LowWater() > 0; gathers != (now >= time.Hour+waitersStay) {
			t.Fatalf("%v after WAIT the low-water mark is %d", now-time.Hour, r.LowWater())
		}
	}
}
