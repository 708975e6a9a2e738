// Package respclient is the client's side of RESP2 and RESP3 for all tests and benchmarks: it spells requests, finds the end of
// each reply, and takes replies apart. It shares no code with the server, so that the two cannot share a mistake.
//
// servertest.Client adds assertions to it. A Client belongs to one goroutine.
package respclient

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"strconv"
)

// ErrRefused is wrapped by the error for an error reply.
var ErrRefused = errors.New("the server replies with an error")

// Client is one connection. Callers that send or read in a way of their own may use its fields.
type Client struct {
	Conn    net.Conn
	Replies *bufio.Reader
}

// New makes a client that reads through a buffer of so many bytes.
func New(conn net.Conn, buffer int) *Client { return &Client{conn, bufio.NewReaderSize(conn, buffer)} }

// Encode spells commands as one pipeline.
func Encode(commands ...[]string) []byte {
	const overhead = 16 // of an argument, in nearly all cases
	size := 0
	for _, args := range commands {
		for _, arg := range args {
			size += len(arg) + overhead
		}
	}
	request := make([]byte, 0, size)
	header := func(kind byte, n int) {
		request = append(strconv.AppendInt(append(request, kind), int64(n), 10), crlf...)
	}
	for _, args := range commands {
		header('*', len(args))
		for _, arg := range args {
			header('$', len(arg))
			request = append(append(request, arg...), crlf...)
		}
	}
	return request
}

// Do sends commands in one piece, and awaits their replies. It stops at the first one that is or contains an error.
func (c *Client) Do(commands ...[]string) error {
	if _, err := c.Conn.Write(Encode(commands...)); err != nil {
		return err
	}
	return c.Await(len(commands))
}

// Await skips so many replies. It stops at the first one that is or contains an error.
func (c *Client) Await(replies int) error {
	for range replies {
		if err := Skip(c.Replies); err != nil {
			return err
		}
	}
	return nil
}

// Ask sends one command, and returns its reply as Decode does. An error reply is an error that wraps ErrRefused.
func (c *Client) Ask(args ...string) (any, error) {
	if _, err := c.Conn.Write(Encode(args)); err != nil {
		return nil, err
	}
	raw, err := Read(c.Replies, nil)
	if err != nil {
		return nil, err
	}
	type refusal string
	reply, err := Decode[refusal](raw)
	if text, refused := reply.(refusal); refused {
		return nil, fmt.Errorf("%w: %s", ErrRefused, text)
	}
	return reply, err
}
