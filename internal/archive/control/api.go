package control

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"
)

// Routes of a running archiver.
const (
	PathAssignment = "/v1/assignment" // PUT an Assignment; the reply is the Status
	PathStatus     = "/v1/status"
	PathHealth     = "/healthz" // succeeds while the process runs, whatever the store does
	PathMetrics    = "/metrics"
)

// MaxBody limits requests and replies, in bytes.
const MaxBody = 4 << 20

// Assignment is all that the operator wants of an archiver. Repeating it changes
// nothing. The archiver keeps it in memory only, and idles until it has one.
type Assignment struct {
	// Sources are in order of preference: replicas, then the primary. The archiver follows
	// the first that can continue its stream, and reconnects when the list changes.
	Sources []Source `json:"sources"`
	// SnapshotOnPrimary permits a base from a primary: for a cluster of one instance.
	SnapshotOnPrimary bool `json:"snapshotOnPrimary,omitempty"`
	// Backups are taken unless the archive already has them.
	Backups []BackupRequest `json:"backups,omitempty"`
	// AcceptHistory says that the sources begin an unrelated history only when a person has agreed.
	// Otherwise a restore of the latest state asks which history is meant.
	AcceptHistory bool `json:"acceptHistory,omitempty"`
	// Set is the one that the sources are a shard of. A base is taken at once unless the newest names it.
	Set Set `json:"set,omitzero"`
}

// Source is a server to follow.
type Source struct {
	Address  string `json:"address"` // host:port for clients
	TLS      bool   `json:"tls,omitempty"`
	User     string `json:"user,omitempty"`
	Password string `json:"password,omitempty"`
}

// BackupRequest asks for a named base.
type BackupRequest struct {
	// Name is a DNS subdomain name. A restore takes the newest backup of a name.
	Name string `json:"name"`
	// UID tells requests of the same name apart.
	UID string `json:"uid,omitempty"`
	// After is the primary's position at any moment since the request. It keeps a
	// lagging replica from supplying a base without writes that were acknowledged before.
	After Position `json:"after,omitzero"`
}

// Position is a point in a replication stream.
type Position struct {
	ID     string `json:"id"`
	Offset int64  `json:"offset"`
}

// Status is the state of a running archiver. A zero time means never, or unknown.
type Status struct {
	Archive string `json:"archive"`
	// Source is the address being followed; empty while there is no link.
	Source string `json:"source,omitempty"`
	// Archived is the end of the stream in the store.
	Archived Position `json:"archived,omitzero"`
	// IdleBytes counts the bytes at the end of Archived that change no data, such as heartbeats.
	IdleBytes int64 `json:"idleBytes,omitempty"`
	// NoBaseYet says that the archive has never had a complete base, and so has nothing to restore.
	NoBaseYet bool `json:"noBaseYet,omitempty"`
	// CurrentAsOf is the time before which every write can be restored. Its age is what a
	// disaster would lose. It advances with heartbeats while there are no writes.
	CurrentAsOf time.Time `json:"currentAsOf,omitzero"`
	// LastWrite is the time of the last write that this process has archived.
	LastWrite time.Time `json:"lastWrite,omitzero"`
	Ranges    []Range   `json:"ranges,omitempty"` // oldest first
	LastBase  *Base     `json:"lastBase,omitempty"`
	// Backups are the completed ones among those of the Assignment. The others are retried.
	Backups []Base `json:"backups,omitempty"`
	// Unproven is set until this process has written an object to the store, which it tries at its start.
	Unproven bool `json:"unproven,omitempty"`
	// Pending says that it has received writes which are not in the store yet.
	Pending bool `json:"pending,omitempty"`
	// Warnings say what a restore would trip over, such as a command that Lockstep cannot replay.
	Warnings []string `json:"warnings,omitempty"`

	// Why the last attempt at each job failed; empty after a success.
	SourceError    string `json:"sourceError,omitempty"`
	StoreError     string `json:"storeError,omitempty"`
	BaseError      string `json:"baseError,omitempty"`
	RetentionError string `json:"retentionError,omitempty"`
}

// End is how far an archive reaches, by the last report of its archiver.
type End struct {
	Position  Position  // see Status.Archived
	IdleBytes int64     // see Status.IdleBytes
	AsOf      time.Time // see Status.CurrentAsOf
	Pending   bool      // see Status.Pending
	AskedAt   time.Time // when the report was asked for, on the asker's clock
}

// End returns how far a restore from the archive would reach. Without a base, that is nowhere, whatever the log has.
func (s Status) End(askedAt time.Time) End {
	if s.NoBaseYet {
		return End{AskedAt: askedAt}
	}
	return End{Position: s.Archived, IdleBytes: s.IdleBytes, AsOf: s.CurrentAsOf, Pending: s.Pending, AskedAt: askedAt}
}

// Range is a period in which every time can be restored, both ends included.
type Range struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// Base is a complete snapshot that was read back from the store.
type Base struct {
	Name     string    `json:"name,omitempty"` // of its BackupRequest, if any
	UID      string    `json:"uid,omitempty"`
	Time     time.Time `json:"time"`
	Position Position  `json:"position"`
	Keys     int64     `json:"keys"`
	Bytes    int64     `json:"bytes"` // of the RDB file
	Set      Set       `json:"set,omitzero"`
}

// Client calls one archiver.
type Client struct {
	HTTP    *http.Client // with the TLS configuration that is used for the cluster's instances
	Address string       // host:port
}

// Assign replaces the archiver's assignment.
func (c Client) Assign(ctx context.Context, a Assignment) (Status, error) {
	body, err := json.Marshal(a)
	if err != nil {
		return Status{}, fmt.Errorf("encode assignment: %w", err)
	}
	return c.call(ctx, http.MethodPut, PathAssignment, body)
}

// Status reads the archiver's state.
func (c Client) Status(ctx context.Context) (Status, error) {
	return c.call(ctx, http.MethodGet, PathStatus, nil)
}

func (c Client) call(ctx context.Context, method, path string, body []byte) (Status, error) {
	request, err := http.NewRequestWithContext(ctx, method, "https://"+c.Address+path, bytes.NewReader(body))
	if err != nil {
		return Status{}, fmt.Errorf("call archiver: %w", err)
	}
	response, err := c.HTTP.Do(request)
	if err != nil {
		return Status{}, fmt.Errorf("call archiver: %w", err)
	}
	defer response.Body.Close()
	reply, err := io.ReadAll(io.LimitReader(response.Body, MaxBody))
	if err != nil {
		return Status{}, fmt.Errorf("read archiver's reply: %w", err)
	}
	if response.StatusCode != http.StatusOK {
		return Status{}, fmt.Errorf("archiver replied %s: %s", response.Status, bytes.TrimSpace(reply))
	}
	var status Status
	if err := json.Unmarshal(reply, &status); err != nil {
		return Status{}, fmt.Errorf("decode archiver's status: %w", err)
	}
	return status, nil
}
