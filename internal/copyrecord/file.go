package copyrecord

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/disk/durable"
)

// FileName is the record's name in a data directory.
const FileName = "lockstep-copy-record.json"

// Load returns the zero record for a directory that has none.
func Load(dir string) (instance.CopyRecord, error) {
	var record instance.CopyRecord
	path := filepath.Join(dir, FileName)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return record, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &record)
	}
	if err != nil {
		return instance.CopyRecord{}, fmt.Errorf("read %s: %w", path, err)
	}
	return record, nil
}

// Save returns when a power loss can no longer undo the record.
func Save(dir string, record instance.CopyRecord) error {
	text, err := json.Marshal(record)
	if err == nil {
		err = durable.Replace(filepath.Join(dir, FileName), append(text, '\n'), durable.FileMode)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", FileName, err)
	}
	return nil
}

// MarkRestored records that a directory, which no server is using, gets data from an archive. A finding was about the
// data before.
func MarkRestored(dir string) error {
	record, _ := Load(dir) // a record that cannot be read is replaced
	record.Finding = instance.Finding{}
	return Save(dir, Copied(record))
}
