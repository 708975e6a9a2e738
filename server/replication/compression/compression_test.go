package compression

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/replication/compression/lz"
	"github.com/lockstep-db/lockstep/test/rig/costcheck"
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

func newWriter(to *pipe, effort Effort) *Writer {
	w := NewWriter(to, &Stream{})
	w.Effort = effort
	return w
}

func send(w *Writer, p []byte) {
	for len(p) > 0 || w.Pending() > 0 {
		n, _ := w.Write(p)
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
		w, r := newWriter(link, Best), NewReader(nil, link.Read)
		send(w, nil)
		if link.Next(1)[0] != Format {
			t.Fatal("the link does not begin with its format")
		}
		for i := range 200 {
			kinds := []func(*rand.Rand, int) []byte{text, text, text, noise}
			want := kinds[random.IntN(len(kinds))](random, random.IntN(1<<random.IntN(19)))
			w.Effort = Effort(random.IntN(3))
			if send(w, want); !bytes.Equal(receive(r, link), want) {
				t.Fatalf("seed %d: write %d of %d bytes differs: %v", seed, i, len(want), r.Err())
			}
		}
	}
}

func TestDataThatDoesNotShrinkIsOnlySampled(t *testing.T) {
	const size = 4 << 20
	random, w := rand.New(rand.NewPCG(1, 0)), newWriter(&pipe{}, Best)
	tried := 0
	for frame := range slices.Chunk(noise(random, size), MaxContent) {
		if !w.Stores() {
			tried += len(frame)
		}
		send(w, frame)
	}
	if tried > size/10 || w.Written > size+size/1000 {
		t.Errorf("%d bytes of noise were compressed, and %d sent", tried, w.Written)
	}
	send(w, text(random, size))
	w.Written = 0
	if send(w, text(random, size)); w.Written > size/4 {
		t.Errorf("text after it takes %d bytes", w.Written)
	}
}

func TestAFrameThatGrowsStillFitsTheReader(t *testing.T) {
	if grown := lz.MaxEncoded(mostEncoded); grown > maxPacked {
		t.Errorf("a frame can grow to %d bytes, and a replica refuses more than %d", grown, maxPacked)
	}
}

func TestHowHardALinkIsCompressed(t *testing.T) {
	const now = time.Minute
	takes := func(bytesPerSecond int64) (c Congestion) {
		c.Full(now-time.Second, 0)
		c.Full(now, bytesPerSecond)
		return c
	}
	var afterBurst Congestion
	afterBurst.Full(now-time.Second, 0)
	afterBurst.Drained()
	afterBurst.Full(now, 1000)
	for name, c := range map[string]struct {
		link    Congestion
		demands Demands
		want    Effort
	}{
		"cheaply by default":                   {want: Fast},
		"hard if it was asked for":             {demands: Demands{Always: true}, want: Best},
		"never so that the replica is dropped": {demands: Demands{Always: true, NearLimit: true}, want: Off},
		"unless the link is the reason":        {link: takes(100 << 20), demands: Demands{NearLimit: true}, want: Fast},
		"a narrow link gets the best":          {link: takes(10 << 20), demands: Demands{NearLimit: true}, want: Best},
		"bursts do not make a link narrow":     {link: afterBurst, want: Fast},
	} {
		if got := c.link.Effort(now, c.demands); got != c.want {
			t.Errorf("%s: got effort %d, want %d", name, got, c.want)
		}
	}
}

// sample has a frame of each codec.
func sample() (content, frames []byte) {
	link := &pipe{}
	w := newWriter(link, Fast)
	content = slices.Concat(bytes.Repeat([]byte("long"), selfSufficient/4), text(rand.New(rand.NewPCG(1, 0)), 940))
	send(w, content[:selfSufficient])
	for i, piece := range slices.Collect(slices.Chunk(content[selfSufficient:], 300)) {
		w.Effort = []Effort{Fast, Best}[i%2]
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
		costcheck.Proportional(t, len(frames)+MaxContent+window, func() {
			if _, r := decoded(frames); (r.Err() != nil && !errors.Is(r.Err(), ErrDamaged)) || cap(r.buf) > 3*MaxContent {
				t.Errorf("%v, with a buffer of %d bytes", r.Err(), cap(r.buf))
			}
		})
	})
}

func FuzzOffer(f *testing.F) {
	f.Add("eu:west 1", true)
	f.Fuzz(func(t *testing.T, zone string, lzf bool) {
		want, got := Offer{Auto, zone, lzf, Auto}, Offer{}
		got.Learn(want.Capability())
		got.Learn(want.FormatCapability())
		if got != want {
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
		if (Offer{Mode: tt.replica, Zone: tt.there, Setting: tt.replica}).AcceptedBy(tt.primary, tt.here) != tt.want {
			t.Errorf("not %+v", tt)
		}
	}
}
