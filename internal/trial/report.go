package trial

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/internal/keycopy"
	"github.com/lockstep-db/lockstep/internal/needs"
)

// Verdict is the result in one word.
type Verdict string

// The verdicts.
const (
	Same       Verdict = "Same"      // everything was compared, and Lockstep lacks nothing
	Different  Verdict = "Different" // a difference, or something that Lockstep cannot take
	Incomplete Verdict = "Incomplete"
)

// Report is the result of a trial. It holds no value of a key, and no password.
// Names that come from the source are spelled as in a Go string, without the quotation marks.
type Report struct {
	Verdict Verdict      `json:"verdict"`
	Version string       `json:"lockstepVersion"`
	Source  SourceReport `json:"source"`
	Cause   *Cause       `json:"cause,omitempty"` // of an incomplete trial

	Followed   *Followed `json:"followed,omitempty"`   // nil: the recording is incomplete
	EndedEarly string    `json:"endedEarly,omitempty"` // why the recording is shorter than was asked for
	Compared   *Compared `json:"compared,omitempty"`   // nil: the comparison has not come to its end

	CommandsInUse   int       `json:"commandsInUse"` // that the source has counted; 0: unknown
	LackingCommands []Command `json:"lackingCommands,omitempty"`
	FailedWrites    []Failure `json:"failedWrites,omitempty"`
	LackingTypes    []Lacking `json:"lackingTypes,omitempty"`
	FailedLibraries []Library `json:"failedLibraries,omitempty"`
	RefusedSnapshot *Refusal  `json:"refusedSnapshot,omitempty"`

	Needs     needs.Needs `json:"needs"`
	Memory    Memory      `json:"memory"`
	Databases int         `json:"databases,omitempty"` // the highest one that has keys or that the stream uses, plus 1
	Kept      string      `json:"kept,omitempty"`      // the directory of the archive
	NotKept   *Refusal    `json:"notKept,omitempty"`
}

// SourceReport describes the source at the end of the recording.
type SourceReport struct {
	Address   string `json:"address,omitempty"`
	User      string `json:"user,omitempty"`
	Product   string `json:"product,omitempty"` // empty: the source has not answered
	Version   string `json:"version,omitempty"`
	Replica   bool   `json:"replica"`
	Shard     bool   `json:"shard"` // of a Redis Cluster
	Keys      int64  `json:"keys"`
	Snapshots int    `json:"snapshots"` // that it has made for the trial

	primary string // of a replica, as host:port
}

// Followed is the stream between the two snapshots.
type Followed struct {
	Seconds        float64 `json:"seconds"`
	From           int64   `json:"fromOffset"`
	To             int64   `json:"toOffset"`
	Writes         int64   `json:"writes"`
	Commands       int     `json:"commands"`       // different ones among the writes
	AppliedSeconds float64 `json:"appliedSeconds"` // 0: the writes were not applied
}

// Compared is the result of a comparison of all keys and function libraries.
type Compared struct {
	Keys      int64        `json:"keys"` // that either side has, and that have not expired
	Different int64        `json:"different"`
	Examples  []Difference `json:"examples,omitempty"`
	// Bookkeeping counts the streams that differ only in what the source's own replicas do not have exactly either.
	Bookkeeping int64 `json:"bookkeeping,omitempty"`
}

// Key is a key in a database.
type Key struct {
	DB   int    `json:"db"`
	Name string `json:"name,omitempty"`
}

// Difference is a key, or a function library by its first line.
type Difference struct {
	Key
	Type   string `json:"type"` // as TYPE says it, or libraryType
	Aspect Aspect `json:"aspect"`
}

const libraryType = "library"

// Aspect is in what the two sides of a key differ.
type Aspect string

// The aspects. If several apply, the first is reported.
const (
	OnlyAtSource   Aspect = "OnlyAtSource"
	OnlyInLockstep Aspect = "OnlyInLockstep"
	InType         Aspect = "Type"
	InValue        Aspect = "Value"
	InTTL          Aspect = "TTL"
)

// Command is one that the source has counted, and that Lockstep lacks, at all or by its name there.
type Command struct {
	Name    string `json:"name"`
	Calls   int64  `json:"calls"`
	Renamed bool   `json:"renamed,omitempty"`
	// Harmless is one for administrators, or a renamed one that replicas never get.
	Harmless bool `json:"harmless,omitempty"`
}

// Failure is a command of the stream that Lockstep could not apply.
type Failure struct {
	Command string `json:"command"`
	Count   int64  `json:"count"`
	Detail  string `json:"detail,omitempty"` // of the first
}

// Lacking is a kind of data that Lockstep cannot store.
type Lacking struct {
	What     string `json:"what"`
	Count    int64  `json:"count"`
	Examples []Key  `json:"examples,omitempty"`
}

// Library is a function library that Lockstep cannot load.
type Library struct {
	Name   string `json:"name,omitempty"`
	Detail string `json:"detail,omitempty"`
}

// Refusal is an error whose text may name keys or paths.
type Refusal struct {
	Detail string `json:"detail,omitempty"`
}

// Memory is what the data takes, without what an empty server, its clients and its replication take.
type Memory struct {
	SourceBytes   int64  `json:"sourceBytes"`
	LockstepBytes int64  `json:"lockstepBytes,omitempty"`
	PodLimit      string `json:"podLimit,omitempty"` // the least that holds the data, as a quantity of Kubernetes
	Volume        string `json:"volume,omitempty"`
}

func (r Report) hasObstacles() bool {
	lacksCommand := slices.ContainsFunc(r.LackingCommands, func(c Command) bool { return !c.Harmless })
	failures := len(r.FailedWrites) + len(r.LackingTypes) + len(r.FailedLibraries) + len(r.Needs.Obstacles())
	return lacksCommand || failures > 0 || r.RefusedSnapshot != nil
}

func (r Report) verdict() Verdict {
	switch {
	case r.Cause != nil:
		return Incomplete
	case r.hasObstacles() || r.Compared == nil || r.Compared.Different > 0:
		return Different
	}
	return Same
}

func (r *Report) describeSource(s sourceState) {
	r.Source.Product, r.Source.Version, r.Source.Keys = s.product, quoted(s.version), s.keys
	r.Source.Replica, r.Source.Shard, r.Memory.SourceBytes = s.replica, s.shard, s.dataBytes
	r.Source.primary = s.primary
}

// noteCommands adds to what an earlier look has found, because CONFIG RESETSTAT may have come between the two.
func (r *Report) noteCommands(found *keycopy.Report) {
	r.CommandsInUse = max(r.CommandsInUse, found.CommandsInUse)
	note := func(c Command) {
		r.LackingCommands = append(slices.DeleteFunc(r.LackingCommands, func(old Command) bool { return old.Name == c.Name }), c)
	}
	for _, c := range found.Commands {
		note(Command{Name: quoted(c.Name), Calls: c.Calls, Harmless: c.Admin})
	}
	for _, c := range found.Renamed {
		note(Command{Name: quoted(c.Name), Calls: c.Calls, Renamed: true, Harmless: !c.Replicated})
	}
}

func (r *Report) noteFailure(command, reason string) {
	command = strings.ToUpper(command)
	i := slices.IndexFunc(r.FailedWrites, func(f Failure) bool { return f.Command == command })
	if i < 0 {
		i, r.FailedWrites = len(r.FailedWrites), append(r.FailedWrites, Failure{Command: command, Detail: reason})
	}
	r.FailedWrites[i].Count++
}

func (r *Report) noteSnapshot(found *keycopy.Report) {
	r.Databases = max(r.Databases, found.Databases)
	for _, l := range found.Lacking {
		lacking := Lacking{What: l.What, Count: l.Count}
		for _, key := range l.Keys {
			lacking.Examples = append(lacking.Examples, Key{DB: key.DB, Name: quoted(key.Name)})
		}
		r.LackingTypes = append(r.LackingTypes, lacking)
	}
	for _, l := range found.Libraries {
		r.FailedLibraries = append(r.FailedLibraries, Library{Name: quoted(l.Name), Detail: l.Err.Error()})
	}
}

// quoted keeps a name on one line, and from being taken for a terminal's control sequence. It cuts a long one.
func quoted(name string) string {
	const longest = 200
	if len(name) > longest {
		name = fmt.Sprintf("%s… (%d bytes)", name[:longest], len(name))
	}
	text := strconv.Quote(name)
	return text[1 : len(text)-1]
}

// Anonymous returns the report without the names of keys, libraries, hosts, users and directories,
// and without the errors' texts, which may have those.
func (r Report) Anonymous() Report {
	r.Source.Address, r.Source.User, r.Kept = "", "", ""
	r.Needs = r.Needs.Anonymous()
	if r.Cause != nil {
		r.Cause = &Cause{Problem: r.Cause.Problem, Remedy: r.Cause.Remedy}
	}
	if r.Compared != nil {
		r.Compared = new(*r.Compared)
		r.Compared.Examples = changed(r.Compared.Examples, func(d *Difference) { d.Name = "" })
	}
	r.FailedWrites = changed(r.FailedWrites, func(f *Failure) { f.Detail = "" })
	r.LackingTypes = changed(r.LackingTypes, func(l *Lacking) { l.Examples = nil })
	r.FailedLibraries = make([]Library, len(r.FailedLibraries))
	if r.RefusedSnapshot != nil {
		r.RefusedSnapshot = &Refusal{}
	}
	if r.NotKept != nil {
		r.NotKept = &Refusal{}
	}
	return r
}

// changed returns a copy in which each element is changed.
func changed[T any](all []T, change func(*T)) []T {
	all = slices.Clone(all)
	for i := range all {
		change(&all[i])
	}
	return all
}
