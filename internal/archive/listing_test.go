package archive

import (
	"context"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"sort"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/internal/streamclock"
)

// keysOnly is a bucket of sorted keys, whose objects cannot be read.
type keysOnly struct {
	bucket.Bucket
	keys []string
}

func (keysOnly) Get(context.Context, string) ([]byte, error) { return nil, bucket.ErrNotFound }

func (b keysOnly) List(_ context.Context, q bucket.Query) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		for n, key := range b.keys[sort.SearchStrings(b.keys, max(q.Folder, q.After+"\x00")):] {
			if !strings.HasPrefix(key, q.Folder) || q.Before != "" && key >= q.Before || !yield(key, nil) || n+1 == q.Limit {
				return
			}
		}
	}
}

func (b keysOnly) Folders(ctx context.Context, folder string) (names []string, _ error) {
	for key := range b.List(ctx, bucket.Query{Folder: folder}) {
		name, _, _ := strings.Cut(key[len(folder):], "/")
		names = append(names, name)
	}
	return slices.Compact(names), nil
}

// randomArchive has failovers, rollbacks, unrelated histories, overlapping writers and stray objects.
// Its clock counts segments.
func randomArchive(r *rand.Rand, perTimeline int) (keys []string, exact *Catalog, now int64) {
	exact = &Catalog{}
	segment := func(s Segment) {
		exact.AddSegment(s)
		if keys = append(keys, "a/"+s.Key()); r.IntN(100) == 0 {
			keys = append(keys, "a/"+s.Key()+".copy")
		}
	}
	boundaries, parent := []int64{0}, ""
	for generation := range int64(5) {
		switch r.IntN(4) {
		case 0:
			boundaries, parent = []int64{0}, ""
		case 1, 2:
			boundaries = boundaries[:1+r.IntN(len(boundaries))]
		}
		t := &Timeline{Generation: generation, ID: fmt.Sprintf("%040d", generation), Start: boundaries[len(boundaries)-1], Parent: parent}
		parent = t.ID
		segment(Segment{Timeline: t, From: t.Start, To: t.Start, Time: now})
		for i, n, size := 0, 1+r.IntN(perTimeline), int64(50); i < n; i++ {
			from := boundaries[len(boundaries)-1]
			if now += streamclock.Tick; i == 0 && t.Parent == "" || r.IntN(perTimeline/3) == 0 {
				b := Base{Timeline: t, Offset: from, Time: now}
				exact.AddBase(b)
				keys, size = append(keys, "a/"+b.Key(), "a/"+b.partKey(0)), 1<<r.IntN(20)
			}
			if r.IntN(30) == 0 {
				segment(Segment{Timeline: t, From: from, To: from + MaxPayload, Time: now, Open: true})
				from += MaxPayload
			} else if i > 0 && r.IntN(30) == 0 && from-boundaries[len(boundaries)-2] < size {
				from = boundaries[len(boundaries)-2]
			}
			boundaries = append(boundaries, from+size+r.Int64N(size))
			segment(Segment{Timeline: t, From: from, To: boundaries[len(boundaries)-1], Time: now, Flush: r.IntN(50) == 0})
		}
	}
	slices.Sort(keys)
	return keys, exact, now
}

func sketch(c *Catalog) (text string) {
	for _, h := range c.Histories() {
		text += fmt.Sprintln(h.ID[39:], h.Abandoned, h.Fork, len(h.Ranges), h.Last().End(), h.Period())
	}
	return text + fmt.Sprint(c.End())
}

func TestAnOutlineAgreesWithAllKeys(t *testing.T) {
	for seed := range uint64(8) {
		r := rand.New(rand.NewPCG(seed, 0))
		keys, exact, _ := randomArchive(r, 1500)
		a := Archive{Bucket: keysOnly{keys: keys}, Name: "a"}
		for _, load := range []func(context.Context) (*Catalog, error){a.Outline, a.Summary} {
			c, err := load(t.Context())
			if err != nil || sketch(c) != sketch(exact) {
				t.Fatalf("seed %d: %v\n%s\nwant\n%s", seed, err, sketch(c), sketch(exact))
			}
			span, _ := c.Current()
			base, end := span.Bases[r.IntN(len(span.Bases))], Mark{Offset: span.End()}
			whole, err := a.Expand(t.Context(), span, base, end)
			if err != nil || whole.End() != span.End() {
				t.Fatalf("seed %d: expanded to %d of %d: %v", seed, whole.End(), span.End(), err)
			}
			lost := "a/" + whole.Log[len(whole.Log)-1].Segment.Key()
			holed := Archive{Bucket: keysOnly{keys: slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return key == lost })}, Name: "a"}
			if _, err := holed.Expand(t.Context(), span, base, end); !IsDamage(err) {
				t.Fatalf("seed %d: without %s: %v", seed, lost, err)
			}
		}
	}
}

func TestRetentionKeepsEveryHistoryFromTheCutoffOn(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		keys, before, now := randomArchive(r, 15)
		cutoff := r.Int64N(now)
		expiry := before.Expire(cutoff)
		keys = slices.DeleteFunc(keys, func(key string) bool { return expiry.coversKey(key[len("a/"):]) })
		a := Archive{Bucket: keysOnly{keys: keys}, Name: "a"}
		after, err := a.Summary(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for _, h := range before.Histories() {
			kept := func(k History) bool {
				return k.ID == h.ID && k.Last().End() == h.Last().End() && k.Last().From() <= max(cutoff, h.Last().From())
			}
			if h.Last().To() >= cutoff && !slices.ContainsFunc(after.Histories(), kept) {
				t.Fatalf("seed %d, cutoff %d: history %s is cut:\n%s\nbefore:\n%s", seed, cutoff, h.ID, sketch(after), sketch(before))
			}
		}
		for _, span := range after.Ranges() {
			if err := a.Missing(span); err != nil {
				t.Fatalf("seed %d: what has expired looks like damage: %v", seed, err)
			}
		}
	}
}
