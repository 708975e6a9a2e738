package main

import (
	"fmt"
	"io"
	"net"
)

// surround gives a server its surroundings until leave is called, which must be called also
// after an error.
func surround(s *server, a surroundings) (leave func(), err error) {
	var conns []net.Conn
	leave = func() {
		for _, c := range conns {
			_ = c.Close()
		}
		if a.log {
			_ = s.do("CONFIG", "SET", "appendonly", "no") // the next request shows whether the server is gone
		}
	}
	if a.log {
		if err := s.beginLog(); err != nil {
			return leave, err
		}
	}
	for i := range a.idle + a.subscribers {
		conn, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", s.port))
		if err != nil {
			return leave, fmt.Errorf("connection %d: %w", i+1, err)
		}
		conns = append(conns, conn)
		if i >= a.subscribers {
			continue
		}
		if _, err := io.WriteString(conn, "SUBSCRIBE news\r\n"); err != nil {
			return leave, err
		}
		if _, err := io.ReadFull(conn, make([]byte, len("*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n"))); err != nil {
			return leave, err
		}
		go func() { _, _ = io.Copy(io.Discard, conn) }() // ends with the connection
	}
	return leave, nil
}

// beginLog gives the server a new log on disk that is never rewritten: the CPU time of a fork would not be counted.
func (s *server) beginLog() error {
	if err := s.do("CONFIG", "SET", "auto-aof-rewrite-percentage", "0", "appendonly", "yes"); err != nil {
		return err
	}
	return awaitLog(s)
}
