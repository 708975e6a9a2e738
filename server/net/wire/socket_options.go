package wire

import (
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/process/config"
	"golang.org/x/sys/unix"
)

// TuneAccepted is Tune for the socket of a client. Linux has given it the options of the
// listening socket, so that one look is enough. The kernels of some sandboxes do not do that.
func TuneAccepted(fd int, c *config.Config) {
	if on, err := syscall.GetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_NODELAY); err != nil || on == 0 {
		Tune(fd, c)
	}
	if bytes := MostUnread(c.ClientMemoryLimit()); bytes < ampleUnread {
		limitUnread(fd, int(bytes))
	}
}

// The kernel lets the receive buffer of a client that sends large values grow to 6 MiB, newer ones to 32.
// The buffers fill whenever the server makes writers wait. maxmemory-clients does not see them, but the memory limit
// of a container does: with cgroup v2, a hundred such clients ended a server in 256 MiB.
const (
	// unreadShares is how many full receive buffers take as much memory as maxmemory-clients allows.
	unreadShares = 128
	// leastUnread is the smallest buffer, in bytes. With it a value of 1 MiB takes a third more time.
	leastUnread = 256 << 10
	// ampleUnread is the size, in bytes, from which on the kernel may do as it likes. It comes to about the same.
	ampleUnread = 4 << 20
	// farAway is the round trip from which on the smallest buffer would hold a client below 25 MB/s.
	farAway = 5 * time.Millisecond
)

// MostUnread is the size of a client's receive buffer, given maxmemory-clients, both in bytes.
func MostUnread(limit int64) int64 {
	if limit == 0 {
		return ampleUnread
	}
	return max(limit/unreadShares, leastUnread)
}

// limitUnread gives a new client's socket a receive buffer that does not grow. The kernel caps it at twice
// net.core.rmem_max. A client that is far away keeps the growing one: that is why the listening socket cannot
// have the option for all.
func limitUnread(fd, bytes int) {
	info, err := unix.GetsockoptTCPInfo(fd, syscall.IPPROTO_TCP, syscall.TCP_INFO)
	if err == nil && time.Duration(info.Rtt)*time.Microsecond >= farAway {
		return
	}
	// The kernel doubles the number. The socket works without the option.
	_ = syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_RCVBUF, bytes/2)
	// Older kernels widen the window only when they enlarge the buffer themselves. It would stay at 64 KiB.
	_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_WINDOW_CLAMP, bytes)
}

// mostUnsent is how many bytes the kernel keeps for a client that has no room for them yet, if maxmemory-clients
// is set. By itself it keeps up to 4 MiB for each, which that limit does not see, and that of a container does. Replies
// of 1 MiB take a twelfth more time with it.
const mostUnsent = 128 << 10

// LimitUnsent sets that for a socket; 0 leaves it to the kernel. Bytes on their way do not count, so a long link is no slower.
func LimitUnsent(fd, bytes int) {
	_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, bytes) // the socket works without it
}

// WakeAt has epoll report a socket only once so many bytes have arrived, or it has ended, or its buffer is nearly full. A read
// still returns whatever is there. Unlike a reader that merely sleeps, this keeps the kernel acknowledging full segments.
func WakeAt(fd, bytes int) {
	_ = syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_RCVLOWAT, max(1, bytes)) // otherwise each byte is reported
}

// AcknowledgeNow has the kernel send the acknowledgement that it is delaying. The option does not last: the kernel
// delays again after the next reply (tcp(7)).
func AcknowledgeNow(fd int) {
	_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_QUICKACK, 1) // otherwise it leaves later
}

// Tune turns off Nagle's algorithm, has the kernel probe silent peers, and bounds what waits in it.
// A socket that refuses an option still works, so errors are not fatal.
func Tune(fd int, c *config.Config) {
	idle := c.TCPKeepalive
	_ = syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_KEEPALIVE, min(idle, 1))
	if idle > 0 {
		_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE, idle)
		_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_KEEPINTVL, max(1, idle/3))
		_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_KEEPCNT, 3)
	}
	if c.ClientMemoryLimit() > 0 {
		LimitUnsent(fd, mostUnsent)
	} else {
		LimitUnsent(fd, 0)
	}
	// The last one, since TuneAccepted takes it as a sign that the others are set.
	_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1)
}
