package restore

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server"
)

// Verify is a restore drill. It loads the latest state with the server's own code,
// and checks that the previous base plus the log has the digest of the newest base.
// Wherever these logs have a consistency check, it compares with the primary's sums.
// Unless recent is set it also checks every older object. It needs a server's
// memory, and space for one restore in scratch.
func (l Location) Verify(ctx context.Context, scratch string, recent bool) (control.Result, error) {
	readers, err := l.readers(ctx)
	if err != nil {
		return control.Result{}, err
	}
	r, err := l.choose(readers)
	if err == nil {
		err = r.checkCurrent()
	}
	if err == nil && !recent {
		err = r.checkObjects(ctx)
	}
	if err != nil {
		return control.Result{}, err
	}
	r.mentionOthers()
	latest, err := r.planEnd(ctx, r.newest())
	if err != nil {
		return control.Result{}, err
	}
	d := drill{scratch: scratch}
	if _, err := d.digest(ctx, latest); err != nil {
		return control.Result{}, err
	}
	result := latest.result(control.Verified, fmt.Sprintf("archive %s restores as of %s", r.Name, archive.FormatTime(latest.end.Time)))
	result.Digest, err = d.compareBases(ctx, r)
	if d.checkedAt == 0 {
		result.Message += "; its recent log has no consistency check to compare with"
	} else {
		result.Message += "; it matches the primary's consistency check of " + archive.FormatTime(d.checkedAt)
	}
	if result.Digest == "" {
		result.Message += "; digests can be compared once the log joins two bases"
	} else {
		result.Message += "; the previous base and the log give the digest of the next base"
	}
	return result, err
}

func (r *reader) checkObjects(ctx context.Context) error {
	for _, b := range r.catalog.Bases {
		m, err := r.ReadManifest(ctx, b)
		if err == nil {
			err = r.copyBase(ctx, b, m, io.Discard)
		}
		if err != nil {
			return err
		}
	}
	for _, h := range r.histories {
		for _, span := range h.Ranges {
			if err := cmp.Or(r.Missing(span), r.checkLog(ctx, span, h.Fork)); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkLog reads the log of a range from base to base, except for stretches that end by offset shared.
func (r *reader) checkLog(ctx context.Context, span archive.Range, shared int64) error {
	end := span.End()
	for _, b := range slices.Backward(span.Bases) {
		if end <= shared {
			break
		}
		p, err := r.planFrom(ctx, span, b, archive.Mark{Offset: end})
		if err == nil {
			err = p.copyLog(ctx, func([]byte, time.Time) error { return nil })
		}
		if err != nil {
			return err
		}
		end = b.Offset
	}
	return nil
}

// drill loads states of an archive, one after the other.
type drill struct {
	scratch   string
	checkedAt int64 // the time of the latest consistency check that matched, in Unix milliseconds; 0: there was none
}

// compareBases returns no digest if the newest range has a single base.
func (d *drill) compareBases(ctx context.Context, r *reader) (string, error) {
	span := r.newest().Last()
	n := len(span.Bases)
	if n < 2 {
		return "", nil
	}
	previous, newest := span.Bases[n-2], r.planBase(span.Bases[n-1])
	joined, err := r.planFrom(ctx, span, previous, newest.end)
	if err != nil {
		return "", err
	}
	replayed, err := d.digest(ctx, joined)
	if err != nil {
		return "", err
	}
	want, err := d.digest(ctx, newest)
	if err == nil && replayed != want {
		return "", refuse(control.DigestMismatch, "%s and the log give digest %s, but %s has %s", previous.Key(), replayed, newest.base.Key(), want)
	}
	return want, err
}

// digest loads a state, and fails if it differs from the primary's sums on the way.
func (d *drill) digest(ctx context.Context, p plan) (string, error) {
	dir, err := os.MkdirTemp(d.scratch, "lockstep-verify-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	log, err := p.build(ctx, dir)
	if err != nil {
		return "", err
	}
	debug.FreeOSMemory() // the pod is sized for one data set
	p.log.Info("loading", "base", archive.Time(p.base.Time), "logBytes", p.end.Offset-p.base.Offset)
	digest, checks, err := server.CheckLog(log)
	if err != nil {
		return "", fmt.Errorf("load %s and the log behind it: %w", p.base.Key(), err)
	}
	for _, check := range checks {
		if check.Outcome != instance.CheckSame {
			return "", refuse(control.DigestMismatch, "%s and the log differ from the primary's data in the consistency check of %s (offset %d); "+
				"if the replicas agreed with the primary then, take a new base backup", p.base.Key(), archive.FormatTime(check.AtMillis), check.Offset)
		}
		d.checkedAt = max(d.checkedAt, check.AtMillis)
	}
	return digest, nil
}
