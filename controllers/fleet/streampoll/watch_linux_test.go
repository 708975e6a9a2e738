package streampoll

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
)

// Elections rely on how a stream has ended, so polling must not change that.
func TestAPolledWatchTellsHowItHasEnded(t *testing.T) {
	for want, end := range map[instance.Failure]func(*tls.Conn){
		instance.FailureEnded:   func(c *tls.Conn) { _ = c.Close() },
		instance.FailureClosed:  func(c *tls.Conn) { _ = c.NetConn().Close() },
		instance.FailureReset:   func(c *tls.Conn) { _, _ = c.NetConn().(*net.TCPConn).SetLinger(0), c.NetConn().Close() },
		instance.FailureSilence: func(*tls.Conn) {},
	} {
		t.Run(string(want), func(t *testing.T) {
			t.Parallel()
			authority, p := instancetest.New(t), crowded()
			listener := must(tls.Listen("tcp", "127.0.0.1:0", must(instance.ServerTLS(authority.WriteServer(t.TempDir()), nil))))
			defer listener.Close()
			client := instance.NewClient(listener.Addr().String(), authority.ClientTLS())
			client.WrapConnections(p.Wrap)
			heard, ended := make(chan uint64), make(chan error, 1)
			go func() {
				defer close(heard)
				ended <- client.Watch(t.Context(), 3*time.Second, func(st *instance.Status) error { heard <- st.Seq; return nil })
			}()
			server := must(listener.Accept()).(*tls.Conn)
			defer server.Close()
			must(http.ReadRequest(bufio.NewReader(server)))
			must(fmt.Fprint(server, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"))
			for seq := range uint64(2 * streamReads) {
				line := fmt.Sprintf("{\"seq\":%d}\n", seq)
				must(fmt.Fprintf(server, "%x\r\n%s\r\n", len(line), line))
				if got := <-heard; got != seq {
					t.Fatalf("status %d arrives as %d", seq, got)
				}
			}
			p.mu.Lock()
			polled := len(p.polled)
			p.mu.Unlock()
			end(server)
			if err := <-ended; instance.FailureOf(err) != want || polled != 1 {
				t.Errorf("with %d polled streams it ends with %v", polled, err)
			}
		})
	}
}
