package server

import (
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// downloadFlags are those of the commands by which tools read files. They work in any role, and with stale data.
const downloadFlags = command.Admin | command.NoScript | command.NoMulti | command.Loading | command.Stale

// answerPiece replies with the piece of a file that begins at a client's offset.
func (h partsHost) answerPiece(call *command.Call, offsetArg []byte, read func(offset int64) ([]byte, error)) {
	offset, valid := resp.ParseInt(offsetArg)
	if !valid || offset < 0 {
		call.Fail("ERR the offset must be a number of bytes, from 0 on")
		return
	}
	var piece []byte
	h.answerFromFiles(call, func() (err error) {
		piece, err = read(offset)
		return err
	}, func(out *resp.Writer) { out.Bulk(piece) })
}

// answerFromFiles blocks the client while work runs off the event loop, and then replies.
func (h partsHost) answerFromFiles(call *command.Call, work func() error, reply func(*resp.Writer)) {
	s, c := h.s, session(call)
	fail, wait := s.awaitOutcome(c), c.blocked
	s.onFiles(work, func(err error) {
		if err != nil {
			fail(command.ReplyError("ERR " + err.Error()))
		} else if c.blocked == wait {
			s.answer(c, func() { reply(&c.out.Writer) })
		}
	})
}
