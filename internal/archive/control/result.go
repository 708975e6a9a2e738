package control

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"
)

// Outcome says how a restore or a verification ended. It can be a condition's reason.
type Outcome string

// The outcomes. The exit status is 0 for the first five.
const (
	Restored Outcome = "Restored"
	Planned  Outcome = "Planned"
	Verified Outcome = "Verified"
	Empty    Outcome = "Empty" // no backup, with FlagAllowEmpty
	Kept     Outcome = "Kept"  // the directory has data, which the server is to go on with

	NoBackup          Outcome = "NoBackup"
	AmbiguousArchive  Outcome = "AmbiguousArchive"  // the message lists the archives
	AmbiguousHistory  Outcome = "AmbiguousHistory"  // the message lists the histories of one archive
	WrongLocation     Outcome = "WrongLocation"     // it holds something else; the message names the likely one
	StoreUnreachable  Outcome = "StoreUnreachable"  // it is down or refuses access, so nothing is known of backups
	TargetUnreachable Outcome = "TargetUnreachable" // the message names the nearest targets
	Damaged           Outcome = "Damaged"           // the message names the object
	DigestMismatch    Outcome = "DigestMismatch"
	HoldsData         Outcome = "HoldsData"   // the directory has other data
	OneShard          Outcome = "OneShard"    // the archive is a part of a set
	NeedsMemory       Outcome = "NeedsMemory" // the data would not fit EnvMaxMemory; nothing was downloaded
	Failed            Outcome = "Failed"      // anything else
)

// Succeeded reports whether the job did its work.
func (o Outcome) Succeeded() bool {
	return slices.Contains([]Outcome{Restored, Planned, Verified, Empty, Kept}, o)
}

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

	Namespace string `json:"namespace,omitempty"` // of the archive, if it was recorded
	// BaseKeys counts the keys of the base, to which the log was added.
	BaseKeys int64      `json:"baseKeys,omitempty"`
	Flush    *Flush     `json:"flush,omitempty"`  // that FlagBeforeFlush has chosen
	Keys     *KeyCounts `json:"keys,omitempty"`   // of restore-keys
	Values   []Value    `json:"values,omitempty"` // of the first keys of restore-keys, with FlagValues
	Plan     *Plan      `json:"plan,omitempty"`
	// MemoryBytes is about how much memory the data needs, with the outcome NeedsMemory.
	MemoryBytes int64 `json:"memoryBytes,omitempty"`
	// Warnings say what was passed over: damage, other flushes, histories and archives.
	Warnings []string `json:"warnings,omitempty"`
}

// KeyCounts says what restore-keys did with the keys that matched, or would do in a dry run.
type KeyCounts struct {
	Created  int64 `json:"created"`
	Replaced int64 `json:"replaced"`
	Kept     int64 `json:"kept"`    // they exist, and were left alone
	Expired  int64 `json:"expired"` // since the target, and were left out
	// Evicted counts the keys, restored or not, that the server evicted during the run.
	Evicted int64 `json:"evicted,omitempty"`
}

// Value is what a key held at the target, spelled for a terminal and cut if it is long.
type Value struct {
	DB    int    `json:"db"`
	Key   string `json:"key"`
	Type  string `json:"type"`
	Value string `json:"value"`
}

// String is the value's line in a listing.
func (v Value) String() string { return fmt.Sprintf("db %d  %s  %s  %s", v.DB, v.Key, v.Type, v.Value) }

// maxResult is the kubelet's limit on a termination message, in a pod of up to six containers.
const maxResult = 2048

// minText is the length below which a shortened sentence says too little.
const minText = 160

// Encode returns r as JSON, with its texts shortened to fit a termination message.
func (r Result) Encode() ([]byte, error) {
	r.Warnings = slices.Clone(r.Warnings)
	r.Values = nil // whoever may list pods can read the message
	for {
		encoded, err := json.Marshal(r)
		if err != nil || len(encoded) <= maxResult {
			return encoded, err
		}
		longest := &r.Message
		for i := range r.Warnings {
			if len(r.Warnings[i]) > len(*longest) {
				longest = &r.Warnings[i]
			}
		}
		switch text := []rune(*longest); {
		case len(text) > minText:
			*longest = string(text[:len(text)*3/4]) + "…"
		case len(r.Warnings) > 0:
			r.Warnings = r.Warnings[:len(r.Warnings)-1]
		default:
			return encoded, nil
		}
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
