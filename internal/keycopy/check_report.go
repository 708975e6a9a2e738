package keycopy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/internal/needs"
)

// Report is what Check has found.
type Report struct {
	FromFile     bool  // so nothing is known of commands
	Keys, Bytes  int64 // that Lockstep can store, and their memory there
	Databases    int   // the highest one with keys, plus 1
	Largest      Key
	LargestBytes int64
	Lacking      []Lacking
	Commands     []Command // that are in use, and that Lockstep lacks
	Renamed      []Command // that are in use under another name
	Libraries    []Library // that Lockstep cannot load
	Warnings     []string
	Needs        needs.Needs // zero for a file

	CommandsInUse   int      // by the statistics of the shard that has the most
	Unchecked       []string // what the source has refused to show, each with its remedy
	CommandsUnknown bool     // the commands in use are among that
	Notes           []string // what does not keep the source from being migratable
}

// Library is a function library, and why it does not load.
type Library struct {
	Name string
	Err  error
}

// Key is a key in a database.
type Key struct {
	DB   int
	Name string
}

func (k Key) String() string {
	if k.DB == 0 {
		return fmt.Sprintf("%.200q", k.Name)
	}
	return fmt.Sprintf("%.200q in database %d", k.Name, k.DB)
}

// Lacking is a kind of data that Lockstep cannot store.
type Lacking struct {
	What  string
	Count int64
	Keys  []Key // the first namedKeys; none if the data belongs to no key
}

// namedKeys are enough to tell which part of an application makes such keys.
const namedKeys = 20

// Command is a command with its number of calls at the source.
type Command struct {
	Name  string
	Calls int64
	Admin bool // applications do not need it, and replicas never get it

	Replicated bool // of a renamed command: replicas get it, by the new name
}

func (r *Report) lacks(what string, db int, key []byte) {
	i := slices.IndexFunc(r.Lacking, func(l Lacking) bool { return l.What == what })
	if i < 0 {
		i, r.Lacking = len(r.Lacking), append(r.Lacking, Lacking{What: what})
	}
	l := &r.Lacking[i]
	l.Count++
	if key != nil && len(l.Keys) < namedKeys {
		l.Keys = append(l.Keys, Key{db, string(key)})
	}
}

func (r *Report) unchecked(format string, args ...any) {
	r.Unchecked = withText(r.Unchecked, format, args...)
}
func (r *Report) note(format string, args ...any) { r.Notes = withText(r.Notes, format, args...) }

func withText(all []string, format string, args ...any) []string {
	if text := fmt.Sprintf(format, args...); !slices.Contains(all, text) {
		return append(all, text)
	}
	return all
}

// withCalls adds up the calls of all shards, and keeps the commands in order.
func withCalls(all []Command, c Command) []Command {
	i, found := slices.BinarySearchFunc(all, c, func(a, b Command) int { return cmp.Compare(a.Name, b.Name) })
	if !found {
		return slices.Insert(all, i, c)
	}
	all[i].Calls += c.Calls
	return all
}

// HasObstacles reports whether the check has found something that a migration would fail on.
func (r *Report) HasObstacles() bool {
	lacksCommand := slices.ContainsFunc(r.Commands, func(c Command) bool { return !c.Admin })
	breaksReplication := slices.ContainsFunc(r.Renamed, func(c Command) bool { return c.Replicated })
	return len(r.Lacking)+len(r.Libraries)+len(r.Needs.Obstacles()) > 0 || lacksCommand || breaksReplication
}

// Migratable reports whether the check has seen all that it needs, and has found no obstacle.
func (r *Report) Migratable() bool { return !r.HasObstacles() && len(r.Unchecked) == 0 }

// String is the report for a reader.
func (r *Report) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "Keys: Lockstep can store %d.\n", r.Keys)
	for _, l := range r.Lacking {
		fmt.Fprintf(&b, "  It cannot store %s (%d found):\n", l.What, l.Count)
		for _, key := range l.Keys {
			fmt.Fprintf(&b, "    %v\n", key)
		}
		if more := l.Count - int64(len(l.Keys)); more > 0 && len(l.Keys) > 0 {
			fmt.Fprintf(&b, "    and %d more\n", more)
		}
	}
	if r.Databases > defaultDatabases {
		fmt.Fprintf(&b, "  Set the directive databases to %d or more.\n", r.Databases)
	}
	if r.Databases > 1 {
		b.WriteString("  Some keys are outside database 0, so a set of shards cannot take them.\n")
	}
	r.describeCommands(&b)
	r.describeRenamed(&b)
	if len(r.Libraries) > 0 {
		b.WriteString("Functions: Lockstep cannot load these libraries, and so would refuse the source's snapshot:\n")
	}
	for _, l := range r.Libraries {
		fmt.Fprintf(&b, "  %s: %.300q\n", l.Name, l.Err.Error())
	}
	r.describeMemory(&b)
	r.describeNeeds(&b)
	if len(r.Unchecked)+len(r.Notes) > 0 {
		b.WriteString("Not checked:\n")
	}
	for _, what := range slices.Concat(r.Unchecked, r.Notes) {
		fmt.Fprintf(&b, "  %s\n", what)
	}
	return b.String()
}

const defaultDatabases = 16

func (r *Report) describeNeeds(b *strings.Builder) {
	for _, obstacle := range r.Needs.Obstacles() {
		fmt.Fprintf(b, "Users: %s.\n", obstacle)
	}
	if spec := r.Needs.Spec(r.Databases); len(spec) > 0 {
		fmt.Fprintf(b, "Settings: to behave like the source, a cluster needs this in its spec:\n  %s\n", strings.Join(spec, "\n  "))
	}
}

// pod is the smallest that holds the keys, and as many as a cache keeps at the source.
func (r *Report) pod() pod { return podFor(max(r.Bytes, r.Needs.CacheBytes())) }

func (r *Report) describeCommands(b *strings.Builder) {
	switch {
	case r.FromFile:
		b.WriteString("Commands: a file does not tell which are in use; check the live server too.\n")
	case len(r.Commands) == 0 && r.CommandsUnknown:
		b.WriteString("Commands: not checked.\n")
	case len(r.Commands) == 0:
		b.WriteString("Commands: Lockstep lacks none that the source has counted since its start or CONFIG RESETSTAT.\n")
	default:
		b.WriteString("Commands: Lockstep lacks these, which the source has counted since its start or CONFIG RESETSTAT:\n")
	}
	for _, c := range r.Commands {
		remark := ""
		if c.Admin {
			remark = ", for administrators only"
		}
		c.describe(b, remark)
	}
}

func (r *Report) describeRenamed(b *strings.Builder) {
	if len(r.Renamed) > 0 {
		b.WriteString("Renamed: the source runs these under other names (rename-command), which a cluster cannot have:\n")
	}
	for _, c := range r.Renamed {
		remark := "; clients must use this name in Lockstep"
		if c.Replicated {
			remark = "; each call would stop replication, so give it this name back"
		}
		c.describe(b, remark)
	}
}

func (c Command) describe(b *strings.Builder, remark string) {
	name := fmt.Sprintf("%.100q", c.Name)
	fmt.Fprintf(b, "  %s (calls: %d%s)\n", name[1:len(name)-1], c.Calls, remark)
}

// PodSize returns the memory limit and the volume that a pod needs for the keys, as quantities of Kubernetes.
func (r *Report) PodSize() (memory, volume string) {
	pod := r.pod()
	return quantity(pod.limit), fmt.Sprint((3*pod.data+1023)/1024, "Gi")
}

func (r *Report) describeMemory(b *strings.Builder) {
	pod := r.pod()
	memory, volume := r.PodSize()
	fmt.Fprintf(b, "Memory: the keys take about %dMi in Lockstep.\n", mebibytes(r.Bytes))
	fmt.Fprintf(b, "  Give each pod a memory limit of at least %s (maxmemory: %dMi) and a volume of %s, and more for growth.\n",
		memory, pod.data, volume)
	if 32*mebibytes(r.LargestBytes) > pod.limit {
		fmt.Fprintf(b, "  The largest key, %v, takes %dMi. A value above a 32nd of the limit needs headroom while it is written.\n",
			r.Largest, mebibytes(r.LargestBytes))
	}
}

func mebibytes(bytes int64) int64 { return (bytes + 1<<20 - 1) >> 20 }

func quantity(mebibytes int64) string {
	if mebibytes%1024 == 0 {
		return fmt.Sprint(mebibytes/1024, "Gi")
	}
	return fmt.Sprint(mebibytes, "Mi")
}

// pod is a memory limit, and the maxmemory that the operator sets for it by default, both in MiB.
type pod struct{ limit, data int64 }

// pods repeats the operator's memory plan, which would link Kubernetes into this program. A test compares the two.
var pods = []pod{{128, 34}, {256, 110}, {512, 262}, {768, 503}, {1024, 706}, {1536, 1084}, {2048, 1462}, {3072, 2218}, {4096, 2974}}

// podFor returns the smallest pod that holds the data, and a tenth more for the tables' growth and the clients.
func podFor(bytes int64) pod {
	needed := mebibytes(bytes + bytes/10)
	for _, p := range pods {
		if p.data >= needed {
			return p
		}
	}
	last, before := pods[len(pods)-1], pods[len(pods)-2]
	perGiB := last.data - before.data
	more := (needed - last.data + perGiB - 1) / perGiB
	return pod{last.limit + 1024*more, last.data + perGiB*more}
}
