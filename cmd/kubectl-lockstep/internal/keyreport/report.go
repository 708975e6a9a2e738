// Package keyreport is "kubectl lockstep keys": it has instances count their keys by KEYSTATS, adds up what they say,
// compares that with a saved report, and prints it. It knows sessions, and nothing of Kubernetes.
package keyreport

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
	"github.com/lockstep-db/lockstep/internal/human"
	"github.com/lockstep-db/lockstep/internal/keymetrics"
)

const (
	reportKind  = "LockstepKeyReport"
	largestKept = 20
	// longestFile is far more than a report of 256 shards takes.
	longestFile = 16 << 20
)

// Report is what fills the memory of a cluster or a shard set. Its JSON is what -o json prints, and --compare reads.
type Report struct {
	Kind      string    `json:"kind"`
	Namespace string    `json:"namespace"`
	Name      string    `json:"name"`
	Time      time.Time `json:"time"`
	// Complete is false if a source has an Error. All sums lack its keys then.
	Complete bool           `json:"complete"`
	Match    display.Name   `json:"match,omitempty"`
	Patterns []display.Name `json:"patterns"` // a key counts for the first that matches
	Sources  []Source       `json:"sources"`
	Total    Amount         `json:"total"`
	// Unseen are expired keys, and those of slots that are arriving or have left. They are in no other sum.
	Unseen  Amount  `json:"unseen"`
	Groups  []Group `json:"groups"`
	Largest []Key   `json:"largest"`
	// ComparedWith is the Time of the report that Growth refers to.
	ComparedWith *time.Time `json:"comparedWith,omitempty"`
}

// Amount is a number of keys, and their memory as MEMORY USAGE tells it.
type Amount struct {
	Keys  int64 `json:"keys"`
	Bytes int64 `json:"bytes"`
}

func (a Amount) plus(b Amount) Amount  { return Amount{a.Keys + b.Keys, a.Bytes + b.Bytes} }
func (a Amount) minus(b Amount) Amount { return Amount{a.Keys - b.Keys, a.Bytes - b.Bytes} }

// Source is the instance that has counted for one cluster.
type Source struct {
	Cluster   string `json:"cluster"`
	Instance  string `json:"instance,omitempty"`
	Role      string `json:"role,omitempty"`
	LagBytes  *int64 `json:"lagBytes,omitempty"`
	UsedBytes int64  `json:"usedBytes,omitempty"` // of the cluster, as its status has it
	MaxBytes  int64  `json:"maxBytes,omitempty"`
	// Counted is absent if there is an Error.
	Counted *Amount `json:"counted,omitempty"`
	Error   string  `json:"error,omitempty"`
}

// Group is the keys of one pattern in one database.
type Group struct {
	Pattern  display.Name `json:"pattern,omitempty"` // empty: the keys that match none
	Database int64        `json:"database"`
	Types    []string     `json:"types"`
	Amount
	WithoutTTL Amount  `json:"withoutTTL"`
	Growth     *Amount `json:"growth,omitempty"`
	// New says that the earlier report lacks the pattern. Its keys all count as growth, and those that existed then as a loss of (other).
	New bool `json:"new,omitempty"`
}

// Key is one of the largest keys.
type Key struct {
	Name      display.Name `json:"name"`      // cut at keymetrics.MaxNameBytes
	NameBytes int64        `json:"nameBytes"` // of the whole name
	Cluster   string       `json:"cluster"`
	Database  int64        `json:"database"`
	Type      string       `json:"type"`
	Length    int64        `json:"length"`
	Bytes     int64        `json:"bytes"`
	TTLMillis *int64       `json:"ttlMillis,omitempty"`
}

// group finds or adds a group.
func (r *Report) group(pattern display.Name, database int64) *Group {
	i := slices.IndexFunc(r.Groups, func(g Group) bool { return g.Pattern == pattern && g.Database == database })
	if i < 0 {
		i, r.Groups = len(r.Groups), append(r.Groups, Group{Pattern: pattern, Database: database, Types: []string{}})
	}
	return &r.Groups[i]
}

// sort puts first what has grown most, or else what is largest.
func (r *Report) sort() {
	slices.SortFunc(r.Groups, func(a, b Group) int {
		growth := 0
		if a.Growth != nil && b.Growth != nil {
			growth = cmp.Compare(b.Growth.Bytes, a.Growth.Bytes)
		}
		return cmp.Or(growth, cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Pattern, b.Pattern), cmp.Compare(a.Database, b.Database))
	})
	slices.SortFunc(r.Largest, func(a, b Key) int { return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Name, b.Name)) })
	r.Largest = r.Largest[:min(len(r.Largest), largestKept)]
}

// Compare sets the growth of each group since the report whose Question was asked. A group that has vanished gets a row.
func (r *Report) Compare(earlier *Report) {
	before := map[*Group]Amount{}
	for _, g := range earlier.Groups {
		r.group(g.Pattern, g.Database)
	}
	for _, g := range earlier.Groups { // only now that the slice no longer moves
		before[r.group(g.Pattern, g.Database)] = g.Amount
	}
	for i := range r.Groups {
		g := &r.Groups[i]
		g.Growth, g.New = new(g.minus(before[g])), g.Pattern != "" && !slices.Contains(earlier.Patterns, g.Pattern)
	}
	r.ComparedWith = &earlier.Time
	r.sort()
}

// Read reads a report that -o json or -o yaml has printed.
func Read(from io.Reader) (*Report, error) {
	data, err := io.ReadAll(io.LimitReader(from, longestFile+1))
	if err != nil {
		return nil, err
	}
	if len(data) > longestFile {
		return nil, fmt.Errorf("it has more than %s", human.ShortBytes(longestFile))
	}
	if !bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) {
		if data, err = yaml.YAMLToJSON(data); err != nil {
			return nil, errors.New("it is neither JSON nor YAML")
		}
	}
	var head struct{ Kind string }
	if err := json.Unmarshal(data, &head); errors.As(err, new(*json.SyntaxError)) {
		return nil, fmt.Errorf("its JSON is damaged: %w", err)
	}
	if head.Kind != reportKind {
		return nil, fmt.Errorf("its kind is not %s", reportKind)
	}
	r := &Report{}
	if err := json.Unmarshal(data, r); err != nil {
		return nil, err
	}
	return r, r.Question().Check()
}

// Question returns what counts in the same way again, and finds the families of keys that have appeared since.
func (r *Report) Question() Question {
	q := Question{Match: string(r.Match), Groups: []string{}, LearnMore: true}
	for _, pattern := range r.Patterns {
		q.Groups = append(q.Groups, string(pattern))
	}
	return q
}

// Question says what to count.
type Question struct {
	Match  string   // empty: all keys
	Groups []string // nil: learn them
	// LearnMore adds patterns for the keys that match none of Groups.
	LearnMore bool
}

// Check says why a server would refuse the question; nil if it would not.
func (q Question) Check() error {
	if err := keymetrics.CheckName(q.Match); q.Match != "" && err != nil {
		return fmt.Errorf("the pattern to match %w", err)
	}
	return keymetrics.CheckGroups(q.Groups)
}
