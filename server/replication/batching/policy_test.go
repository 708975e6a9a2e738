package batching

import (
	"testing"
	"time"
)

func TestLowWater(t *testing.T) {
	const ms = time.Millisecond
	write := func(after time.Duration, bytes int) turn { return turn{now: after, bytes: bytes, commands: 1} }
	for name, tt := range map[string]struct {
		turns []turn // each with the time since the one before
		want  int
	}{
		"heartbeats are read at once":      {[]turn{write(300*ms, 30), write(300*ms, 30)}, 0},
		"so are writes now and then":       {[]turn{write(3*ms, 100)}, 0},
		"close writes gather":              {[]turn{write(ms, 100)}, 800},
		"and go on after a whole pause":    {[]turn{write(ms, 100), {now: Pause, bytes: 300, commands: 3}}, 800},
		"another event does not end that":  {[]turn{write(ms, 100), {now: Pause - 1}}, 800},
		"a silent pause does":              {[]turn{write(ms, 100), {now: Pause}}, 0},
		"and so does a subscriber":         {[]turn{write(ms, 100), {watched: true}}, 0},
		"similar sizes change nothing":     {[]turn{write(ms, 100), write(ms, 120), write(ms, 95)}, 800},
		"smaller writes lower it":          {[]turn{write(ms, 100), write(ms, 80)}, 640},
		"larger ones raise it":             {[]turn{write(ms, 100), write(ms, 200)}, 1600},
		"up to a part of the buffer":       {[]turn{write(ms, 8<<10)}, mostBytes},
		"large values do not gather":       {[]turn{write(ms, 100), write(ms, 16<<10)}, 0},
		"nor does the rest of such a one":  {[]turn{write(ms, 100), {now: ms, bytes: 900}}, 0},
		"a pipeline counts by its command": {[]turn{{now: ms, bytes: 50_000, commands: 500}}, 800},
	} {
		var p policy
		now := time.Hour
		p.endTurn(write(now, 100))
		for _, next := range tt.turns {
			now += next.now
			next.now = now
			p.endTurn(next)
		}
		if p.lowWater != tt.want {
			t.Errorf("%s: %d bytes, want %d", name, p.lowWater, tt.want)
		}
	}
}
