package aof

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Commands that no frame holds: those of Redis and Valkey.

// maxArgument is far above the limit of any server for its clients.
const maxArgument = 1 << 40

var errFormat = errors.New("what is there is no command")

// foreign reads one command or one transaction that another server has written. From
// there on the offset is unknown.
func (r *replay) foreign() error {
	var commands []byte
	read := int64(0)
	for open := false; ; {
		if first, err := r.in.Peek(1); err == nil && first[0] == '#' {
			remark, err := r.in.ReadSlice('\n') // a server may note the time within a transaction
			if err != nil {
				return r.cutShort(err)
			}
			read += int64(len(remark))
			continue
		}
		var name []byte
		var err error
		before := len(commands)
		if commands, name, err = r.command(commands); err != nil {
			return r.cutShort(err)
		}
		read += int64(len(commands) - before)
		if open = inTransaction(open, name); !open {
			if err := r.show(commands, -1, time.Time{}); err != nil {
				return err
			}
			r.at += read
			r.end.Position, r.others, r.some = Position{Offset: -1}, true, true
			return r.give(commands, -1)
		}
	}
}

// inTransaction reports whether a transaction is open behind a command of this name.
func inTransaction(before bool, name []byte) bool {
	switch {
	case bytes.EqualFold(name, []byte("multi")):
		return true
	case bytes.EqualFold(name, []byte("exec")), bytes.EqualFold(name, []byte("discard")):
		return false
	}
	return before
}

// command reads one command, appends it to dst, and returns its name as well.
func (r *replay) command(dst []byte) (all, name []byte, err error) {
	count, dst, err := r.header(dst, '*')
	if err != nil {
		return nil, nil, err
	}
	if count < 1 {
		return nil, nil, errFormat
	}
	for i := range count {
		var n int64
		if n, dst, err = r.header(dst, '$'); err != nil {
			return nil, nil, err
		}
		if n < 0 || n > maxArgument {
			return nil, nil, errFormat
		}
		argument, err := r.read(n + 2)
		if err != nil {
			return nil, nil, err
		}
		if string(argument[n:]) != "\r\n" {
			return nil, nil, errFormat
		}
		dst = append(dst, argument...)
		if i == 0 {
			name = argument[:n]
		}
	}
	return dst, name, nil
}

// header reads a line such as "*3".
func (r *replay) header(dst []byte, kind byte) (n int64, all []byte, err error) {
	line, err := r.in.ReadSlice('\n')
	switch {
	case errors.Is(err, io.EOF):
		return 0, nil, errTorn
	case err != nil:
		return 0, nil, fmt.Errorf("%w: %w", errFormat, err)
	case len(line) < 4 || line[0] != kind || line[len(line)-2] != '\r':
		return 0, nil, errFormat
	}
	n, ok := resp.ParseInt(line[1 : len(line)-2])
	if !ok {
		return 0, nil, errFormat
	}
	return n, append(dst, line...), nil
}
