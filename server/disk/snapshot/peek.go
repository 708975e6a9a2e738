package snapshot

import (
	"io"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// Preview is what the beginning of a snapshot tells.
type Preview struct {
	Position Position
	Created  time.Time // to the second; zero when it does not say
	Empty    bool      // it has neither keys nor function libraries
}

// Peek reads a snapshot up to its first key.
func Peek(file io.Reader) (p Preview, err error) {
	var noted notes
	r := rdb.NewReader(file)
	r.CutLongStrings()
	for {
		switch rec, err := r.Next(); {
		case err != nil:
			return Preview{}, err
		case rec.Kind == rdb.KindEntry, rec.Kind == rdb.KindFunction, rec.Kind == rdb.KindEnd:
			p.Position, p.Empty = noted.position(), rec.Kind == rdb.KindEnd
			return p, nil
		case rec.Kind == rdb.KindAux && string(rec.Key) == notedTime:
			if seconds, err := strconv.ParseInt(string(rec.Value.Data), 10, 64); err == nil {
				p.Created = time.Unix(seconds, 0)
			}
		case rec.Kind == rdb.KindAux:
			noted.take(rec.Key, rec.Value.Data)
		}
	}
}
