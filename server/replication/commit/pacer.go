package commit

import "time"

// pacer slows writers down to the speed of replicas that fall behind but still advance. Without pacing, a bulk load
// under a loss bound would alternate between full speed and long stops, and a successor would never catch up.
//
// The pacer is flow control with a window of unreplicated bytes. Writers do not wait for replicas that stand still,
// because the grace period of a loss bound exists to bridge such an outage.
type pacer struct {
	window     int64         // how many bytes may be unreplicated; 0 while writers are not paced
	neededAt   time.Duration // when the replicas last fell behind, or the window limited the writers
	advancedAt time.Duration // when the replicas last acknowledged more
	gap        time.Duration // how long the next acknowledgement may take, by the recent ones; up to lagGoal.longestGap
}

// lagGoal says how a pacer steers. A lag is the age of the oldest unreplicated write.
type lagGoal struct {
	begin  time.Duration // writers are not paced before the lag has reached this
	target time.Duration // paced writers keep the lag near this
	least  int64         // the smallest window, in bytes
	share  float64       // of the replicas' speed, for writers while the lag is at or above the target
	// longestGap is how much time between acknowledgements may count as normal. A replica that is far behind gets the stream in large
	// frames, and so acknowledges rarely on a slow link.
	longestGap time.Duration
	// unevenness is how many times longer than the last gap the next one may be. Writers run free in a gap that is longer still, and
	// on a slow link one such second can add many seconds of lag.
	unevenness int
}

// goalUnder returns the goal for a loss bound. The target stays below the lease if the bound allows that, because
// replicas that lag by more cannot renew the lease.
func goalUnder(bound, lease time.Duration) lagGoal {
	return lagGoal{
		begin: bound / 10, target: max(bound/10, min(bound/4, lease*2/3)), least: leastWindow, share: 0.5,
		longestGap: longestGapUnder(bound), unevenness: 4,
	}
}

func longestGapUnder(bound time.Duration) time.Duration { return min(bound/2, longestBoundedGap) }

const (
	// pacerPatience is how long paced writers wait for an acknowledgement that is due. It covers a TCP retransmission.
	pacerPatience = 400 * time.Millisecond
	// leastWindow is the smallest window under a loss bound. That window lets a few writes through in each round trip, however slow
	// the replicas are.
	leastWindow = 4 << 10
	// longestBoundedGap is lagGoal.longestGap under a long loss bound. It covers a frame of 64 KiB at 200 kbit/s.
	longestBoundedGap = 3 * time.Second
)

// patience is how long after an acknowledgement the replicas count as advancing.
func (p *pacer) patience() time.Duration { return p.gap + pacerPatience }

// active reports whether writers are being paced: there is a window, and the replicas have advanced recently.
func (p *pacer) active(now time.Duration) bool {
	return p.window > 0 && now-p.advancedAt < p.patience()
}

// isFull reports whether writers have to wait for an acknowledgement.
func (p *pacer) isFull(unreplicated int64, now time.Duration) bool {
	return p.active(now) && unreplicated > p.window
}

// advance adjusts the window after the replicas have acknowledged acked more bytes. unreplicated is how many bytes
// remain unacknowledged, and lag is the age of the oldest of those bytes.
func (p *pacer) advance(acked, unreplicated int64, lag time.Duration, goal lagGoal, now time.Duration) {
	fallsBehind := lag >= goal.begin
	// A window that was at least half used may be the reason for a small lag, so pacing has to go on.
	limitsWriters := p.active(now) && unreplicated+acked >= p.window/2
	// Writers that a bound has stopped need a moment to fill the window again.
	wasJustNeeded := p.active(now) && now-p.neededAt < p.patience()
	if !p.active(now) {
		p.window = unreplicated + acked // start from what was in flight before this acknowledgement
	}
	if p.advancedAt > 0 && (fallsBehind || limitsWriters) { // a gap in which no write waited says nothing about the link
		p.gap = max(p.gap-p.gap/8, min(time.Duration(goal.unevenness)*(now-p.advancedAt), goal.longestGap))
	}
	p.advancedAt = now
	switch {
	case !fallsBehind && !limitsWriters:
		if !wasJustNeeded {
			p.window = 0
		}
		return
	case lag < goal.target: // below the target lag: writers get 5/4 of the replicas' speed
		p.window = max(goal.least, p.window+acked/4)
	default:
		withheld := int64(float64(acked) * (1 - goal.share))
		p.window = max(goal.least, min(p.window, unreplicated+acked)-withheld)
	}
	p.neededAt = now
}
