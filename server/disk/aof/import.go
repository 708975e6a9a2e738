package aof

import (
	"bufio"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"time"
)

// Import makes a log in an empty place. snapshot writes the data at a position, and
// stream passes the whole commands behind it to write. If it is interrupted there
// is no manifest, and so no log.
func (w Where) Import(at Position, snapshot func(io.Writer) error, stream func(write func(commands []byte, written time.Time) error) error) (*Stored, error) {
	files := manifest{{name: w.baseName(1), seq: 1, part: base}, {name: w.tailName(1), seq: 1, part: tail, headed: true}}
	if err := w.FS.MakeDir(w.Dir); err != nil {
		return nil, err
	}
	if err := w.fill(files[0].name, snapshot); err != nil {
		return nil, err
	}
	var random [4]byte
	rand.Read(random[:])
	salt := binary.LittleEndian.Uint32(random[:])
	err := w.fill(files[1].name, func(file io.Writer) error {
		out := bufio.NewWriterSize(file, maxFrame) // keeps its first error for later writes and Flush
		_, _ = out.Write(appendHeading(nil, heading{Position: at, salt: salt}))
		err := stream(func(commands []byte, written time.Time) error {
			if len(commands) == 0 {
				return nil
			}
			f := frame{offset: at.Offset, length: int64(len(commands)), synced: at.Offset, time: written.UnixMilli(), sum: crc32.Update(salt, castagnoli, commands)}
			at.Offset += f.length
			_, _ = out.Write(appendFrame(out.AvailableBuffer(), f, salt))
			_, err := out.Write(commands)
			return err
		})
		if err != nil {
			return err
		}
		_, _ = out.Write(appendNumber(nil, sealMark, at.Offset, salt))
		return out.Flush()
	})
	if err != nil {
		return nil, err
	}
	return &Stored{Where: w, files: files}, w.putManifest(files)
}

// fill creates a file and syncs it.
func (w Where) fill(name string, write func(io.Writer) error) error {
	f, err := w.FS.Create(w.path(name))
	if err != nil {
		return err
	}
	if err = write(f); err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}
