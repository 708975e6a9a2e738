package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/keyreport"
)

// keysVerb is one invocation of "keys".
type keysVerb struct {
	*plugin
	login    login
	question keyreport.Question
	compare  string // a file
}

func (p *plugin) keysCommand() *cobra.Command {
	k := &keysVerb{plugin: p}
	cmd := p.withOutput(p.verb("keys NAME", "Show what fills the memory: keys by pattern, the largest keys, and what has grown",
		p.onEither(k.ofCluster, k.ofSet),
		"keys demo", "keys demo --match 'bull:mail:*'", "keys demo --group 'sess:*' --group 'user:*:cart'",
		"keys demo -o json > monday.json", "keys demo --compare monday.json"))
	k.login.addFlags(cmd)
	flags := cmd.Flags()
	flags.StringArrayVar(&k.question.Groups, "group", nil, "count by this glob instead of learned patterns; repeat it for more")
	flags.StringVar(&k.question.Match, "match", "", "count only keys that match this glob")
	flags.StringVar(&k.compare, "compare", "", "count as this saved report did, and sort by growth")
	flags.Lookup("output").Usage = "print the report as json or yaml"
	cmd.MarkFlagsMutuallyExclusive("compare", "group")
	cmd.MarkFlagsMutuallyExclusive("compare", "match")
	return cmd
}

func (k *keysVerb) warn(format string, args ...any) {
	fmt.Fprintln(k.ErrOut, "Warning:", display.Escape(fmt.Sprintf(format, args...)))
}

func (k *keysVerb) ofCluster(ctx context.Context, c *v1alpha1.LockstepCluster, _ []string) error {
	return k.count(ctx, c.Name, []keyreport.Target{k.target(c)})
}

func (k *keysVerb) ofSet(ctx context.Context, set *v1alpha1.LockstepShardSet, _ []string) error {
	if k.login.instance != "" {
		return needsAShard(ctx, set, nil)
	}
	shards, err := k.shardsOf(ctx, set)
	if err != nil {
		return err
	}
	var targets []keyreport.Target
	move := set.Status.Move
	for _, s := range set.Status.Shards {
		i := slices.IndexFunc(shards, func(c v1alpha1.LockstepCluster) bool { return c.Name == s.Name })
		switch receives := move != nil && move.To == s.Name; {
		case s.Slots == "" && !receives:
		case i < 0:
			targets = append(targets, unreachable(s.Name, errors.New("the shard's cluster does not exist")))
		default:
			targets = append(targets, k.target(&shards[i]))
		}
	}
	if len(targets) == 0 {
		return fmt.Errorf("no shard of %s has slots: see kubectl lockstep status %s", set.Name, set.Name)
	}
	err = k.count(ctx, set.Name, targets)
	if now, noSet := k.getSet(ctx, set.Name); move != nil || (noSet == nil && now.Status.LastMove != set.Status.LastMove) {
		k.warn("slots were moving, so their keys may have counted twice or not at all")
	}
	return err
}

func unreachable(cluster string, why error) keyreport.Target {
	return keyreport.Target{
		Source:  keyreport.Source{Cluster: cluster},
		Connect: func(context.Context) (console.Session, error) { return nil, why },
	}
}

// target chooses the instance that counts: a replica, so that clients that write do not share its time.
func (k *keysVerb) target(c *v1alpha1.LockstepCluster) keyreport.Target {
	if err := awake(c); err != nil {
		return unreachable(c.Name, err)
	}
	m, err := bestReplica(c)
	switch {
	case k.login.instance != "":
		m, err = member(c, k.login.instance)
	case err != nil && c.Status.Primary == "":
		err = fmt.Errorf("it has neither a ready replica nor a primary: see kubectl lockstep status %s, or give --instance", c.Name)
	case err != nil:
		fmt.Fprintf(k.ErrOut, "%s has no ready replica, so its primary counts.\n", c.Name)
		m, err = member(c, c.Status.Primary)
	}
	if err != nil {
		return unreachable(c.Name, err)
	}
	l := k.login
	l.instance = m.Name
	return keyreport.Target{
		Source: keyreport.Source{
			Cluster: c.Name, Instance: m.Name, Role: strings.ToLower(string(m.Role)), LagBytes: m.LagBytes,
			UsedBytes: c.Status.Memory.UsedBytes, MaxBytes: c.Status.Memory.MaxBytes,
		},
		Connect: func(ctx context.Context) (console.Session, error) { return k.openSession(ctx, c, l) },
	}
}

// earlierReport is nil without --compare.
func (k *keysVerb) earlierReport(name string) (*keyreport.Report, error) {
	if k.compare == "" {
		return nil, nil
	}
	file, err := os.Open(k.compare)
	if err != nil {
		return nil, fmt.Errorf("--compare: %w", err)
	}
	defer file.Close()
	earlier, err := keyreport.Read(file)
	if err != nil {
		return nil, fmt.Errorf("--compare: %s is no report: %w; save one with kubectl lockstep keys %s -o json", k.compare, err, name)
	}
	if earlier.Namespace != k.namespace || earlier.Name != name {
		k.warn("%s is a report of %s/%s, not of %s/%s", k.compare, earlier.Namespace, earlier.Name, k.namespace, name)
	}
	if !earlier.Complete {
		k.warn("%s is incomplete, so the keys that it lacks look like growth", k.compare)
	}
	return earlier, nil
}

func (k *keysVerb) count(ctx context.Context, name string, targets []keyreport.Target) error {
	if err := k.question.Check(); err != nil {
		return fmt.Errorf("--group or --match: %w", err)
	}
	earlier, err := k.earlierReport(name)
	if err != nil {
		return err
	}
	if earlier != nil {
		k.question = earlier.Question()
	}
	progress := &progressLine{out: k.ErrOut, inPlace: terminal(k.ErrOut) != nil, shownAt: time.Now()}
	report, err := keyreport.Count(ctx, targets, k.question, progress.show)
	progress.clear()
	if err != nil {
		return err
	}
	report.Namespace, report.Name = k.namespace, name
	if earlier != nil {
		report.Compare(earlier)
	}
	var failures []error
	for _, s := range report.Sources {
		if s.Error != "" {
			failures = append(failures, fmt.Errorf("count the keys of %s: %s", cmp.Or(s.Instance, s.Cluster), display.Escape(s.Error)))
		}
	}
	switch {
	case len(failures) == len(targets):
	case k.output != "":
		err = k.printModel(report)
	default:
		_, err = io.WriteString(k.Out, report.Text())
	}
	return errors.Join(append(failures, err)...)
}

// progressLine rewrites one line of a terminal, and adds a line to a log now and then.
type progressLine struct {
	out     io.Writer
	inPlace bool
	shownAt time.Time
}

func (l *progressLine) show(p keyreport.Progress) {
	const logPause = 5 * time.Second
	step := "Counting"
	if p.Sampling {
		step = "Learning the patterns"
	}
	text := fmt.Sprintf("%s: %s, %s keys", step, display.Percent(min(p.Share, 1)), display.Count(p.Visited))
	switch {
	case l.inPlace:
		l.clear()
		fmt.Fprint(l.out, text)
	case time.Since(l.shownAt) >= logPause:
		l.shownAt = time.Now()
		fmt.Fprintln(l.out, text)
	}
}

func (l *progressLine) clear() {
	if l.inPlace {
		fmt.Fprint(l.out, "\r\x1b[K")
	}
}
