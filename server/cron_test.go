package server

import (
	"fmt"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/wire"
)

// TestASetClockMakesNobodyIdle: when the wall clock was put forward by an hour, all clients seemed to
// have been idle for so long, and timeout disconnected them at once.
func TestASetClockMakesNobodyIdle(t *testing.T) {
	s := stillServer(t)
	s.config.Timeout, s.clientsHeard = 300, s.clock.Mono
	c := &conn{server: s, Socket: wire.Socket{FD: -1}, lastUsed: s.clock.Mono}
	s.clock.UnixMilli += time.Hour.Milliseconds()
	if s.clientCron(c); c.has(flagClosed) {
		t.Error("a client that has just sent something was disconnected")
	}
	s.clientsHeard = s.clock.Mono + time.Hour
	if s.clientCron(c); !c.has(flagClosed) {
		t.Error("a client that was idle for an hour is still connected")
	}
}

// TestAClientThatWasPutOffIsNotIdle: after CLIENT REPLY OFF nothing moves while its requests wait, and they were lost.
func TestAClientThatWasPutOffIsNotIdle(t *testing.T) {
	s := stillServer(t)
	s.config.Timeout, s.clientsHeard = 1, s.clock.Mono
	c := &conn{server: s, Socket: wire.Socket{FD: -1}, flags: flagPutOff, lastUsed: s.clock.Mono - time.Minute}
	if s.clientCron(c); c.has(flagClosed) {
		t.Error("it was disconnected")
	}
}

// TestWorkThatCanWaitGetsMoreOfALongTurn: with half a millisecond in each turn of a hundred busy clients, nine
// of ten expired keys stayed in memory. A slice cannot end before its time, so a slow machine does not fail this.
func TestWorkThatCanWaitGetsMoreOfALongTurn(t *testing.T) {
	const keys = 200_000
	for name, slice := range map[string]func(s *Server) (left bool){
		"expiry": func(s *Server) bool {
			s.expiring.Tick()
			return s.keyspace.DB(0).Len() > 0
		},
		"deleted data": func(s *Server) bool {
			s.keyspace.FlushAll()
			s.storeWork()
			return s.storeTimer != nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := stillServer(t)
			for i := range keys {
				hash := s.keyspace.DB(1).EditHash([]byte("hash"))
				hash.Set(fmt.Append(nil, i), []byte("v"))
				s.keyspace.DB(0).SetString(fmt.Append(nil, i), []byte("v"), 1)
			}
			time.Sleep(3 * reactor.LongestSlice) // the turn began with the server
			began := s.clock.Elapsed()
			if left, took := slice(s), s.clock.Elapsed()-began; left && took < reactor.LongestSlice {
				t.Errorf("the slice has left work after %v, want %v", took, reactor.LongestSlice)
			}
			if n := s.keyspace.DB(0).Len(); n == keys {
				t.Error("no key is gone, so this test says nothing")
			}
		})
	}
}
