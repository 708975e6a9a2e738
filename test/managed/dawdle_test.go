package managed

import (
	"bufio"
	"math/rand/v2"
	"net"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// dawdle makes m's turns some milliseconds long, until it ends. The operator's orders, the stream and the ends of
// snapshots then often meet in one turn, which is rare otherwise.
func (m *member) dawdle() {
	ended := make(chan struct{})
	m.t.Cleanup(func() { <-ended })
	go func() {
		defer close(ended)
		for {
			select {
			case <-m.Ended():
				return
			case <-m.t.Context().Done():
				return
			case <-time.After(time.Millisecond):
				dawdleAt(m.Addr)
			}
		}
	}()
}

// dawdleAt gives up at the first error: the server closes its clients' connections when its role changes.
func dawdleAt(address string) {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(servertest.Deadline))
	in := bufio.NewReader(conn)
	for range 20 {
		request := servertest.Request("DEBUG", "SLEEP", []string{"0.001", "0.003", "0.008"}[rand.IntN(3)])
		if _, err := conn.Write(request); err != nil || skipReply(in) != nil {
			return
		}
	}
}
