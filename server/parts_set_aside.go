package server

import (
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/setaside"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// The server as package setaside sees it. Its Host interface describes the methods.

func (h partsHost) OnFiles(work func() error, done func(error)) { h.s.onDataFiles(work, done) }

func (h partsHost) SaveAs(path string, done func(size int64, err error)) {
	h.s.saver.Abort() // it has data that is about to be replaced
	h.s.saver.CutToFile(commit.ForSave, snapshot.FileOptions{Path: path, Adopt: true, Steady: h.s.config.RDBSaveIncrementalFsync}, done)
}

func (h partsHost) LacksSpaceToSetAside(freed int64) bool { return h.s.aof.LacksSpaceToSetAside(freed) }

func (h partsHost) NeedsSpace() bool { return h.s.aof.NeedsSpace() }

// setAsideSpec is the subcommand of REPLCHECK by which a tool downloads the data that was set aside.
func (h partsHost) setAsideSpec() *command.Spec {
	return &command.Spec{Name: "setaside", Arity: 3, Flags: downloadFlags, Run: h.cmdSetAside}
}

func (h partsHost) cmdSetAside(call *command.Call) {
	var read func(offset int64) ([]byte, error)
	err := setaside.ErrNoFile
	if copies := h.s.managed.copies; copies != nil {
		read, err = copies.Reader()
	}
	if err != nil {
		read = func(int64) ([]byte, error) { return nil, err }
	}
	h.answerPiece(call, call.Args[2], read)
}
