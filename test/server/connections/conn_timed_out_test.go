package connections_test

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"net"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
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

// Over TLS, the end of the stream comes with the last bytes, and a reply to a closed socket stays in the link.
func TestEncryptedClientsThatLeaveWhileTheirWritesWait(t *testing.T) {
	t.Parallel()
	server := rig.StartTLS(t, rig.NewAuthority(t, "server", "client"), "server")
	admin, halfClosing, silent := server.Dial(t, "client"), server.Dial(t, "client"), server.Dial(t, "client")
	admin.Must("OK", "CLIENT", "PAUSE", "600000", "WRITE")
	halfClosing.Write(bytes.Repeat(servertest.Request("INCR", "dropped"), 3))
	if err := halfClosing.Conn().(*tls.Conn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	if reply := halfClosing.AwaitClose(); !strings.Contains(reply, "dropped with all that follow it (3 in all)") {
		t.Errorf("the reply is %q", reply)
	}
	silent.Write([]byte("PING\r\nCLIENT REPLY OFF\r\nINCR n\r\nINCR n\r\n"))
	admin.AwaitBlocked(1)
	silent.Close()
	admin.Must("OK", "CLIENT", "UNPAUSE")
	admin.AwaitInfo("clients", "connected_clients", "1")
	admin.Must("[2 <nil>]", "MGET", "n", "dropped")
}
