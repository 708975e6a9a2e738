package archive

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Timeline is a run of the stream under one replication ID. It is part of every
// key, so lineage cannot be lost apart from the data.
type Timeline struct {
	Generation int64  // counts timelines in the order in which they were followed
	Epoch      uint64 // of the cluster; 0 without an operator
	ID         string
	Start      int64  // the offset at which it begins
	Parent     string // the ID with which it shares the bytes before Start; empty after a gap
}

func (t Timeline) String() string {
	name := fmt.Sprintf("%08d-%d-%s-%d", t.Generation, t.Epoch, t.ID, t.Start)
	if t.Parent != "" {
		name += "-" + t.Parent
	}
	return name
}

// Segment names the bytes of a stream from offset From up to To.
type Segment struct {
	Timeline *Timeline
	From, To int64
	Time     int64 // the last timestamp before To
	Open     bool  // it ends within a command or transaction
	Flush    bool  // it has a FLUSHALL or FLUSHDB
}

// Key is relative to the archive.
func (s Segment) Key() string {
	key := fmt.Sprintf("log/%s/%018d-%018d-%d", s.Timeline, s.From, s.To, s.Time)
	if s.Open {
		key += "-open"
	}
	if s.Flush {
		key += "-flush"
	}
	return key + ".aof.zst"
}

// Base names a snapshot.
type Base struct {
	Timeline *Timeline
	Offset   int64
	Time     int64  // later than all its writes
	Nonce    uint32 // two snapshots of the same data differ, and must not share a folder
	Named    bool
}

const manifestName = "manifest.json"

func (b Base) folder() string {
	folder := fmt.Sprintf("base/%s/%018d-%d-%010d", b.Timeline, b.Offset, b.Time, b.Nonce)
	if b.Named {
		folder += "-named"
	}
	return folder + "/"
}

// Key is that of the manifest, relative to the archive.
func (b Base) Key() string { return b.folder() + manifestName }

func (b Base) partKey(i int) string { return fmt.Sprintf("%s%06d.rdb.zst", b.folder(), i+1) }

func probeKey(time int64) string { return fmt.Sprintf("%s%013d.zst", probeFolder, time) }

const probeFolder = "probe/"

// Locate returns the path of the archive that a key of a bucket belongs to, with a trailing slash unless it is empty.
func Locate(key string) (path string, ok bool) {
	m := anyPattern.FindStringSubmatch(key)
	if m == nil {
		return "", false
	}
	return m[1], true
}

const timelinePattern = `(\d{8})-(\d{1,18})-([0-9a-f]{40})-(\d{1,18})(?:-([0-9a-f]{40}))?/`

var (
	anyPattern = regexp.MustCompile(`^(|.*?/)(?:archive\.json$|probe/\d{13}\.zst$|retention/\d{6}-\d+\.json$|` +
		`(?:base|log|ledger/log)/` + timelinePattern + `)`)
	folderPattern  = regexp.MustCompile(`^` + timelinePattern + `$`)
	segmentPattern = regexp.MustCompile(`^(\d{18})-(\d{18})-(0|[1-9]\d{0,12})(-open)?(-flush)?\.aof\.zst$`)
	basePattern    = regexp.MustCompile(`^base/` + timelinePattern + `(\d{18})-(\d{1,13})-(\d{10})(-named)?/(?:manifest\.json|\d{6}\.rdb\.zst)$`)
)

// parseSegment takes the key of a segment of t, without its folder.
func (t *Timeline) parseSegment(name string) (Segment, bool) {
	m := segmentPattern.FindStringSubmatch(name)
	if m == nil {
		return Segment{}, false
	}
	s := Segment{Timeline: t, From: number(m[1]), To: number(m[2]), Time: number(m[3]), Open: m[4] != "", Flush: m[5] != ""}
	return s, s.From <= s.To
}

// parseFolder takes the name of a timeline's folder.
func parseFolder(name string) (*Timeline, bool) {
	m := folderPattern.FindStringSubmatch(name + "/")
	if m == nil {
		return nil, false
	}
	t := parseTimeline(m)
	return t, t.String() == name
}

func parseSegment(key string) (Segment, bool) {
	rest, inLog := strings.CutPrefix(key, "log/")
	folder, name, _ := strings.Cut(rest, "/")
	if t, ok := parseFolder(folder); ok && inLog {
		return t.parseSegment(name)
	}
	return Segment{}, false
}

// parseBase takes the key of a manifest or a part.
func parseBase(key string) (Base, bool) {
	m := basePattern.FindStringSubmatch(key)
	if m == nil {
		return Base{}, false
	}
	return Base{Timeline: parseTimeline(m), Offset: number(m[6]), Time: number(m[7]), Nonce: uint32(number(m[8])), Named: m[9] != ""}, true
}

func parseTimeline(m []string) *Timeline {
	return &Timeline{Generation: number(m[1]), Epoch: uint64(number(m[2])), ID: m[3], Start: number(m[4]), Parent: m[5]}
}

func number(digits string) int64 {
	n, _ := strconv.ParseInt(digits, 10, 64) // the patterns admit at most 18 digits
	return n
}
