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

func newStream() *Stream {
	still := func() time.Duration { return 0 }
	return &Stream{Budget: &Budget{Elapsed: still, Idle: still}}
}

func newWriter(to *pipe, effort Effort) *Writer {
	w := NewWriter(to, newStream())
	w.Effort, w.Allowance = effort, math.MaxInt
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
			w.Effort, w.Allowance = Effort(random.IntN(3)), random.IntN(4)*MaxContent
			if send(w, want); !bytes.Equal(receive(r, link), want) {
				t.Fatalf("seed %d: write %d of %d bytes differs: %v", seed, i, len(want), r.Err())
			}
		}
	}
}

func TestDataThatDoesNotShrinkIsOnlySampled(t *testing.T) {
	const size = 4 << 20
	random, w := rand.New(rand.NewPCG(1, 0)), newWriter(&pipe{}, Best)
	if send(w, noise(random, size)); math.MaxInt-w.Allowance > size/10 || w.Written > size+size/1000 {
		t.Errorf("%d bytes of noise were compressed, and %d sent", math.MaxInt-w.Allowance, w.Written)
	}
	send(w, text(random, size))
	w.Written = 0
	if send(w, text(random, size)); w.Written > size/4 {
		t.Errorf("text after it takes %d bytes", w.Written)
	}
}

func TestCompressionGetsOnlyTheTimeThatTheThreadCanSpare(t *testing.T) {
	// Each write takes 1 ms, and as long again if it is compressed. The thread waits for the rest of its period.
	for period, want := range map[time.Duration]float64{time.Millisecond: 0, 1500 * time.Microsecond: 0.33, 4 * time.Millisecond: 1} {
		var now, idle time.Duration
		b := Budget{Elapsed: func() time.Duration { return now }, Idle: func() time.Duration { return idle }}
		const writes = 10_000
		compressed := 0
		for range writes {
			began := now
			now += time.Millisecond
			if !b.Spent() {
				now += time.Millisecond
				b.charge(now - time.Millisecond)
				compressed++
			}
			waits := max(0, period-(now-began))
			now, idle = now+waits, idle+waits
		}
		if got := float64(compressed) / writes; math.Abs(got-want) > 0.01 {
			t.Errorf("with a write every %v, %.2f of them are compressed; want %.2f", period, got, want)
		}
	}
}

func TestABurstAfterARestWaitsForLessThanAMillisecondOfCompression(t *testing.T) {
	const look, compression = 3 * time.Microsecond, 30 * time.Microsecond // of one iteration
	now, idle := time.Hour, time.Hour
	b := Budget{Elapsed: func() time.Duration { return now }, Idle: func() time.Duration { return idle }}
	for range 10_000 {
		idle += look
		if !b.Spent() {
			now += compression
			b.charge(now - compression)
		}
	}
	if took := now - time.Hour; took == 0 || took >= time.Millisecond {
		t.Errorf("compression has taken %v", took)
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
		"cheaply by default":                          {want: Fast},
		"not while the thread is the limit":           {demands: Demands{Busy: true}, want: Off},
		"unless it was asked for":                     {demands: Demands{Busy: true, Always: true}, want: Best},
		"never so that the replica is dropped":        {demands: Demands{Always: true, NearLimit: true}, want: Off},
		"a full socket is worth a busy thread's time": {link: takes(100 << 20), demands: Demands{Busy: true}, want: Fast},
		"a narrow link gets the best":                 {link: takes(10 << 20), demands: Demands{Busy: true, NearLimit: true}, want: Best},
		"but not if one large write has filled it":    {link: afterBurst, demands: Demands{Busy: true}, want: Off},
		"bursts do not make a link narrow":            {link: afterBurst, want: Fast},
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
