// Package console is the plugin's Redis client: commands from a person, replies for a person or a
// script, and the download of a snapshot. It knows a connection, and nothing of Kubernetes.
//
// Client libraries hide what a console has to show: the kind of a reply, the order of a map, and
// whatever arrives after SUBSCRIBE or MONITOR. So it reads replies itself.
package console

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// deepest bounds the nesting of a reply, and so the stack.
const deepest = 128

var errProtocol = errors.New("the server's reply is not RESP")

// reply is one value of RESP2 or RESP3.
type reply struct {
	kind  byte // its first byte; '_' for every null
	text  string
	items []reply // of a map: keys and values in turn
}

func (r reply) failed() bool    { return r.kind == '-' || r.kind == '!' }
func (r reply) aggregate() bool { return strings.IndexByte("*~>%|", r.kind) >= 0 }

// readReply allocates by what has arrived, not by what is announced.
func readReply(in *bufio.Reader, depth int) (reply, error) {
	line, err := in.ReadString('\n')
	if err != nil {
		return reply{}, err
	}
	line, ok := strings.CutSuffix(line, "\r\n")
	if !ok || line == "" || depth > deepest {
		return reply{}, errProtocol
	}
	r := reply{kind: line[0]}
	if strings.IndexByte("+-:,#(_", r.kind) >= 0 {
		r.text = line[1:]
		return r, nil
	}
	switch n, err := strconv.ParseInt(line[1:], 10, 48); {
	case err != nil:
	case n < 0:
		return reply{kind: '_'}, nil
	case r.aggregate():
		return readItems(in, r, n, depth)
	case strings.IndexByte("$=!", r.kind) >= 0:
		var text strings.Builder
		if _, err := io.CopyN(&text, in, n+2); err != nil {
			return reply{}, err
		}
		if r.text = text.String()[:n]; r.kind == '=' {
			_, r.text, _ = strings.Cut(r.text, ":")
		}
		return r, nil
	}
	return reply{}, errProtocol
}

func readItems(in *bufio.Reader, r reply, n int64, depth int) (reply, error) {
	if r.kind == '%' || r.kind == '|' {
		n *= 2
	}
	for range n {
		item, err := readReply(in, depth+1)
		if err != nil {
			return reply{}, err
		}
		r.items = append(r.items, item)
	}
	if r.kind == '|' { // an attribute precedes the value that it is about
		return readReply(in, depth+1)
	}
	return r, nil
}

// raw is for scripts: each value as it is, on a line of its own.
func (r reply) raw() string {
	if !r.aggregate() {
		return r.text
	}
	lines := make([]string, len(r.items))
	for i, item := range r.items {
		lines[i] = item.raw()
	}
	return strings.Join(lines, "\n")
}

// pretty is for a terminal. Stored values are quoted, so that they cannot control it.
func (r reply) pretty() string {
	switch {
	case r.failed():
		return "(error) " + r.text
	case r.kind == '_':
		return "(nil)"
	case r.kind == ':':
		return "(integer) " + r.text
	case r.kind == '$':
		return strconv.Quote(r.text)
	case !r.aggregate():
		return r.text
	case len(r.items) == 0:
		return "(empty array)"
	}
	lines, width := make([]string, len(r.items)), len(strconv.Itoa(len(r.items)))
	for i, item := range r.items {
		lines[i] = fmt.Sprintf("%*d) %s", width, i+1, strings.ReplaceAll(item.pretty(), "\n", "\n"+strings.Repeat(" ", width+2)))
	}
	return strings.Join(lines, "\n")
}
