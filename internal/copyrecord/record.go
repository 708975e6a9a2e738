// Package copyrecord keeps what is known about a copy of the data in the directory that holds the copy: the rules by
// which an instance.CopyRecord changes (record.go), and its file (file.go).
//
// The rules are pure, so the server and the simulation share them. The caller makes one change at a time.
package copyrecord

import (
	"fmt"

	"github.com/lockstep-db/lockstep/api/instance"
)

// Apply returns the record after a request of the operator, or why the request is refused.
func Apply(record instance.CopyRecord, instanceID string, request instance.RecordRequest) (instance.CopyRecord, *instance.Error) {
	if request.InstanceID != instanceID || request.Revision != record.Revision {
		return record, &instance.Error{Code: instance.CodeOutdated, Message: fmt.Sprintf(
			"the record is at revision %d of instance %s, and the request was decided on another", record.Revision, instanceID)}
	}
	record.Revision++
	record.Finding = request.Finding
	record.Copied = record.Copied && !request.Verified
	return record, nil
}

// Copied returns the record for data that is about to come from elsewhere. A finding stays until the operator has seen
// the new data on the disk, because a crash can still bring the old data back.
func Copied(record instance.CopyRecord) instance.CopyRecord {
	record.Revision++
	record.Copied = true
	return record
}

// WithSetAside returns the record that names another file of replaced data, or none.
func WithSetAside(record instance.CopyRecord, file instance.SetAside) instance.CopyRecord {
	record.Revision++
	record.SetAside = file
	return record
}

// OldData is what an instance holds when the snapshot of a full resync has arrived.
type OldData struct {
	Empty     bool
	InDoubt   bool // by its record
	Differs   bool // by a check whose finding is not recorded yet
	Discarded bool // it has writes that are neither in the new data nor in a saved tail
}

// MustBeSetAside reports whether the data may hold anything that would otherwise be lost. An empty data set is worth
// nothing, and must not take the place of an earlier file.
func (d OldData) MustBeSetAside() bool { return !d.Empty && (d.InDoubt || d.Differs || d.Discarded) }

// InDoubt reports whether a finding is open about data that has not been set aside yet. Once it has been, the instance
// holds a copy of another's data, which must not take the place of that file.
func InDoubt(record instance.CopyRecord) bool {
	open, kept := record.Finding, record.SetAside.Finding
	keptAlready := record.SetAside.Kept() && kept.Verdict == open.Verdict && kept.Check == open.Check
	return open.Verdict != "" && !keptAlready
}
