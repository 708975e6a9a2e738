package role

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/lockstep-db/lockstep/server/disk/diskio"
	"github.com/lockstep-db/lockstep/server/disk/durable"
)

// FileName is the name of the state file within the data directory.
const FileName = "lockstep-state.json"

// ErrCorrupt says that the state file exists but cannot be read. The instance must not
// start with an epoch that may be too low.
var ErrCorrupt = errors.New("state file is damaged")

// File keeps a State as a JSON file.
type File struct {
	// CopyOf is the instance whose state the file had when it was opened, if that is another one: the
	// directory is a copy of that one's. Empty otherwise.
	CopyOf string

	dir, name string
}

// record is what is in the file.
type record struct {
	State
	// Name is that of the instance; empty in files of earlier versions.
	Name string `json:"name,omitempty"`
}

// OpenFile reads the state file of the instance with this name in dir, or makes it when there is none, with an
// instance ID from newID (40 hex digits).
//
// A directory that is a copy of another instance's gets an ID of its own, as when several volumes are made from
// one snapshot. Otherwise a primary would take its replicas for one and the same, or for itself. The data,
// the epoch and the cluster's UID stay.
func OpenFile(dir, name string, newID func() string) (*File, State, error) {
	f := &File{dir: dir, name: name}
	path := filepath.Join(dir, FileName)
	content, err := diskio.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		state := State{InstanceID: newID()}
		return f, state, f.Save(state)
	}
	if err != nil {
		return nil, State{}, fmt.Errorf("read state file: %w", err)
	}
	kept, err := decodeRecord(content)
	if err != nil {
		return nil, State{}, fmt.Errorf("%s: %w: %v; if another instance of the cluster has the data, empty this data directory and start again", path, ErrCorrupt, err)
	}
	switch kept.Name {
	case name:
		return f, kept.State, nil
	case "":
		// An earlier version has written the file. If the name cannot be added now, the next epoch brings it: a
		// disk that fails must not keep the instance from serving what it has.
		_ = f.Save(kept.State)
		return f, kept.State, nil
	}
	f.CopyOf, kept.InstanceID = kept.Name, newID()
	return f, kept.State, f.Save(kept.State)
}

// decodeRecord ignores unknown fields, because a newer version of the server may have written
// them before a downgrade.
func decodeRecord(content []byte) (record, error) {
	var kept record
	d := json.NewDecoder(strings.NewReader(string(content)))
	if err := d.Decode(&kept); err != nil {
		return record{}, err
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return record{}, errors.New("something follows the object")
	}
	if !validID(kept.InstanceID) {
		return record{}, fmt.Errorf("instanceID %q is not 40 hex digits", kept.InstanceID)
	}
	return kept, nil
}

func validID(id string) bool {
	return len(id) == 40 && strings.Trim(id, "0123456789abcdef") == ""
}

// recordSize is the length of the file, in bytes. The object takes 150 and the name, which has 52 letters
// at most in Kubernetes. Spaces fill the rest, so that a new epoch can be written over the old one.
const recordSize = 256

// Save returns when a power loss can no longer bring the old epoch back.
//
// Every election waits for that, so Save overwrites the file in place, which takes one flush of
// the disk. Writing a new file and renaming it would take several. The file is never half
// written, because a disk writes a sector (at least 512 bytes) as a whole or not at all.
func (f *File) Save(state State) error {
	content, err := json.Marshal(record{state, f.name})
	if err != nil {
		return fmt.Errorf("encode state: %w", err)
	}
	content = fmt.Appendf(nil, "%-*s\n", recordSize-1, content)
	path := filepath.Join(f.dir, FileName)
	err = overwrite(path, content)
	if errors.Is(err, errOtherSize) || errors.Is(err, os.ErrNotExist) {
		err = durable.Replace(path, content, 0o600)
	}
	if err != nil {
		return fmt.Errorf("write state file: %w", err)
	}
	return nil
}

// errOtherSize says that a file cannot be written in place.
var errOtherSize = errors.New("the file is of another size")

// overwrite replaces the content of a file by one of the same length, durably.
func overwrite(path string, content []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY|syscall.O_DSYNC, 0)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // what was written is on the disk already
	if info, err := file.Stat(); err != nil || info.Size() != int64(len(content)) {
		return errors.Join(err, errOtherSize)
	}
	_, err = file.WriteAt(content, 0)
	return err
}
