package server

import (
	"io"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/net/wire"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// A replica that had been idle counted the time since its last command as that of the next
// one from its primary: the slow log was full of commands that had taken no time.
func TestWhatWasNoCommandCountsForNone(t *testing.T) {
	const request = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n"
	for path, executes := range map[string]func(*Server, *conn){
		"client": func(s *Server, c *conn) { s.consume(c, []byte(request), false) },
		"client that had to wait": func(s *Server, c *conn) {
			c.in = []byte(request)
			s.resume(c)
		},
		"primary": func(s *Server, _ *conn) {
			p := linkHost{s}.Execute("the primary", &primarySocket{peerSocket: &peerSocket{s: s, Socket: wire.Socket{FD: -1}}})
			p.Received(len(request))
			if err := p.Execute([][]byte{[]byte("SET"), []byte("k"), []byte("v")}, len(request), 0); err != nil {
				t.Error(err)
			}
		},
	} {
		t.Run(path, func(t *testing.T) {
			cfg := config.Default()
			cfg.Dir = t.TempDir()
			s, err := New(Options{Config: cfg, Output: io.Discard, Embedded: true})
			if err != nil {
				t.Fatal(err)
			}
			defer s.dataFile.Release()
			const idle = time.Hour
			s.executing.began = -idle
			executes(s, &conn{server: s, Socket: wire.Socket{FD: -1}, flags: flagAuthenticated, user: s.users.Default()})
			spec, _ := s.commands.Find([]byte("set"))
			if calls, took := s.stats.Command(spec.ID()); calls != 1 || took >= idle {
				t.Errorf("%d calls of SET took %s", calls, took)
			}
		})
	}
}
