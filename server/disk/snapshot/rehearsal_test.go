package snapshot

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// rehearse checks a snapshot with this content, and returns the most memory that the rehearsal has held.
func rehearse(t *testing.T, content []byte) (peak int, err error) {
	const databases = 2
	file := append(rdb.AppendHeader(nil), content...)
	r := NewRehearsal(databases)
	defer r.Close()
	err = Check(t.Context(), bytes.NewReader(rdb.AppendEOF(file, rdb.Checksum(0, file))), databases, nil, func(rec *rdb.Record) error {
		err := r.Take(rec)
		peak = max(peak, r.scratch.Entries())
		return err
	})
	return peak, err
}

// setEntry is a set of so many different members, followed by the extra ones.
func setEntry(key string, members int, extra ...string) []byte {
	enc := rdb.Encoder{Buf: []byte{2}} // the type of a set that is written member by member
	enc.String([]byte(key))
	enc.Count(uint64(members + len(extra)))
	for i := range members {
		enc.String(fmt.Append(nil, "member:", i))
	}
	for _, member := range extra {
		enc.String([]byte(member))
	}
	return enc.Buf
}

func TestARehearsalRefusesWhatALoadRefuses(t *testing.T) {
	const stringA, hashA = "\x00\x01a\x011", "\x04\x01a\x01\x01f\x01v"
	for _, c := range []struct {
		name, content, want string
	}{
		{"a key twice", stringA + stringA, errDuplicateKey.Error()},
		{"a key twice, with different types", stringA + hashA, errDuplicateKey.Error()},
		{"a field twice", "\x04\x01h\x02\x01f\x011\x01f\x012", `"f": ` + dataset.ErrDuplicate.Error()},
		{"a member twice in a small set", string(setEntry("s", 3, "member:1")), `"member:1": ` + dataset.ErrDuplicate.Error()},
		{"a member twice in a set of several parts", string(setEntry("s", 60_000, "member:1")), dataset.ErrDuplicate.Error()},
		{"a member twice in a sorted set", "\x03\x01z\x02\x01m\x011\x01m\x012", dataset.ErrDuplicate.Error()},
		{"a group twice", "\x0f\x01x\x00\x00\x00\x00\x02" + strings.Repeat("\x01g\x00\x00\x00\x00", 2), dataset.ErrDuplicate.Error()},
		{"a damaged note", hashA + string(rdb.AppendAux(nil, "lockstep-field-times", "\x01a\x01f")), "damaged"},
		{"a damaged ledger", string(rdb.AppendAux(nil, slots.LedgerField, "?")), "ledger"},
		{"a note in a missing database", "\xfe\x07" + string(rdb.AppendAux(nil, "lockstep-field-times", "\x01a")), errNoSuchDB.Error()},
	} {
		if _, err := rehearse(t, []byte(c.content)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %s", c.name, err, c.want)
		}
	}
	if _, err := rehearse(t, []byte(stringA+"\xfe\x01"+stringA)); err != nil {
		t.Errorf("one name in two databases: %v", err)
	}
}

func TestARehearsalNeedsLittleMemoryAndGoesOnBehindWhatIsTooLarge(t *testing.T) {
	content := setEntry("too large", 400_000)
	var enc rdb.Encoder
	enc.Entry(rdb.ShapeString, []byte("in parts"), 0, rdb.NoAccess)
	enc.String(make([]byte, 3*rehearsalBytes))
	content = append(content, enc.Buf...)
	for i := range 2000 {
		content = append(content, setEntry(fmt.Sprint("set:", i), 200)...)
	}
	// The last part that is taken has 256 KiB, and takes more in the keyspace.
	if peak, err := rehearse(t, content); err != nil || peak > 3*rehearsalBytes {
		t.Errorf("a good snapshot takes %d bytes: %v", peak, err)
	}
	if _, err := rehearse(t, append(content, setEntry("last", 1, "member:0")...)); !errors.Is(err, dataset.ErrDuplicate) {
		t.Errorf("a fault at its end: %v", err)
	}
}
