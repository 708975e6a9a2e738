package replication

import (
	"cmp"
	"strconv"
	"strings"
)

// infoReply reads, line by line, where INFO replication says that a server's stream ends.
type infoReply struct {
	begun   bool
	left    int // bytes of the text and of the line end behind it
	refusal string

	id, offset string
	linkDown   bool
}

// take handles a line without its CRLF, and reports whether the reply is complete.
func (r *infoReply) take(line string) (complete bool) {
	if !r.begun {
		digits, isText := strings.CutPrefix(line, "$")
		length, err := strconv.ParseUint(digits, 10, 24)
		if !isText || err != nil {
			r.refusal = strings.TrimPrefix(line, "-")
			return true
		}
		r.begun, r.left = true, int(length)+len("\r\n")
		return false
	}
	switch name, value, _ := strings.Cut(line, ":"); name {
	case "master_replid":
		r.id = value
	case "master_repl_offset":
		r.offset = value
	case "master_link_status":
		r.linkDown = value != "up"
	}
	r.left -= len(line) + len("\r\n")
	return r.left <= 0
}

// position is nil if the reply has none. Redis before 4 does not name its history, which is then the one that is followed.
func (r *infoReply) position(followed string) *Lineage {
	end, err := strconv.ParseInt(r.offset, 10, 64)
	if err != nil {
		return nil
	}
	l := &Lineage{History: NewHistory(cmp.Or(r.id, followed)), End: end, FreshFor: NoLimit}
	if r.linkDown {
		l.FreshFor = NeverFresh
	}
	return l
}
