package lostwrites

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/internal/tailname"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// File is a saved tail on an instance's volume.
type File struct {
	Instance string
	Name     string
	Bytes    int64
	Shard    Shard // zero unless the instance belongs to a shard set
	// ReadAt returns the next piece of the file, which is empty only at the file's end.
	ReadAt func(offset int64) ([]byte, error)
}

// Shard is a cluster of a shard set.
type Shard struct {
	Name  string
	Slots slots.Set // that the shard serves now
}

func (f File) String() string { return f.Name + " on " + f.Instance }

// errStop ends a visit early.
var errStop = errors.New("stop")

// entry is a command of a file.
type entry struct {
	args [][]byte  // at least the name; valid during the visit
	end  int64     // how many bytes of the file it and the earlier commands take
	time time.Time // not zero if the command is a timestamp
}

// visit parses the file. A file that ends within a command is an error.
func (f File) visit(see func(entry) error) error {
	parser := resp.Parser{Limits: resp.DefaultLimits()}
	parser.Limits.MaxBulk = math.MaxInt32
	var buffer []byte
	var parsed int64
	for parsed < f.Bytes {
		args, n, err := parser.Next(buffer)
		if err != nil {
			return fmt.Errorf("the command at byte %d is damaged: %w", parsed, err)
		}
		if n == 0 {
			piece, err := f.ReadAt(parsed + int64(len(buffer)))
			if err != nil {
				return err
			}
			if len(piece) == 0 {
				return fmt.Errorf("the command at byte %d is cut short: %w", parsed, io.ErrUnexpectedEOF)
			}
			buffer = append(buffer, piece...)
			continue
		}
		parsed += int64(n)
		e := entry{args: args, end: parsed}
		if millis, isTimestamp := streamclock.Parse(buffer[:n]); isTimestamp {
			e.time = time.UnixMilli(millis).UTC()
		}
		if len(args) > 0 {
			if err := see(e); err != nil {
				return err
			}
		}
		buffer = buffer[n:]
	}
	return nil
}

// datedFile is a file of commands with its first timestamp.
type datedFile struct {
	File
	stream tailname.Name
	// begins also dates the writes before the first timestamp, whose own timestamp has reached the new primary. They are
	// at most a heartbeat older. It is zero if the file has no timestamp.
	begins time.Time
}

// dated reads a file of commands up to its first timestamp. stream is what the file's name says.
func dated(f File, stream tailname.Name) datedFile {
	d := datedFile{File: f, stream: stream}
	// An error comes up again when the whole file is read, and is reported then.
	_ = f.visit(func(e entry) error {
		d.begins = e.time
		if !d.begins.IsZero() {
			return errStop
		}
		return nil
	})
	return d
}

// oldestFirst compares files by the order in which they were written.
func oldestFirst(a, b datedFile) int {
	return cmp.Or(a.begins.Compare(b.begins), cmp.Compare(a.stream.From, b.stream.From))
}
