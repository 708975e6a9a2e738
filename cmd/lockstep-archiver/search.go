package main

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/restore"
	"github.com/lockstep-db/lockstep/internal/timestamp"
)

func newSearchCommand() *cobra.Command {
	var (
		read readFlags
		q    restore.Query
	)
	cmd := &cobra.Command{
		Use: control.CommandSearch + " --from URL [--match PATTERN] [--command NAME] [--since TIME]", Args: cobra.NoArgs,
		Short:   "Find writes by key, command and time",
		Example: "  lockstep-archiver search --from s3://backups/shop --match 'user:*' --command DEL,UNLINK --since 2h",
	}
	read.register(cmd)
	read.registerSet(cmd)
	keyFlags(cmd, &q.Keys)
	f := cmd.Flags()
	names := f.StringArray(control.FlagKey, nil, "the `name` of a key, in which no character is special; may be repeated")
	f.StringSliceVar(&q.Commands, control.FlagCommand, nil, "only these commands, as replicas get them")
	since := f.String(control.FlagSince, "24h", "where to begin: a time, or a period before the end such as 2h or 7d")
	f.String(control.FlagUntil, "", "where to end: a time, or a period before now (default: the end of the archive)")
	f.StringVar(&q.History, control.FlagHistory, "", historyUsage)
	f.IntVar(&q.Limit, control.FlagLimit, 20, "how many writes to show; all are counted")
	f.BoolVar(&q.Latest, control.FlagLatest, false, "show the last writes that match instead of the first")
	f.BoolVar(&q.Values, control.FlagValues, false, "show each write with its arguments; long ones are cut")
	asJSON := f.Bool(control.FlagJSON, false, "print JSON")
	cmd.RunE = func(*cobra.Command, []string) error {
		for _, name := range *names {
			q.Patterns = append(q.Patterns, control.PatternOf(name))
		}
		if err := completeQuery(cmd, &q, *since); err != nil {
			return err
		}
		location, err := read.open(cmd)
		if err != nil {
			return err
		}
		defer location.Bucket.Close()
		found, err := location.Search(cmd.Context(), q)
		if err != nil {
			return read.withSetHint(cmd, err)
		}
		if *asJSON {
			return json.NewEncoder(cmd.OutOrStdout()).Encode(found)
		}
		found.Print(cmd.OutOrStdout())
		return nil
	}
	return cmd
}

func completeQuery(cmd *cobra.Command, q *restore.Query, since string) error {
	var isPeriod bool
	q.Last, isPeriod = timestamp.ParsePeriod(since)
	// Two periods count from the same moment: --since 1h --until 10m is fifty minutes long.
	if !isPeriod || timestamp.IsPeriod(cmd.Flag(control.FlagUntil).Value.String()) {
		if err := parseTime(cmd, control.FlagSince, &q.Since); err != nil {
			return err
		}
	}
	switch err := parseTime(cmd, control.FlagUntil, &q.Until); {
	case err != nil:
		return err
	case q.Since != nil && q.Until != nil && !q.Since.Before(*q.Until):
		return errors.New("--since must be earlier than --until")
	case q.Limit < 0:
		return fmt.Errorf("--limit is %d: want 0 or more", q.Limit)
	}
	return nil
}
