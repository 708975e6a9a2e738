// Package streamwrite finds clients' writes in a replication stream, and selects them by command, database and key.
// The search of an archive and the list of lost writes share it, so that their filters mean the same.
package streamwrite

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/data/command"
)

// Write is a command of the stream that may change data.
type Write struct {
	Time time.Time
	DB   int
	Name string   // in upper case
	Args [][]byte // with the name; valid until the stream's next command is parsed
}

// Cursor follows the database that a stream has selected.
type Cursor struct{ DB int }

// Next takes the stream's next command, which has at least a name, and reports whether that command is a write.
func (c *Cursor) Next(args [][]byte, at time.Time) (w Write, isWrite bool, err error) {
	switch name := strings.ToUpper(string(args[0])); name {
	case "SELECT":
		c.DB, err = strconv.Atoi(string(args[len(args)-1]))
		return Write{}, false, err
	case "PING", "REPLCONF", "MULTI", "EXEC", "PUBLISH", "SPUBLISH":
		return Write{}, false, nil
	default:
		return Write{Time: at, DB: c.DB, Name: name, Args: args}, true, nil
	}
}

// Unwrapped returns the command within a script that the server itself has made, for replicas that may not know that
// command: see command.Tolerated. Any other write stays as it is.
func (w Write) Unwrapped() Write {
	const keyAt, nameAt = 3, 4 // EVAL script 1 key name argument ...
	isScriptWithOneKey := w.Name == "EVAL" && len(w.Args) > nameAt && string(w.Args[2]) == "1"
	if !isScriptWithOneKey || !command.Newer(w.Args[nameAt:]) {
		return w
	}
	w.Name = string(w.Args[nameAt])
	w.Args = slices.Concat([][]byte{w.Args[nameAt], w.Args[keyAt]}, w.Args[nameAt+1:])
	return w
}
