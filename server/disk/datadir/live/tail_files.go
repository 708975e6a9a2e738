package live

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/lockstep-db/lockstep/internal/tailname"
)

// tailPieceBytes bounds a reply, and so the memory that a download takes in the server.
const tailPieceBytes = 1 << 20

// TailFile is a saved tail in a data directory.
type TailFile struct {
	Name  string
	Bytes int64
}

// ListTails returns the saved tails in a data directory, sorted by name.
func ListTails(dir string) ([]TailFile, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list the data directory: %w", err)
	}
	var files []TailFile
	for _, entry := range entries {
		if _, isTail := tailname.Parse(entry.Name()); !isTail {
			continue
		}
		info, err := entry.Info()
		if errors.Is(err, fs.ErrNotExist) {
			continue // deleted since the listing
		}
		if err != nil {
			return nil, err
		}
		files = append(files, TailFile{Name: entry.Name(), Bytes: info.Size()})
	}
	return files, nil
}

// ReadTail returns up to 1 MiB of a saved tail from an offset on, and nothing at the file's end. It reads no other file.
func ReadTail(dir, name string, offset int64) ([]byte, error) {
	if _, isTail := tailname.Parse(name); !isTail {
		return nil, errors.New("that is not the name of a file with lost writes; REPLCHECK LOSTWRITES lists the files")
	}
	file, err := os.Open(filepath.Join(dir, name))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.NewSectionReader(file, offset, tailPieceBytes))
}
