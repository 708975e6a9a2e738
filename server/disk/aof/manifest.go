package aof

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/server/net/resp"
)

// part is the part that a file plays in the log.
type part byte

// The parts, as the manifest spells them.
const (
	base  part = 'b' // a snapshot, or commands that make up one
	tail  part = 'i' // the stream from there on; there may be several
	waste part = 'h' // to be removed: not needed any more, or not complete yet
)

// entry is one file of a manifest.
type entry struct {
	name string
	seq  int64
	part part
	// headed says that this server has begun the file, so its heading was on the disk before it was listed. Without
	// that, one that has lost its content would pass for the empty file with which Redis begins.
	headed bool
}

// manifest lists the files of a log in the order in which they are read. It is replaced
// as a whole. A file is listed before it exists, as waste until it is needed, so that a
// crash leaves no unlisted file behind.
type manifest []entry

func (m manifest) of(p part) []entry {
	var some []entry
	for _, e := range m {
		if e.part == p {
			some = append(some, e)
		}
	}
	return some
}

// lists reports whether a file has an entry, whatever its part.
func (m manifest) lists(name string) bool {
	return slices.ContainsFunc(m, func(e entry) bool { return e.name == name })
}

// without leaves out one file.
func (m manifest) without(names ...string) manifest {
	var rest manifest
	for _, e := range m {
		if !slices.Contains(names, e.name) {
			rest = append(rest, e)
		}
	}
	return rest
}

// lastSeq is the largest number that a file has.
func (m manifest) lastSeq() int64 {
	var last int64
	for _, e := range m {
		last = max(last, e.seq)
	}
	return last
}

func (m manifest) append(dst []byte) []byte {
	for _, e := range m {
		name := e.name
		if strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r == '"' || r == '\'' || r == '\\' || r > '~' }) {
			name = strconv.Quote(name)
		}
		dst = fmt.Appendf(dst, "file %s seq %d type %c", name, e.seq, e.part)
		if e.headed {
			dst = append(dst, " headed yes"...) // Redis and Valkey ignore keys that they do not know
		}
		dst = append(dst, '\n')
	}
	return dst
}

// parseManifest reads a manifest of this server, Redis or Valkey. It ignores unknown
// keys.
func parseManifest(p []byte) (manifest, error) {
	var m manifest
	var parser resp.Parser
	bases, seq := 0, int64(0)
	for number := 1; len(p) > 0; number++ {
		line, rest, whole := bytes.Cut(p, []byte("\n"))
		p = rest
		words, _, err := parser.Next(append(line[:len(line):len(line)], '\n'))
		switch {
		case !whole || err != nil || len(line) > 0 && line[0] == '*':
			return nil, fmt.Errorf("line %d is not one of a manifest: %q", number, line)
		case len(words) == 0 || words[0][0] == '#':
			continue
		}
		e, err := parseEntry(words)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
		switch e.part {
		case base:
			bases++
		case tail:
			if e.seq <= seq {
				return nil, fmt.Errorf("line %d: %s comes after a file of number %d", number, e.name, seq)
			}
			seq = e.seq
		}
		m = append(m, e)
	}
	switch {
	case bases > 1:
		return nil, errors.New("it names more than one base")
	case len(m) == 0:
		return nil, errors.New("it names no file")
	}
	return m, nil
}

func parseEntry(words [][]byte) (e entry, err error) {
	for i := 0; i+1 < len(words); i += 2 {
		value := string(words[i+1])
		switch strings.ToLower(string(words[i])) {
		case "file":
			e.name = value
		case "seq":
			if e.seq, err = strconv.ParseInt(value, 10, 64); err != nil {
				return e, fmt.Errorf("seq %q is not a number", value)
			}
		case "type":
			if len(value) != 1 || !strings.Contains("bih", value) {
				return e, fmt.Errorf("type %q is none of b, i, h", value)
			}
			e.part = part(value[0])
		case "headed":
			e.headed = value == "yes"
		}
	}
	switch {
	case e.name == "" || e.seq <= 0 || e.part == 0:
		return e, errors.New("it lacks file, seq or type")
	case filepath.Base(e.name) != e.name:
		return e, fmt.Errorf("file %q is not in this directory", e.name)
	}
	return e, nil
}

// Where is where a log's files are.
type Where struct {
	FS FS
	// Memory has what the last process had answered and not written to its file; nil: nobody looks
	// there, and a Log waits for its file.
	Memory Memory
	Dir    string // of these files alone (appenddirname)
	Name   string // what their names begin with (appendfilename)
	// Sole says that Redis and Valkey are not run on these files, as in a cluster. An end that may be theirs
	// as well as a torn one of ours is then cut, and the log keeps its offset. A last file that has lost all of its
	// content is then no error, and End.Missing tells of it.
	Sole bool
}

// ManifestSuffix ends the name of the file that names the others.
const ManifestSuffix = ".manifest"

// ManifestsIn are the paths of the manifests in a directory, and in those right below it. One that a server was
// about to put in the place of another is left out, and so are directories that cannot be read. One that is
// missing beside files with data is included, so that Find reports it and nobody overlooks that log.
func ManifestsIn(dir string) []string {
	paths := manifestsOf(dir)
	below, _ := Disk{}.List(dir)
	for _, name := range below {
		paths = append(paths, manifestsOf(filepath.Join(dir, name))...)
	}
	return paths
}

func manifestsOf(dir string) (paths []string) {
	names, _ := Disk{}.List(dir)
	for _, name := range names {
		log, is := strings.CutSuffix(name, ManifestSuffix)
		isPart := func(file string) bool { _, is := Where{Name: log}.partNumber(file); return is }
		if is && (!strings.HasPrefix(log, tempPrefix) || slices.ContainsFunc(names, isPart)) {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	for _, name := range names {
		if log := LogOf(filepath.Join(dir, name)); partName.MatchString(name) && !slices.Contains(paths, log.Manifest()) && log.mayBegin(name) != nil {
			paths = append(paths, log.Manifest())
		}
	}
	return paths
}

// tempPrefix begins the name of a manifest that is being written. Redis gives it the same, and removes it.
const tempPrefix = "temp-"

// WhereOf is where the log of a manifest on the machine's disk is.
func WhereOf(manifest string) Where {
	return Where{FS: Disk{}, Dir: filepath.Dir(manifest), Name: strings.TrimSuffix(filepath.Base(manifest), ManifestSuffix)}
}

// Manifest is the path of the file that names the others.
func (w Where) Manifest() string { return w.path(w.Name + ManifestSuffix) }

func (w Where) path(name string) string { return filepath.Join(w.Dir, name) }

func (w Where) baseName(seq int64) string { return fmt.Sprintf("%s.%d.base.rdb", w.Name, seq) }
func (w Where) tailName(seq int64) string { return fmt.Sprintf("%s.%d.incr.aof", w.Name, seq) }

// manifest reads the list of files; nil when there is none, or when it is empty: a log that could not
// be begun has left it so.
func (w Where) manifest() (manifest, error) {
	f, err := w.FS.Open(w.Manifest())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	p, err := io.ReadAll(f)
	_ = f.Close() // it was only read
	if err != nil {
		return nil, err
	}
	if len(p) == 0 {
		return nil, nil
	}
	m, err := parseManifest(p)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", w.Manifest(), err)
	}
	return m, nil
}

// putManifest replaces the list of files, durably.
func (w Where) putManifest(m manifest) error {
	if err := w.draftManifest(m); err != nil {
		return err
	}
	return w.adoptManifest()
}

func (w Where) draftPath() string { return w.path(tempPrefix + w.Name + ManifestSuffix) }

// draftManifest writes the next list of files beside the present one, which stays whatever happens.
func (w Where) draftManifest(m manifest) error {
	f, err := w.FS.Create(w.draftPath())
	if err != nil {
		return err
	}
	_, err = f.Write(m.append(nil))
	if err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// adoptManifest puts the draft in the place of the manifest. After an error the disk may have either.
func (w Where) adoptManifest() error {
	if err := w.FS.Rename(w.draftPath(), w.Manifest()); err != nil {
		return err
	}
	return w.FS.SyncDir(w.Dir)
}
