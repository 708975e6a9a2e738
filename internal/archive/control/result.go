package control

import (
	"encoding/json"
	"fmt"
	"time"
)

// Outcome says how a restore or a verification ended. It can be a condition's reason.
type Outcome string

// The outcomes. The exit status is 0 for the first three.
const (
	Restored Outcome = "Restored"
	Verified Outcome = "Verified"
	Empty    Outcome = "Empty" // no backup, with FlagAllowEmpty

	NoBackup          Outcome = "NoBackup"
	AmbiguousArchive  Outcome = "AmbiguousArchive"  // the message lists the archives
	TargetUnreachable Outcome = "TargetUnreachable" // the message names the nearest targets
	Damaged           Outcome = "Damaged"           // the message names the object
	DigestMismatch    Outcome = "DigestMismatch"
	HoldsData         Outcome = "HoldsData" // the directory has other data
	Failed            Outcome = "Failed"    // anything else, such as a store that is down
)

// Succeeded reports whether the job did its work.
func (o Outcome) Succeeded() bool { return o == Restored || o == Verified || o == Empty }

// Result is the termination message of restore and verify.
type Result struct {
	Outcome  Outcome   `json:"outcome"`
	Message  string    `json:"message"` // for people
	Archive  string    `json:"archive,omitempty"`
	Time     time.Time `json:"time,omitzero"` // of the restored state
	Position Position  `json:"position,omitzero"`
	// Digest is set if verify found that a base plus the log equals the next base.
	// With a single base it can only check that the archive loads.
	Digest string `json:"digest,omitempty"`
}

// maxResult is the kubelet's limit on a termination message, in a pod of up to six containers.
const maxResult = 2048

// Encode returns r as JSON, with the message shortened to fit a termination message.
func (r Result) Encode() ([]byte, error) {
	message := []rune(r.Message)
	for {
		encoded, err := json.Marshal(r)
		if err != nil || len(encoded) <= maxResult || len(message) == 0 {
			return encoded, err
		}
		message = message[:len(message)*3/4]
		r.Message = string(message) + "…"
	}
}

// ParseResult decodes a termination message. It fails if the process was killed before it wrote one.
func ParseResult(message string) (Result, error) {
	var r Result
	if err := json.Unmarshal([]byte(message), &r); err != nil || r.Outcome == "" {
		return Result{}, fmt.Errorf("the archiver left no result: %.200q", message)
	}
	return r, nil
}
