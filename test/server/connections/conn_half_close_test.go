package connections_test

import (
	"bytes"
	"net"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestAClientLosesNothingWhileTheServerWorksForIt: Redis reads nothing during these commands, so it does not
// matter how much the client sends meanwhile, or that it has sent everything.
func TestAClientLosesNothingWhileTheServerWorksForIt(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	migrate := "MIGRATE 127.0.0.1 " + strconv.Itoa(silent.Addr().(*net.TCPAddr).Port) + " key:0 0 200"
	i := servertest.Start(t, "--client-query-buffer-limit", "1mb", "--enable-debug-command", "yes", "--appendonly", "yes")
	i.Client(t).Must("OK", "DEBUG", "POPULATE", "50000")
	write := servertest.Request("SET", "k", strings.Repeat("v", 1000))
	for _, request := range []string{migrate, "SAVE", "DEBUG RELOAD", "DEBUG LOADAOF"} {
		for _, writes := range []int{0, 2000} {
			t.Run(strings.Fields(request)[0], func(t *testing.T) {
				c := i.Client(t)
				c.Write(append([]byte(request+"\r\n"), bytes.Repeat(write, writes)...))
				if err := c.Conn().(*net.TCPConn).CloseWrite(); err != nil {
					t.Fatal(err)
				}
				if got := strings.Count(c.AwaitClose(), "\r\n"); got != 1+writes {
					t.Errorf("%s and %d writes: %d replies", request, writes, got)
				}
			})
		}
	}
}
