package coincidence

import (
	"fmt"
	"strconv"
	"strings"
)

// look asks where in which stream a server is, and what data it has there.
var look = []string{"MULTI", "INFO replication persistence", "DEBUG DIGEST", "EXEC"}

// A position is a replication ID and an offset. It stands for one data set, on every server and after every restart:
// partial resynchronization rests on that.
type position struct {
	id     string
	offset int64
}

type sighting struct{ server, info, digest string }

// sightings has the first look at each position.
type sightings map[position]sighting

// note takes the reply to a look and compares it with earlier ones. It ignores any other reply.
func (s sightings) note(server string, reply any) error {
	parts, _ := reply.([]any)
	if len(parts) != 2 {
		return nil
	}
	text, _ := parts[0].(string)
	digest, ok := parts[1].(string)
	if !ok {
		return nil
	}
	for _, at := range positions(text) {
		first, known := s[at]
		if !known {
			s[at] = sighting{server, text, digest}
		} else if first.digest != digest {
			return fmt.Errorf("at offset %d of %s, %s has other data than %s had\nthen:\n%s\nnow:\n%s", at.offset, at.id, server, first.server, first.info, text)
		}
	}
	return nil
}

// positions reads INFO. Up to the offset at which a stream was renamed, it has both names.
func positions(text string) []position {
	info := map[string]string{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		info[name] = value
	}
	if info["loading"] != "0" || info["repl_backlog_active"] != "1" { // without a backlog, offsets stand still
		return nil
	}
	offset, _ := strconv.ParseInt(info["master_repl_offset"], 10, 64)
	renamedAt, _ := strconv.ParseInt(info["second_repl_offset"], 10, 64)
	all := []position{{info["master_replid"], offset}}
	if offset < renamedAt {
		all = append(all, position{info["master_replid2"], offset})
	}
	return all
}
