package main

import (
	"bytes"
	"io"
	"net"
	"runtime"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// A longLink relays connections to a port, and delays their bytes as the network between two zones does.
type longLink struct {
	port     int // on which it listens
	listener net.Listener
	running  sync.WaitGroup
}

// startLongLink adds a round trip. The link ends with stop, once the connections through it are closed.
func startLongLink(to int, roundTrip time.Duration) (*longLink, error) {
	listener, err := net.Listen("tcp", loopback(0))
	if err != nil {
		return nil, err
	}
	l := &longLink{port: listener.Addr().(*net.TCPAddr).Port, listener: listener}
	l.running.Go(func() {
		for {
			near, err := listener.Accept()
			if err != nil {
				return
			}
			far, err := net.Dial("tcp", loopback(to))
			if err != nil {
				_ = near.Close() // the replica tries again
				continue
			}
			l.running.Go(func() { l.carry(near, far, roundTrip/2) })
			l.running.Go(func() { l.carry(far, near, roundTrip/2) })
		}
	})
	return l, nil
}

// sleepUntil is more exact than the runtime's timers, which round up to milliseconds.
func sleepUntil(due time.Time) {
	for left := time.Until(due); left > 0; left = time.Until(due) {
		_ = unix.Nanosleep(new(unix.NsecToTimespec(int64(left))), nil) // a signal ends it early
	}
}

func (l *longLink) stop() {
	if l == nil {
		return
	}
	_ = l.listener.Close() // it only ends Accept
	l.running.Wait()
}

// carry copies one direction of a connection, and then closes its destination.
func (l *longLink) carry(from io.Reader, to io.WriteCloser, delay time.Duration) {
	type packet struct {
		bytes []byte
		due   time.Time
	}
	inFlight := make(chan packet, 4096)
	l.running.Go(func() {
		defer close(inFlight)
		for buf := make([]byte, 256<<10); ; {
			n, err := from.Read(buf)
			if err != nil {
				return
			}
			inFlight <- packet{bytes.Clone(buf[:n]), time.Now().Add(delay)}
		}
	})
	runtime.LockOSThread()                             // for good
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, 1, 0, 0, 0) // otherwise a sleep takes 50 µs longer
	for p := range inFlight {
		sleepUntil(p.due)
		_, _ = to.Write(p.bytes) // the other direction notices a broken connection
	}
	_ = to.Close()
}
