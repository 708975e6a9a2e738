package server

import (
	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/internal/setaside"
	"github.com/lockstep-db/lockstep/server/resp"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// The server as package setaside sees it. Its Host interface describes the methods.

func (h partsHost) OnFiles(work func() error, done func(error)) { h.s.onDataFiles(work, done) }

func (h partsHost) SaveAs(path string, done func(size int64, err error)) {
	h.s.abortSnapshot() // it has data that is about to be replaced
	h.cutToFile(commit.ForSave, snapshot.FileOptions{Path: path, Adopt: true, Steady: h.s.config.RDBSaveIncrementalFsync}, done)
}

func (h partsHost) LacksSpaceToSetAside(freed int64) bool { return h.s.aof.LacksSpaceToSetAside(freed) }

func (h partsHost) NeedsSpace() bool { return h.s.aof.NeedsSpace() }

// setAsideSpec is the subcommand of REPLCHECK by which a tool downloads the data that was set aside.
func (h partsHost) setAsideSpec() *command.Spec {
	const flags = command.Admin | command.NoScript | command.NoMulti | command.Loading | command.Stale
	return &command.Spec{Name: "setaside", Arity: 3, Flags: flags, Run: h.cmdSetAside}
}

func (h partsHost) cmdSetAside(call *command.Call) {
	s := h.s
	offset, valid := resp.ParseInt(call.Args[2])
	if !valid || offset < 0 {
		call.Fail("ERR the offset must be a number of bytes, from 0 on")
		return
	}
	if s.managed.copies == nil {
		call.Fail(command.ReplyError("ERR " + setaside.ErrNoFile.Error()))
		return
	}
	read, err := s.managed.copies.Reader()
	if err != nil {
		call.Fail(command.ReplyError("ERR " + err.Error()))
		return
	}
	c := session(call)
	fail, wait := s.awaitOutcome(c), c.blocked
	var piece []byte
	s.onFiles(func() (err error) {
		piece, err = read(offset)
		return err
	}, func(err error) {
		if err != nil {
			fail(command.ReplyError("ERR " + err.Error()))
		} else if c.blocked == wait {
			s.answer(c, func() { c.out.Bulk(piece) })
		}
	})
}
