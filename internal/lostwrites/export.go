package lostwrites

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/internal/streamwrite"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Exporter prints writes as commands for a new connection, with the SELECTs and transactions that they need.
// A nil Exporter prints nothing.
type Exporter struct {
	out    *bufio.Writer
	encode func(dst []byte, args ...[]byte) []byte

	db            int  // that the printed commands have selected
	inTransaction bool // the file is between MULTI and EXEC
	multiPrinted  bool
}

// NewRESPExporter prints in the wire format, for redis-cli --pipe.
func NewRESPExporter(out io.Writer) *Exporter {
	return &Exporter{out: bufio.NewWriter(out), encode: resp.AppendCommand}
}

// NewLineExporter prints one command on each line, as kubectl lockstep cli and redis-cli read commands.
func NewLineExporter(out io.Writer) *Exporter {
	return &Exporter{out: bufio.NewWriter(out), encode: appendLine}
}

func (e *Exporter) print(args ...[]byte) {
	_, _ = e.out.Write(e.encode(e.out.AvailableBuffer(), args...)) // the writer keeps an error for flush
}

func (e *Exporter) write(w streamwrite.Write) {
	if e == nil {
		return
	}
	if e.inTransaction && !e.multiPrinted {
		e.print([]byte("MULTI"))
		e.multiPrinted = true
	}
	if w.DB != e.db {
		e.print([]byte("SELECT"), strconv.AppendInt(nil, int64(w.DB), 10))
		e.db = w.DB
	}
	e.print(w.Args...)
}

// noteTransaction takes the name of every command in a file. MULTI is printed only when a write of the transaction is.
func (e *Exporter) noteTransaction(name []byte) {
	switch {
	case e == nil:
	case bytes.EqualFold(name, []byte("MULTI")):
		e.inTransaction = true
	case bytes.EqualFold(name, []byte("EXEC")):
		e.endTransaction("EXEC")
	}
}

// endFile discards a transaction that a damaged file has left open, so that a replay applies no half of it.
func (e *Exporter) endFile() {
	if e == nil {
		return
	}
	if e.multiPrinted {
		e.db = unknownDB // the transaction may have had a SELECT
	}
	e.endTransaction("DISCARD")
}

// unknownDB makes the next write select its database.
const unknownDB = -1

func (e *Exporter) endTransaction(command string) {
	if e.multiPrinted {
		e.print([]byte(command))
	}
	e.inTransaction, e.multiPrinted = false, false
}

func (e *Exporter) flush() error {
	if e == nil {
		return nil
	}
	if err := e.out.Flush(); err != nil {
		return fmt.Errorf("print the commands: %w", err)
	}
	return nil
}

// appendLine spells a command in printable ASCII, so that no value can control a terminal or end the line.
func appendLine(dst []byte, args ...[]byte) []byte {
	for i, arg := range args {
		if i > 0 {
			dst = append(dst, ' ')
		}
		dst = appendWord(dst, arg)
	}
	return append(dst, '\n')
}

func appendWord(dst, word []byte) []byte {
	needsQuotes := func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`"'\`, r) }
	if len(word) > 0 && !bytes.ContainsFunc(word, needsQuotes) {
		return append(dst, word...)
	}
	dst = append(dst, '"')
	for _, c := range word {
		switch {
		case c == '"' || c == '\\':
			dst = append(dst, '\\', c)
		case c < ' ' || c > '~':
			dst = fmt.Appendf(dst, `\x%02x`, c)
		default:
			dst = append(dst, c)
		}
	}
	return append(dst, '"')
}
