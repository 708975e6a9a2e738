package archiver

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/upstream"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/resp"
)

const (
	// answerTimeout is how long a source may be silent while another could be tried.
	answerTimeout = 3 * time.Second
	// silenceTimeout is the same otherwise: the default repl-timeout.
	silenceTimeout = time.Minute
)

// link is a connection to a source. It is closed when its context ends.
type link struct {
	source    control.Source
	conn      net.Conn
	in        *bufio.Reader
	stop      func() bool
	info      *upstream.Info // nil: the source does not know archivers, as Redis and Valkey
	handshake *replication.Handshake
}

func (a *Archiver) dial(ctx context.Context, source control.Source) (*link, error) {
	dialer := &net.Dialer{Timeout: answerTimeout}
	dial := dialer.DialContext
	if source.TLS {
		config, err := a.SourceTLS()
		if err != nil {
			return nil, err
		}
		dial = (&tls.Dialer{NetDialer: dialer, Config: config}).DialContext
	}
	conn, err := dial(ctx, "tcp", source.Address)
	if err != nil {
		return nil, err
	}
	l := &link{source: source, conn: conn, in: bufio.NewReaderSize(conn, 64<<10)}
	l.stop = context.AfterFunc(ctx, func() { conn.Close() })
	if err := l.introduce(source); err != nil {
		l.close()
		return nil, err
	}
	return l, nil
}

func (l *link) close() {
	l.stop()
	l.conn.Close()
}

func (l *link) introduce(source control.Source) error {
	if source.Password != "" {
		reply, err := l.call("AUTH", cmp.Or(source.User, "default"), source.Password)
		if err != nil {
			return err
		}
		if reply != "+OK" {
			return fmt.Errorf("log in: %s", strings.TrimPrefix(reply, "-"))
		}
	}
	reply, err := l.call("REPLCONF", upstream.Option, "1")
	if err != nil || strings.HasPrefix(reply, "-ERR") {
		return err
	}
	info, known := strings.CutPrefix(reply, "+OK ")
	if !known {
		return fmt.Errorf("the source replied %.200q: the archiver needs a user with +ping +replconf +psync", reply)
	}
	return json.Unmarshal([]byte(info), &l.info)
}

func (l *link) call(words ...string) (string, error) {
	args := make([][]byte, len(words))
	for i, word := range words {
		args[i] = []byte(word)
	}
	if err := l.send(resp.AppendCommand(nil, args...)); err != nil {
		return "", err
	}
	line, err := l.line(answerTimeout)
	return strings.TrimSpace(string(line)), err
}

func (l *link) send(request []byte) error {
	if len(request) == 0 {
		return nil
	}
	if err := l.conn.SetWriteDeadline(time.Now().Add(answerTimeout)); err != nil {
		return err
	}
	_, err := l.conn.Write(request)
	return err
}

func (l *link) line(timeout time.Duration) ([]byte, error) {
	if err := l.conn.SetReadDeadline(time.Now().Add(timeout)); err != nil {
		return nil, err
	}
	return l.in.ReadSlice('\n')
}

// psync asks for the stream from byte number next on. The event is Continue or FullResync.
func (l *link) psync(id string, next int64) (replication.Step, error) {
	l.handshake = replication.NewHandshake(replication.Introduction{ID: id, Next: next})
	if err := l.send(l.handshake.Start()); err != nil {
		return replication.Step{}, err
	}
	return l.nextStep()
}

func (l *link) nextStep() (replication.Step, error) {
	for {
		line, err := l.line(silenceTimeout)
		if err != nil {
			return replication.Step{}, err
		}
		_, step := l.handshake.Consume(line)
		if step.Event != replication.Progressed {
			return step, step.Err
		}
		if err := l.send(step.Send); err != nil {
			return step, err
		}
	}
}

// acknowledge keeps the link alive. A source that takes the archiver for a replica
// is told offset 0, so that WAIT does not count it.
func (l *link) acknowledge(offset int64) error {
	if l.info == nil {
		offset = 0
	}
	return l.send(replication.Ack{Applied: offset, Synced: -1, Lease: -1}.Append(nil))
}

// copySnapshot receives the snapshot that follows FullResync.
func (l *link) copySnapshot(to io.Writer) error {
	step, err := l.nextStep()
	if err != nil {
		return err
	}
	for buffer := make([]byte, 256<<10); !step.Transfer.Done(); {
		deadline := l.conn.SetReadDeadline(time.Now().Add(silenceTimeout))
		n, err := l.in.Read(buffer)
		if err := errors.Join(deadline, err); err != nil && n == 0 {
			return fmt.Errorf("receive snapshot after %d bytes: %w", step.Transfer.Received, err)
		}
		payload, _ := step.Transfer.Consume(buffer[:n])
		if _, err := to.Write(payload); err != nil {
			return err
		}
	}
	return nil
}
