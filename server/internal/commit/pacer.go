package commit

import "time"

// pacer slows writers down to the speed of replicas that fall behind but still advance. Without it, a bulk load under a
// loss bound would alternate between full speed and long stops.
//
// It is flow control with a window of unreplicated bytes. Pacing begins when the lag is a tenth of the bound, and
// steers the lag towards a quarter of it. Replicas that stand still are not waited for: the grace period is for them.
type pacer struct {
	window     int64         // bytes; 0: writers are not paced
	advancedAt time.Duration // when the replicas last acknowledged more
}

const (
	// pacerPatience is how long paced writers wait for the next acknowledgement. It covers a TCP retransmission.
	pacerPatience = 400 * time.Millisecond
	// leastWindow lets a few writes through in each round trip, however long that takes.
	leastWindow = 4 << 10
)

func (p *pacer) active(now time.Duration) bool {
	return p.window > 0 && now-p.advancedAt < pacerPatience
}

// isFull reports whether writers have to wait for an acknowledgement.
func (p *pacer) isFull(unreplicated int64, now time.Duration) bool {
	return p.active(now) && unreplicated > p.window
}

// advance takes in an acknowledgement of acked bytes, which leaves unreplicated bytes of which the oldest has the age lag.
func (p *pacer) advance(acked, unreplicated int64, lag, bound, now time.Duration) {
	if !p.active(now) {
		p.window = unreplicated + acked
	}
	fallsBehind := lag >= bound/10
	heldWriters := p.active(now) && unreplicated >= p.window/2
	p.advancedAt = now
	switch {
	case !fallsBehind && !heldWriters:
		p.window = 0
	case lag < bound/4:
		p.window = max(leastWindow, p.window+acked/4)
	default:
		p.window = max(leastWindow, min(p.window, unreplicated+acked)-acked/2) // writers get half of the replicas' speed
	}
}
