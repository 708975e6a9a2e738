package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/server/resp"
)

var errRefused = errors.New("the server answers with an error")

// client is a connection that does not care what replies say, unless they are errors.
type client struct {
	conn    net.Conn
	replies *bufio.Reader
}

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }

func dial(port int) (*client, error) {
	conn, err := net.Dial("tcp", loopback(port))
	if err != nil {
		return nil, err
	}
	return &client{conn, bufio.NewReaderSize(conn, 256<<10)}, nil
}

func (c *client) close() { _ = c.conn.Close() }

// do sends commands in one piece, and waits for their replies.
func (c *client) do(commands ...[]string) error {
	_, err := c.conn.Write(encode(commands...))
	for i := 0; i < len(commands) && err == nil; i++ {
		err = skipReply(c.replies)
	}
	return err
}

// pipeline sends encoded requests, and discards their replies without parsing them.
func (c *client) pipeline(requests []byte) error {
	const last = "the last reply"
	all := net.Buffers{requests, encode([]string{"ECHO", last})}
	if _, err := all.WriteTo(c.conn); err != nil {
		return err
	}
	for end := []byte(last + "\r\n"); ; {
		if _, err := c.replies.Peek(len(end) + 1); err != nil {
			return err
		}
		got, _ := c.replies.Peek(c.replies.Buffered()) // neither this nor Discard reads
		if bytes.HasSuffix(got, end) {
			_, _ = c.replies.Discard(len(got))
			return nil
		}
		_, _ = c.replies.Discard(len(got) - len(end))
	}
}

// do sends one command over a connection of its own, and waits for the reply.
func (s *server) do(args ...string) error {
	return fill(s.port, 1, func(int) []string { return args })
}

// fill sends requests in pipelines and waits for every reply.
func fill(port, requests int, request func(i int) []string) error {
	c, err := dial(port)
	if err != nil {
		return err
	}
	defer c.close()
	batch := make([][]string, 0, 500)
	for i := range requests {
		if batch = append(batch, request(i)); len(batch) == cap(batch) {
			if err := c.do(batch...); err != nil {
				return err
			}
			batch = batch[:0]
		}
	}
	return c.do(batch...)
}

func encode(commands ...[]string) []byte {
	const overhead = 16 // of an argument, at most
	size := 0
	for _, args := range commands {
		for _, a := range args {
			size += len(a) + overhead
		}
	}
	w := resp.Writer{Buf: make([]byte, 0, size)}
	for _, args := range commands {
		w.Array(len(args))
		for _, a := range args {
			w.BulkString(a)
		}
	}
	return w.Buf
}

// skipReply reads one reply of RESP2. For an error reply the error wraps errRefused.
func skipReply(r *bufio.Reader) error {
	line, err := r.ReadSlice('\n')
	switch {
	case err != nil:
		return err
	case line[0] == '-':
		return fmt.Errorf("%w: %q", errRefused, line)
	case line[0] != '$' && line[0] != '*' || line[1] == '-':
		return nil
	}
	n, err := strconv.Atoi(strings.TrimSpace(string(line[1:])))
	if err == nil && line[0] == '$' {
		_, err = r.Discard(n + 2)
		return err
	}
	for ; n > 0 && err == nil; n-- {
		err = skipReply(r)
	}
	return err
}
