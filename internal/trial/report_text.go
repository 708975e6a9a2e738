package trial

import (
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/dustin/go-humanize"

	"github.com/lockstep-db/lockstep/internal/human"
	"github.com/lockstep-db/lockstep/internal/needs"
)

const whereToReport = "attach the report of a run with --anonymous to a bug report, as docs/CONTRIBUTING.md describes"

// String is the report for people: a label and its lines for each subject on which there is something to say.
func (r Report) String() string {
	var b strings.Builder
	for _, section := range []struct {
		label string
		lines []string
	}{
		{"Source:", r.sourceLines()}, {"Cost:", r.costLines()}, {"Followed:", r.followedLines()}, {"Result:", r.resultLines()},
		{"Streams:", r.streamLines()}, {"Obstacles:", r.obstacleLines()}, {"Commands:", r.commandLines()}, {"Memory:", r.memoryLines()},
		{"Speed:", r.speedLines()}, {"Not shown:", r.blindSpots()}, {"Archive:", r.archiveLines()}, {"Next:", r.nextLines()},
	} {
		for _, line := range section.lines {
			fmt.Fprintf(&b, "%-10s %s\n", section.label, strings.Map(printable, line))
			section.label = ""
		}
	}
	return b.String()
}

// printable is for the texts of errors, which may quote the source.
func printable(c rune) rune {
	if unicode.IsPrint(c) {
		return c
	}
	return ' '
}

func (s SourceReport) String() string {
	role := "a primary"
	if s.Replica {
		role = "a replica"
	}
	if s.Shard {
		role += " in a cluster"
	}
	return fmt.Sprintf("%s %s, %s with %s", s.Product, s.Version, role, counted(s.Keys, "key"))
}

func (r Report) sourceLines() []string {
	switch s := r.Source; {
	case s.Product != "" && s.Address != "":
		return []string{s.String() + ", at " + s.Address}
	case s.Product != "":
		return []string{s.String()}
	case s.Address != "":
		return []string{s.Address}
	}
	return nil
}

func (r Report) costLines() []string {
	if r.Source.Snapshots == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the source made %s, and nothing was written to it", counted(int64(r.Source.Snapshots), "snapshot"))}
}

func (r Report) followedLines() []string {
	f := r.Followed
	if f == nil {
		return nil
	}
	lines := []string{fmt.Sprintf("%s, %s of stream", duration(f.Seconds), human.ShortBytes(f.To-f.From))}
	if f.Writes > 0 {
		lines[0] += fmt.Sprintf(", %s of %s", counted(f.Writes, "write"), counted(int64(f.Commands), "command"))
	}
	if r.EndedEarly != "" {
		lines = append(lines, "ended early, because "+r.EndedEarly)
	}
	return lines
}

var aspectTexts = map[Aspect]string{
	OnlyAtSource: "only the source has it", OnlyInLockstep: "only Lockstep has it",
	InType: "the type differs", InValue: "the value differs", InTTL: "the TTL differs",
}

func (r Report) resultLines() []string {
	c := r.Compared
	switch {
	case r.Cause != nil && r.Cause.Detail != "":
		return []string{"incomplete: " + r.Cause.Problem, "(" + r.Cause.Detail + ")"}
	case r.Cause != nil:
		return []string{"incomplete: " + r.Cause.Problem}
	case c == nil:
		return []string{"Lockstep cannot load the source's data, so nothing was compared"}
	case c.Different == 0 && r.hasObstacles():
		return []string{"Lockstep cannot take all that the source uses. There is no other difference in " + counted(c.Keys, "key")}
	case c.Different == 0:
		return []string{fmt.Sprintf("the same data in %s, at offset %s", counted(c.Keys, "key"), count(r.Followed.To))}
	}
	lines := []string{fmt.Sprintf("%s in %s, at offset %s:",
		counted(c.Different, "difference"), counted(c.Keys, "key"), count(r.Followed.To))}
	for _, d := range c.Examples {
		lines = append(lines, fmt.Sprintf("  %s%v: %s", d.Type, d.Key, aspectTexts[d.Aspect]))
	}
	return append(lines, andMore(c.Different, len(c.Examples))...)
}

// String begins with a space, unless it is empty, as for database 0 of an anonymous report.
func (k Key) String() (text string) {
	if k.Name != "" {
		text = ` "` + k.Name + `"`
	}
	if k.DB != 0 {
		text += fmt.Sprint(" in database ", k.DB)
	}
	return text
}

func andMore(total int64, shown int) []string {
	if shown == 0 || total == int64(shown) {
		return nil
	}
	return []string{fmt.Sprintf("  and %s more", count(total-int64(shown)))}
}

func withDetail(text, detail string) string {
	if detail == "" {
		return text
	}
	return text + ": " + detail
}

func (r Report) streamLines() []string {
	if r.Compared == nil || r.Compared.Bookkeeping == 0 {
		return nil
	}
	return []string{
		"entries-read, delivery counts or idle consumers differ in " + counted(r.Compared.Bookkeeping, "stream") + ",",
		"which is no finding, because the source does not replicate those exactly",
	}
}

func (r Report) obstacleLines() (lines []string) {
	if r.RefusedSnapshot != nil {
		lines = append(lines, withDetail("Lockstep refuses the source's snapshot", r.RefusedSnapshot.Detail))
	}
	for _, l := range r.LackingTypes {
		lines = append(lines, fmt.Sprintf("Lockstep cannot store %s (%s found)", l.What, count(l.Count)))
		for _, key := range l.Examples {
			lines = append(lines, fmt.Sprint(" ", key))
		}
		lines = append(lines, andMore(l.Count, len(l.Examples))...)
	}
	for _, l := range r.FailedLibraries {
		lines = append(lines, withDetail(fmt.Sprint("Lockstep cannot load a function library", Key{Name: l.Name}), l.Detail))
	}
	for _, f := range r.FailedWrites {
		lines = append(lines, withDetail(fmt.Sprintf("Lockstep could not apply %s of %s", counted(f.Count, "call"), f.Command), f.Detail))
	}
	return append(lines, r.Needs.Obstacles()...)
}

func (r Report) commandLines() []string {
	switch {
	case r.CommandsInUse == 0 || (r.Cause != nil && len(r.LackingCommands) == 0):
		return nil
	case len(r.LackingCommands) == 0:
		return []string{fmt.Sprintf("Lockstep has all %d that the source has counted", r.CommandsInUse)}
	}
	lines := []string{fmt.Sprintf("Lockstep lacks %d of the %d that the source has counted since its start or CONFIG RESETSTAT:",
		len(r.LackingCommands), r.CommandsInUse)}
	for _, c := range r.LackingCommands {
		remark := ""
		switch {
		case c.Renamed && c.Harmless:
			remark = ", under another name; clients must use this one"
		case c.Renamed:
			remark = ", under another name, which would stop replication"
		case c.Harmless:
			remark = ", for administrators only"
		}
		lines = append(lines, fmt.Sprintf("  %s (%s%s)", c.Name, counted(c.Calls, "call"), remark))
	}
	return lines
}

func (r Report) memoryLines() []string {
	if r.Compared == nil {
		return nil
	}
	return []string{fmt.Sprintf("%s in Lockstep, %s at the source", human.ShortBytes(r.Memory.LockstepBytes),
		human.ShortBytes(r.Memory.SourceBytes))}
}

func (r Report) speedLines() []string {
	if r.Followed == nil || r.Followed.Writes == 0 {
		return nil
	}
	return []string{fmt.Sprintf("Lockstep applied the writes of %s in %s",
		duration(r.Followed.Seconds), duration(r.Followed.AppliedSeconds))}
}

func (r Report) blindSpots() []string {
	if r.Cause != nil {
		return nil
	}
	lines := []string{"replies to reads, the code of scripts, latency, and a failover", needs.Options}
	lines = append(lines, r.Needs.Unseen...)
	if r.Compared != nil && r.Followed.Writes == 0 {
		lines = append(lines, "any write, because the source had none meanwhile")
	}
	if r.Source.Replica {
		lines = append(lines, "the commands that clients send to the primary: lockstep-copy -check lists those",
			"the primary's settings and users, if they are not those of this replica")
	}
	if r.Source.Shard {
		lines = append(lines, "the cluster's other shards, each of which needs a trial of its own")
	}
	return lines
}

func (r Report) archiveLines() []string {
	switch {
	case r.NotKept != nil:
		return []string{withDetail("the recording could not be kept", r.NotKept.Detail)}
	case r.Kept != "":
		return []string{fmt.Sprintf("%s has the source's data; lockstep-archiver restore --from %[1]s DIR loads it", r.Kept)}
	}
	return nil
}

func (r Report) nextLines() (lines []string) {
	switch r.Verdict {
	case Incomplete:
		return []string{r.Cause.Remedy + "."}
	case Different:
		if len(r.LackingTypes) > 0 {
			return []string{"Delete the keys that Lockstep cannot store, or move them elsewhere, and run the trial again.",
				"docs/reference/migration.md explains each finding."}
		}
		return []string{"docs/reference/migration.md explains each finding. If Lockstep should have done better,", whereToReport}
	case Same:
	}
	lines = []string{"docs/moving-in.md shows how to migrate. The data needs this spec, and more to grow:"}
	for _, line := range append(r.sizeLines(), r.Needs.Spec(r.Databases)...) {
		lines = append(lines, "  "+line)
	}
	return lines
}

// sizeLines are the part of a spec that holds the data.
func (r Report) sizeLines() []string {
	return []string{"resources: {limits: {memory: " + r.Memory.PodLimit + "}}", "storage: {size: " + r.Memory.Volume + "}"}
}

func count(n int64) string { return humanize.Comma(n) }

func counted(n int64, noun string) string { return count(n) + " " + human.Plural(n, noun, noun+"s") }

// duration keeps about three digits.
func duration(seconds float64) string {
	d := time.Duration(seconds * float64(time.Second))
	switch {
	case d >= 10*time.Second:
		return d.Round(time.Second).String()
	case d >= time.Second:
		return d.Round(100 * time.Millisecond).String()
	}
	return max(d, time.Millisecond).Round(time.Millisecond).String()
}
