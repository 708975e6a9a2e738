// Package check examines the files in which a server keeps its data: it reports what they
// contain, what is wrong with them and where, and repairs them on request. It belongs to a tool
// that runs while the server does not.
package check

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir"
	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// ErrNothing says that there is nothing to examine.
var ErrNothing = errors.New("it holds neither a snapshot nor an append-only file")

// checker examines files, and writes a line about each.
type checker struct {
	out    io.Writer
	repair bool
	load   bool            // see Options.NoLoad
	inUse  bool            // by a server
	layout *datadir.Layout // nil: a single file is examined, or the files of several servers
	found  bool            // something to examine
	faults int             // that were found and not repaired
}

// Run examines a snapshot, an append-only file, or a directory with either, and reports to out.
// With repair it replaces a damaged file with the undamaged part of it, and keeps the original.
// good is false when something is still damaged at the end.
func Run(out io.Writer, path string, repair bool) (good bool, err error) {
	return Options{Repair: repair}.Run(out, path)
}

// Options say how far a check goes.
type Options struct {
	Repair bool
	// NoLoad checks only format and checksums. Otherwise the data is also loaded as by a start, which takes
	// as much memory as a server, unless one is using the files.
	NoLoad bool
}

// Run is the function Run with these options.
func (o Options) Run(out io.Writer, path string) (good bool, err error) {
	info, err := os.Stat(path)
	if err != nil {
		return false, err
	}
	c := &checker{out: out, repair: o.Repair, load: !o.NoLoad}
	if info.IsDir() {
		err = c.directory(path)
	} else {
		err = c.file(path)
	}
	if err == nil && !c.found {
		err = fmt.Errorf("%s: %w", path, ErrNothing)
	}
	return err == nil && c.faults == 0, err
}

// directory examines the snapshots in a directory, and the logs in it and one level below.
func (c *checker) directory(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	if layout, err := datadir.Discover(dir); err == nil {
		c.layout = &layout
	}
	manifests := aof.ManifestsIn(dir)
	for _, m := range manifests {
		err = errors.Join(err, c.log(m))
	}
	for _, e := range entries {
		switch path := filepath.Join(dir, e.Name()); {
		case e.IsDir() || slices.Contains(manifests, aof.LogOf(path).Manifest()):
		case strings.HasSuffix(path, ".rdb"):
			err = errors.Join(err, c.snapshot(path))
		case strings.HasSuffix(path, ".aof"):
			err = errors.Join(err, c.file(path))
		}
	}
	if err == nil && c.faults == 0 && c.layout != nil {
		found, refusal := c.layout.Survey()
		c.heed(dir, found.Warning, refusal)
	}
	return err
}

// manifestOf is the manifest of the log to which a file belongs by its name; "" when there is no such log. It
// may be missing, as long as parts with data show that there was one.
func manifestOf(path string) string {
	manifest := aof.LogOf(filepath.Clean(path)).Manifest()
	if _, err := os.Stat(manifest); err != nil && !slices.Contains(aof.ManifestsIn(filepath.Dir(path)), manifest) {
		return ""
	}
	return manifest
}

// leftOver reports whether a start does without a file of a log, such as one that is kept for replicas.
func leftOver(path, manifest string) bool {
	found, _ := aof.WhereOf(manifest).Find() // what is wrong with the manifest is said with the log
	return found != nil && found.Unlisted() == nil && !slices.Contains(found.Files(), filepath.Clean(path))
}

// file examines a single file. Its suffix decides how, because its first bytes may be damaged; they decide for
// other names. A part of a log is examined with the rest: what follows damage would not fit the repaired data.
func (c *checker) file(path string) error {
	if strings.HasSuffix(path, aof.ManifestSuffix) {
		return c.log(path)
	}
	if manifest := manifestOf(path); manifest != "" {
		if !leftOver(path, manifest) {
			return c.log(manifest)
		}
		release, err := c.alone(manifest) // a server holds all files of its log by that one lock
		if err != nil {
			return err
		}
		defer release()
	}
	begin, err := beginning(path)
	switch {
	case err != nil:
		return err
	case strings.HasSuffix(path, ".rdb"), rdb.HasMagic(begin) && !strings.HasSuffix(path, ".aof"):
		return c.snapshot(path)
	case len(begin) > 0 && (strings.HasSuffix(path, ".aof") || begin[0] == '*' || begin[0] == '#'):
		return c.whole(path, aof.Single(aof.Disk{}, path))
	}
	return nil
}

// beginning returns the first bytes of a file, enough to tell a snapshot from commands, or fewer
// if the file is shorter.
func beginning(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, rdb.MagicLen))
}

// tell writes a line about a file.
func (c *checker) tell(path, format string, args ...any) {
	c.found = true
	fmt.Fprintf(c.out, "%s: %s\n", path, fmt.Sprintf(format, args...))
}

// damaged reports damage, and repairs it if the user has asked for that.
func (c *checker) damaged(path string, damage error, would string, mend func() (kept []string, err error)) error {
	c.tell(path, "DAMAGED: %v", damage)
	if !c.repair {
		c.faults++
		c.tell(path, "--repair would keep %s, and the original beside it. If another instance has the data, start this one empty instead: it takes a copy", would)
		return nil
	}
	kept, err := mend()
	if err != nil {
		c.faults++
		return fmt.Errorf("repair %s: %w", path, err)
	}
	c.tell(path, "repaired: it has %s now; the original is kept as %s", would, strings.Join(kept, ", "))
	return nil
}

// ruined reports damage before which there is nothing to keep.
func (c *checker) ruined(path string, damage error) {
	c.faults++
	c.tell(path, "DAMAGED: %v", damage)
	c.tell(path, "cannot be repaired, because it is compressed or not even its beginning can be read: put a backup in its place. "+
		"If another instance has the data, start this one empty instead: it takes a copy")
}

// alone prevents servers from starting while files are repaired. Without a repair it only warns,
// since a file that a server is writing may seem to be damaged.
func (c *checker) alone(path string) (release func(), err error) {
	if !c.repair {
		var held *durable.HeldError
		lock, err := durable.Acquire(path)
		if errors.As(err, &held) {
			c.inUse = true
			c.tell(path, "a server is using it, so its end may be in the middle of a write (%v)", err)
		}
		return lock.Release, nil
	}
	lock, err := durable.Acquire(path)
	if err != nil {
		return nil, fmt.Errorf("repair %s: %w", path, err)
	}
	return lock.Release, nil
}
