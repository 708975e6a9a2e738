package setaside

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// pieceBytes is how much one Read returns at most. A reply of that size fits every client's buffer.
const pieceBytes = 1 << 20

// ErrNoFile says that there is nothing to read.
var ErrNoFile = errors.New("this instance keeps no data that a full resync has replaced")

// Reader returns a function that reads the file from an offset, outside the reactor. The piece is empty at the end.
func (k *Keeper) Reader() (func(offset int64) ([]byte, error), error) {
	kept := k.record.SetAside
	if kept.GaveWay {
		return nil, fmt.Errorf("%w: %s was removed, because the present data needed the space", ErrNoFile, kept.File)
	}
	if !kept.Kept() {
		return nil, ErrNoFile
	}
	// Only the last part of the name counts, whatever the record on the volume says.
	path := filepath.Join(k.dir, dirName, filepath.Base(kept.File))
	return func(offset int64) ([]byte, error) {
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		return io.ReadAll(io.NewSectionReader(file, offset, min(pieceBytes, max(0, kept.Bytes-offset))))
	}, nil
}
