package instance

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
)

// PathConfig takes a ConfigRequest by POST and returns a Status.
const PathConfig = "/v1/config"

// ConfigRequest replaces the configuration file that the process was started with, until it exits. The server
// applies the directives in which the two differ, as far as it can while running, and leaves all others alone, also
// those that a client has changed with CONFIG SET.
type ConfigRequest struct {
	Epoch     uint64 `json:"epoch"`     // 0 before the first election
	BootID    string `json:"bootID"`    // of the process that is meant
	StatusSeq uint64 `json:"statusSeq"` // the status of it on which this was decided
	File      string `json:"file"`      // in the syntax of redis.conf
	// ReachableMaxBytes is the maxmemory that autoscaling can still bring the instance to; 0 if its memory cannot grow
	// now. A primary that is full below it delays writes for a bounded time, instead of refusing them or evicting keys.
	ReachableMaxBytes int64 `json:"reachableMaxBytes,omitempty"`
	// Replay is zero unless a lower memory limit waits for this instance's AOF.
	Replay ReplayBound `json:"replay,omitzero"`
	// OnlyReplay leaves the configuration as it is, and needs no File.
	OnlyReplay bool `json:"onlyReplay,omitempty"`
}

// ReplayBound asks for an AOF rewrite as soon as that brings Memory.ReplayBytes down to Bytes.
type ReplayBound struct {
	Bytes int64 `json:"bytes"`
	// SinceUnixMillis is when the user has asked for the lower limit. That gives up the undoing of earlier flushes. A later
	// flush may be an accident, and postpones the rewrite as it postpones any other.
	SinceUnixMillis int64 `json:"sinceUnixMillis"`
}

// Validate says which field is out of range; nil when none is.
func (r ConfigRequest) Validate() error {
	if r.File == "" && !r.OnlyReplay {
		return errors.New("file is empty: want the text of a configuration file")
	}
	if r.ReachableMaxBytes < 0 {
		return fmt.Errorf("reachableMaxBytes is %d: want a number of bytes, or 0 if memory cannot grow", r.ReachableMaxBytes)
	}
	return validBasis(r.BootID, r.StatusSeq)
}

// ConfigVersion identifies the text of a configuration file, in ten hex digits.
func ConfigVersion(file string) string {
	sum := sha256.Sum256([]byte(file))
	return hex.EncodeToString(sum[:5])
}

// ConfigState compares the running configuration with the declared one: that of the last ConfigRequest, or the
// file that the process was started with.
type ConfigState struct {
	// Version is the ConfigVersion of the declared configuration.
	Version string `json:"version"`
	// Error says why the server cannot parse it, in which case it has applied none of it.
	Error string `json:"error,omitempty"`
	// PendingRestart are the directives whose declared values need a new process, sorted.
	PendingRestart []string `json:"pendingRestart,omitempty"`
	// Drift are the directives that clients have changed with CONFIG SET, sorted by name.
	Drift []Drift `json:"drift,omitempty"`
	// ReachableMaxBytes is that of the last ConfigRequest, and 0 before the first. It is sent also when 0, because an
	// operator of 0.8.0 would not otherwise correct it.
	ReachableMaxBytes int64 `json:"reachableMaxBytes"`
	// Replay is that of the last ConfigRequest.
	Replay ReplayBound `json:"replay,omitzero"`
	// KnowsKeyMetrics is always true. Without it, an operator of 0.8.0 leaves the metrics of keys out.
	KnowsKeyMetrics bool `json:"knowsKeyMetrics,omitempty"`
}

// Reflects reports whether the server has all of a request, so that the request need not be sent.
func (s *ConfigState) Reflects(r ConfigRequest) bool {
	hasFile := r.OnlyReplay || (s.Version == ConfigVersion(r.File) && s.ReachableMaxBytes == r.ReachableMaxBytes)
	return hasFile && s.Replay == r.Replay
}

// Drift is a directive whose running value is not the declared one. Secret values are hidden, and long ones cut.
type Drift struct {
	Name     string `json:"name"`
	Running  string `json:"running"`
	Declared string `json:"declared"`
}

// Memory is how much the data set takes and may take, in bytes.
type Memory struct {
	UsedBytes   int64 `json:"usedBytes"`             // what counts against maxmemory
	MaxBytes    int64 `json:"maxBytes"`              // maxmemory; 0: there is no limit
	EvictedKeys int64 `json:"evictedKeys,omitempty"` // as in INFO stats
	// ReplayBytes is about the most that the data takes while the AOF is loaded, which may still hold deleted keys.
	// It is 0 without an AOF.
	ReplayBytes int64 `json:"replayBytes,omitempty"`
	// WritesDelayed says that the primary is full, and that writes wait for a higher maxmemory.
	// See ConfigRequest.ReachableMaxBytes.
	WritesDelayed bool `json:"writesDelayed,omitempty"`
	// WantedBytes is the size of a value that waits because it is larger than maxmemory; 0 if none does.
	WantedBytes int64 `json:"wantedBytes,omitempty"`
}

// Configure sends a ConfigRequest.
func (c *Client) Configure(ctx context.Context, r ConfigRequest) (*Status, error) {
	return c.post(ctx, PathConfig, r)
}
