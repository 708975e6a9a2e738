package replication

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Errors that end a handshake. The wrapped text quotes the other side's answer.
var (
	ErrHandshake  = errors.New("handshake with the primary failed")
	ErrNotNow     = errors.New("the primary cannot serve replicas at the moment")
	ErrStaleEpoch = errors.New("the primary's epoch and ours differ")
	ErrSlowLink   = errors.New("the link to the primary is slower than the writes")
)

// SlowLink begins the refusal of a full resync for that reason. Other replicas know its first word, and try again later.
const SlowLink = "NOMASTERLINK SLOWLINK"

// readsLike is the oldest Valkey version whose snapshots rdb.Reader can read completely.
// Valkey from 9.0 on chooses the format by the version that a replica sends: without it,
// the snapshot fails on the primary as soon as one field of a hash has a time.
const readsLike = "9.0.0"

// ReadsAllDialects is a capability that only Lockstep announces as a replica: it reads expiry
// times of hash fields in every dialect. Other primaries ignore capabilities that they do not
// know.
const ReadsAllDialects = "lockstep-dialects"

// DropsFieldTTLs is the capability by which an export asks for a file that Redis 7.0 loads, whatever becomes of field TTLs.
const DropsFieldTTLs = "lockstep-no-field-ttls"

// maxLine bounds how much of an endless reply is kept.
const maxLine = 64 << 10

// Introduction is how a replica introduces itself, and what it asks for.
type Introduction struct {
	User, Password string // AUTH is sent when Password is set
	ListeningPort  int
	AnnounceIP     string // REPLCONF ip-address is sent when set
	// Hello, in a cluster with an operator, carries the epoch and the instance ID. Other servers
	// do not know it, and reply with an error that does no harm.
	Hello *Hello
	// ID and Next are the arguments of PSYNC; "?" and -1 without a history.
	ID       string
	Next     int64
	Failover bool // the primary is the target of a handover
	// Compression, FrameFormat and Freshness are further capabilities, unless they are empty.
	Compression string
	FrameFormat string
	Freshness   string
	// AsksInfo sends INFO before PSYNC, unless the primary has said where its stream ends. Redis and Valkey never do.
	AsksInfo bool
	// NoPSYNC says that the connection only asks, and so leaves out what Redis would count as an error.
	NoPSYNC bool
}

// Hello is the part of the handshake that only servers of one cluster understand.
type Hello struct {
	Epoch      uint64
	InstanceID string
	// User and Password are for logging in at other instances of the cluster. The password is
	// empty when this instance has not been told any.
	User, Password string
}

// Event is what happened in a handshake.
type Event uint8

// The events of a Step.
const (
	Wait          Event = iota // more bytes are needed
	Progressed                 // a reply was handled; Send may hold the next request
	Continue                   // +CONTINUE: the stream follows; ID is the history's name, empty when unchanged
	FullResync                 // +FULLRESYNC: ID and Offset hold; a transfer's header comes next
	TransferBegin              // Transfer takes the bytes that follow
	Failed                     // Err says why; drop the link
)

// Step is one event with its details.
type Step struct {
	Event    Event
	Send     []byte
	ID       string
	Offset   int64 // FULLRESYNC's; -1 when the primary did not send one
	Transfer *Transfer
	Err      error
	Warning  string // an error in the primary's reply that does not matter to this replica
}

type stage uint8

const (
	stagePing stage = iota
	stageReplies
	stageInfo
	stagePSYNC
	stageHeader
	stageDone
)

// Handshake is the replica's side of a new link, from PING to the first byte of a
// snapshot or of the stream.
type Handshake struct {
	intro   Introduction
	stage   stage
	awaited []string // commands sent whose replies are still to come, in order
	legacy  bool     // SYNC was sent: no FULLRESYNC line will come

	// Peer describes the stream of a primary of the same cluster; nil when the primary
	// has not described it.
	Peer *Lineage
	// Position is where the stream of a primary outside a cluster ends; nil when the primary has not said.
	Position *Lineage
	info     infoReply
}

// NewHandshake begins a handshake; send what Start returns.
func NewHandshake(intro Introduction) *Handshake { return &Handshake{intro: intro} }

// Start returns the first bytes to send.
func (h *Handshake) Start() []byte { return command("PING") }

// Stage names how far the handshake has come, in words for ROLE and logs.
func (h *Handshake) Stage() string {
	switch h.stage {
	case stagePing, stageReplies, stageInfo, stagePSYNC:
		return "handshake"
	}
	return "sync"
}

// Introduced reports whether the primary has answered all that comes before PSYNC.
func (h *Handshake) Introduced() bool { return h.stage >= stagePSYNC }

// Consume handles at most one line of buf, and returns its meaning. n is the number of
// bytes consumed; 0 with the event Wait when the line is not complete.
func (h *Handshake) Consume(buf []byte) (n int, step Step) {
	nl := bytes.IndexByte(buf, '\n')
	if nl < 0 {
		if len(buf) > maxLine {
			return 0, h.fail(fmt.Errorf("%w: a reply of more than %d bytes", ErrHandshake, maxLine))
		}
		return 0, Step{}
	}
	line := string(bytes.TrimSuffix(buf[:nl], []byte{'\r'}))
	return nl + 1, h.line(line)
}

func (h *Handshake) line(line string) Step {
	switch h.stage {
	case stagePing:
		return h.pong(line)
	case stageReplies:
		return h.reply(line)
	case stageInfo:
		return h.infoLine(line)
	case stagePSYNC:
		return h.psync(line)
	case stageHeader:
		return h.header(line)
	}
	return h.fail(fmt.Errorf("%w: %q after its end", ErrHandshake, line))
}

// pong also accepts the error of a server that wants a password first, because the
// password comes next.
func (h *Handshake) pong(line string) Step {
	ok := strings.HasPrefix(line, "+")
	for _, p := range []string{"-NOAUTH", "-NOPERM", "-ERR operation not permitted"} {
		ok = ok || strings.HasPrefix(line, p)
	}
	if !ok {
		return h.fail(fmt.Errorf("%w: PING was answered with %q", ErrHandshake, line))
	}
	h.stage = stageReplies
	return Step{Event: Progressed, Send: h.introduce()}
}

// introduce sends everything at once, without waiting between the commands.
func (h *Handshake) introduce() []byte {
	var out []byte
	say := func(args ...string) {
		out = appendCommand(out, args...)
		h.awaited = append(h.awaited, args[0]+" "+args[1])
	}
	switch {
	case h.intro.Hello != nil && h.intro.Hello.Password != "":
		out = appendCommand(out, "AUTH", h.intro.Hello.User, h.intro.Hello.Password)
		h.awaited = append(h.awaited, "AUTH")
	case h.intro.Password != "" && h.intro.User != "":
		out = appendCommand(out, "AUTH", h.intro.User, h.intro.Password)
		h.awaited = append(h.awaited, "AUTH")
	case h.intro.Password != "":
		out = appendCommand(out, "AUTH", h.intro.Password)
		h.awaited = append(h.awaited, "AUTH")
	}
	say("REPLCONF", "listening-port", strconv.Itoa(h.intro.ListeningPort))
	if h.intro.AnnounceIP != "" {
		say("REPLCONF", "ip-address", h.intro.AnnounceIP)
	}
	capabilities := []string{"REPLCONF", "capa", "eof", "capa", "psync2", "capa", ReadsAllDialects}
	for _, further := range []string{h.intro.Compression, h.intro.FrameFormat, h.intro.Freshness} {
		if further != "" {
			capabilities = append(capabilities, "capa", further)
		}
	}
	say(capabilities...)
	if !h.intro.NoPSYNC {
		say("REPLCONF", "version", readsLike)
	}
	if e := h.intro.Hello; e != nil {
		say("REPLCONF", "lockstep-hello", strconv.FormatUint(e.Epoch, 10), e.InstanceID)
	}
	return out
}

func (h *Handshake) reply(line string) Step {
	what := h.awaited[0]
	h.awaited = h.awaited[1:]
	step := Step{Event: Progressed}
	if strings.HasPrefix(line, "-") {
		switch {
		case what == "AUTH" && h.intro.Hello != nil:
			// An instance of a version without users does not know ours, and serves everybody.
			// One that manages users refuses the next command.
			step.Warning = "AUTH: " + line[1:]
			return step
		case what == "AUTH":
			return h.fail(fmt.Errorf("%w: the primary refused masterauth: %s", ErrHandshake, line[1:]))
		case strings.HasPrefix(line, "-STALEEPOCH"), strings.HasPrefix(line, "-FENCED"):
			return h.fail(fmt.Errorf("%w: %s", ErrStaleEpoch, line[1:]))
		case strings.HasPrefix(line, "-NOAUTH"):
			return h.fail(fmt.Errorf("%w: %s was refused: %s (%s)", ErrHandshake, what, line[1:], h.loginHint()))
		}
		if what != "REPLCONF version" { // no Redis knows it, or needs it
			step.Warning = what + ": " + line[1:]
		}
	}
	if l, described := parseLineage(strings.TrimPrefix(line, "+OK ")); described {
		switch what {
		case "REPLCONF lockstep-hello":
			h.Peer = &l
		case "REPLCONF capa":
			h.Position = &l
		}
	}
	switch {
	case len(h.awaited) > 0:
	case h.intro.AsksInfo && h.Position == nil:
		h.stage, step.Send = stageInfo, command("INFO", "replication")
	default:
		step.Send = h.askForStream()
	}
	return step
}

// infoLine takes a line of the reply to INFO. A refusal does not keep a replica from following.
func (h *Handshake) infoLine(line string) Step {
	step := Step{Event: Progressed}
	if !h.info.take(line) {
		return step
	}
	if h.Position = h.info.position(h.intro.ID); h.Position == nil {
		h.info.refusal = cmp.Or(h.info.refusal, "it names no offset")
	}
	step.Send = h.askForStream()
	return step
}

// InfoRefusal says why INFO has not shown where the primary's stream ends; empty if it has, or was not sent.
func (h *Handshake) InfoRefusal() string { return h.info.refusal }

func (h *Handshake) askForStream() []byte {
	h.stage = stagePSYNC
	args := []string{"PSYNC", h.intro.ID, strconv.FormatInt(h.intro.Next, 10)}
	if h.intro.Failover {
		args = append(args, "FAILOVER")
	}
	return command(args...)
}

// loginHint says what would help when the primary wants a password.
func (h *Handshake) loginHint() string {
	if h.intro.Hello != nil {
		return "instances of a cluster learn from the operator how to log in; the next attempt may know it"
	}
	return "set masterauth, and masteruser for a user of its own"
}

func (h *Handshake) psync(line string) Step {
	word, rest, _ := strings.Cut(line, " ")
	switch {
	case line == "": // the snapshot is being prepared, and this only shows that the primary is alive
		return Step{Event: Progressed}
	case word == "+CONTINUE":
		h.stage = stageDone
		step := Step{Event: Continue}
		if id := strings.TrimSpace(rest); ValidID(id) {
			step.ID = strings.ToLower(id)
		}
		return step
	case word == "+FULLRESYNC":
		h.stage = stageHeader
		return fullResync(rest)
	case strings.HasPrefix(line, "-"+SlowLink):
		return h.fail(fmt.Errorf("%w:%s", ErrSlowLink, line[1+len(SlowLink):]))
	case strings.HasPrefix(line, "-NOMASTERLINK"), strings.HasPrefix(line, "-LOADING"), strings.HasPrefix(line, "-BUSY"):
		return h.fail(fmt.Errorf("%w: %s", ErrNotNow, line[1:]))
	case h.intro.Failover:
		return h.fail(fmt.Errorf("%w: the handover was refused: %q", ErrHandshake, line))
	case strings.HasPrefix(line, "-NOAUTH"), strings.HasPrefix(line, "-NOPERM"), strings.HasPrefix(line, "-STALEEPOCH"):
		return h.fail(fmt.Errorf("%w: PSYNC was refused: %s", ErrHandshake, line[1:]))
	}
	// A server from before PSYNC: take a snapshot, without a history.
	h.stage, h.legacy = stageHeader, true
	return Step{Event: FullResync, Offset: -1, Send: command("SYNC"), Warning: "PSYNC: " + line}
}

// fullResync parses "id offset". If it cannot, the replica still takes the snapshot, but
// cannot continue from it later.
func fullResync(rest string) Step {
	id, off, _ := strings.Cut(strings.TrimSpace(rest), " ")
	offset, err := strconv.ParseInt(off, 10, 64)
	if err != nil || offset < 0 || !ValidID(id) {
		return Step{Event: FullResync, Offset: -1, Warning: "FULLRESYNC without a usable history: " + rest}
	}
	return Step{Event: FullResync, ID: strings.ToLower(id), Offset: offset}
}

func (h *Handshake) header(line string) Step {
	switch {
	case line == "":
		return Step{Event: Progressed}
	case strings.HasPrefix(line, "-"):
		return h.fail(fmt.Errorf("%w: instead of a snapshot came %q", ErrHandshake, line))
	}
	t, err := parseTransferHeader(line)
	if err != nil {
		return h.fail(err)
	}
	h.stage = stageDone
	return Step{Event: TransferBegin, Transfer: t}
}

func (h *Handshake) fail(err error) Step {
	h.stage = stageDone
	return Step{Event: Failed, Err: err}
}

func command(args ...string) []byte { return appendCommand(nil, args...) }

func appendCommand(dst []byte, args ...string) []byte {
	b := make([][]byte, len(args))
	for i, a := range args {
		b[i] = []byte(a)
	}
	return resp.AppendCommand(dst, b...)
}
