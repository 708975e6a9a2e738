package console

import (
	"errors"
	"io"
)

// ErrMaxClients is the reply of a server that has no connection left.
const ErrMaxClients Refusal = "ERR max number of clients reached"

// LoginError means that the user lacks something to log in with. It says nothing about the server.
type LoginError struct{ Err error }

func (e LoginError) Error() string { return e.Err.Error() }

func (e LoginError) Unwrap() error { return e.Err }

// LogIn authenticates, unless the password is empty, and returns ErrMaxClients if the server is at its limit.
//
// With spare it asks for one of the connections that a server of a cluster keeps for replicas above maxclients. The server gives
// those to whoever may send REPLCONF, and the user's other rights stay as they are. The requests leave in one write, because the
// server closes a connection above its limit when 16 newer ones have arrived before the REPLCONF.
func (c *Console) LogIn(user, password string, spare bool) error {
	var commands [][]string
	if password != "" {
		commands = append(commands, []string{"AUTH", user, password})
	}
	if spare {
		commands = append(commands, []string{"REPLCONF"})
	}
	commands = append(commands, []string{"HELLO"}) // every user may send it, also while a script runs
	answers, err := c.Pipeline(commands...)
	for i, a := range answers {
		// Any other refusal of REPLCONF or HELLO leaves the connection as good as it was.
		if a.Err != nil && (commands[i][0] == "AUTH" || errors.Is(a.Err, ErrMaxClients)) {
			return a.Err
		}
	}
	return err
}

// MayBeFull reports whether an error of LogIn can come from a server at maxclients, which refuses a connection or closes it.
func MayBeFull(err error) bool {
	wasClosed := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.ErrClosedPipe)
	return wasClosed || errors.Is(err, ErrMaxClients)
}
