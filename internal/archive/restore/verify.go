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

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server"
)

// Verify is a restore drill. It loads the latest state with the server's own code,
// and checks that the previous base plus the log has the digest of the newest base.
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
	if _, err := latest.digest(ctx, scratch); err != nil {
		return control.Result{}, err
	}
	result := latest.result(control.Verified, fmt.Sprintf("archive %s restores as of %s", r.Name, archive.FormatTime(latest.end.Time)))
	if result.Digest, err = r.compareBases(ctx, scratch); result.Digest == "" {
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

// compareBases returns no digest if the newest range has a single base.
func (r *reader) compareBases(ctx context.Context, scratch string) (string, error) {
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
	replayed, err := joined.digest(ctx, scratch)
	if err != nil {
		return "", err
	}
	want, err := newest.digest(ctx, scratch)
	if err == nil && replayed != want {
		return "", refuse(control.DigestMismatch, "%s and the log give digest %s, but %s has %s", previous.Key(), replayed, newest.base.Key(), want)
	}
	return want, err
}

func (p plan) digest(ctx context.Context, scratch string) (string, error) {
	dir, err := os.MkdirTemp(scratch, "lockstep-verify-")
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
	digest, err := server.DigestLog(log)
	if err != nil {
		return "", fmt.Errorf("load %s and the log behind it: %w", p.base.Key(), err)
	}
	return digest, nil
}
