package archive

import (
	"errors"
	"io"
	"iter"
	"testing"
	"testing/iotest"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/upstream"
)

func TestThePartsOfABaseReadAsOneFile(t *testing.T) {
	broken := errors.New("the third part is gone")
	for _, end := range []error{nil, broken} {
		next, stop := iter.Pull2(func(yield func([]byte, error) bool) {
			_ = yield([]byte("abc"), nil) && yield([]byte("de"), nil) && yield(nil, end)
		})
		got, err := io.ReadAll(io.LimitReader(iotest.OneByteReader(&partReader{next: next}), 100))
		stop()
		if string(got) != "abcde" || !errors.Is(err, end) {
			t.Errorf("read %q (%v), want abcde (%v)", got, err, end)
		}
	}
}

func TestALostPartOfTheLogLeavesTheRest(t *testing.T) {
	a, c := timeline(1, "a", 0, ""), &Catalog{}
	c.AddBase(Base{Timeline: a})
	c.AddBase(Base{Timeline: a, Offset: 20})
	for from := int64(0); from < 40; from += 10 {
		c.AddSegment(Segment{Timeline: a, From: from, To: from + 10})
	}
	c.RemoveLog(Mark{Offset: 10}, 20)
	ranges := c.Ranges()
	if len(ranges) != 2 || ranges[0].End() != 10 || ranges[1].End() != 40 {
		t.Errorf("the archive has %s", describe(c))
	}
}

// A later segment may have more writes of the same tick.
func TestARangeIsExpandedBeyondTheSegmentsOfItsLastMoment(t *testing.T) {
	a, c := timeline(1, "a", 0, ""), &Catalog{}
	base := Base{Timeline: a, Time: 100}
	c.AddBase(base)
	var keys []string
	for i, at := range []int64{200, 200, 300, 400} {
		s := Segment{Timeline: a, From: int64(10 * i), To: int64(10*i + 10), Time: at}
		c.AddSegment(s)
		keys = append(keys, "a/"+s.Key())
	}
	whole, _ := c.Current()
	got, err := Archive{Bucket: keysOnly{keys: keys}, Name: "a"}.Expand(t.Context(), whole, base, Mark{Offset: 40, Time: 200})
	if err != nil || got.End() != 30 {
		t.Errorf("it ends at %d (%v), want 30", got.End(), err)
	}
}

func TestOnlyASourceOfAnEarlierEpochIsRefusedForThat(t *testing.T) {
	head := timeline(2, "b", 100, "a")
	head.Epoch = 5
	for epoch, refused := range map[uint64]bool{4: true, 5: false, 6: false} {
		source := &upstream.Info{ID: head.Parent, Offset: 100, Epoch: epoch}
		if _, err := ResumePoint(source, head, 200); (err != nil) != refused {
			t.Errorf("a source in epoch %d: %v", epoch, err)
		}
	}
}

func TestOnlyZeroIsNoTime(t *testing.T) {
	if none, some := Time(0), Time(1500); !none.IsZero() || !some.Equal(time.Unix(1, 5e8)) {
		t.Errorf("0 is %v, and 1500 is %v", none, some)
	}
}

func TestEachMissingManifestIsReported(t *testing.T) {
	a := timeline(1, "a", 0, "")
	bases := []Base{{Timeline: a}, {Timeline: a, Offset: 20}}
	manifests, damage, err := Archive{Bucket: keysOnly{}, Name: "a"}.ReadManifests(t.Context(), bases)
	if err != nil || len(manifests) != 0 || len(damage) != len(bases) {
		t.Errorf("got %v, the damage %v, and %v", manifests, damage, err)
	}
}
