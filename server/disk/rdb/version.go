package rdb

import (
	"fmt"
	"strconv"
)

// So far each version of the format has only added types and opcodes, and Redis takes a new number with most
// releases. So the content decides whether data is read. The number says which family's meanings its bytes have,
// and whether the layouts were ever compared with what that version writes.

const (
	// maxRedisVersion is the highest version of Redis' format whose layouts are known: that of Redis 8.12.
	maxRedisVersion = 17
	// maxValkeyVersion is the same for Valkey: that of Valkey 9.2.
	maxValkeyVersion = 81
	// templatesVersion is that of Redis 8.10, which has added hash templates.
	templatesVersion = 15
	// bitmapsVersion has given type 33 to roaring bitmaps. Before, special builds used it for rate limiters.
	bitmapsVersion = 16
)

// format is the family and the version of a file or payload.
type format struct {
	valkey  bool // Valkey 9 or later; earlier versions write the formats of Redis
	version int
}

// known reports whether this package was written with the version in mind.
func (f format) known() bool {
	if f.valkey {
		return f.version <= maxValkeyVersion
	}
	return f.version <= maxRedisVersion
}

// recent reports whether the version is newer than those that the tests get from real servers. In such data, a byte
// without a meaning is more likely a new type than damage.
func (f format) recent() bool {
	if f.valkey {
		return f.version > ValkeyVersion
	}
	return f.version >= templatesVersion
}

func (f format) magic() string {
	if f.valkey {
		return "VALKEY"
	}
	return "REDIS"
}

func (f format) String() string { return fmt.Sprintf("%s version %d", f.magic(), f.version) }

// warning is for the log when data was read completely. It is empty for a known version.
func (f format) warning() string {
	if f.known() {
		return ""
	}
	return fmt.Sprintf("The data has format %s, which is newer than this version of Lockstep. "+
		"It was read, because it has only known types; compare it with its source before you rely on it", f)
}

// refusal is the error for data of an unknown version that cannot be read.
func (f format) refusal(why string) error {
	return &VersionError{Magic: f.magic(), Version: f.version, why: why}
}

// headerSize is the length of "REDIS" and four digits, and of "VALKEY" and three.
const headerSize = 9

func parseHeader(header []byte) (format, error) {
	f := format{valkey: string(header[:len("VALKEY")]) == "VALKEY"}
	magic := f.magic()
	if string(header[:len(magic)]) != magic {
		return f, &FormatError{What: fmt.Sprintf("not an RDB file: it begins with %q instead of %q", header[:len(magic)], magic)}
	}
	digits := header[len(magic):]
	version, err := strconv.ParseUint(string(digits), 10, 16)
	if err != nil {
		return f, &FormatError{Pos: int64(len(magic)), What: fmt.Sprintf("the version %q is not a number", digits)}
	}
	f.version = int(version)
	if f.version < 1 || (f.valkey && f.version < ValkeyVersion) {
		return f, f.refusal("no server has written that version")
	}
	return f, nil
}
