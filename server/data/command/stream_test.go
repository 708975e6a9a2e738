package command

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
)

func TestHotPathsOfStreamsDoNotAllocate(t *testing.T) {
	s := newSubject(t)
	s.env.Effects = discard{}
	now := scriptTime
	s.now = func() int64 { now++; return now }
	s.do(words(t, "XGROUP CREATE stream group 0 MKSTREAM")...)
	for _, line := range []string{
		"XADD stream * field some-value", "XADD stream MAXLEN ~ 1000 * field some-value other 17",
		"XADD stream 9999999999999-* other-field some-value", "XLEN stream", "XRANGE stream - + COUNT 3",
		"XREVRANGE stream + - COUNT 3", "XREAD COUNT 3 STREAMS stream 0", "XREADGROUP GROUP group consumer COUNT 1 STREAMS stream >",
		"XREADGROUP GROUP group consumer COUNT 1 NOACK STREAMS stream >", "XACK stream group 1-1", "XDEL stream 1-1",
	} {
		args := words(t, line)
		s.do(args...)
		for range 300 {
			s.do(args...) // buffers have grown
		}
		if n := testing.AllocsPerRun(500, func() { s.do(args...) }); n != 0 {
			t.Errorf("%s allocates %v times", line, n)
		}
	}
}

func BenchmarkXAdd(b *testing.B) {
	for _, size := range []int{32, 1024} {
		b.Run(fmt.Sprintf("%d bytes", size), func(b *testing.B) {
			s := newSubject(b)
			s.env.Effects = discard{}
			now := scriptTime
			s.now = func() int64 { return now }
			args := words(b, fmt.Sprintf("XADD stream MAXLEN ~ 100000 * field %0*d", size, 1))
			b.ReportAllocs()
			for i := range b.N {
				now += int64(i & 1)
				s.do(args...)
			}
		})
	}
}

func TestEntriesThatFollowDeletedOnesWithGreaterIDsAreFoundAndSaved(t *testing.T) {
	s := newSubject(t)
	for _, line := range []string{
		"XADD s 1-0 f v", "XADD s 5-0 f v", "XDEL s 5-0", "XSETID s 5-0 MAXDELETEDID 0-1", "XSETID s 2-0", "XADD s 3-0 f v",
		"XADD u 5-0 f v", "XADD u 6-0 f v", "XDEL u 6-0", "XTRIM u MINID 6-0", "XSETID u 6-0 MAXDELETEDID 0-1", "XSETID u 1-0",
		"XADD u 5-0 f " + strings.Repeat("v", 5000), // the first node has this ID, and no room
	} {
		s.do(words(t, line)...)
	}
	if got := s.do(words(t, "XRANGE s 3 3")...); !bytes.Contains(got, []byte("3-0")) {
		t.Errorf("XRANGE gives %q", got)
	}
	payload := s.do(words(t, "DUMP u")...)
	payload = payload[bytes.IndexByte(payload, '\n')+1 : len(payload)-2]
	if got := s.do(append(words(t, "RESTORE copy 0"), bytes.Clone(payload))...); string(got) != "+OK\r\n" {
		t.Errorf("RESTORE of a dump: %q", got)
	}
}
