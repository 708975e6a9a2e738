// Package migrate is what MIGRATE says to the other server. Send waits for the network, so it runs outside
// the reactor, and knows nothing of this server.
package migrate

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

const (
	errMigrateConnect command.ReplyError = "IOERR error or timeout connecting to the client"
	errMigrateWrite   command.ReplyError = "IOERR error or timeout writing to target instance"
	errMigrateRead    command.ReplyError = "IOERR error or timeout reading to target instance"
)

// Request is what a MIGRATE sends.
type Request struct {
	preamble []byte // commands in front: AUTH and SELECT
	first    int    // how many commands preamble has
	restores []byte // a RESTORE for every key
	keys     int
}

// NewRequest begins one for a database. auth are the arguments of AUTH; nil: there is none.
func NewRequest(auth [][]byte, db int64) (r Request) {
	if auth != nil {
		r.first++
		r.preamble = resp.AppendCommand(r.preamble, slices.Concat([][]byte{[]byte("AUTH")}, auth)...)
	}
	r.first++
	r.preamble = resp.AppendCommand(r.preamble, []byte("SELECT"), fmt.Append(nil, db))
	return r
}

// Add appends a key with its TTL in milliseconds, 0 for none, and the payload of DUMP.
func (r *Request) Add(key []byte, ttl int64, payload []byte, replace bool) {
	args := [][]byte{[]byte("RESTORE"), key, fmt.Append(nil, ttl), payload}
	if replace {
		args = append(args, []byte("REPLACE"))
	}
	r.restores = resp.AppendCommand(r.restores, args...)
	r.keys++
}

// Result is the outcome of a Request.
type Result struct {
	Restored []int              // indexes of the RESTOREs that have succeeded
	Reply    command.ReplyError // "" when all is well
}

// Send sends a request and reads the replies. Each step may take as long as timeout. It never
// retries, because the target may already have executed the request.
func Send(ctx context.Context, target string, timeout time.Duration, r Request) (result Result) {
	dialer := net.Dialer{Timeout: timeout}
	conn, err := dialer.DialContext(ctx, "tcp", target)
	switch {
	case errors.Is(err, syscall.ECONNREFUSED): // Redis notices when it writes
		result.Reply = errMigrateWrite
		return result
	case err != nil:
		result.Reply = errMigrateConnect
		return result
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() }) // ends a blocked read or write
	defer stop()
	link := migrateLink{conn: conn, replies: bufio.NewReader(conn), timeout: timeout}
	// If the user or the database is wrong, it restores nothing at all.
	if _, result.Reply = link.exchange(r.preamble, r.first); result.Reply == "" {
		result.Restored, result.Reply = link.exchange(r.restores, r.keys)
	}
	return result
}

// migrateLink is the connection to the other server.
type migrateLink struct {
	conn    net.Conn
	replies *bufio.Reader
	timeout time.Duration
}

// exchange sends n commands and reads their replies. It returns the indexes of those that have
// succeeded, and the first error.
func (l *migrateLink) exchange(request []byte, n int) (good []int, wrong command.ReplyError) {
	const piece = 64 << 10
	for len(request) > 0 {
		some := min(len(request), piece)
		l.startTimeout()
		if _, err := l.conn.Write(request[:some]); err != nil {
			return nil, errMigrateWrite
		}
		request = request[some:]
	}
	for i := range n {
		l.startTimeout()
		said, err := l.replies.ReadSlice('\n') // a reply is never longer than the buffer
		switch line := strings.TrimRight(string(said), "\r\n"); {
		case err != nil:
			if wrong == "" {
				wrong = errMigrateRead
			}
			return good, wrong
		case !strings.HasPrefix(line, "-"):
			good = append(good, i)
		case wrong == "":
			wrong = targetError(line)
		}
	}
	return good, wrong
}

// startTimeout bounds the next step. SetDeadline fails only on a closed connection, which
// the step itself then reports.
func (l *migrateLink) startTimeout() { _ = l.conn.SetDeadline(time.Now().Add(l.timeout)) }

// targetError is the reply to the client for an error of the other server.
func targetError(line string) command.ReplyError {
	return command.ReplyError("ERR Target instance replied with error: " + strings.TrimPrefix(line, "-"))
}
