package aof

import (
	"bytes"
	"errors"
	"fmt"
	"io"
)

// torn decides whether damage is the rest of a write that a crash has interrupted, which
// End then describes, or the loss of synced bytes, which stays an error.
//
// When the power fails, any part of the bytes that were not synced may be missing, and
// later parts may be there. So it does not matter whether frames follow the damage, but
// whether one of them says that this position had been synced before.
func (r *replay) torn(d *DamageError) error {
	if !r.last {
		d.Why += "; it was complete when the next file was begun"
		return d
	}
	if (!r.headed || r.others) && !d.short {
		return d // the commands of other servers do not say what was synced
	}
	rest, err := r.examineRest(r.at)
	if err != nil {
		return err
	}
	if rest.safe > r.end.Offset && r.end.History.ID != "" {
		d.Why += fmt.Sprintf("; the stream up to offset %d was on the disk, and only offset %d can be reached", rest.safe, r.end.Offset)
		return d
	}
	r.end.Torn = &TornEnd{File: r.path, At: r.at, Bytes: rest.size - r.at, Why: d.Why, Doubtful: rest.selects && !r.sole && !r.others, name: r.name}
	return nil
}

// Keep copies a torn end to a file beside the log, and returns its path.
func (s *Stored) Keep(t *TornEnd) (string, error) {
	in, err := openAt(s.FS, t.File, t.At)
	if err != nil {
		return "", err
	}
	defer in.Close()
	path := fmt.Sprintf("%s.cut-at-%d", t.File, t.At)
	out, err := s.FS.Create(path)
	if err != nil {
		return "", err
	}
	if _, err = io.Copy(out, in); err == nil {
		err = out.Sync()
	}
	if err = errors.Join(err, out.Close()); err != nil {
		return "", errors.Join(err, s.FS.Remove(path))
	}
	return path, s.FS.SyncDir(s.Dir)
}

// remainder is what a file has from some byte on.
type remainder struct {
	size    int64 // of the whole file
	safe    int64 // the highest synced offset that any frame there names; -1 when none does
	selects bool  // a SELECT is there, with which another server would begin
}

// restWindow is how many bytes examineRest holds at a time, in addition to the buffer of the replay.
const restWindow = 256 << 10

// examineRest reads the present file from a byte on.
func (r *replay) examineRest(from int64) (remainder, error) {
	f, err := openAt(r.files, r.path, from)
	if err != nil {
		return remainder{}, err
	}
	defer f.Close()
	rest := remainder{size: from, safe: -1}
	window := make([]byte, 0, restWindow)
	for {
		n, err := io.ReadFull(f, window[len(window):cap(window)])
		window = window[:len(window)+n]
		rest.size += int64(n)
		done := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
		if err != nil && !done {
			return remainder{}, fmt.Errorf("read %s: %w", r.path, err)
		}
		rest.safe = max(rest.safe, safeBy(window, r.salt))
		rest.selects = rest.selects || bytes.Contains(window, []byte(selectBegins))
		if done {
			return rest, nil
		}
		// A line may lie across the edge.
		window = window[:copy(window, window[len(window)-maxLine:])]
	}
}

// safeBy returns the highest offset that a frame's line or a seal in p says to have been synced.
func safeBy(p []byte, salt uint32) int64 {
	safe := int64(-1)
	for {
		i := bytes.Index(p, []byte(anyMark))
		if i < 0 {
			return safe
		}
		p = p[i:]
		if end := bytes.IndexByte(p, '\n'); end >= 0 {
			if f, err := parseFrame(p[:end+1], salt); err == nil {
				safe = max(safe, f.synced)
			} else if synced := parseNumber(p[:end+1], sealMark, salt); synced > 0 {
				safe = max(safe, synced)
			}
		}
		p = p[len(anyMark):]
	}
}
