package plugin

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/lockstep-db/lockstep/internal/human"
)

// createFile writes a new file that only its owner can read. It gets its name when it is whole.
func createFile(path string, fill func(io.Writer) error) error {
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("%s exists: remove it, or give another name", path)
	}
	f, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".partial-")
	if err != nil {
		return fmt.Errorf("create %s: %w", path, err)
	}
	defer os.Remove(f.Name())
	if err := cmp.Or(fill(f), f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}

// meter counts the bytes that are written to it, and shows them every two seconds.
type meter struct {
	out   io.Writer
	bytes int64
	shown time.Time
}

func (p *plugin) meter() *meter { return &meter{out: p.progress(), shown: time.Now()} }

func (m *meter) Write(b []byte) (int, error) {
	if m.bytes += int64(len(b)); time.Since(m.shown) >= 2*time.Second {
		m.shown = time.Now()
		fmt.Fprintf(m.out, "  %s so far\n", human.Bytes(m.bytes))
	}
	return len(b), nil
}

// nameOfNow appends the time to a name, in a form that suits files and resources.
func nameOfNow(prefix string) string { return prefix + time.Now().UTC().Format("-20060102-150405") }
