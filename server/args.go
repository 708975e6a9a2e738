package server

import (
	"time"
	"unsafe"

	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Errors that several commands of this package answer with.
const (
	errSyntax     = command.ErrSyntax
	errNotInteger = command.ErrNotInteger
)

func foldIs(given []byte, word string) bool { return arg.Is(given, word) }

func parseInt(arg []byte) (int64, bool) { return resp.ParseInt(arg) }

// session is the connection that a command runs for.
func session(call *command.Call) *conn { return call.Session.(*conn) }

// argumentBytes is the length of all arguments together.
func argumentBytes(args [][]byte) (n int) {
	for _, arg := range args {
		n += len(arg)
	}
	return n
}

// keepArgs copies arguments, which alias the read buffer.
func keepArgs(args [][]byte) [][]byte {
	data := make([]byte, 0, argumentBytes(args)) // one allocation for all bytes
	kept := make([][]byte, len(args))
	for i, a := range args {
		data = append(data, a...)
		kept[i] = data[len(data)-len(a) : len(data) : len(data)]
	}
	return kept
}

// keptBytes is what the result of keepArgs occupies.
func keptBytes(args [][]byte) int { return argumentBytes(args) + len(args)*int(unsafe.Sizeof(args[0])) }

// century stands for every longer time: adding it to the clock cannot overflow.
const century = 100 * 365 * 24 * time.Hour

// milliseconds is a time that a client has given, up to a century.
func milliseconds(ms int64) time.Duration {
	return time.Duration(min(ms, century.Milliseconds())) * time.Millisecond
}
