package restore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/human"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/replication"
)

const (
	// readAhead hides a store's latency, in bytes of data. It takes twice as much memory at most.
	readAhead        = 6 * archive.MaxPayload
	progressInterval = 2 * time.Second
)

type download struct {
	archive.Slice
	index archive.Index
	data  []byte
}

// progress returns a function to call for each of n objects.
func (r *reader) progress(what string, n int) func() {
	done, logged := 0, time.Now()
	return func() {
		if done++; time.Since(logged) >= progressInterval {
			logged = time.Now()
			r.log.Info("downloading "+what, "objects", done, "of", n)
		}
	}
}

func (r *reader) copyBase(ctx context.Context, b archive.Base, m archive.Manifest, to io.Writer) error {
	step := r.progress("the base", m.Parts)
	for part, err := range r.ReadParts(ctx, b, m.Parts, readAhead) {
		if err == nil {
			_, err = to.Write(part)
		}
		if err != nil {
			return err
		}
		step()
	}
	return nil
}

func (r *reader) readLog(ctx context.Context, log []archive.Slice) iter.Seq2[download, error] {
	size := func(i int) int64 { return log[i].Segment.To - log[i].Segment.From }
	return archive.Prefetch(ctx, len(log), readAhead, size, func(ctx context.Context, i int) (download, error) {
		index, data, err := r.ReadSlice(ctx, log[i])
		return download{log[i], index, data}, err
	})
}

// copyLog passes the log on in whole commands, with the time of each run.
func (p plan) copyLog(ctx context.Context, write func([]byte, time.Time) error) error {
	at := archive.Mark{Offset: p.base.Offset, Time: p.base.Time}
	var held []byte // from at on
	writeTo := func(end archive.Mark) error {
		n := max(0, end.Offset-at.Offset)
		err := write(held[:n], archive.Time(at.Time))
		held, at = held[n:], archive.Mark{Offset: at.Offset + n, Time: end.Time}
		return err
	}
	step, warned := p.progress("the log", len(p.slices)), false
	for d, err := range p.readLog(ctx, p.slices) {
		if err != nil {
			return err
		}
		if u := d.index.Unsupported; u != nil && !warned {
			warned = true
			p.warn("the log has %q, which a Lockstep server refuses to load; the state before it is --until %s", u.Command, archive.FormatTime(u.Time))
		}
		held = append(held, d.data...)
		for _, m := range d.index.Marks {
			if err := writeTo(m); err != nil {
				return err
			}
		}
		if !d.Segment.Open || d.To == p.end.Offset {
			if err := writeTo(archive.Mark{Offset: d.To, Time: at.Time}); err != nil {
				return err
			}
		}
		step()
	}
	return nil
}

// build writes the plan as an AOF in dir, in place of what an earlier attempt has left there. A copy gets
// a new replication ID, so that no server or archiver takes it for a promoted replica of the original.
func (p plan) build(ctx context.Context, dir string) (*aof.Stored, error) {
	leftovers, err := os.ReadDir(dir)
	for _, entry := range leftovers {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, entry.Name())))
	}
	if err != nil {
		return nil, err
	}
	m, err := p.ReadManifest(ctx, p.base)
	if err != nil {
		return nil, err
	}
	p.manifests[p.base] = m
	id := archive.RestoredID(p.Name)
	if p.keepsID {
		id = p.position().ID
	}
	where := aof.Where{FS: aof.Disk{}, Dir: dir, Name: logName}
	return where.Import(aof.Position{History: replication.NewHistory(id), Offset: p.base.Offset, DB: m.DB},
		func(to io.Writer) error { return p.copyBase(ctx, p.base, m, to) },
		func(write func([]byte, time.Time) error) error { return p.copyLog(ctx, write) })
}

// restore is build, but goes around a damaged base by an older one and more of the log.
func (p plan) restore(ctx context.Context, dir string) (*aof.Stored, control.Result, error) {
	log, err := p.build(ctx, dir)
	for i := slices.Index(p.span.Bases, p.base) - 1; i >= 0 && p.base.Caused(err); i-- {
		older, unfit := p.planFrom(ctx, p.span, p.span.Bases[i], p.end)
		if unfit != nil {
			return nil, control.Result{}, errors.Join(err, unfit)
		}
		p.warn("%v; an older base was used", err)
		p.base, p.slices = older.base, older.slices
		log, err = p.build(ctx, dir)
	}
	when := archive.FormatTime(p.end.Time)
	if p.flush != nil {
		when += ", just before a " + p.flush.Command
	}
	return log, p.result(control.Restored, fmt.Sprintf("restored archive %s as of %s, from the base of %s with %s and %d bytes of log",
		p.Name, when, archive.FormatTime(p.base.Time), human.Count(p.manifests[p.base].Keys, "key", "keys"),
		p.end.Offset-p.base.Offset)), err
}
