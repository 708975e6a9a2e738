package datadir

import (
	"bytes"
	"cmp"
	"io"
	"math"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// EndOf reads a log, and returns the position that a snapshot of its data has.
func EndOf(log *aof.Stored) (snapshot.Position, error) {
	base, err := VerifyBase(log)
	if err != nil {
		return snapshot.Position{}, err
	}
	var db int64
	parser := resp.Parser{Limits: resp.DefaultLimits()}
	parser.Limits.MaxBulk = math.MaxInt32
	end, err := log.Replay(base.Bytes, func(piece aof.Piece) error {
		for rest := piece.Commands; len(rest) > 0; {
			words, n, err := parser.Next(rest)
			if err != nil || n == 0 {
				return cmp.Or(err, io.ErrUnexpectedEOF)
			}
			if rest = rest[n:]; len(words) == 2 && bytes.EqualFold(words[0], []byte("select")) {
				db, _ = resp.ParseInt(words[1]) // the load refuses another word
			}
		}
		return nil
	})
	return snapshot.Position{ID: end.History.ID, Offset: end.Offset, DB: int(db)}, err
}
