package streampoll

import (
	"errors"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// leastStreams send four times as many messages as there are rounds.
	leastStreams = 64
	// After the end of a connection, rounds take shortRound for a time of hurry.
	shortRound, hurry = time.Millisecond, time.Second
)

// Poller polls the streams among its connections. The zero value is ready for use. It has goroutines and descriptors
// only while it polls any.
type Poller struct {
	streams atomic.Int64 // connections that look like one, polled or not

	mu     sync.Mutex // guards what follows
	polled map[int32]*conn
	epolls *epolls // nil while nothing is polled
}

// epolls are two sets of the same sockets.
type epolls struct {
	readable int
	// ended is watched by the runtime. It cannot be one with readable: each event there would wake a thread.
	ended   *os.File
	endedFD int
	hurried chan struct{}
	done    chan struct{}
}

// Wrap returns a connection that is polled once it has turned out to be a stream.
func (p *Poller) Wrap(direct net.Conn) net.Conn {
	if tcp, ok := direct.(*net.TCPConn); ok {
		return &conn{Conn: tcp, poller: p, fd: -1}
	}
	return direct
}

func (p *Poller) add(c *conn, fd int) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.epolls == nil {
		e, err := newEpolls()
		if err != nil {
			return err
		}
		p.epolls, p.polled = e, map[int32]*conn{}
		go p.poll(e)
		go p.awaitEnds(e)
	}
	p.polled[int32(fd)] = c
	watch := func(epoll int, events uint32) error {
		return unix.EpollCtl(epoll, unix.EPOLL_CTL_ADD, fd, &unix.EpollEvent{Events: events, Fd: int32(fd)})
	}
	return errors.Join(watch(p.epolls.readable, unix.EPOLLIN), watch(p.epolls.endedFD, unix.EPOLLRDHUP|unix.EPOLLONESHOT))
}

// remove is called before a descriptor is closed, also after add has failed.
func (p *Poller) remove(fd int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	e := p.epolls
	if e == nil {
		return
	}
	// Both fail only for a descriptor that is not in the set.
	_ = unix.EpollCtl(e.readable, unix.EPOLL_CTL_DEL, fd, nil)
	_ = unix.EpollCtl(e.endedFD, unix.EPOLL_CTL_DEL, fd, nil)
	delete(p.polled, int32(fd))
	signal(e.hurried) // the operator closes the stream of a silent primary itself
	if len(p.polled) == 0 {
		p.epolls = nil
		close(e.done)
	}
}

func newEpolls() (*epolls, error) {
	readable, errReadable := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	ended, errEnded := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err := errors.Join(errReadable, errEnded, unix.SetNonblock(ended, true)); err != nil { // the runtime watches no others
		return nil, errors.Join(err, unix.Close(readable), unix.Close(ended))
	}
	return &epolls{
		readable: readable, ended: os.NewFile(uintptr(ended), "epoll"), endedFD: ended,
		hurried: make(chan struct{}, 1), done: make(chan struct{}),
	}, nil
}

// poll owns the descriptors of e.
func (p *Poller) poll(e *epolls) {
	defer unix.Close(e.readable)
	defer e.ended.Close()
	events := make([]unix.EpollEvent, 1024)
	next := time.NewTimer(Round)
	defer next.Stop()
	for hurriedAt := (time.Time{}); ; {
		select {
		case <-e.done:
			return
		case <-e.hurried:
			hurriedAt = time.Now()
		case <-next.C:
		}
		round := Round
		if full := p.dispatch(e.readable, events, (*conn).wake) == len(events); full || time.Since(hurriedAt) < hurry {
			round = shortRound
		}
		next.Reset(round)
	}
}

// awaitEnds returns when poll has closed the set. Should it miss an end, the next round finds that.
func (p *Poller) awaitEnds(e *epolls) {
	raw, err := e.ended.SyscallConn()
	if err != nil {
		return
	}
	events := make([]unix.EpollEvent, 64)
	_ = raw.Read(func(fd uintptr) (done bool) {
		for p.dispatch(int(fd), events, (*conn).end) > 0 {
			signal(e.hurried)
		}
		return false
	})
}

// dispatch calls each for the connections that have an event in a set, and returns their number.
func (p *Poller) dispatch(epoll int, events []unix.EpollEvent, each func(*conn)) int {
	p.mu.Lock() // also keeps a descriptor from getting another connection in between
	defer p.mu.Unlock()
	n := pendingEvents(epoll, events)
	for _, event := range events[:n] {
		if c := p.polled[event.Fd]; c != nil {
			each(c)
		}
	}
	return n
}

// signal fills a channel with room for one, and never waits.
func signal(to chan<- struct{}) {
	select {
	case to <- struct{}{}:
	default:
	}
}
