package archiver

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/bucket"
)

// slowStore leaves each Put unanswered until the test says so.
type slowStore struct {
	bucket.Bucket
	asked sync.Map // a put by its key
}

type put struct {
	data   []byte
	answer chan struct{}
}

func (s *slowStore) Put(_ context.Context, key string, data []byte) error {
	p := put{data, make(chan struct{})}
	s.asked.Store(key, p)
	<-p.answer
	return nil
}

func TestSegmentsAreCompressedAheadButNeverUploadedAhead(t *testing.T) {
	timeline := &archive.Timeline{Generation: 1, ID: strings.Repeat("a", 40)}
	segment := func(i int) archive.Segment {
		return archive.Segment{Timeline: timeline, From: int64(i), To: int64(i + 1), Time: 1}
	}
	if _, err := segment(0).Encode(archive.Index{}, nil); err != nil { // the shared encoder must not belong to the bubble
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		store := &slowStore{}
		a := New(Options{Archive: archive.Archive{Bucket: store, Name: "a"}, Log: slog.New(slog.DiscardHandler)})
		a.catalog = &archive.Catalog{}
		ended := make(chan error)
		go func() { ended <- a.uploadSegments(t.Context()) }()
		for i := range mostRunning { // none is stored yet, so this blocks unless the last ones are taken ahead
			a.uploads <- upload{segment: segment(i), stream: []byte("x")}
		}
		close(a.uploads)
		for stored := range mostRunning {
			synctest.Wait()
			if _, early := store.asked.Load("a/" + segment(stored+archive.ParallelUploads).Key()); early {
				t.Errorf("more than %d segments from number %d on are being uploaded", archive.ParallelUploads, stored)
			}
			oldest, _ := store.asked.Load("a/" + segment(stored).Key())
			// Segments have one byte each.
			if want := fmt.Appendf(nil, `"inFlight":%d}`, min(stored, archive.ParallelUploads-1)); stored > 0 && !bytes.Contains(oldest.(put).data, want) {
				t.Errorf("segment %d is %q, without %s", stored, oldest.(put).data, want)
			}
			close(oldest.(put).answer)
		}
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}
