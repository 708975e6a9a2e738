package transfer

import (
	"bytes"
	"errors"
	"fmt"
	"syscall"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/shard"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

var errClosed = errors.New("the target has closed the connection")

// longestAnswer bounds the memory for a peer that is not what it should be.
const longestAnswer = 64 << 10

// pipeline is the connection to the target. Each request gets one line, in order.
type pipeline struct {
	moved  func() // bytes have left, or an answer has come
	failed func(error)

	cancel  func()      // ends the dialing
	socket  link.Socket // nil: not connected
	out     []byte
	written int // of out
	in, buf []byte
	awaited []request

	unanswered int64 // bytes of data
	behind     int64 // by how many the target's replicas were at its last answer
}

type request struct {
	bytes  int64
	agreed func() // may be nil
}

func dial(d shard.Dialer, to instance.Endpoint, moved func(), failed func(error)) *pipeline {
	greeting, count := shard.Greeting(d)
	p := &pipeline{moved: moved, failed: failed, out: greeting, awaited: make([]request, count), buf: make([]byte, link.ReadSize)}
	p.cancel = d.DialShard(to, func(socket link.Socket, err error) {
		if err == nil {
			p.socket, err = socket, socket.SetReadable(p.read)
		}
		if err != nil {
			failed(fmt.Errorf("connect to the target: %w", err))
			return
		}
		moved()
	})
	return p
}

// add queues a request for flush.
func (p *pipeline) add(msg move.Message, data []byte, agreed func()) {
	p.out = appendMessage(p.out, msg, data)
	p.awaited = append(p.awaited, request{int64(len(data)), agreed})
	p.unanswered += int64(len(data))
}

// flush reports whether the socket has taken everything. Otherwise moved or failed is called.
func (p *pipeline) flush() bool {
	for p.socket != nil && len(p.out)+p.socket.Pending() > p.written {
		n, errno := p.socket.Write(p.out[p.written:])
		if errno != 0 && errno != syscall.EAGAIN {
			p.read() // the target may have said why
			p.failed(fmt.Errorf("write to the target: %w", errno))
			return false
		}
		if errno != 0 || n == 0 {
			_ = p.socket.SetWritable(p.writable) // a broken socket reports itself to read
			return false
		}
		p.written += n
	}
	if p.socket != nil {
		p.out, p.written = p.out[:0], 0
	}
	return p.socket != nil
}

func (p *pipeline) writable() {
	_ = p.socket.SetWritable(nil)
	p.moved()
}

func (p *pipeline) read() {
	n, errno := p.socket.Read(p.buf)
	if errno == syscall.EAGAIN {
		return
	}
	if errno != 0 || n == 0 {
		p.failed(errClosed)
		return
	}
	p.in = append(p.in, p.buf[:n]...)
	for p.socket != nil {
		line, rest, whole := bytes.Cut(p.in, []byte("\r\n"))
		if !whole && len(line) < longestAnswer {
			p.moved()
			return
		}
		p.in = rest
		p.answered(line)
	}
}

func (p *pipeline) answered(line []byte) {
	behind, ok := resp.ParseInt(bytes.TrimPrefix(line, []byte(":")))
	if len(p.awaited) == 0 || !ok && string(line) != "+OK" {
		p.failed(fmt.Errorf("the target refuses: %.300s", bytes.TrimPrefix(line, []byte("-ERR "))))
		return
	}
	r := p.awaited[0]
	p.awaited, p.unanswered, p.behind = p.awaited[1:], p.unanswered-r.bytes, behind
	if r.agreed != nil {
		r.agreed()
	}
}

func (p *pipeline) close() {
	if p.cancel(); p.socket != nil {
		p.socket.Close()
	}
	p.socket, p.out, p.buf, p.awaited = nil, nil, nil, nil
}
