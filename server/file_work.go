package server

import (
	"bytes"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/durable"
)

// fileWork is what the server does with files beside its log and its snapshots. The jobs run outside the
// reactor: if a volume hangs, only those wait that have asked for something in the same queue. What a command
// needs from files before it runs is in file_needs.go.
type fileWork struct {
	commands fileQueue // users, configuration, certificates and locks, which may be on any volume
	data     fileQueue // opens, names and removes snapshots that are loaded

	locks durable.Holder // of data files; a save keeps that of a file which the server has left
}

// fileQueue runs one job after the other, so that of two ACL SAVE the later one wins.
type fileQueue struct {
	jobs []func() // the first is under way
}

// waitsForFile is why a client is blocked whose command works on files.
const waitsForFile = "file"

func (c *conn) blockedOnFile() bool { return c.blocked != nil && c.blocked.kind == waitsForFile }

// withFiles runs work, which uses files, and then calls reply on the reactor with its error; what that
// returns is the client's error, and "" its OK. The client waits, and nobody else does.
func (s *Server) withFiles(call *command.Call, work func() error, reply func(error) command.ReplyError) {
	c := session(call)
	if c.tx != nil {
		late := &lateReply{at: call.Out.Mark(), failure: unblockedByCommand}
		c.tx.late = append(c.tx.late, late)
		s.onFiles(work, func(err error) { late.failure = reply(err) })
		return
	}
	answer := s.awaitOutcome(c)
	s.onFiles(work, func(err error) { answer(reply(err)) })
}

// awaitOutcome makes c wait until the function that it returns is called, with an error or with "" for OK.
func (s *Server) awaitOutcome(c *conn) (answer func(command.ReplyError)) {
	s.blockConn(c, waitsForFile, nil, func(why unblockReason) {
		if why != unblockClosed {
			c.out.Error(unblockedByCommand)
		}
	})
	wait := c.blocked
	return func(failure command.ReplyError) {
		if c.blocked == wait {
			s.answerOutcome(c, failure)
		}
	}
}

// lateReply is the reply to a command of a transaction that has been executed but for its work on files.
type lateReply struct {
	at      int // its place in the output of the client
	failure command.ReplyError
}

// answerLate is called at the end of an EXEC whose reply begins at from. It takes the reply back, and sends
// it when the work on files has ended that the transaction has asked for.
func (s *Server) answerLate(c *conn, from int, late []*lateReply) {
	reply := bytes.Clone(c.out.Buf[from:])
	c.out.Buf = c.out.Buf[:from]
	complete := func() {
		done := 0
		for _, l := range late {
			c.out.Raw(reply[done : l.at-from])
			done = l.at - from
			s.replyOutcome(c, l.failure)
		}
		c.out.Raw(reply[done:])
	}
	s.blockConn(c, waitsForFile, nil, func(why unblockReason) {
		if why != unblockClosed {
			complete()
		}
	})
	wait := c.blocked
	wait.late = true
	s.onFiles(func() error { return nil }, func(error) { // after the work of the transaction
		if c.blocked == wait {
			s.answer(c, complete)
		}
	})
}

// onFiles queues work for a command.
func (s *Server) onFiles(work func() error, done func(error)) { s.files.commands.add(s, work, done) }

// onDataFiles queues work on a snapshot that is loaded.
func (s *Server) onDataFiles(work func() error, done func(error)) {
	s.files.data.add(s, func() error { return s.aof.Meter().Change(work) }, done)
}

// add runs work outside the reactor when all earlier work has ended, and then calls done on the
// reactor.
func (f *fileQueue) add(s *Server, work func() error, done func(error)) {
	f.jobs = append(f.jobs, func() {
		err := work()
		s.reactor.Post(func() {
			f.jobs = f.jobs[1:]
			f.next(s)
			done(err)
		})
	})
	if len(f.jobs) == 1 {
		f.next(s)
	}
}

func (f *fileQueue) next(s *Server) {
	if len(f.jobs) > 0 {
		s.background.Go(f.jobs[0])
	}
}
