package archive

import (
	"context"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
)

// A shard's ledger is in its bases and its log. To plan the restore of a set without downloading those, manifests
// repeat it, and a segment that changes it has a small companion: its key below ledgerFolder, with only an index.
const ledgerFolder = "ledger/"

// LedgerRecord is a ledger in the stream.
type LedgerRecord struct {
	End  int64  `json:"end"` // the offset behind its command
	Text string `json:"text"`
}

// EncodeLedgers makes a segment's companion, which has to be written first.
func (s Segment) EncodeLedgers(records []LedgerRecord) (Object, error) {
	return encode(ledgerFolder+s.Key(), Index{Ledgers: records}, nil)
}

// LastLedger returns the last ledger in an expanded log; found is false if that has none.
func (a Archive) LastLedger(ctx context.Context, log []Slice) (text string, found bool, _ error) {
	accompanied, err := bucket.Relisting(func() (map[string]bool, error) { return a.segmentsWithLedgers(ctx) })
	if err != nil {
		return "", false, err
	}
	for _, s := range slices.Backward(log) {
		if !accompanied[s.Segment.Key()] {
			continue
		}
		index, _, err := a.readObject(ctx, ledgerFolder+s.Segment.Key())
		if err != nil {
			return "", false, err
		}
		for _, r := range slices.Backward(index.Ledgers) {
			if s.From < r.End && r.End <= s.To {
				return r.Text, true, nil
			}
		}
	}
	return "", false, nil
}

// segmentsWithLedgers returns the keys of the segments that have a companion.
func (a Archive) segmentsWithLedgers(ctx context.Context) (map[string]bool, error) {
	keys := map[string]bool{}
	for key, err := range a.Bucket.List(ctx, bucket.Query{Folder: a.key(ledgerFolder)}) {
		if err != nil {
			return nil, err
		}
		keys[strings.TrimPrefix(key, a.key(ledgerFolder))] = true
	}
	return keys, nil
}
