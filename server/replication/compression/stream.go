package compression

import (
	"cmp"
	"slices"
)

// mostBehind is how many bytes of the stream a link may be behind the first one, and still get the same frames.
const mostBehind = 2 << 20

// Stream makes the frames of the replication stream once for all links. The link that first reaches an
// offset has its frame made, and the others take that. A link that finds no frame that suits it uses an encoder of its
// own, so none waits for another. When it has caught up, the next shared frame restarts the codecs, and it takes part again.
type Stream struct {
	sums    *checksums    // of bulk, whose links are no members
	encoder *encoder      // nil while there are no members
	members []*Writer     // that take, or wait for, the frame at their next offset
	frames  []sharedFrame // that a member has yet to take, by their offsets
	buf     []byte        // those frames, one after the other
	end     int64         // the offset behind the last frame
}

type sharedFrame struct {
	at                  int64 // the offset of its content
	content, start, end int   // how many bytes it stands for; where it is in buf
	effort              Effort
	compressed          bool
	restarts            bool
}

// frameFor returns the frame at an offset, for a link that has n bytes of content from there on; nil if none suits it.
func (s *Stream) frameFor(w *Writer, at int64, n int, effort Effort) (*sharedFrame, error) {
	if at >= s.end {
		s.join(w, at)
		if err := s.add(at, w.content, n, effort); err != nil {
			return nil, err
		}
	}
	f := s.decodable(w, at)
	if f == nil || f.content > n || f.effort < effort {
		return nil, nil
	}
	s.join(w, at+int64(f.content))
	w.inStep = true
	return f, nil
}

// decodable returns the frame at an offset, if it has been made and the link's replica can decode it; otherwise nil.
func (s *Stream) decodable(w *Writer, at int64) *sharedFrame {
	i, found := slices.BinarySearchFunc(s.frames, at, func(f sharedFrame, at int64) int { return cmp.Compare(f.at, at) })
	if found && (s.frames[i].restarts || (w.inStep && w.next == at)) {
		return &s.frames[i]
	}
	return nil
}

// wentAlone is called when a link has sent a frame of its own, which ends at an offset.
func (s *Stream) wentAlone(w *Writer, next int64, effort Effort) {
	w.inStep = false
	// A link that would reject the next frame must not have the codecs restarted for nothing, again and again.
	if next == s.end && len(s.frames) > 0 && s.frames[len(s.frames)-1].effort >= effort {
		s.join(w, next)
	} else {
		s.leave(w)
	}
}

func (s *Stream) join(w *Writer, next int64) {
	w.next = next
	if !slices.Contains(s.members, w) {
		s.members = append(s.members, w)
	}
}

// leave forgets all frames with the last member, because the same offsets may come again in another history.
func (s *Stream) leave(w *Writer) {
	w.inStep = false
	s.members = slices.DeleteFunc(s.members, func(member *Writer) bool { return member == w })
	if len(s.members) == 0 {
		*s = Stream{sums: s.sums}
	}
}

func (s *Stream) add(at int64, content [][]byte, n int, effort Effort) (err error) {
	if s.encoder == nil {
		s.encoder = &encoder{}
	}
	s.trim(at)
	f := sharedFrame{at: at, content: n, start: len(s.buf), effort: effort}
	f.restarts = at != s.end || slices.ContainsFunc(s.members, func(w *Writer) bool { return w.next == at && !w.inStep })
	if f.restarts {
		s.encoder.restart()
	}
	used := streamCodec(n, effort)
	if s.buf, err = s.encoder.appendFrame(s.buf, content, n, used); err != nil {
		return err
	}
	f.end, f.compressed = len(s.buf), used != stored
	s.frames, s.end = append(s.frames, f), at+int64(n)
	return nil
}

// trim drops the members that are too far behind an offset, and the frames that no member needs.
func (s *Stream) trim(at int64) {
	needed := at
	s.members = slices.DeleteFunc(s.members, func(w *Writer) bool {
		if at-w.next > mostBehind {
			w.inStep = false
			return true
		}
		needed = min(needed, w.next)
		return false
	})
	taken := 0
	for taken < len(s.frames) && s.frames[taken].at < needed {
		taken++
	}
	if taken == 0 {
		return
	}
	cut := s.frames[taken-1].end
	s.buf, s.frames = slices.Delete(s.buf, 0, cut), slices.Delete(s.frames, 0, taken)
	for i := range s.frames {
		s.frames[i].start -= cut
		s.frames[i].end -= cut
	}
}
