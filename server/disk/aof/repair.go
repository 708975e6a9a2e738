package aof

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
)

// aside ends the names of files that a repair has replaced or left out, and keeps.
const aside = ".damaged"

// SetAside gives a damaged file a second name, which link makes and no earlier original has. It returns
// that name.
func SetAside(path string, link func(from, to string) error) (string, error) {
	to := path + aside
	for n := 2; ; n++ {
		if err := link(path, to); !errors.Is(err, fs.ErrExist) {
			return to, err
		}
		to = fmt.Sprintf("%s%s-%d", path, aside, n)
	}
}

// Repair makes a log of what is good: its file at path is replaced by the one that good writes, and
// those behind it are left out. It returns where the originals are. The log must not be in use.
func (s *Stored) Repair(path string, good func(io.Writer) error) (originals []string, err error) {
	files := append(s.files.of(base), s.files.of(tail)...)
	i := slices.IndexFunc(files, func(e entry) bool { return s.path(e.name) == path })
	if i < 0 {
		return nil, fmt.Errorf("%s is not a file of the log", path)
	}
	for _, e := range files[i:] {
		if err := s.standIn(s.path(e.name)); err != nil {
			return nil, err
		}
	}
	next := path + ".repaired"
	f, err := s.FS.Create(next)
	if err != nil {
		return nil, err
	}
	if err = good(f); err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return nil, errors.Join(err, s.FS.Remove(next))
	}
	// The original has a second name before the first is taken from it, and the manifest names no
	// file that is gone: so a crash in between changes nothing that cannot be repaired again.
	original, err := SetAside(path, s.FS.Link)
	if err != nil {
		return nil, err
	}
	rest := slices.Clone(s.files)
	for _, later := range files[i+1:] {
		rest = rest.without(later.name)
	}
	if len(rest) < len(s.files) {
		if err := s.putManifest(rest); err != nil {
			return nil, err
		}
	}
	originals = []string{original}
	if err := s.FS.Rename(next, path); err != nil {
		return originals, err
	}
	for _, later := range files[i+1:] {
		original, err := SetAside(s.path(later.name), s.FS.Link)
		if err == nil {
			err = s.FS.Remove(s.path(later.name))
		}
		if err != nil {
			return originals, err
		}
		originals = append(originals, original)
	}
	s.files = rest
	return originals, s.FS.SyncDir(s.Dir)
}

// standIn puts an empty file in the place of a missing one, which is then repaired like any other.
func (s *Stored) standIn(path string) error {
	if _, err := s.FS.Size(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	f, err := s.FS.Create(path)
	if err != nil {
		return err
	}
	return f.Close()
}

// CutAt has Repair keep the first bytes of a file, and note for the next start that there were more.
func (s *Stored) CutAt(path string, at int64) func(io.Writer) error {
	return func(to io.Writer) error {
		f, err := s.FS.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
		in := bufio.NewReader(f)
		begin, _ := in.Peek(len(headingMark)) // the copy meets the same error
		ours := hasMark(begin, headingMark)   // Redis before 7 knows no remarks
		ours = ours || slices.ContainsFunc(s.files, func(e entry) bool { return e.headed && s.path(e.name) == path })
		if _, err = io.CopyN(to, in, at); err == nil && ours {
			_, err = io.WriteString(to, repairLine)
		}
		return err
	}
}
