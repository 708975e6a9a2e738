package origin

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/resp"
)

// ErrPassword says that the origin has answered the login with the error code WRONGPASS.
var ErrPassword = errors.New("the password is refused")

// Login is where the origin is, and how to be admitted.
type Login struct {
	Address        string // host:port
	User, Password string // no password: none is sent
	TLS            *tls.Config
}

// patience is how long the origin may take for one reply.
const patience = 5 * time.Second

// longest bounds a string and the number of elements of an array. No reply that is read as a whole
// comes close.
const longest = 1 << 20

// refusal is an error that the origin has answered.
type refusal string

func (r refusal) Error() string { return string(r) }

// Peer is a connection to the origin. One goroutine uses it.
type Peer struct {
	conn net.Conn
	in   *bufio.Reader
	stop func() bool // of the context that ends it
}

// Dial connects and logs in. The connection ends with ctx.
func Dial(ctx context.Context, l Login) (*Peer, error) {
	dialer := net.Dialer{Timeout: patience}
	conn, err := dialer.DialContext(ctx, "tcp", l.Address)
	if err != nil {
		return nil, fmt.Errorf("connect to the origin: %w", err)
	}
	if l.TLS != nil {
		secure := tls.Client(conn, l.TLS)
		shaking, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		if err := secure.HandshakeContext(shaking); err != nil {
			_ = conn.Close() // the other error says more
			return nil, fmt.Errorf("TLS handshake with the origin: %w", err)
		}
		conn = secure
	}
	p := &Peer{conn: conn, in: bufio.NewReader(conn)}
	p.stop = context.AfterFunc(ctx, func() { _ = conn.Close() }) // ends what is waited for
	if l.Password != "" {
		login := []string{"AUTH", l.Password}
		if l.User != "" {
			login = []string{"AUTH", l.User, l.Password}
		}
		if _, err := p.do(login...); err != nil {
			p.Close()
			if _, refused := errors.AsType[refusal](err); refused && strings.HasPrefix(err.Error(), "WRONGPASS") {
				err = fmt.Errorf("%w: %w", ErrPassword, err)
			}
			return nil, fmt.Errorf("log in to the origin: %w", err)
		}
	}
	return p, nil
}

// Close ends the connection.
func (p *Peer) Close() {
	p.stop()
	_ = p.conn.Close() // nothing is under way
}

// do sends a command and returns the words of its reply: one for a string or a number, all
// elements for an array. The error is a refusal when the origin has replied with one.
func (p *Peer) do(words ...string) ([]string, error) {
	if err := p.send(words); err != nil {
		return nil, err
	}
	reply, err := p.reply(nil)
	var refused refusal
	if err != nil && !errors.As(err, &refused) {
		return nil, fmt.Errorf("%s: %w", words[0], err)
	}
	return reply, err
}

// eachLine is do for a command whose reply is a text of any length.
func (p *Peer) eachLine(visit func(line string), words ...string) error {
	if err := p.send(words); err != nil {
		return err
	}
	if kind, err := p.in.Peek(1); err != nil || kind[0] != '$' {
		_, err := p.reply(nil)
		return err
	}
	var length int64
	if _, err := fmt.Fscanf(p.in, "$%d\n", &length); err != nil {
		return fmt.Errorf("%s: %w", words[0], err)
	}
	text := &io.LimitedReader{R: p.in, N: length + int64(len("\r\n"))}
	lines := bufio.NewScanner(text)
	lines.Buffer(nil, longest)
	for lines.Scan() {
		visit(lines.Text())
	}
	if lines.Err() == nil && text.N > 0 {
		return io.ErrUnexpectedEOF
	}
	return lines.Err()
}

func (p *Peer) send(words []string) error {
	args := make([][]byte, len(words))
	for i, w := range words {
		args[i] = []byte(w)
	}
	if err := p.conn.SetDeadline(time.Now().Add(patience)); err != nil {
		return fmt.Errorf("%s: %w", words[0], err)
	}
	if _, err := p.conn.Write(resp.AppendCommand(nil, args...)); err != nil {
		return fmt.Errorf("%s: %w", words[0], err)
	}
	return nil
}

// reply appends the words of one reply.
func (p *Peer) reply(words []string) ([]string, error) {
	line, err := p.in.ReadString('\n')
	if err != nil {
		return nil, err
	}
	line = strings.TrimRight(line, "\r\n")
	if line == "" {
		return nil, errors.New("an empty line in the place of a reply")
	}
	kind, text := line[0], line[1:]
	switch kind {
	case '+', ':':
		return append(words, text), nil
	case '-':
		return nil, refusal(text)
	}
	n, err := strconv.Atoi(text)
	if err != nil || n > longest || kind != '$' && kind != '*' {
		return nil, fmt.Errorf("a reply that begins with %.40q", line)
	}
	if kind == '*' {
		for range n {
			if words, err = p.reply(words); err != nil {
				return nil, err
			}
		}
		return words, nil
	}
	if n < 0 {
		return append(words, ""), nil
	}
	text, err = p.bulk(n)
	return append(words, text), err
}

func (p *Peer) bulk(n int) (string, error) {
	content := make([]byte, n+len("\r\n"))
	if _, err := io.ReadFull(p.in, content); err != nil {
		return "", err
	}
	return string(content[:n]), nil
}
