package reactor

import (
	"fmt"
	"os"
	"syscall"
	"time"
)

// rest lets the reactor sleep as other goroutines do, until its epoll has events.
//
// In a system call that blocks, it would keep its processor of the Go scheduler until a thread that watches
// over these takes it away, 10 ms later. That thread wakes up some 60 times meanwhile. A server that nobody
// uses, but whose timers and heartbeats wake it 20 times a second, would spend most of its time on this.
type rest struct {
	clock *Clock
	epoll int        // the reactor's
	look  func() int // finds events in it, and returns how many
	// gate is an epoll, too, which the Go runtime watches. It asks for the reactor's events only while that
	// sleeps: otherwise every event would wake a thread of the runtime. But the reactor's epoll stays in it. Before
	// the kernel adds one epoll to another, it visits all descriptors of the first, under a lock that the whole
	// machine shares: that takes milliseconds with 10,000 clients.
	gate int
	file *os.File // of gate
	conn syscall.RawConn
	woke func(uintptr) bool // fixed
	n    int                // events that woke has found
	// alarm is a timer in gate, armed for the time set. The runtime's own timers wake a thread up to three
	// times each: when they are set, a little before they are due, and when they are.
	alarm int
	set   time.Duration // on the clock
	at    time.Duration // when the sleep ends; negative: never
}

func newRest(clock *Clock, epoll int, look func() int) (*rest, error) {
	gate, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("create epoll: %w", err)
	}
	if err := syscall.SetNonblock(gate, true); err != nil { // the runtime watches no others
		CloseFD(gate)
		return nil, fmt.Errorf("prepare epoll: %w", err)
	}
	r := &rest{clock: clock, epoll: epoll, look: look, alarm: -1, gate: gate, file: os.NewFile(uintptr(gate), "epoll"), set: -1}
	r.woke = func(uintptr) bool {
		r.n = r.look()
		return r.n > 0 || r.at >= 0 && r.clock.Elapsed() >= r.at
	}
	if r.conn, err = r.file.SyscallConn(); err != nil {
		r.close()
		return nil, fmt.Errorf("let the runtime watch epoll: %w", err)
	}
	if err := r.control(syscall.EPOLL_CTL_ADD, 0); err != nil {
		r.close()
		return nil, fmt.Errorf("let one epoll watch another: %w", err)
	}
	if r.alarm, err = timerFD(); err == nil {
		err = syscall.EpollCtl(gate, syscall.EPOLL_CTL_ADD, r.alarm, &syscall.EpollEvent{Events: syscall.EPOLLIN})
	}
	if err != nil {
		r.close()
		return nil, fmt.Errorf("create a timer: %w", err)
	}
	return r, nil
}

func (r *rest) close() {
	_ = r.file.Close() // nothing was written to it
	CloseFD(r.alarm)
}

// until returns how many events there are as soon as there are any, or 0 when the clock shows at. A
// negative time never comes.
func (r *rest) until(at time.Duration) int {
	r.at, r.n = at, 0
	if at >= 0 && at != r.set {
		setTimer(r.alarm, at-r.clock.Elapsed())
		r.set = at
	}
	// gVisor announces an event of gate only if the last one of the same descriptor is off gate's list. It takes
	// that off when somebody asks gate and the event is over. Without this question, no later sleep would end.
	var over [2]Event
	_, _ = epollWait(r.gate, over[:], 0)
	_ = r.control(syscall.EPOLL_CTL_MOD, syscall.EPOLLIN) // without it, the next timer ends the sleep
	_ = r.conn.Read(r.woke)                               // fails only when it is closed
	_ = r.control(syscall.EPOLL_CTL_MOD, 0)
	return r.n
}

// control tells gate which events of the reactor's epoll to report.
func (r *rest) control(op int, events uint32) error {
	return syscall.EpollCtl(r.gate, op, r.epoll, &syscall.EpollEvent{Events: events})
}
