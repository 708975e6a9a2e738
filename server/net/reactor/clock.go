package reactor

import "time"

// Clock is the reactor's present time. It is read once per turn of the loop, so that everything
// in one turn happens at the same time, and asking for the time costs nothing.
type Clock struct {
	base time.Time // carries the monotonic reading
	zero int64     // the wall clock when Mono was 0, as it reads since it was last set, in Unix nanoseconds

	Mono      time.Duration // since the clock was made, on the monotonic clock
	UnixMilli int64         // wall clock
	Unix      int64         // wall clock, seconds
}

// NewClock returns a clock that begins now.
func NewClock() Clock {
	c := Clock{base: time.Now()}
	c.Update()
	return c
}

// Update sets the clock to the present time. The reactor does so in every turn. A caller that
// takes long within a turn does it again, so that the work after it has the right time.
func (c *Clock) Update() {
	now := time.Now()
	c.set(now.Sub(c.base), now.UnixNano())
}

func (c *Clock) set(mono time.Duration, unixNano int64) {
	c.Mono = mono
	c.UnixMilli = unixNano / int64(time.Millisecond)
	c.Unix = c.UnixMilli / 1000
	// The two clocks are not read at quite the same moment. That must not move the time of a script that runs.
	if zero := unixNano - int64(mono); time.Duration(zero-c.zero).Abs() > time.Millisecond {
		c.zero = zero
	}
}

// Elapsed reads the monotonic clock itself, for measuring within a turn. Any goroutine
// may call it.
func (c *Clock) Elapsed() time.Duration { return time.Since(c.base) }

// Time returns the time of day that belongs to a reading of Mono or Elapsed. It follows when somebody sets
// the wall clock, as expiry does: scripts compute the one from the other.
func (c *Clock) Time(at time.Duration) time.Time { return time.Unix(0, c.zero+int64(at)) }
