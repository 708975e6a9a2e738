package restore

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"io"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/server/log/aof"
	"github.com/lockstep-db/lockstep/server/replication"
)

const (
	// parallelDownloads hides a store's latency, at 8 MiB of memory each at most.
	parallelDownloads = 6
	progressInterval  = 2 * time.Second
)

type download struct {
	index archive.Index
	data  []byte
	err   error
}

// fetch downloads n objects in parallel, and uses them in order.
func (r reader) fetch(ctx context.Context, what string, n int, get func(context.Context, int) download, use func(int, download) error) error {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var pending []chan download
	logged := time.Now()
	for i := range n {
		for next := i + len(pending); next < min(n, i+parallelDownloads); next++ {
			done := make(chan download, 1)
			pending = append(pending, done)
			running.Go(func() { done <- get(ctx, next) })
		}
		d := <-pending[0]
		if pending = pending[1:]; d.err != nil {
			return d.err
		}
		if err := use(i, d); err != nil {
			return err
		}
		if time.Since(logged) >= progressInterval {
			logged = time.Now()
			r.log.Info("downloading "+what, "objects", i+1, "of", n)
		}
	}
	return nil
}

func (r reader) copyBase(ctx context.Context, b archive.Base, m archive.Manifest, to io.Writer) error {
	return r.fetch(ctx, "the base", m.Parts, func(ctx context.Context, i int) (d download) {
		d.data, d.err = r.ReadPart(ctx, b, i)
		return d
	}, func(_ int, d download) error {
		_, err := to.Write(d.data)
		return err
	})
}

func (r reader) fetchLog(ctx context.Context, log []archive.Slice, use func(int, download) error) error {
	return r.fetch(ctx, "the log", len(log), func(ctx context.Context, i int) (d download) {
		d.index, d.data, d.err = r.ReadSlice(ctx, log[i])
		return d
	}, use)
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
	return p.fetchLog(ctx, p.slices, func(i int, d download) error {
		held = append(held, d.data...)
		for _, m := range d.index.Marks {
			if err := writeTo(m); err != nil {
				return err
			}
		}
		if s := p.slices[i]; !s.Segment.Open || s.To == p.end.Offset {
			return writeTo(archive.Mark{Offset: s.To, Time: at.Time})
		}
		return nil
	})
}

// build writes the plan as an AOF in dir. It gets a new replication ID, so that no
// server or archiver takes the copy for a promoted replica of the original.
func (p plan) build(ctx context.Context, dir string) (*aof.Stored, error) {
	m, err := p.ReadManifest(ctx, p.base)
	if err != nil {
		return nil, err
	}
	id := make([]byte, len(replication.NoHistory)/2)
	rand.Read(id)
	where := aof.Where{FS: aof.Disk{}, Dir: dir, Name: logName}
	return where.Import(aof.Position{History: replication.NewHistory(hex.EncodeToString(id)), Offset: p.base.Offset, DB: m.DB},
		func(to io.Writer) error { return p.copyBase(ctx, p.base, m, to) },
		func(write func([]byte, time.Time) error) error { return p.copyLog(ctx, write) })
}
