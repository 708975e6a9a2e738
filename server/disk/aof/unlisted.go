package aof

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// A backup may have been restored without its manifest, or with an older one. Its files then look
// unused, and a log that began anew under the same names would overwrite them.

// unlisted returns an error if there are files of a log that its manifest lacks, and that are as new as the newest
// in it: the first tail has the number of its base. The manifest may be nil. Beside one, a snapshot does not count:
// an interrupted rewrite can leave one.
func (w Where) unlisted(m manifest) error {
	names, err := w.FS.List(w.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, name := range names {
		if seq, is := w.partNumber(name); is && (m == nil || seq >= m.lastSeq() && name == w.tailName(seq) && !m.lists(name)) {
			if err := w.mayBegin(name); err != nil {
				return err
			}
		}
	}
	return nil
}

// partName matches the name of a base or a tail: the log's name, a number, and the kind.
var partName = regexp.MustCompile(`^(?s)(.*)\.([0-9]+)\.(?:base\.rdb|base\.aof|incr\.aof)$`)

// LogOf is the log to which a file on the machine's disk belongs by its name. A name that is not that of a base
// or a tail is taken for the name of a log.
func LogOf(path string) Where {
	if m := partName.FindStringSubmatch(path); m != nil {
		path = m[1]
	}
	return WhereOf(path + ManifestSuffix)
}

// partNumber returns the number of a file, if it has the name of a part of this log.
func (w Where) partNumber(name string) (seq int64, is bool) {
	m := partName.FindStringSubmatch(name)
	if m == nil || m[1] != w.Name {
		return 0, false
	}
	seq, err := strconv.ParseInt(m[2], 10, 64)
	return seq, err == nil
}

// mayBegin returns an error if a file that is to be begun is there already, with data in it.
func (w Where) mayBegin(name string) error {
	held, err := w.holdsData(w.path(name))
	if held {
		err = fmt.Errorf("%s holds data, and no manifest lists it: put the %s that belongs to it back, or move the file away",
			w.path(name), w.Manifest())
	}
	return err
}

// Data is the path of the first file with data in it, and "" when there is none.
func (s *Stored) Data() (string, error) {
	for _, path := range s.Files() {
		if held, err := s.holdsData(path); held || err != nil {
			return path, err
		}
	}
	return "", nil
}

// holdsData reports whether a file holds more than a server writes when it begins a log: a heading,
// perhaps not whole after a power loss, or a snapshot without keys.
func (w Where) holdsData(path string) (bool, error) {
	size, err := w.FS.Size(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil || size > maxLine {
		return err == nil, err
	}
	f, err := w.FS.Open(path)
	if err != nil {
		return false, err
	}
	defer f.Close()
	p, err := io.ReadAll(f)
	switch {
	case err != nil:
		return false, err
	case rdb.HasMagic(p):
		return !emptySnapshot(p), nil
	case len(p) == 0, p[0] == 0, strings.HasPrefix(headingMark, string(p[:min(len(p), len(headingMark))])):
		return bytes.Contains(p, []byte(frameMark)), nil
	}
	return true, nil
}

// emptySnapshot reports whether p is a whole snapshot without keys, and nothing else.
func emptySnapshot(p []byte) bool {
	r := rdb.NewReader(bytes.NewReader(p))
	r.CutLongStrings()
	for {
		switch rec, err := r.Next(); {
		case err != nil, rec.Kind == rdb.KindEntry, rec.Kind == rdb.KindFunction:
			return false
		case rec.Kind == rdb.KindEnd:
			return r.Consumed() == int64(len(p))
		}
	}
}
