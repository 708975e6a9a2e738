package link

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication"
)

// A replica whose link is slower than the writes falls behind until it is dropped. A full resync does not
// help: it falls behind again, and the primary has made a snapshot in vain. So after one such attempt the
// next waits until the writes are slower than the link was, or until it is time to measure the link again.

const (
	// speedSpan is for how long a link is measured. Socket buffers make a single second look like anything.
	speedSpan = 3 * time.Second
	// The time until a slow link is measured again doubles from firstDeferral to longestDeferral.
	firstDeferral   = time.Minute
	longestDeferral = time.Hour
	// deferredRetry is how often such a replica asks. The operator lets others resync meanwhile.
	deferredRetry = 5 * time.Second
)

// linkSpeed measures a link while its socket is full again and again.
type linkSpeed struct {
	start        time.Duration
	sent, offset int64              // the feed's count and the stream's end at the start
	slow         *instance.SlowLink // the last result; nil: the link keeps up
}

// deferral is what a primary remembers of a replica for which a full resync was in vain.
type deferral struct {
	instance.SlowLink
	until, length time.Duration
	askedAt       time.Duration // when the replica was last refused, or dropped
}

// slowLinks are all of those, and the rate that they depend on.
type slowLinks struct {
	deferred  map[string]*deferral // by Feed.identity
	writeRate int64                // bytes a second, over the last few seconds
	at        time.Duration        // of the last sample
	offset    int64
}

func perSecond(bytes int64, took time.Duration) int64 { return int64(float64(bytes) / took.Seconds()) }

func (f *Feed) identity() string { return cmp.Or(f.InstanceID(), f.String()) }

// measureLinks is called once a second.
func (n *Node) measureLinks(now time.Duration) {
	s := &n.slow
	if now > s.at {
		s.writeRate = (s.writeRate + perSecond(max(0, n.Offset()-s.offset), now-s.at)) / 2
		s.at, s.offset = now, n.Offset()
	}
	maps.DeleteFunc(s.deferred, func(_ string, d *deferral) bool { return now > d.until+longestDeferral })
	for _, f := range n.feeds {
		f.measure(now)
	}
}

func (f *Feed) measure(now time.Duration) {
	p, next := &f.speed, linkSpeed{start: now, sent: f.sent, offset: f.node.Offset()}
	full, moves := f.congestion.FullWithin(now, speedSpan/2), now-f.movedAt < speedSpan/2 // one that takes nothing is frozen or loading
	if took := now - p.start; p.start != 0 && full && moves {
		if took < speedSpan {
			return
		}
		next.slow = f.shortfall(took)
	}
	*p = next
}

// shortfall has the rates of the present span, which has lasted for took; nil: the link keeps up.
func (f *Feed) shortfall(took time.Duration) *instance.SlowLink {
	l, slow := instance.MeasureLink(f.sent-f.speed.sent, f.node.Offset()-f.speed.offset, took)
	if !slow {
		return nil
	}
	l.InstanceID, l.Address = f.InstanceID(), f.String()
	return &l
}

// measureEarly is for a replica that is dropped within its first span. The slower a link is beside the writes, the
// sooner that happens, and it would never count as slow.
func (f *Feed) measureEarly() {
	p, now := &f.speed, f.node.Clock.Now()
	if took := now - p.start; p.slow == nil && p.start != 0 && took > time.Second && now-f.movedAt < took/4 {
		p.slow = f.shortfall(took)
	}
}

// rememberSlowLink is called when a replica's connection has ended.
func (f *Feed) rememberSlowLink() {
	if f.speed.slow == nil || !f.resynced || f.rdbOnly {
		return
	}
	s, now, length := &f.node.slow, f.node.Clock.Now(), firstDeferral
	if s.deferred == nil {
		s.deferred = map[string]*deferral{}
	}
	if last := s.deferred[f.identity()]; last != nil {
		length = min(2*last.length, longestDeferral)
	}
	s.deferred[f.identity()] = &deferral{SlowLink: *f.speed.slow, until: now + length, length: length, askedAt: now}
	f.node.Logger.Warningf("Replica %s %v. Its next full resync waits for fewer writes, or for %v", f, f.speed.slow, length)
}

// resyncDeferred returns the refusal of a full resync that would be in vain; "" if it may begin.
func (f *Feed) resyncDeferred() (refusal string) {
	d, now := f.node.slow.deferred[f.identity()], f.node.Clock.Now()
	if d == nil || f.rdbOnly || !f.node.slow.defers(d, now) {
		return ""
	}
	d.askedAt = now
	return fmt.Sprintf("%s%s%v, so its full resync waits for fewer writes", replication.SlowLink, deferralSubject, d.SlowLink)
}

// deferralSubject stands between the code of that refusal and the rates.
const deferralSubject = " this replica "

// Deferral is the primary's reason for deferring a full resync, from the rates on; "" if it does not.
func (u *Uplink) Deferral() string {
	if u == nil || u.phase == copying || u.phase == streaming {
		return ""
	}
	return u.deferral
}

func deferralIn(err error) (rates string) {
	if errors.Is(err, replication.ErrSlowLink) {
		_, rates, _ = strings.Cut(err.Error(), deferralSubject)
	}
	return rates
}

func (s *slowLinks) defers(d *deferral, now time.Duration) bool {
	return now < d.until && s.writeRate > d.LinkBytesPerSecond
}

// slowReplicas returns those that fall behind, and those that wait for a full resync because of that.
func (n *Node) slowReplicas(now time.Duration) (all []instance.SlowLink) {
	for _, f := range n.feeds {
		if f.speed.slow != nil && !f.archiver {
			all = append(all, *f.speed.slow)
		}
	}
	for _, d := range n.slow.deferred {
		if n.slow.defers(d, now) && now-d.askedAt < 2*deferredRetry {
			all = append(all, d.SlowLink)
		}
	}
	slices.SortFunc(all, func(a, b instance.SlowLink) int { return strings.Compare(a.Address, b.Address) })
	return all
}
