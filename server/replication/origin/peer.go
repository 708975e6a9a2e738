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

	"github.com/lockstep-db/lockstep/server/net/resp"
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

// No reply that is read as a whole comes close to these bounds. They limit the memory that a wrong host can cost.
const (
	longest = 1 << 20 // bytes of one reply, with all its elements
	deepest = 8       // arrays within arrays
)

var errTooLong = fmt.Errorf("a reply of more than %d bytes", longest)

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
	reply, err := readReply(p.in)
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
		_, err := readReply(p.in)
		return err
	}
	header, err := (&replyReader{in: p.in, left: longest}).line()
	if err != nil {
		return fmt.Errorf("%s: %w", words[0], err)
	}
	length, err := strconv.ParseInt(header[1:], 10, 63)
	if err != nil || length < 0 {
		return fmt.Errorf("%s: a reply that begins with %.40q", words[0], header)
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

// readReply returns the words of one reply.
func readReply(in *bufio.Reader) ([]string, error) {
	r := replyReader{in: in, left: longest}
	if err := r.value(0); err != nil {
		return nil, err
	}
	return r.words, nil
}

// replyReader reads one reply.
type replyReader struct {
	in    *bufio.Reader
	left  int // bytes that it may still read
	words []string
}

// value reads a string, a number or an array that is within so many arrays.
func (r *replyReader) value(depth int) error {
	line, err := r.line()
	if err != nil {
		return err
	}
	kind, text := line[0], line[1:]
	switch kind {
	case '+', ':':
		r.words = append(r.words, text)
		return nil
	case '-':
		return refusal(text)
	}
	n, err := strconv.Atoi(text)
	switch {
	case err != nil, kind != '$' && kind != '*':
		return fmt.Errorf("a reply that begins with %.40q", line)
	case n > r.left:
		return errTooLong
	case kind == '$':
		return r.bulk(n)
	case depth == deepest:
		return fmt.Errorf("a reply with more than %d levels of arrays", deepest)
	}
	for range n {
		if err := r.value(depth + 1); err != nil {
			return err
		}
	}
	return nil
}

// line returns one that is not empty, without its end.
func (r *replyReader) line() (string, error) {
	var line []byte
	for {
		piece, err := r.in.ReadSlice('\n')
		r.left -= len(piece)
		if r.left < 0 {
			return "", errTooLong
		}
		line = append(line, piece...)
		if err == nil {
			break
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return "", err
		}
	}
	text := strings.TrimRight(string(line), "\r\n")
	if text == "" {
		return "", errors.New("an empty line in the place of a reply")
	}
	return text, nil
}

// bulk reads a string of n bytes. The null string, with a negative n, counts as an empty one.
func (r *replyReader) bulk(n int) error {
	if n < 0 {
		r.words = append(r.words, "")
		return nil
	}
	content := make([]byte, n+len("\r\n"))
	r.left -= len(content)
	if _, err := io.ReadFull(r.in, content); err != nil {
		return err
	}
	r.words = append(r.words, string(content[:n]))
	return nil
}
