package server

import (
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// lostWritesSpec is the subcommand of REPLCHECK by which a tool lists and downloads saved tails.
func (h partsHost) lostWritesSpec() *command.Spec {
	return &command.Spec{Name: "lostwrites", Arity: -2, Flags: downloadFlags, Run: h.cmdLostWrites}
}

func (h partsHost) cmdLostWrites(call *command.Call) {
	dir := h.s.config.Dir
	switch args := call.Args[2:]; len(args) {
	case 0:
		var files []live.TailFile
		h.answerFromFiles(call, func() (err error) {
			files, err = live.ListTails(dir)
			return err
		}, func(out *resp.Writer) {
			out.Map(len(files))
			for _, file := range files {
				out.BulkString(file.Name)
				out.Int(file.Bytes)
			}
		})
	case 2:
		name := string(args[0])
		h.answerPiece(call, args[1], func(offset int64) ([]byte, error) { return live.ReadTail(dir, name, offset) })
	default:
		call.Fail(command.ErrSyntax)
	}
}
