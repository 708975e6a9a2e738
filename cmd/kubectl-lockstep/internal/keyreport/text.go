package keyreport

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
	"github.com/lockstep-db/lockstep/internal/human"
	"github.com/lockstep-db/lockstep/internal/keymetrics"
)

// largestShown is how many keys the text lists. JSON has all.
const largestShown = 10

// Text is the report for people.
func (r *Report) Text() string {
	blocks := [][]string{r.summary()}
	if len(r.Groups) > 0 {
		blocks = append(blocks, r.groupTable())
	}
	if len(r.Largest) > 0 {
		blocks = append(blocks, r.largestTable())
	}
	if r.sharded() {
		blocks = append(blocks, r.shardTable())
	}
	var paragraphs []string
	for _, lines := range blocks {
		paragraphs = append(paragraphs, strings.Join(lines, "\n")+"\n")
	}
	return strings.Join(paragraphs, "\n")
}

func (r *Report) sharded() bool { return len(r.Sources) != 1 || r.Sources[0].Cluster != r.Name }

func (r *Report) summary() []string {
	amount := fmt.Sprintf("%s keys take %s", display.Count(r.Total.Keys), human.ShortBytes(r.Total.Bytes))
	if r.Match != "" {
		amount = fmt.Sprintf("%s keys match %s, and take %s", display.Count(r.Total.Keys), r.Match, human.ShortBytes(r.Total.Bytes))
	}
	line := fmt.Sprintf("%s (%d shards): %s", r.Name, len(r.Sources), amount)
	if !r.sharded() {
		source := r.Sources[0]
		line = fmt.Sprintf("%s (%s): %s", source.Instance, source.role(), amount)
		if source.MaxBytes > 0 {
			line += "; " + source.usage() + " used"
		}
	}
	lines := []string{line}
	if !r.Complete {
		lines = append(lines, "INCOMPLETE: these figures lack the shards that could not be counted.")
	}
	if r.Unseen.Keys > 0 {
		lines = append(lines, fmt.Sprintf("%s more keys take %s. They have expired, or their slots are moving.",
			display.Count(r.Unseen.Keys), human.ShortBytes(r.Unseen.Bytes)))
	}
	if r.ComparedWith != nil {
		lines = append(lines, fmt.Sprintf("Growth is since %s, %s ago.",
			r.ComparedWith.Format(time.RFC3339), display.Duration(r.Time.Sub(*r.ComparedWith))))
	}
	return lines
}

func (s Source) role() string {
	if s.LagBytes == nil {
		return s.Role
	}
	return fmt.Sprintf("%s, %s behind", s.Role, human.ShortBytes(*s.LagBytes))
}

func (s Source) usage() string {
	if s.MaxBytes == 0 {
		return "-"
	}
	return human.ShortBytes(s.UsedBytes) + " of " + human.ShortBytes(s.MaxBytes)
}

func share(part, whole int64) string {
	if whole == 0 {
		return "-"
	}
	return display.Percent(float64(part) / float64(whole))
}

func signed(n int64, spell func(int64) string) string {
	if n > 0 {
		return "+" + spell(n)
	}
	return spell(n)
}

func (r *Report) groupTable() []string {
	rows := [][]string{{"PATTERN", "DB", "TYPE", "KEYS", "MEMORY", "SHARE", "WITHOUT TTL"}}
	if r.ComparedWith != nil {
		rows[0] = append(rows[0], "GROWTH", "NEW KEYS")
	}
	for _, g := range r.Groups {
		pattern, kind := keymetrics.Other, cmp.Or(strings.Join(g.Types, ""), "-")
		if g.Pattern != "" {
			pattern = g.Pattern.String()
		}
		if g.New {
			pattern += " (new)"
		}
		if len(g.Types) > 1 {
			kind = "mixed"
		}
		row := []string{
			pattern, fmt.Sprint(g.Database), kind, display.Count(g.Keys), human.ShortBytes(g.Bytes),
			share(g.Bytes, r.Total.Bytes), share(g.WithoutTTL.Bytes, g.Bytes),
		}
		if g.Growth != nil {
			row = append(row, signed(g.Growth.Bytes, human.ShortBytes), signed(g.Growth.Keys, display.Count))
		}
		rows = append(rows, row)
	}
	return display.Table(rows, 3, 4, 5, 6, 7, 8)
}

func (r *Report) largestTable() []string {
	const widestName = 60
	rows := [][]string{{"LARGEST KEYS", "DB", "TYPE", "LENGTH", "MEMORY", "TTL"}}
	if r.sharded() {
		rows[0][1] = "SHARD" // a shard has only database 0
	}
	for _, key := range r.Largest[:min(len(r.Largest), largestShown)] {
		place, ttl := fmt.Sprint(key.Database), "none"
		if r.sharded() {
			place = key.Cluster
		}
		if key.TTLMillis != nil {
			const century = 100 * 365 * 24 * time.Hour // a longer time may not fit a Duration
			ttl = display.Duration(time.Duration(min(*key.TTLMillis, century.Milliseconds())) * time.Millisecond)
		}
		rows = append(rows, []string{
			display.Cut(key.Name.String(), widestName), place, key.Type, display.Count(key.Length), human.ShortBytes(key.Bytes), ttl,
		})
	}
	return display.Table(rows, 3, 4)
}

func (r *Report) shardTable() []string {
	rows := [][]string{{"SHARD", "KEYS", "MEMORY", "USED", "COUNTED BY"}}
	for _, s := range r.Sources {
		row := []string{s.Cluster, "?", "?", s.usage(), "nobody"}
		if s.Counted != nil {
			row[1], row[2], row[4] = display.Count(s.Counted.Keys), human.ShortBytes(s.Counted.Bytes), s.Instance+" ("+s.role()+")"
		}
		rows = append(rows, row)
	}
	return display.Table(rows, 1, 2)
}
