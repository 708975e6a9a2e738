package archiver

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/streamclock"
)

// Recording is a stretch of one history that was received earlier: two snapshots, and the stream between them.
type Recording struct {
	ID          string
	First, Last RecordedSnapshot
	Stream      io.Reader      // from First.Offset up to Last.Offset
	Arrivals    []archive.Mark // in order: the stream had arrived up to each offset at its time
}

// RecordedSnapshot is one end of a Recording.
type RecordedSnapshot struct {
	archive.Mark
	Keys int64
	DB   int // that the stream has selected there
	Data io.Reader
}

// Store writes the recording into an archive that is empty.
func (r Recording) Store(ctx context.Context, to archive.Archive) error {
	timeline := &archive.Timeline{Generation: 1, ID: r.ID, Start: r.First.Offset}
	if err := to.Init(ctx, archive.Time(r.Last.Time)); err != nil {
		return err
	}
	if err := r.First.store(ctx, to, timeline); err != nil {
		return err
	}
	if err := r.storeStream(ctx, to, timeline); err != nil {
		return err
	}
	return r.Last.store(ctx, to, timeline)
}

func (s RecordedSnapshot) store(ctx context.Context, to archive.Archive, timeline *archive.Timeline) error {
	base := archive.Base{Timeline: timeline, Offset: s.Offset, Time: s.Time, Nonce: rand.Uint32()}
	m := archive.Manifest{Keys: s.Keys, DB: s.DB}
	for buffer := make([]byte, archive.MaxPayload); ; m.Parts++ {
		n, err := io.ReadFull(s.Data, buffer)
		if errors.Is(err, io.EOF) {
			return to.WriteManifest(ctx, base, m)
		}
		if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
			return err
		}
		part, err := base.EncodePart(m.Parts, buffer[:n])
		if err == nil {
			err = to.Write(ctx, part)
		}
		if err != nil {
			return err
		}
		m.Bytes += int64(n)
	}
}

func (r Recording) storeStream(ctx context.Context, to archive.Archive, timeline *archive.Timeline) error {
	s := &segmenter{
		timeline: timeline, buffer: make([]byte, 0, archive.MaxPayload), scanner: scanner{foreign: true},
		from: r.First.Offset, whole: archive.Mark{Offset: r.First.Offset, Time: r.First.Time - streamclock.Tick}, writesEnd: r.First.Offset,
	}
	for at, arrivals := r.First.Offset, r.Arrivals; at < r.Last.Offset; {
		for len(arrivals) > 0 && arrivals[0].Offset <= at {
			arrivals = arrivals[1:]
		}
		next := r.Last.Mark
		if len(arrivals) > 0 {
			next = archive.Mark{Offset: min(arrivals[0].Offset, next.Offset), Time: min(arrivals[0].Time, next.Time)}
		}
		space := s.space()
		n, err := io.ReadFull(r.Stream, space[:min(int64(len(space)), next.Offset-at)])
		if err == nil {
			err = s.received(n, time.UnixMilli(next.Time))
		}
		at += int64(n)
		if err == nil && (len(s.space()) == 0 || at == r.Last.Offset) {
			err = s.cut().store(ctx, to)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (u upload) store(ctx context.Context, to archive.Archive) error {
	object, err := u.segment.Encode(u.index, u.stream)
	if err != nil {
		return err
	}
	return to.Write(ctx, object)
}
