package command

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// Producers that name their entries, so that a stream takes none twice when a producer
// repeats itself: XADD with IDMP or IDMPAUTO, XCFGSET and XIDMPRECORD.
//
// Replicas get the entry as any other, and in the same transaction a XIDMPRECORD with its
// name, which those can leave out that do not know it. Of an entry that was there already
// they hear nothing.

const (
	errIdempotentID    ReplyError = "ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs"
	errIdempotentTwice ReplyError = "ERR syntax error, IDMP/IDMPAUTO specified multiple times"
	errIDMPProducer    ReplyError = "ERR syntax error, IDMP requires a non-empty producer ID"
	errIDMPName        ReplyError = "ERR syntax error, IDMP requires a non-empty idempotent ID"
	errIDMPAuto        ReplyError = "ERR syntax error, IDMPAUTO requires a non-empty producer ID"

	errRecordProducer ReplyError = "ERR producer ID must be non-empty"
	errRecordName     ReplyError = "ERR idempotent ID must be non-empty"
	errRecordEntry    ReplyError = "ERR No such message in stream"
	errRecordOther    ReplyError = "ERR IID already exists for this producer with a different stream ID"

	errConfigureNothing  ReplyError = "ERR At least one parameter must be specified"
	errConfigureDuration ReplyError = "ERR IDMP-DURATION must be between 1 and 86400 seconds"
	errConfigureMaxSize  ReplyError = "ERR IDMP-MAXSIZE must be between 1 and 10000 entries"
)

const (
	maxIdempotentSeconds = 86400
	maxIdempotentEntries = 10000
)

var (
	xcfgsetCommand     = []byte("XCFGSET")
	xidmprecordCommand = []byte("XIDMPRECORD")
	idmpDurationOption = []byte("IDMP-DURATION")
	idmpMaxSizeOption  = []byte("IDMP-MAXSIZE")
)

func streamIdempotentSpecs() []*Spec {
	return []*Spec{
		{Name: "xcfgset", Arity: -2, Flags: Write | Fast, Run: runXCfgSet, KeySpecs: streamUpdating, Doc: Doc{
			Since: "8.6.0", Complexity: "O(1)",
			Summary: "Sets for how long a stream remembers what its producers have added, and how much of each",
			Args: []Arg{
				Key(),
				Block("idmp-duration-block", Token("IDMP-DURATION").Named("idmp-duration-token"), NewArg("duration", ArgInteger)).Opt(),
				Block("idmp-maxsize-block", Token("IDMP-MAXSIZE").Named("idmp-maxsize-token"), NewArg("maxsize", ArgInteger)).Opt(),
			},
		}},
		{Name: "xidmprecord", Arity: 5, Flags: Write | DenyOOM | Fast, Run: runXIdmpRecord, KeySpecs: streamUpdating, Doc: Doc{
			Since: "8.6.2", Complexity: "O(1)",
			Summary: "Notes under which name a producer has added an entry, as replication needs it",
			Args:    []Arg{Key(), NewArg("pid", ArgString), NewArg("iid", ArgString), NewArg("stream-id", ArgString)},
		}},
	}
}

func idempotentArg() Arg {
	producer := NewArg("pid", ArgString)
	return OneOf("idmp",
		Block("idmpauto-with-pid", Token("IDMPAUTO").Named("idmpauto-token"), producer),
		Block("idmp-with-pid-iid", Token("IDMP").Named("idmp-token"), producer, NewArg("iid", ArgString)),
	).Opt()
}

// idempotence is who adds an entry to a stream, and under which name.
type idempotence struct {
	producer []byte // nil: IDMP and IDMPAUTO were not given
	name     []byte // nil: it has to be derived from the entry (IDMPAUTO)
	from, to int    // the arguments that say so
}

// take reads IDMP or IDMPAUTO, which is at i, with what follows. It returns where that
// ends.
func (o *idempotence) take(c *Call, i int) (end int, ok bool) {
	auto := equalFold(c.Args[i], "IDMPAUTO")
	end = i + 2
	if auto {
		end--
	}
	switch {
	case o.producer != nil:
		c.Fail(errIdempotentTwice)
	case auto && len(c.Args[i+1]) == 0:
		c.Fail(errIDMPAuto)
	case len(c.Args[i+1]) == 0:
		c.Fail(errIDMPProducer)
	case !auto && len(c.Args[i+2]) == 0:
		c.Fail(errIDMPName)
	default:
		o.producer, o.from, o.to = c.Args[i+1], i, end+1
		if !auto {
			o.name = c.Args[i+2]
		}
		return end, true
	}
	return end, false
}

// derivedName derives a name from the fields and values of an entry, whose order does not
// matter: each pair is hashed, and the hashes are added up.
func derivedName(pairs [][]byte) []byte {
	const size = 16
	var low, high uint64
	h := sha256.New()
	var buf [sha256.Size]byte
	for i := 0; i < len(pairs); i += 2 {
		h.Reset()
		h.Write(binary.AppendUvarint(buf[:0], uint64(len(pairs[i]))))
		h.Write(pairs[i])
		h.Write(pairs[i+1])
		sum := h.Sum(buf[:0])
		low += binary.LittleEndian.Uint64(sum)
		high += binary.LittleEndian.Uint64(sum[8:])
	}
	name := binary.LittleEndian.AppendUint64(make([]byte, 0, size), low)
	return binary.LittleEndian.AppendUint64(name, high)
}

// repeated answers a producer that has added this entry before, and reports whether that is
// so.
func (o *addOptions) repeated(c *Call, s *store.Stream, pairs [][]byte) bool {
	if o.by.producer == nil {
		return false
	}
	if o.by.name == nil {
		o.by.name = derivedName(pairs)
	}
	if s == nil {
		return false
	}
	id, found := s.Producers().Find(o.by.producer, o.by.name, c.Now)
	if c.FromPrimary {
		found = false // what was added there has to be added here
	}
	if found {
		s.Producers().Duplicates++
		c.replyID(id)
	}
	return found
}

// remember notes an entry that was added under a name, and has replicas do the same.
func (o *idempotence) remember(c *Call, s *store.Stream, key []byte, id store.StreamID) {
	if o.producer == nil {
		return
	}
	if c.left.own == rewritten {
		c.Also(slices.Concat(c.left.rewrite[:o.from], c.left.rewrite[o.to:])...)
	}
	c.recordProduced(s, key, o.producer, o.name, id)
	s.Producers().Added++
}

// recordProduced notes the name of an entry, and makes that the effect of the command.
func (c *Call) recordProduced(s *store.Stream, key, producer, name []byte, id store.StreamID) {
	if s.Producers() == nil {
		p := s.RememberProducers(c.Keyspace.Limits.ProducedSeconds, c.Keyspace.Limits.ProducedEntries)
		c.Also(c.settingsEffect(key, p)...)
	}
	s.Remember(producer, name, id)
	c.Rewrite(xidmprecordCommand, key, producer, name, c.spellID(id))
}

// settingsEffect names both settings, because a replica may have other defaults.
func (c *Call) settingsEffect(key []byte, p *store.StreamProducers) [][]byte {
	return [][]byte{xcfgsetCommand, key, idmpDurationOption, c.spell(p.Duration), idmpMaxSizeOption, c.spell(p.MaxSize)}
}

// alsoProducers tells replicas what a stream remembers of its producers.
func (c *Call) alsoProducers(key []byte, s *store.Stream) {
	p := s.Producers()
	if p == nil {
		return
	}
	c.Also(c.settingsEffect(key, p)...)
	producers, _ := p.Len()
	for i := range producers {
		from := p.At(i)
		from.Each(func(name string, id store.StreamID) {
			c.Also(xidmprecordCommand, key, []byte(from.Name()), []byte(name), c.spellID(id))
		})
	}
}

type streamSettings struct{ duration, maxSize int64 }

func (c *Call) settingsOf(s *store.Stream) streamSettings {
	if p := s.Producers(); p != nil {
		return streamSettings{p.Duration, p.MaxSize}
	}
	return streamSettings{c.Keyspace.Limits.ProducedSeconds, c.Keyspace.Limits.ProducedEntries}
}

func runXCfgSet(c *Call) {
	key := c.Args[1]
	s, ok := c.findExistingStream(key)
	switch {
	case !ok:
		return
	case len(c.Args) == 2:
		c.Fail(errConfigureNothing)
		return
	}
	was := c.settingsOf(s)
	now, ok := was.parse(c)
	if !ok {
		return
	}
	if now != was || c.FromPrimary && s.Producers() == nil {
		p := s.RememberProducers(now.duration, now.maxSize)
		c.Rewrite(c.settingsEffect(key, p)...)
		c.Changed(1)
	}
	c.Out.OK()
}

// parse gives the settings with what the arguments change of them.
func (o streamSettings) parse(c *Call) (streamSettings, bool) {
	var duration, maxSize bool // given
	for i := 2; i < len(c.Args); i += 2 {
		ok := i+1 < len(c.Args)
		switch arg := c.Args[i]; {
		case ok && equalFold(arg, "IDMP-DURATION"):
			if duration {
				c.Fail("ERR IDMP-DURATION specified multiple times")
				return o, false
			}
			duration = true
			o.duration, ok = c.intArg(i + 1)
		case ok && equalFold(arg, "IDMP-MAXSIZE"):
			if maxSize {
				c.Fail("ERR IDMP-MAXSIZE specified multiple times")
				return o, false
			}
			maxSize = true
			o.maxSize, ok = c.intArg(i + 1)
		default:
			c.Fail(ErrSyntax)
			return o, false
		}
		if !ok {
			return o, false
		}
	}
	switch {
	case o.duration < 1 || o.duration > maxIdempotentSeconds:
		c.Fail(errConfigureDuration)
		return o, false
	case o.maxSize < 1 || o.maxSize > maxIdempotentEntries:
		c.Fail(errConfigureMaxSize)
		return o, false
	}
	return o, true
}

func runXIdmpRecord(c *Call) {
	key, producer, name := c.Args[1], c.Args[2], c.Args[3]
	switch {
	case len(producer) == 0:
		c.Fail(errRecordProducer)
		return
	case len(name) == 0:
		c.Fail(errRecordName)
		return
	}
	id, ok := c.idArg(4)
	if !ok {
		return
	}
	s, ok := c.findExistingStream(key)
	if !ok {
		return
	}
	known, again := s.Producers().Find(producer, name, c.Now)
	switch {
	case c.FromPrimary: // which has looked, and may have removed the entry already
	case !s.Contains(id):
		c.Fail(errRecordEntry)
		return
	case again && known != id:
		c.Fail(errRecordOther)
		return
	case again:
		c.Out.OK()
		return
	}
	c.recordProduced(s, key, producer, name, id)
	c.Changed(1)
	c.Out.OK()
}

// producerFields is how many fields infoProducers has.
const producerFields = 6

// infoProducers replies with what a stream remembers of its producers, if anything:
// programs that do not use it may not expect more fields than there used to be.
func (c *Call) infoProducers(s *store.Stream) {
	p := s.Producers()
	if p == nil {
		return
	}
	producers, entries := p.Len()
	c.infoInt("idmp-duration", p.Duration)
	c.infoInt("idmp-maxsize", p.MaxSize)
	c.infoInt("pids-tracked", int64(producers))
	c.infoInt("iids-tracked", int64(entries))
	c.infoInt("iids-added", p.Added)
	c.infoInt("iids-duplicates", p.Duplicates)
}
