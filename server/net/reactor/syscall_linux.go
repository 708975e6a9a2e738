package reactor

import (
	"syscall"
	"time"
	"unsafe"
)

// The reactor makes its system calls without telling the Go scheduler: none of
// them blocks for longer than rawPollWait, and entering and leaving the
// scheduler costs as much as a short command does. Only when there has been
// nothing to do for rawPollWait does it sleep in a way that the scheduler knows
// of: see rest.

// rawPollWait is how long the reactor waits for the next event while it keeps its processor.
// Under load the next request arrives much earlier. The garbage collector interrupts the wait
// with a signal when it needs the thread, and the scheduler does so after 10 ms in any case.
//
// It is not shorter, because a timer that expires soon makes the kernel program the hardware's
// clock at every wait, which is slow in a virtual machine: with 1 ms, a single client's request
// took a third more processor time.
const rawPollWait = 20 * time.Millisecond

func read(fd int, b []byte) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.RawSyscall(syscall.SYS_READ, uintptr(fd), uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)))
		if errno != syscall.EINTR {
			return int(n), errno
		}
	}
}

func write(fd int, b []byte) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.RawSyscall(syscall.SYS_WRITE, uintptr(fd), uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)))
		if errno != syscall.EINTR {
			return int(n), errno
		}
	}
}

// Receive reads what has arrived at a socket, by a shorter way through the kernel than
// read's. It returns EAGAIN when nothing has, and 0 bytes at the end.
func Receive(fd int, b []byte) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.RawSyscall6(syscall.SYS_RECVFROM, uintptr(fd), uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)), 0, 0, 0)
		if errno != syscall.EINTR {
			return int(n), errno
		}
	}
}

// ReceiveParts is Receive into first and then, as far as more is there, into second.
func ReceiveParts(fd int, first, second []byte) (int, syscall.Errno) {
	parts := [2]syscall.Iovec{
		{Base: unsafe.SliceData(first), Len: uint64(len(first))},
		{Base: unsafe.SliceData(second), Len: uint64(len(second))},
	}
	msg := syscall.Msghdr{Iov: &parts[0], Iovlen: 2}
	for {
		n, _, errno := syscall.RawSyscall(syscall.SYS_RECVMSG, uintptr(fd), uintptr(unsafe.Pointer(&msg)), 0)
		if errno != syscall.EINTR {
			return int(n), errno
		}
	}
}

// Send writes as much of b to a socket as there is room for, and returns EAGAIN when there
// is none.
func Send(fd int, b []byte) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.RawSyscall6(syscall.SYS_SENDTO, uintptr(fd), uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)), syscall.MSG_NOSIGNAL, 0, 0)
		if errno != syscall.EINTR {
			return int(n), errno
		}
	}
}

// SendParts is Send of several pieces, which the receiver gets as one.
func SendParts(fd int, parts []syscall.Iovec) (int, syscall.Errno) {
	msg := syscall.Msghdr{Iov: unsafe.SliceData(parts), Iovlen: uint64(len(parts))}
	for {
		n, _, errno := syscall.RawSyscall(syscall.SYS_SENDMSG, uintptr(fd), uintptr(unsafe.Pointer(&msg)), syscall.MSG_NOSIGNAL)
		if errno != syscall.EINTR {
			return int(n), errno
		}
	}
}

// epollWait waits at most timeout, rounded up to milliseconds, which must be short.
func epollWait(epfd int, events []Event, timeout time.Duration) (int, syscall.Errno) {
	ms := (timeout + time.Millisecond - 1) / time.Millisecond
	n, _, errno := syscall.RawSyscall6(syscall.SYS_EPOLL_PWAIT, uintptr(epfd), uintptr(unsafe.Pointer(&events[0])),
		uintptr(len(events)), uintptr(ms), 0, 8)
	if errno != 0 {
		return 0, errno
	}
	return int(n), 0
}

// eventFD opens a counter that is readable when it is not 0, which wakes epoll.
func eventFD() (int, error) {
	fd, _, errno := syscall.RawSyscall(syscall.SYS_EVENTFD2, 0, syscall.O_CLOEXEC|syscall.O_NONBLOCK, 0)
	if errno != 0 {
		return -1, errno
	}
	return int(fd), nil
}

// timerFD opens a timer that is readable when it has expired, which wakes epoll.
func timerFD() (int, error) {
	const monotonic = 1 // CLOCK_MONOTONIC, which is what the Go runtime reads, too
	fd, _, errno := syscall.RawSyscall(syscall.SYS_TIMERFD_CREATE, monotonic, syscall.O_CLOEXEC|syscall.O_NONBLOCK, 0)
	if errno != 0 {
		return -1, errno
	}
	return int(fd), nil
}

// setTimer has a timer expire once, after so long, or at once if that is not positive.
func setTimer(fd int, after time.Duration) {
	first := syscall.NsecToTimespec(int64(max(1, after))) // 0 would stop it
	setting := struct{ interval, first syscall.Timespec }{first: first}
	// It fails only when the timer is closed.
	_, _, _ = syscall.RawSyscall6(syscall.SYS_TIMERFD_SETTIME, uintptr(fd), 0, uintptr(unsafe.Pointer(&setting)), 0, 0, 0)
}

// CloseFD closes a descriptor, if it is one.
func CloseFD(fd int) {
	if fd > 0 {
		_ = syscall.Close(fd) // nothing can be done about a failed close
	}
}
