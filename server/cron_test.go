package server

import (
	"io"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/reactor"
)

// TestASetClockMakesNobodyIdle: when the wall clock was put forward by an hour, all clients seemed to
// have been idle for so long, and timeout disconnected them at once.
func TestASetClockMakesNobodyIdle(t *testing.T) {
	log, err := newLogger(io.Discard, "", "", "nothing")
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{clock: reactor.NewClock(), config: config.Default(), log: log}
	s.config.Timeout = 300
	c := &conn{fd: -1, lastUsed: s.clock.Mono}
	s.clock.UnixMilli += time.Hour.Milliseconds()
	if s.clientCron(c); c.has(flagClosed) {
		t.Error("a client that has just sent something was disconnected")
	}
	s.clock.Mono += time.Hour
	if s.clientCron(c); !c.has(flagClosed) {
		t.Error("a client that was idle for an hour is still connected")
	}
}

// TestAClientThatWasPutOffIsNotIdle: after CLIENT REPLY OFF nothing moves while its requests wait, and they were lost.
func TestAClientThatWasPutOffIsNotIdle(t *testing.T) {
	s := stillServer(t)
	s.config.Timeout = 1
	c := &conn{fd: -1, flags: flagPutOff, lastUsed: s.clock.Mono - time.Minute}
	if s.clientCron(c); c.has(flagClosed) {
		t.Error("it was disconnected")
	}
}
