package shards

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// Set is two shards of half of the slots each. The keys b and c are in the low one, and a in the high one.
type Set struct {
	Low, High *servertest.Instance
	Replica   *servertest.Instance // of Low
	Map       string
}

// Plain are the directives of a server without TLS and password.
func Plain(port string) []string { return []string{"--port", port} }

// Start gives each server the directives for its port.
func Start(t testing.TB, directives func(port string) []string) Set {
	t.Helper()
	low, replica, high := servertest.FreePort(t), servertest.FreePort(t), servertest.FreePort(t)
	s := Set{Map: fmt.Sprintf("0-8191 127.0.0.1:%d 127.0.0.1:%d 8192-16383 127.0.0.1:%d", low, replica, high)}
	start := func(port int) *servertest.Instance {
		i := servertest.Start(t, append(directives(strconv.Itoa(port)), "--lockstep-slots", s.Map, "--repl-diskless-sync-delay", "0")...)
		i.Addr, i.Port = fmt.Sprint("127.0.0.1:", port), port
		return i
	}
	s.Low, s.High, s.Replica = start(low), start(high), start(replica)
	return s
}
