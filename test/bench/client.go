package main

import (
	"bytes"
	"errors"
	"fmt"
	"net"

	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// client is a connection that does not care what replies say, unless they are errors.
type client struct{ *respclient.Client }

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }

func dial(port int) (*client, error) {
	conn, err := net.Dial("tcp", loopback(port))
	if err != nil {
		return nil, err
	}
	return &client{respclient.New(conn, 256<<10)}, nil
}

func (c *client) close() { _ = c.Conn.Close() }

// pipeline sends encoded requests, and discards their replies without parsing them.
func (c *client) pipeline(requests []byte) error {
	const last = "the last reply"
	all := net.Buffers{requests, respclient.Encode([]string{"ECHO", last})}
	if _, err := all.WriteTo(c.Conn); err != nil {
		return err
	}
	for end := []byte(last + "\r\n"); ; {
		if _, err := c.Replies.Peek(len(end) + 1); err != nil {
			return err
		}
		got, _ := c.Replies.Peek(c.Replies.Buffered()) // neither this nor Discard reads
		if bytes.HasSuffix(got, end) {
			_, _ = c.Replies.Discard(len(got))
			return nil
		}
		_, _ = c.Replies.Discard(len(got) - len(end))
	}
}

// share sends a request so many times, as that many callers do who share the connection: each waits for its own replies.
func (c *client) share(request []byte, replies, times, callers int) error {
	underWay, awaited := make(chan struct{}, callers-1), make(chan error, 1)
	go func() {
		var err error
		for range underWay {
			if err == nil {
				err = c.Await(replies)
			}
		}
		awaited <- err
	}()
	var err error
	for i := 0; i < times && err == nil; i++ {
		underWay <- struct{}{}
		_, err = c.Conn.Write(request)
	}
	close(underWay)
	return errors.Join(err, <-awaited)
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
			if err := c.Do(batch...); err != nil {
				return err
			}
			batch = batch[:0]
		}
	}
	return c.Do(batch...)
}
