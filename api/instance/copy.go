package instance

import (
	"context"
	"fmt"
)

// What is known about a copy of the data lies on the volume beside it, so it outlasts the cluster's status. The server
// records where the data came from and what it has set aside. The operator records what consistency checks have found.

// PathRecord changes the CopyRecord: POST RecordRequest -> Status. Servers without Status.Copy do not know it.
const PathRecord = "/v1/record"

// CopyState is what an instance knows about its copy of the data.
type CopyState struct {
	CopyRecord
	// LacksSpace: the volume has too little free space to set the data aside for a full resync.
	LacksSpace bool `json:"lacksSpace,omitempty"`
	// SetAsideError is why the last full resync was refused, because the old data could not be set aside. It is
	// empty when the last one was not.
	SetAsideError string `json:"setAsideError,omitempty"`
}

// CopyRecord is stored in the data directory. The zero value is that of a directory without a record.
type CopyRecord struct {
	// Revision grows by one with every change.
	Revision uint64 `json:"revision,omitempty"`
	// Copied: the data has come from another instance or from an archive, and no consistency check since has found all
	// instances to agree. If the source was wrong then so is this copy, so its agreement proves nothing.
	Copied   bool     `json:"copied,omitempty"`
	Finding  Finding  `json:"finding,omitzero"`
	SetAside SetAside `json:"setAside,omitzero"`
}

// Verdict is what consistency checks have found about a copy.
type Verdict string

const (
	// VerdictExcluded: the data differs from that of the primary and a majority.
	VerdictExcluded Verdict = "Excluded"
	// VerdictDisputed: the instances differ, and a person has been asked which data is right.
	VerdictDisputed Verdict = "Disputed"
)

// Finding is an open result of consistency checks; zero when there is none.
type Finding struct {
	Verdict Verdict `json:"verdict"`
	// Check is the ID of the check that has led to the verdict. It stays the same while the finding is open.
	Check string `json:"check,omitempty"`
	// Side is equal on the parties to a dispute that have the same data.
	Side int32 `json:"side,omitempty"`
	// Served: the primary is on that side, so this is the data that writers see.
	Served bool `json:"served,omitempty"`
}

// SetAside is the snapshot of data that a full resync has replaced; zero when there is none.
type SetAside struct {
	File     string `json:"file"` // its path within the data directory
	Bytes    int64  `json:"bytes"`
	AtMillis int64  `json:"atMillis"` // Unix time
	// Finding was open at the time; zero when none was.
	Finding Finding `json:"finding,omitzero"`
	// GaveWay: the file was removed before its time, because the AOF or a snapshot needed the space.
	GaveWay bool `json:"gaveWay,omitempty"`
}

// Kept reports whether the file is on the volume.
func (s SetAside) Kept() bool { return s.File != "" && !s.GaveWay }

// RecordRequest changes the CopyRecord, and is answered when the change is durable. It names no epoch, and is refused
// with CodeOutdated unless the record is still the one on which it was decided.
type RecordRequest struct {
	InstanceID string  `json:"instanceID"`
	Revision   uint64  `json:"revision"`
	Finding    Finding `json:"finding,omitzero"` // takes the place of the recorded one
	// Verified clears CopyRecord.Copied.
	Verified bool `json:"verified,omitempty"`
}

// Validate returns which field is out of range; nil when none is.
func (r RecordRequest) Validate() error {
	switch f := r.Finding; {
	case f == Finding{}:
		return nil
	case f.Verdict != VerdictExcluded && f.Verdict != VerdictDisputed:
		return fmt.Errorf("finding.verdict %.100q: want %s or %s", f.Verdict, VerdictExcluded, VerdictDisputed)
	case f.Check != "" && !ValidCheckID(f.Check):
		return fmt.Errorf("finding.check %.100q: want %d hex digits", f.Check, CheckIDLength)
	}
	return nil
}

// Record sends a RecordRequest.
func (c *Client) Record(ctx context.Context, r RecordRequest) (*Status, error) {
	return c.post(ctx, PathRecord, r)
}
