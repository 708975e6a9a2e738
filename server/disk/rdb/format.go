package rdb

import "strings"

const (
	// ValkeyVersion is the first version of Valkey's own format, that of Valkey 9.0. Valkey
	// up to version 8 writes the versions of Redis.
	ValkeyVersion = 80

	// timedVersion is the version of a DUMP payload with times of fields: Redis has
	// them from 8.0 on.
	timedVersion = 12

	// producersVersion is the same for what a stream remembers of its producers: Redis
	// has that from 8.6 on.
	producersVersion = 13

	// releasedVersion is the same for entries of a stream that a consumer has given back to
	// its group: Redis has those from 8.8 on.
	releasedVersion = 14

	// WriteVersion is the version in the header of files. Every server from Redis 7.0 on
	// loads it.
	WriteVersion = 10

	// MaxString is the length in bytes of the largest key or value that is
	// read, the same as the largest that a client can send.
	MaxString = 512 << 20

	// maxCompound is the same for a string of the file that holds several of them: a node of a stream, or a note.
	maxCompound = 1<<31 - 1
)

// MagicLen is how many bytes of a file HasMagic looks at.
const MagicLen = 5

// HasMagic reports whether a file that begins like this is meant to be a snapshot of Redis or
// Valkey, whatever its version and compression. It looks at the first MagicLen bytes.
func HasMagic(begin []byte) bool {
	begin = begin[:min(len(begin), MagicLen)]
	return string(begin) == "REDIS" || string(begin) == "VALKE" || strings.HasPrefix(string(begin), envelopeMagic)
}

// Opcodes, which stand in the place of an entry's type.
const (
	opSlotInfo     = 244 // Redis 7.4 and later: three lengths, hints only
	opFunction2    = 245 // a function library: one string
	opFunctionOld  = 246 // the same before Redis 7.0 was released; no server reads it
	opModuleAux    = 247 // data of a module that belongs to no key
	opIdle         = 248 // seconds since the next entry was used: a length
	opFreq         = 249 // how often the next entry is used: one byte
	opAux          = 250 // two strings
	opResizeDB     = 251 // two lengths: keys, and those with a time to live
	opExpireMillis = 252 // of the next entry: 8 bytes, little endian
	opExpireSecs   = 253 // of the next entry: 4 bytes, little endian
	opSelectDB     = 254 // a length
	opEOF          = 255 // followed by the checksum from version 5 on
)

// Opcodes that only one family has.
const (
	opNoEvict  = 241 // Redis: the next entry is never evicted
	opTemplate = 242 // Redis: the names of the fields of hashes
	opKeyMeta  = 243 // Redis: what modules have attached to the next entry

	opInlineCommand = 242 // Valkey: a command in the middle of a snapshot
	opSlotImport    = 243 // Valkey: slots that are on their way
)

// Types of values in files. Each stands for a type and its encoding. Servers have added encodings
// over the years, and never dropped one.
const (
	wireString      = 0
	wireList        = 1 // elements
	wireSet         = 2 // elements
	wireZSetText    = 3 // members, each with its score as text
	wireHash        = 4 // fields and values
	wireZSet        = 5 // members, each with its score as a double
	wireModulePreGA = 6
	wireModule      = 7
	wireHashZipmap  = 9
	wireListZiplist = 10
	wireIntset      = 11
	wireZSetZiplist = 12
	wireHashZiplist = 13
	wireQuicklist   = 14 // nodes: ziplists
	wireStream1     = 15
	wireHashPacked  = 16 // a listpack
	wireZSetPacked  = 17 // a listpack
	wireQuicklist2  = 18 // nodes: listpacks, or large elements as they are
	wireStream2     = 19 // with the stream's counters
	wireSetPacked   = 20 // a listpack
	wireStream3     = 21 // with the consumers' active times
	wireHashValkey  = 22 // Valkey only: fields and values, each with a time
	wirePathHash    = 23 // Valkey only
	wireHashTimed   = 24 // Redis only: fields and values, each with a time
	wireHashTriples = 25 // Redis only: a listpack of fields, values and times
	wireStream4     = 26 // Redis only: with what producers have added
	wireStream5     = 27 // Redis only: also with what consumers have given back to their group
	wireArray       = 28 // Redis only, as are all that follow

	wireHashOwnPacked    = 29 // a template, and a listpack of an unused ID and values
	wireHashSharedPacked = 30 // a listpack of a template's ID and values
	wireHashOwnListed    = 31 // a template, and values
	wireHashSharedListed = 32 // a template's ID, and values
	wireBitmap           = 33 // a length in bytes, and a roaring bitmap
	wireSetTimedPacked   = 34 // a time, and a listpack of members and times
	wireSetTimed         = 35 // a time, and members, each behind its time
	wireLimiter          = 36
)

// Kinds of nodes of a list of wireQuicklist2.
const (
	plainNode  = 1 // a single element as it is
	packedNode = 2 // a listpack
)

// wireTypes gives the meaning of an entry's type byte. An empty name belongs to no type.
var wireTypes = [...]struct {
	name string
	is   Type
}{
	wireString: {"string", TypeString},
	wireList:   {"list", TypeList}, wireListZiplist: {"list", TypeList},
	wireQuicklist: {"list", TypeList}, wireQuicklist2: {"list", TypeList},
	wireSet: {"set", TypeSet}, wireIntset: {"set", TypeSet}, wireSetPacked: {"set", TypeSet},
	wireZSetText: {"sorted set", TypeSortedSet}, wireZSet: {"sorted set", TypeSortedSet},
	wireZSetZiplist: {"sorted set", TypeSortedSet}, wireZSetPacked: {"sorted set", TypeSortedSet},
	wireHash: {"hash", TypeHash}, wireHashZipmap: {"hash", TypeHash},
	wireHashZiplist: {"hash", TypeHash}, wireHashPacked: {"hash", TypeHash},
	wireModulePreGA: {"module", 0}, wireModule: {"module", 0},
	wireStream1: {"stream", TypeStream}, wireStream2: {"stream", TypeStream}, wireStream3: {"stream", TypeStream},
	wireHashValkey: {"hash", TypeHash}, wireHashTimed: {"hash", TypeHash}, wireHashTriples: {"hash", TypeHash},
	wireStream4: {"stream", TypeStream}, wireStream5: {"stream", TypeStream},
	wireHashOwnPacked: {"hash", TypeHash}, wireHashSharedPacked: {"hash", TypeHash},
	wireHashOwnListed: {"hash", TypeHash}, wireHashSharedListed: {"hash", TypeHash},
	wireBitmap: {"bitmap", TypeString},
	wireArray:  {"array", 0}, wirePathHash: {"path hash", 0}, wireLimiter: {"rate limiter", 0},
	wireSetTimedPacked: {"set", TypeSet}, wireSetTimed: {"set", 0},
}

// knownWireType reports whether there is such a type. From 22 on the numbers mean one thing
// to Redis and another one to Valkey.
func knownWireType(b byte, valkey bool) bool {
	ofValkey := b == wireHashValkey || b == wirePathHash
	return int(b) < len(wireTypes) && wireTypes[b].name != "" && (b < wireHashValkey || valkey == ofValkey)
}

// Length prefixes. The two top bits say how to read the rest.
const (
	len6    = 0x00 // the length is in the low six bits
	len14   = 0x40 // ... in the low six bits and the next byte
	len32   = 0x80 // ... in the next four bytes, big endian
	len64   = 0x81 // ... in the next eight bytes, big endian
	lenSpec = 0xC0 // not a length: a special string, by the low six bits

	specInt8  = 0
	specInt16 = 1
	specInt32 = 2
	specLZF   = 3
)
