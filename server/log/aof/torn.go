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
	size, safe, err := r.examineRest()
	if err != nil {
		return err
	}
	if safe > r.end.Offset && r.end.History.ID != "" {
		d.Why += fmt.Sprintf("; the stream up to offset %d was on the disk, and only offset %d can be reached", safe, r.end.Offset)
		return d
	}
	r.end.Torn = &TornEnd{File: r.path, At: r.at, Bytes: size - r.at, Why: d.Why, name: r.name}
	return nil
}

// examineRest reads the present file from at on. It returns the file's size, and the
// highest synced offset that any frame there names; -1 when none does.
func (r *replay) examineRest() (size, safe int64, err error) {
	f, err := r.files.Open(r.path)
	if err != nil {
		return 0, -1, err
	}
	defer f.Close()
	if size, err = io.CopyN(io.Discard, f, r.at); err != nil {
		return 0, -1, fmt.Errorf("read %s: %w", r.path, err)
	}
	safe = -1
	window := make([]byte, 0, 1<<20)
	for {
		n, err := io.ReadFull(f, window[len(window):cap(window)])
		window = window[:len(window)+n]
		size += int64(n)
		done := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
		if err != nil && !done {
			return 0, -1, fmt.Errorf("read %s: %w", r.path, err)
		}
		safe = max(safe, safeBy(window, r.salt))
		if done {
			return size, safe, nil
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
