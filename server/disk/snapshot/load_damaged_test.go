package snapshot

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

func TestADamagedFileOfBitmapsLoadsNoneOfThem(t *testing.T) {
	emptyBitmapOf64MiB := "\x80\x04\x00\x00\x00\x08" + strings.Repeat("\x00", 8)
	content := []byte("REDIS0017")
	for n := range 3 {
		content = fmt.Appendf(content, "\x21\x01%d%s", n, emptyBitmapOf64MiB)
	}
	path := filepath.Join(t.TempDir(), "dump.rdb")
	if err := os.WriteFile(path, rdb.AppendEOF(content, rdb.Checksum(0, content)+1), 0o600); err != nil {
		t.Fatal(err)
	}
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	o := newOwner(t)
	var failure error
	ended := false
	o.Load(file, LoadOptions{Access: func(rdb.Access) uint32 { return 0 }}, func(err error) { failure, ended = err, true })
	o.until("the load has ended", func() bool { return ended })
	if !errors.Is(failure, rdb.ErrChecksum) || o.Keyspace.Len() > 0 {
		t.Errorf("the load has ended with %v, after %d keys", failure, o.Keyspace.Len())
	}
}
