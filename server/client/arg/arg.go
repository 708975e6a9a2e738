// Package arg has what commands outside package command share in reading their arguments.
package arg

import (
	"errors"

	"github.com/lockstep-db/lockstep/server/data/command"
)

// Is compares an argument with a lower-case word, without regard to case.
func Is(arg []byte, word string) bool {
	if len(arg) != len(word) {
		return false
	}
	for i := range len(word) {
		ch := arg[i]
		if ch >= 'A' && ch <= 'Z' {
			ch += 'a' - 'A'
		}
		if ch != word[i] {
			return false
		}
	}
	return true
}

// HelpSpec makes the HELP subcommand of a container from its lines.
func HelpSpec(lines ...string) *command.Spec {
	return &command.Spec{Name: "help", Arity: 2, Flags: command.Loading | command.Stale,
		Run: func(call *command.Call) { call.ReplyHelp(lines...) }}
}

// FlushMode reads the optional SYNC or ASYNC. Both do the same here: the garbage collector frees
// the memory.
func FlushMode(args [][]byte) bool {
	return len(args) == 2 || len(args) == 3 && (Is(args[2], "sync") || Is(args[2], "async"))
}

// Reply returns the error reply for an error, which may be one already.
func Reply(err error) command.ReplyError {
	var re command.ReplyError
	if errors.As(err, &re) {
		return re
	}
	return command.ReplyError("ERR " + err.Error())
}
