package compression

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"
	"time"
)

// pipe is a socket that takes and gives any number of bytes, or none.
type pipe struct {
	bytes.Buffer
	random *rand.Rand // nil: all
}

func (p *pipe) some(n int) int {
	if p.random == nil {
		return n
	}
	return min(n, p.random.IntN(1<<p.random.IntN(18)))
}

func result(n int, _ error) (int, syscall.Errno) {
	if n == 0 {
		return 0, syscall.EAGAIN
	}
	return n, 0
}

func (p *pipe) Write(b []byte) (int, syscall.Errno) {
	return result(p.Buffer.Write(b[:p.some(len(b))]))
}
func (p *pipe) Read(b []byte) (int, syscall.Errno) { return result(p.Buffer.Read(b[:p.some(len(b))])) }
func (*pipe) Pending() int                         { return 0 }

func newWriter(to *pipe) *Writer {
	w := NewWriter(to, &Budget{Elapsed: func() time.Duration { return 0 }})
	w.Allowance = math.MaxInt
	return w
}

func send(w *Writer, p []byte) {
	for len(p) > 0 || w.Pending() > 0 {
		n, _ := w.WriteParts([][]byte{p[:len(p)/2], p[len(p)/2:]})
		p = p[n:]
	}
}

func receive(r *Reader, from *pipe) (all []byte) {
	buf := make([]byte, MaxContent)
	for (from.Len() > 0 || r.Buffered()) && r.Err() == nil {
		n, _ := r.Read(buf)
		all = append(all, buf[:n]...)
	}
	return all
}

func text(random *rand.Rand, n int) (p []byte) {
	for len(p) < n {
		p = fmt.Appendf(p, `{"customer":%d,"status":"shipped","items":%d}`, random.IntN(1000), random.IntN(9))
	}
	return p[:n]
}

func noise(random *rand.Rand, n int) (p []byte) {
	for len(p) < n {
		p = binary.LittleEndian.AppendUint64(p, random.Uint64())
	}
	return p[:n]
}

func TestEachWriteArrivesWholeWithoutALaterOne(t *testing.T) {
	for seed := range uint64(10) {
		random := rand.New(rand.NewPCG(seed, 0))
		link := &pipe{random: random}
		w, r := newWriter(link), NewReader(nil, link.Read)
		if send(w, nil); link.Next(1)[0] != Magic {
			t.Fatal("the link does not begin with Magic")
		}
		for i := range 200 {
			kinds := []func(*rand.Rand, int) []byte{text, text, text, noise}
			want := kinds[random.IntN(len(kinds))](random, random.IntN(1<<random.IntN(19)))
			w.Allowance = random.IntN(4) * MaxContent
			if send(w, want); !bytes.Equal(receive(r, link), want) {
				t.Fatalf("seed %d: write %d of %d bytes differs: %v", seed, i, len(want), r.Err())
			}
		}
	}
}

func TestDataThatDoesNotShrinkIsOnlySampled(t *testing.T) {
	const size = 4 << 20
	random, w := rand.New(rand.NewPCG(1, 0)), newWriter(&pipe{})
	if send(w, noise(random, size)); math.MaxInt-w.Allowance > size/10 || w.Written > size+size/1000 {
		t.Errorf("%d bytes of noise were compressed, and %d sent", math.MaxInt-w.Allowance, w.Written)
	}
	send(w, text(random, size))
	w.Written = 0
	if send(w, text(random, size)); w.Written > size/4 {
		t.Errorf("text after it takes %d bytes", w.Written)
	}
}

func TestCompressionGetsHalfOfTheTime(t *testing.T) {
	var now, spent time.Duration
	b := Budget{Elapsed: func() time.Duration { return now }}
	for now < time.Minute {
		allowed := !b.Spent()
		if now += time.Millisecond; allowed {
			b.charge(now - time.Millisecond)
			spent += time.Millisecond
		}
	}
	if spent < now/2 || spent > now/2+burst {
		t.Errorf("%v of %v", spent, now)
	}
}

func sample() (content, frames []byte) {
	link := &pipe{}
	w := newWriter(link)
	content = text(rand.New(rand.NewPCG(1, 0)), 640)
	for piece := range slices.Chunk(content, 300) {
		send(w, piece)
	}
	return content, link.Bytes()[1:]
}

func decoded(frames []byte) ([]byte, *Reader) {
	link := &pipe{Buffer: *bytes.NewBuffer(frames)}
	r := NewReader(nil, link.Read)
	return receive(r, link), r
}

func TestDamageNeverBecomesContent(t *testing.T) {
	content, frames := sample()
	for at := range frames {
		damaged := bytes.Clone(frames)
		damaged[at] ^= 1 << (at % 8)
		if got, _ := decoded(damaged); !bytes.HasPrefix(content, got) {
			t.Fatalf("a wrong bit in byte %d gives %q", at, got)
		}
	}
	if _, r := decoded(binary.AppendUvarint(nil, MaxContent+1)); !errors.Is(r.Err(), ErrDamaged) {
		t.Errorf("an oversized frame is awaited: %v", r.Err())
	}
}

func FuzzReader(f *testing.F) {
	_, frames := sample()
	f.Add(frames)
	f.Fuzz(func(t *testing.T, frames []byte) {
		if _, r := decoded(frames); r.Err() != nil && !errors.Is(r.Err(), ErrDamaged) || cap(r.buf) > 3*MaxContent {
			t.Errorf("%v, with a buffer of %d bytes", r.Err(), cap(r.buf))
		}
	})
}

func FuzzOffer(f *testing.F) {
	f.Add("eu:west 1", true)
	f.Fuzz(func(t *testing.T, zone string, lzf bool) {
		want := Offer{Auto, zone, lzf}
		if got, ok := ParseOffer(want.Capability()); !ok || got != want {
			t.Errorf("%+v arrives as %+v", want, got)
		}
	})
}

func TestWhichLinksAreCompressed(t *testing.T) {
	for _, tt := range []struct {
		replica, there, primary, here string
		want                          bool
	}{
		{"", "", Yes, "a", false}, {No, "b", Yes, "a", false}, {Yes, "b", No, "a", false},
		{Yes, "", Auto, "", true}, {Auto, "a", Yes, "a", true},
		{Auto, "b", Auto, "a", true}, {Auto, "a", Auto, "a", false}, {Auto, "", Auto, "a", false}, {Auto, "b", Auto, "", false},
	} {
		if (Offer{Mode: tt.replica, Zone: tt.there}).AcceptedBy(tt.primary, tt.here) != tt.want {
			t.Errorf("not %+v", tt)
		}
	}
}
