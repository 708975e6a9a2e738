package compression

import (
	"bytes"
	"math"
	"math/rand/v2"
	"testing"
)

// follower is one link of a stream, with its replica.
type follower struct {
	*Writer
	pipe      *pipe
	reader    *Reader
	sent, got int // offsets
}

func follow(s *Stream, from int, random *rand.Rand) *follower {
	f := &follower{pipe: &pipe{random: random}, sent: from, got: from}
	f.Writer, f.reader = NewWriter(f.pipe, s), NewReader(nil, f.pipe.Read)
	f.Effort = Fast
	send(f.Writer, nil)
	f.pipe.Next(1)
	return f
}

// feed makes up to so many writes, and checks what the replica gets.
func (f *follower) feed(t *testing.T, log []byte, writes int) {
	t.Helper()
	for ; writes > 0 && (f.sent < len(log) || f.Pending() > 0); writes-- {
		middle := (f.sent + len(log)) / 2
		n, _ := f.WriteStream(int64(f.sent), [][]byte{log[f.sent:middle], log[middle:]})
		f.sent += n
	}
	got := receive(f.reader, f.pipe)
	if f.reader.Err() != nil || !bytes.HasPrefix(log[f.got:], got) {
		t.Fatalf("the replica gets other bytes at offset %d: %v", f.got, f.reader.Err())
	}
	f.got += len(got)
}

func TestLinksThatComeLagAndGoAllGetTheStream(t *testing.T) {
	for seed := range uint64(6) {
		random, s := rand.New(rand.NewPCG(seed, 1)), &Stream{}
		var log []byte
		links := []*follower{follow(s, 0, nil), follow(s, 0, nil), follow(s, 0, random)}
		for range 400 {
			log = append(log, text(random, random.IntN(1<<random.IntN(18)))...)
			for _, i := range random.Perm(len(links)) {
				switch f := links[i]; random.IntN(20) {
				case 0:
					f.Close()
					links[i] = follow(s, max(0, len(log)-random.IntN(200_000)), nil)
				case 1:
					f.Effort = Effort(random.IntN(3))
				case 2, 3:
					f.feed(t, log, random.IntN(2))
				case 4:
					f.feed(t, log[:(f.sent+len(log))/2], math.MaxInt) // the rest is not on disk yet
				default:
					f.feed(t, log, math.MaxInt)
				}
			}
		}
		for _, f := range links {
			f.feed(t, log, math.MaxInt)
			if f.got != len(log) {
				t.Errorf("seed %d: a replica has %d of %d bytes", seed, f.got, len(log))
			}
		}
	}
}

func TestTheStreamIsCompressedOnceHoweverManyFollow(t *testing.T) {
	for _, effort := range []Effort{Fast, Best} {
		random := rand.New(rand.NewPCG(1, 0))
		s := &Stream{}
		var log []byte
		var links []*follower
		const writes, replicas = 200, 4
		for i := range writes {
			if i%10 == 0 && len(links) < replicas {
				links = append(links, follow(s, 0, nil))
				links[len(links)-1].Effort = effort
			}
			log = append(log, text(random, 500)...)
			for _, f := range links {
				// A replica that comes late catches up by one frame of its own.
				isLate := f.sent < len(log)-500
				f.feed(t, log, math.MaxInt)
				if !f.inStep && !isLate {
					t.Fatalf("effort %d: a link has made a frame of its own for write %d", effort, i)
				}
			}
		}
		if links[0].Written > int64(len(log))/3 {
			t.Errorf("effort %d: a link took %d of %d bytes", effort, links[0].Written, len(log))
		}
	}
}

func TestLinksShareFramesAgainAfterDataThatDidNotShrink(t *testing.T) {
	random, s := rand.New(rand.NewPCG(1, 0)), &Stream{}
	var log []byte
	links := []*follower{follow(s, 0, nil), follow(s, 0, nil)}
	for _, kind := range []func(*rand.Rand, int) []byte{noise, text, text} {
		for range 100 {
			log = append(log, kind(random, random.IntN(10_000))...)
			for _, f := range links {
				f.feed(t, log, math.MaxInt)
			}
		}
	}
	for i, f := range links {
		if !f.inStep || f.Stores() {
			t.Errorf("link %d: shares frames: %v; stores them: %v", i, f.inStep, f.Stores())
		}
	}
}

func TestAStuckLinkHoldsNeitherOthersNorMemory(t *testing.T) {
	random, s := rand.New(rand.NewPCG(1, 0)), &Stream{}
	log := text(random, 1000)
	quick, stuck := follow(s, 0, nil), follow(s, 0, nil)
	quick.Effort = Off
	stuck.feed(t, log, math.MaxInt)
	for len(log) < 3*mostBehind {
		log = append(log, text(random, MaxContent)...)
		quick.feed(t, log, math.MaxInt)
	}
	if quick.got != len(log) || len(s.buf) > 2*MaxContent {
		t.Errorf("the other replica has %d of %d bytes, and %d are kept", quick.got, len(log), len(s.buf))
	}
	stuck.feed(t, log, math.MaxInt)
}

func TestFramesOfAnEarlierHistoryAreNotSent(t *testing.T) {
	s := &Stream{}
	for seed := range uint64(2) {
		f := follow(s, 0, nil)
		f.feed(t, text(rand.New(rand.NewPCG(seed, 0)), 1000), math.MaxInt)
		f.Close()
	}
}
