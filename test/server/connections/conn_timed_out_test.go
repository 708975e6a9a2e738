package connections_test

import (
	"fmt"
	"net"
	"regexp"
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// MIGRATE makes Redis slow, too. But a client that leaves after more than a second has timed out, and will try again.
func TestAWriteThatHasWaitedLongForTheServersOwnWorkEndsWithItsClient(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	i := servertest.Start(t)
	mover, writer, observer := i.Client(t), i.Client(t), i.Client(t)
	mover.Must("OK", "SET", "moved", "v")
	mover.Send("MIGRATE", "127.0.0.1", strconv.Itoa(silent.Addr().(*net.TCPAddr).Port), "moved", "0", "600000")
	target, err := silent.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer target.Close()

	writer.Send("INCR", "n")
	hasWaited := regexp.MustCompile(` idle=([2-9]|\d\d+) flags=b .* cmd=incr `)
	servertest.Until(t, "the write has waited for two seconds", func() error {
		if clients := observer.Text("CLIENT", "LIST"); !hasWaited.MatchString(clients) {
			return fmt.Errorf("the clients are %s", clients)
		}
		return nil
	})
	writer.Close()
	observer.AwaitInfo("clients", "connected_clients", "2")
	silent.Close()
	target.Close()
	observer.Must("1", "INCR", "n")
}
