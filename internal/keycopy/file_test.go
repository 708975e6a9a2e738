package keycopy

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// A file of 50 bytes took a gigabyte before its checksum was reported.
func TestADamagedFileIsRefusedBeforeItIsExpanded(t *testing.T) {
	const emptyBitmapOf64MiB = "\x80\x04\x00\x00\x00" + "\x08\x00\x00\x00\x00\x00\x00\x00\x00"
	file := "REDIS0017" + "\x21\x01a" + emptyBitmapOf64MiB + "\x21\x01b" + emptyBitmapOf64MiB + "\xff" + "checksum"
	path := filepath.Join(t.TempDir(), "dump.rdb")
	if err := os.WriteFile(path, []byte(file), 0o600); err != nil {
		t.Fatal(err)
	}
	expanded := 0
	err := readFile(t.Context(), path, fileVisitor{warn: func(string) {}, entry: func(int, store.Entry) error {
		expanded++
		return nil
	}})
	if !errors.Is(err, rdb.ErrChecksum) || expanded > 0 {
		t.Errorf("%d values were expanded before the error: %v", expanded, err)
	}
}
