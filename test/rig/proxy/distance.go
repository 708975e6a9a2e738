package proxy

import (
	"bytes"
	"io"
	"net"
	"time"

	"github.com/lockstep-db/lockstep/test/rig/precise"
)

// Distance is what a real network adds. The zero value adds nothing.
type Distance struct {
	RoundTrip      time.Duration
	BytesPerSecond int // of each connection, in each direction; 0: no limit
}

// BetweenZones is usual for two zones of a cloud.
var BetweenZones = Distance{RoundTrip: time.Millisecond}

// SetDistance applies to the connections that begin from now on.
func (p *Proxy) SetDistance(d Distance) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.distance = d
}

// line is one direction of a connection over a distance.
type line struct {
	Distance
	sentAt   time.Time // when the last byte so far has left
	underWay chan packet
	arrived  chan struct{} // closed when nothing is under way any more
}

type packet struct {
	due  time.Time
	data []byte
}

func (p *Proxy) wayTo(far net.Conn) io.WriteCloser {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.distance == (Distance{}) {
		return far
	}
	l := &line{Distance: p.distance, underWay: make(chan packet, 1024), arrived: make(chan struct{})}
	p.running.Go(func() {
		defer close(l.arrived)
		defer far.Close()
		precise.Sleeping(func(sleepUntil func(time.Time)) {
			for packet := range l.underWay {
				sleepUntil(packet.due)
				_, _ = far.Write(packet.data) // the other direction notices the end
			}
		})
	})
	return l
}

func (l *line) Write(b []byte) (int, error) {
	if now := time.Now(); now.After(l.sentAt) {
		l.sentAt = now
	}
	if l.BytesPerSecond > 0 {
		l.sentAt = l.sentAt.Add(time.Duration(len(b)) * time.Second / time.Duration(l.BytesPerSecond))
	}
	l.underWay <- packet{l.sentAt.Add(l.RoundTrip / 2), bytes.Clone(b)}
	const queue = 20 * time.Millisecond // as a router has, so that a late wake-up costs no bandwidth
	time.Sleep(time.Until(l.sentAt) - queue)
	return len(b), nil
}

func (l *line) Close() error {
	close(l.underWay)
	<-l.arrived
	return nil
}
