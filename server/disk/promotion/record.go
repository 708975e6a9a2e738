package promotion

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/lockstep-db/lockstep/server/disk/durable"
)

// record is the path of a file with the addresses of the primaries that a promoted server has followed, one in a line.
type record string

// load returns the addresses; nil if there is no such file.
func (r record) load() ([]string, error) {
	text, err := os.ReadFile(string(r))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("find out whether this server was promoted: %w", err)
	}
	return strings.Fields(string(text)), nil
}

// store returns when the addresses are on the disk.
func (r record) store(addresses []string) error {
	return durable.Replace(string(r), []byte(strings.Join(addresses, "\n")+"\n"), durable.FileMode)
}

// remove returns when the file is gone for good.
func (r record) remove() error {
	if err := os.Remove(string(r)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return durable.SyncDir(filepath.Dir(string(r)))
}
