package replcheck

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication/contenthash"
)

// A message is the argument of a PING in the replication stream, which Redis and Valkey ignore:
//
//	lockstep-check/1 begin ID OFFSET TIME [KEY-ID ...]
//	lockstep-check/1 sums ID OFFSET TIME BASE64
//	lockstep-check/1 abandon ID OFFSET TIME
//
// The number is the version of the hash. A server ignores other versions, because it could not compare.
const prefix = "lockstep-check/1 "

// maxMessage is twice the length of a message with sums.
const maxMessage = 16 << 10

type kind string

const (
	kindBegin   kind = "begin"   // the marker
	kindSums    kind = "sums"    // of the primary's data at the marker
	kindAbandon kind = "abandon" // no sums will follow
)

// marker identifies a check.
type marker struct {
	id       uint64 // also the salt of the sums
	offset   int64  // bytes of the stream before the marker
	atMillis int64  // on the primary's clock
}

type message struct {
	kind   kind
	marker marker
	find   []contenthash.KeyID // with kindBegin
	sums   *contenthash.Sums   // with kindSums
}

func (m message) hashOptions() contenthash.Options {
	return contenthash.Options{Salt: m.marker.id, Now: m.marker.atMillis, Find: m.find}
}

func (m message) encode() []byte {
	text := fmt.Appendf(nil, "%s%s %s %d %d", prefix, m.kind, formatID(m.marker.id), m.marker.offset, m.marker.atMillis)
	for _, id := range m.find {
		text = fmt.Appendf(text, " %s", id)
	}
	if m.sums != nil {
		text = base64.StdEncoding.AppendEncode(append(text, ' '), m.sums.Encode())
	}
	return text
}

// parse reads the argument of a PING. Anything that is not a well-formed message of this version is no message.
func parse(text []byte) (m message, ok bool) {
	text, ok = bytes.CutPrefix(text, []byte(prefix))
	if !ok || len(text) > maxMessage {
		return message{}, false
	}
	words := strings.Split(string(text), " ")
	if len(words) < 4 {
		return message{}, false
	}
	id, idOK := parseID(words[1])
	offset, offsetErr := strconv.ParseInt(words[2], 10, 64)
	atMillis, timeErr := strconv.ParseInt(words[3], 10, 64)
	if !idOK || offsetErr != nil || timeErr != nil {
		return message{}, false
	}
	m = message{kind: kind(words[0]), marker: marker{id: id, offset: offset, atMillis: atMillis}}
	switch rest := words[4:]; {
	case m.kind == kindBegin:
		m.find, ok = parseKeyIDs(rest)
	case m.kind == kindSums && len(rest) == 1:
		m.sums, ok = parseSums(id, rest[0])
	default:
		ok = m.kind == kindAbandon && len(rest) == 0
	}
	return m, ok
}

func parseSums(salt uint64, text string) (*contenthash.Sums, bool) {
	encoded, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return nil, false
	}
	sums, err := contenthash.Decode(salt, encoded)
	return sums, err == nil
}

func parseKeyIDs(words []string) (ids []contenthash.KeyID, ok bool) {
	if len(words) > instance.MaxSuspects {
		return nil, false
	}
	for _, word := range words {
		id, ok := parseID(word)
		if !ok {
			return nil, false
		}
		ids = append(ids, contenthash.KeyID(id))
	}
	return ids, true
}

func parseID(text string) (id uint64, ok bool) {
	id, err := strconv.ParseUint(text, 16, 64)
	return id, err == nil && instance.ValidCheckID(text)
}

func formatID(id uint64) string { return fmt.Sprintf("%016x", id) }
