package compression

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"
)

// fickleSocket takes a random part of each write.
type fickleSocket struct {
	bytes.Buffer
	random   *rand.Rand
	gathered int
}

func (*fickleSocket) Pending() int { return 0 }

func (s *fickleSocket) Write(p []byte) (int, syscall.Errno) {
	n := min(len(p), []int{0, 1, 3, MaxContent + 5, MaxContent + 8, s.random.IntN(4 * MaxContent), 1 << 30}[s.random.IntN(7)])
	if n == 0 {
		return 0, syscall.EAGAIN
	}
	s.Buffer.Write(p[:n])
	return n, 0
}

func (s *fickleSocket) WriteParts(parts [][]byte) (int, syscall.Errno) {
	s.gathered++
	return s.Write(slices.Concat(parts...))
}

// Two links change their efforts independently, so stored bulk comes between shared and own frames of every codec.
func TestBulkBetweenOtherFramesArrivesWhole(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		var content []byte
		for len(content) < 1<<20 {
			content = append(content, bytes.Repeat([]byte{byte(random.Uint32()), 'a', byte(random.IntN(4))}, 1+random.IntN(20))...)
		}
		stream := &Stream{}
		sockets, at := []*fickleSocket{{random: random}, {random: random}}, make([]int, 2)
		writers := []*Writer{NewWriter(sockets[0], stream), NewWriter(sockets[1], stream)}
		for end := 0; slices.Min(at) < len(content) || writers[0].Pending()+writers[1].Pending() > 0; {
			end = min(len(content), end+1+random.IntN([]int{500, 500, 500, 100_000}[random.IntN(4)]))
			for i, w := range writers {
				w.Effort = Effort(random.IntN(3))
				n, _ := w.WriteStream(int64(at[i]), slices.Collect(slices.Chunk(content[at[i]:end], 1+random.IntN(90_000))))
				at[i] += n
			}
		}
		for i, socket := range sockets {
			sent := socket.Bytes()
			r := NewReader(sent[1:], func([]byte) (int, syscall.Errno) { return 0, 0 })
			got := make([]byte, len(content)+MaxContent)
			n, _ := r.Read(got)
			if !bytes.Equal(got[:n], content) || writers[i].Written != int64(len(sent)) || sockets[0].gathered+sockets[1].gathered == 0 {
				t.Fatalf("seed %d, link %d: %d of %d bytes have arrived (%v), in %d bulk writes",
					seed, i, n, len(content), r.Err(), socket.gathered)
			}
		}
	}
}

// gatheringPipe takes all of each write.
type gatheringPipe struct{ pipe }

func (p *gatheringPipe) WriteParts(parts [][]byte) (int, syscall.Errno) {
	return p.Write(slices.Concat(parts...))
}

// sendOverNewLink sends content from offset 1, and checks that it arrives.
func sendOverNewLink(t *testing.T, stream *Stream, effort Effort, content []byte) *Writer {
	t.Helper()
	link := &gatheringPipe{}
	w := NewWriter(link, stream)
	w.Effort = effort
	for sent := 0; sent < len(content); {
		n, _ := w.WriteStream(int64(1+sent), [][]byte{content[sent:]})
		sent += n
	}
	link.Next(1) // the format
	r := NewReader(nil, link.Read)
	if got := receive(r, &link.pipe); !bytes.Equal(got, content) {
		t.Fatalf("%d of %d bytes have arrived: %v", len(got), len(content), r.Err())
	}
	return w
}

func TestAnotherHistoryGetsNoChecksumsOfTheLast(t *testing.T) {
	random, stream := rand.New(rand.NewPCG(1, 0)), &Stream{}
	for range 2 {
		sendOverNewLink(t, stream, Off, noise(random, 3*MaxContent)).Close()
	}
}

func TestBulkThatOutgrowsTheRememberedChecksumsArrivesWhole(t *testing.T) {
	sendOverNewLink(t, &Stream{}, Off, noise(rand.New(rand.NewPCG(1, 0)), (len(checksums{})+3)*MaxContent))
}

func TestALinkThatStoresTakesTheFrameThatAnotherHasCompressed(t *testing.T) {
	content, stream := text(rand.New(rand.NewPCG(1, 0)), mostEncoded), &Stream{}
	first := sendOverNewLink(t, stream, Fast, content)
	if second := sendOverNewLink(t, stream, Off, content); second.Written != first.Written {
		t.Errorf("the second link has sent %d bytes, and the first %d", second.Written, first.Written)
	}
}
