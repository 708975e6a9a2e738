package plugin

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
	"github.com/lockstep-db/lockstep/internal/lostwrites"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/internal/timestamp"
)

// lostWritesFormats are the values of --output, besides the default for people.
var lostWritesFormats = []string{"json", "yaml", "commands", "resp"}

// lostWrites is one run of the verb lost-writes.
type lostWrites struct {
	plugin *plugin

	login                      login
	query                      lostwrites.Query
	db                         int
	since, until, file, format string

	files    []lostwrites.File
	failures error // of the instances that could not be asked
	hangUps  []func() error
}

func (p *plugin) lostWritesCommand() *cobra.Command {
	l := &lostWrites{plugin: p}
	cmd := p.verb("lost-writes NAME", "List the writes that failovers have lost, or print them as commands", l.run,
		"lost-writes demo --since 2h", "lost-writes demo --match 'order:*' -o commands > lost.txt   # review, then: cli demo < lost.txt")
	f := cmd.Flags()
	f.StringArrayVar(&l.query.Patterns, "match", nil, "pattern of keys, as for SCAN; may be repeated")
	f.StringSliceVar(&l.query.Commands, "command", nil, "name of a command, such as DEL; may be repeated")
	f.IntVar(&l.db, "db", -1, "only this database; -1 for all")
	f.StringVar(&l.since, "since", "", "a time, or how long before --until or now, such as 2h or 7d")
	f.StringVar(&l.until, "until", "", "leave out what was written at this time and later")
	f.IntVar(&l.query.Limit, "limit", 20, "how many writes to list; all are counted, and -o commands and -o resp print all")
	f.StringVar(&l.file, "file", "", "read only the file of this name, as the event TailSaved gives it")
	f.StringVarP(&l.format, "output", "o", "",
		"json or yaml; commands, one on each line, for kubectl lockstep cli; or resp, for redis-cli --pipe")
	f.StringVar(&l.login.instance, "instance", "", "ask only this instance")
	f.DurationVar(&p.timeout, "timeout", 0, "give up after this long, such as 5m")
	l.login.addUserFlags(cmd)
	cobra.CheckErr(cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(lostWritesFormats, cobra.ShellCompDirectiveNoFileComp)))
	return cmd
}

func (l *lostWrites) run(ctx context.Context, args []string) error {
	if err := l.completeQuery(time.Now()); err != nil {
		return err
	}
	defer func() {
		for _, hangUp := range l.hangUps {
			_ = hangUp() // a tunnel that has failed has made a read fail too
		}
	}()
	if err := l.plugin.onEither(l.listCluster, l.listSet)(ctx, args); err != nil {
		return err
	}
	if l.file != "" && len(l.files) == 0 {
		missing := fmt.Errorf("no instance that has answered has the file %q; without --file, all files are read", l.file)
		return errors.Join(missing, l.failures)
	}
	return cmp.Or(errors.Join(l.print(), l.failures), context.Cause(ctx))
}

func (l *lostWrites) completeQuery(now time.Time) (err error) {
	q := &l.query
	if l.format != "" && !slices.Contains(lostWritesFormats, l.format) {
		return fmt.Errorf("--output %q: want one of %s", l.format, strings.Join(lostWritesFormats, ", "))
	}
	if q.Limit < 0 {
		return fmt.Errorf("--limit is %d: want 0 or more", q.Limit)
	}
	if l.db < -1 {
		return fmt.Errorf("--db is %d: want the number of a database, or -1 for all", l.db)
	}
	if l.db >= 0 {
		q.DB = &l.db
	}
	if l.until != "" {
		if q.Until, err = timestamp.Parse(l.until); err != nil {
			return fmt.Errorf("--until: %w", err)
		}
	}
	if period, isPeriod := timestamp.ParsePeriod(l.since); isPeriod {
		q.Since = cmp.Or(q.Until, now).Add(-period)
	} else if l.since != "" {
		if q.Since, err = timestamp.Parse(l.since); err != nil {
			return fmt.Errorf("--since: %w, or a period such as 2h or 7d", err)
		}
	}
	if !q.Until.IsZero() && !q.Since.Before(q.Until) {
		return errors.New("--since must be earlier than --until")
	}
	return nil
}

func (l *lostWrites) listSet(ctx context.Context, set *v1alpha1.LockstepShardSet, args []string) error {
	if l.login.instance != "" {
		return needsAShard(ctx, set, args)
	}
	shards, err := l.plugin.shardsOf(ctx, set)
	for i := range shards {
		err = errors.Join(err, l.listCluster(ctx, &shards[i], args))
	}
	return err
}

// listCluster asks every instance, since the status names only the newest file of each.
func (l *lostWrites) listCluster(ctx context.Context, c *v1alpha1.LockstepCluster, _ []string) error {
	names := instanceNames(c)
	if l.login.instance != "" {
		m, err := member(c, l.login.instance)
		if err != nil {
			return err
		}
		names = []string{m.Name}
	}
	if len(names) == 0 {
		return fmt.Errorf("%s has no instances yet: see kubectl lockstep status %s", c.Name, c.Name)
	}
	shard, err := l.shardOf(ctx, c)
	if err := cmp.Or(awake(c), err); err != nil {
		return err
	}
	for _, m := range c.Status.Members {
		if m.SetAside != nil && slices.Contains(names, m.Name) {
			// A standby, and a primary whose lost commands have left the backlog, keep lost writes only in this form.
			fmt.Fprintf(l.plugin.ErrOut, "warning: %s has set its whole data aside, which may hold further lost writes; "+
				"kubectl lockstep restore-keys %s --set-aside %[1]s reads it\n", m.Name, c.Name)
		}
	}
	for _, name := range names {
		if err := l.listInstance(ctx, c, name, shard); err != nil {
			l.failures = errors.Join(l.failures, fmt.Errorf("%s could not be asked, and may have more lost writes: %w", name, err))
		}
	}
	return nil
}

// shardOf returns the zero Shard for a cluster that belongs to no set.
func (l *lostWrites) shardOf(ctx context.Context, c *v1alpha1.LockstepCluster) (shard lostwrites.Shard, _ error) {
	if c.ShardSet() == "" {
		return shard, nil
	}
	set, err := l.plugin.getSet(ctx, c.ShardSet())
	if err != nil {
		return shard, err
	}
	shard.Name = c.Name
	for _, s := range set.Status.Shards {
		if s.Name == c.Name && s.Slots != "" {
			shard.Slots, err = slots.ParseSet(s.Slots)
		}
	}
	return shard, err
}

func (l *lostWrites) listInstance(ctx context.Context, c *v1alpha1.LockstepCluster, name string, shard lostwrites.Shard) error {
	as := l.login
	as.instance = name
	server, hangUp, err := l.plugin.openConsole(ctx, c, as)
	if err != nil {
		return err
	}
	l.hangUps = append(l.hangUps, hangUp)
	listing, err := server.Strings("REPLCHECK", "LOSTWRITES")
	if _, refused := errors.AsType[console.Refusal](err); refused {
		return fmt.Errorf("%w (this needs a user with +replcheck|lostwrites)", err)
	}
	if err != nil {
		return cmp.Or(hangUp(), err)
	}
	for pair := range slices.Chunk(listing, 2) {
		file := lostwrites.File{Instance: name, Name: pair[0], Shard: shard}
		if file.Bytes, err = strconv.ParseInt(pair[len(pair)-1], 10, 64); err != nil {
			return fmt.Errorf("read the list of files: %w", err)
		}
		file.ReadAt = func(offset int64) ([]byte, error) {
			piece, err := server.Strings("REPLCHECK", "LOSTWRITES", pair[0], strconv.FormatInt(offset, 10))
			return []byte(strings.Join(piece, "")), err
		}
		if l.file == "" || l.file == file.Name {
			l.files = append(l.files, file)
		}
	}
	return nil
}

func (l *lostWrites) print() error {
	out, errOut := l.plugin.Out, l.plugin.ErrOut
	var export *lostwrites.Exporter
	switch l.format {
	case "commands":
		export = lostwrites.NewLineExporter(out)
	case "resp":
		export = lostwrites.NewRESPExporter(out)
	}
	found, err := lostwrites.Search(l.files, l.query, export)
	switch l.format {
	case "":
		found.Print(out)
	case "json", "yaml":
		return errors.Join(err, printAs(out, l.format, found))
	default:
		fmt.Fprintf(errOut, "%d lost writes were printed. Review them before a replay: they may overwrite newer values.\n", found.Total)
	}
	for _, warning := range found.Warnings {
		fmt.Fprintln(errOut, "warning:", warning)
	}
	return err
}

func printAs(out io.Writer, format string, value any) error {
	text, err := json.MarshalIndent(value, "", "    ")
	text = append(text, '\n')
	if err == nil && format == "yaml" {
		text, err = yaml.JSONToYAML(text)
	}
	if err == nil {
		_, err = out.Write(text)
	}
	return err
}
