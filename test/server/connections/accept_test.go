package connections_test

import (
	"regexp"
	"strconv"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// The server shares this process, so that the test can ask the kernel about its sockets.
func TestNewClientsHaveTheOptionsThatAreConfiguredNow(t *testing.T) {
	i := servertest.Start(t, "--tcp-keepalive", "60")
	admin := i.Client(t)
	descriptor := regexp.MustCompile(` fd=(\d+) `)
	for _, idle := range []int{60, 0, 90} {
		admin.Must("OK", "CONFIG", "SET", "tcp-keepalive", strconv.Itoa(idle))
		fd, err := strconv.Atoi(descriptor.FindStringSubmatch(i.Client(t).Text("CLIENT", "INFO"))[1])
		if err != nil {
			t.Fatal(err)
		}
		has := func(level, option, want int, name string) {
			t.Helper()
			if got, err := syscall.GetsockoptInt(fd, level, option); err != nil || got != want {
				t.Errorf("tcp-keepalive %d: %s is %d, want %d (%v)", idle, name, got, want, err)
			}
		}
		has(syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1, "TCP_NODELAY")
		has(syscall.SOL_SOCKET, syscall.SO_KEEPALIVE, min(idle, 1), "SO_KEEPALIVE")
		if idle > 0 {
			has(syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE, idle, "TCP_KEEPIDLE")
			has(syscall.IPPROTO_TCP, syscall.TCP_KEEPINTVL, idle/3, "TCP_KEEPINTVL")
			has(syscall.IPPROTO_TCP, syscall.TCP_KEEPCNT, 3, "TCP_KEEPCNT")
		}
	}
}
