package reactor

import "time"

// Clock is the reactor's present time. It is read once per turn of the loop, so that everything
// in one turn happens at the same time, and asking for the time costs nothing.
type Clock struct {
	base time.Time // carries the monotonic reading
	now  time.Time // of the last Update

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
	c.now = time.Now()
	c.Mono = c.now.Sub(c.base)
	c.UnixMilli = c.now.UnixMilli()
	c.Unix = c.UnixMilli / 1000
}

// Elapsed reads the monotonic clock itself, for measuring within a turn. Any goroutine
// may call it.
func (c *Clock) Elapsed() time.Duration { return time.Since(c.base) }

// Time returns the time of day that belongs to a reading of Mono or Elapsed. It follows when somebody sets
// the wall clock, as expiry does: scripts compute the one from the other.
func (c *Clock) Time(at time.Duration) time.Time { return c.now.Add(at - c.Mono) }
