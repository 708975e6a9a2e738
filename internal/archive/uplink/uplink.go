// Package uplink is a connection that asks a server for its snapshot or its replication stream, without being a
// replica: it has no port at which a Sentinel could reach it, and acknowledges nothing that WAIT could count.
//
// A Link belongs to one goroutine. It knows neither archives nor data.
package uplink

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
	"strconv"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/upstream"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication"
)

// SilenceTimeout is how long a source may be silent during a snapshot or the stream: the default repl-timeout.
const SilenceTimeout = time.Minute

// The refusals of a source.
var (
	ErrNotAllowed = errors.New("the archiver needs a user with +ping +replconf +psync +info")
	ErrNoSnapshot = errors.New("it refused a snapshot")
	ErrFullResync = errors.New("it refused a partial resync")

	errInfoForbidden = errors.New("it does not allow INFO")
)

// Dialer connects to sources.
type Dialer struct {
	TLS     func() (*tls.Config, error) // called for each connection with TLS, so certificates can be renewed
	Timeout time.Duration               // for the connection, and for each reply before PSYNC
	Consent Consent
}

// Link is a connection to a source. It is closed when its context ends.
type Link struct {
	Source control.Source
	Conn   net.Conn
	In     *bufio.Reader
	Info   *upstream.Info // nil: the source does not know archivers, as Redis and Valkey

	timeout   time.Duration
	consent   Consent
	stop      func() bool
	handshake *replication.Handshake
	continues bool // it wants no snapshot
}

// Connect opens a connection, and sends nothing on it.
func (d Dialer) Connect(ctx context.Context, source control.Source) (net.Conn, error) {
	dialer := &net.Dialer{Timeout: d.Timeout}
	if !source.TLS {
		return dialer.DialContext(ctx, "tcp", source.Address)
	}
	config, err := d.TLS()
	if err != nil {
		return nil, err
	}
	return (&tls.Dialer{NetDialer: dialer, Config: config}).DialContext(ctx, "tcp", source.Address)
}

// Dial connects, logs in, and introduces itself as an archiver.
func (d Dialer) Dial(ctx context.Context, source control.Source) (*Link, error) {
	conn, err := d.Connect(ctx, source)
	if err != nil {
		return nil, err
	}
	l := &Link{Source: source, Conn: conn, In: bufio.NewReaderSize(conn, 64<<10), timeout: d.Timeout, consent: d.Consent}
	l.stop = context.AfterFunc(ctx, func() { conn.Close() })
	if err := l.introduce(source); err != nil {
		l.Close()
		return nil, err
	}
	return l, nil
}

// Detach keeps the link open when its context ends.
func (l *Link) Detach() { l.stop() }

// Close may be called by any goroutine, and more than once.
func (l *Link) Close() {
	l.stop()
	l.Conn.Close()
}

func (l *Link) introduce(source control.Source) error {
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
		return fmt.Errorf("the source replied %.200q: %w", reply, ErrNotAllowed)
	}
	return json.Unmarshal([]byte(info), &l.Info)
}

func (l *Link) call(words ...string) (string, error) {
	args := make([][]byte, len(words))
	for i, word := range words {
		args[i] = []byte(word)
	}
	if err := l.send(resp.AppendCommand(nil, args...)); err != nil {
		return "", err
	}
	line, err := l.line(l.timeout)
	return strings.TrimSpace(string(line)), err
}

func (l *Link) send(request []byte) error {
	if len(request) == 0 {
		return nil
	}
	if err := l.Conn.SetWriteDeadline(time.Now().Add(l.timeout)); err != nil {
		return err
	}
	_, err := l.Conn.Write(request)
	return err
}

func (l *Link) line(timeout time.Duration) ([]byte, error) {
	if err := l.Conn.SetReadDeadline(time.Now().Add(timeout)); err != nil {
		return nil, err
	}
	return l.In.ReadSlice('\n')
}

// PSync asks for the stream from byte number next on. The event is Continue or FullResync. It does not ask
// if that would harm the source beyond the dialer's Consent.
func (l *Link) PSync(id string, next int64) (replication.Step, error) {
	if err := l.checkConsent(); err != nil {
		return replication.Step{}, err
	}
	l.handshake = replication.NewHandshake(replication.Introduction{ID: id, Next: next})
	if err := l.send(l.handshake.Start()); err != nil {
		return replication.Step{}, err
	}
	return l.nextStep()
}

// AskInfo returns the text of INFO, from the very server that a PSYNC on this link would reach.
func (l *Link) AskInfo() (string, error) {
	const longest = 1 << 20
	header, err := l.call("INFO")
	if err != nil {
		return "", err
	}
	if strings.HasPrefix(header, "-NOPERM") || strings.HasPrefix(header, "-ERR") { // other errors, such as BUSY, pass
		return "", fmt.Errorf("%w: %.200q", errInfoForbidden, header[1:])
	}
	length, err := strconv.Atoi(strings.TrimPrefix(header, "$"))
	if err != nil || length < 0 || length > longest {
		return "", fmt.Errorf("the source replied %.200q to INFO", header)
	}
	text := make([]byte, length+len("\r\n"))
	_, err = io.ReadFull(l.In, text)
	return string(text), err
}

// AskForSnapshot asks for a snapshot without the stream behind it, which CopySnapshot then receives.
func (l *Link) AskForSnapshot() (id string, offset int64, _ error) {
	if _, err := l.call("REPLCONF", "rdb-only", "1"); err != nil {
		return "", 0, err
	}
	step, err := l.PSync("?", -1)
	if err == nil && (step.Event != replication.FullResync || step.Offset < 0) {
		err = fmt.Errorf("%w: %s", ErrNoSnapshot, step.Warning)
	}
	return step.ID, step.Offset, err
}

// Continue is PSync for a caller that wants no snapshot, and returns the stream's ID from now on. It gives up
// with ErrFullResync as soon as the source says that it prepares one, which is usually before the source forks.
func (l *Link) Continue(id string, next int64) (string, error) {
	l.continues = true
	step, err := l.PSync(id, next)
	if err == nil && step.Event != replication.Continue {
		err = ErrFullResync
	}
	return cmp.Or(step.ID, id), err
}

func (l *Link) nextStep() (replication.Step, error) {
	for {
		line, err := l.line(SilenceTimeout)
		if err != nil {
			return replication.Step{}, err
		}
		if l.continues && len(line) == 1 { // the newline that keeps a replica waiting for its snapshot
			return replication.Step{}, ErrFullResync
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

// Acknowledge keeps the link alive. A source that takes the archiver for a replica
// is told offset 0, so that WAIT does not count it.
func (l *Link) Acknowledge(offset int64) error {
	if l.Info == nil {
		offset = 0
	}
	return l.send(replication.Ack{Applied: offset, Synced: -1, Lease: -1}.Append(nil))
}

// CopySnapshot receives the snapshot that follows FullResync.
func (l *Link) CopySnapshot(to io.Writer) error {
	step, err := l.nextStep()
	if err != nil {
		return err
	}
	for buffer := make([]byte, 256<<10); !step.Transfer.Done(); {
		deadline := l.Conn.SetReadDeadline(time.Now().Add(SilenceTimeout))
		n, err := l.In.Read(buffer)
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

// IsShard asks by HELLO, which needs no permission. It leaves the rest of the reply unread.
func (l *Link) IsShard() bool {
	reply, err := l.call("HELLO")
	if err != nil || !strings.HasPrefix(reply, "*") {
		return false
	}
	var words []string
	for range 64 { // "mode" is the fifth field
		line, err := l.line(l.timeout)
		if err != nil {
			break
		}
		words = append(words, strings.TrimSpace(string(line)))
		if n := len(words); n > 2 && words[n-3] == "mode" { // with the value's length between them
			return words[n-1] == "cluster"
		}
	}
	return false
}
