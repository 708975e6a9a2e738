package main

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/bucket/cloud"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/restore"
	"github.com/lockstep-db/lockstep/internal/timestamp"
)

// readFlags are those of all subcommands that read an archive.
type readFlags struct {
	from, archive, namespace string
	set, shardOf             string
	store                    cloud.Options
}

func (r *readFlags) register(cmd *cobra.Command) {
	r.registerOptional(cmd)
	cobra.CheckErr(cmd.MarkFlagRequired(control.FlagFrom))
}

// registerOptional is for a subcommand that can do without an archive.
func (r *readFlags) registerOptional(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&r.from, control.FlagFrom, "", "the location to read")
	f.StringVar(&r.archive, control.FlagArchive, "", "which archive, if the location has several")
	f.StringVar(&r.namespace, control.FlagNamespace, os.Getenv(control.EnvNamespace),
		"read another namespace's archive only if --archive names it")
	f.StringVar(&r.store.CAFile, control.FlagStoreCA, "", "a private CA of the store, in PEM")
}

func (r *readFlags) open(cmd *cobra.Command) (restore.Location, error) {
	r.store.Log = logger(cmd)
	b, err := cloud.Open(cmd.Context(), r.from, r.store)
	return restore.Location{Bucket: b, Archive: r.archive, Namespace: r.namespace, Set: r.set, ShardOf: r.shardOf, Log: logger(cmd)}, r.withSetHint(cmd, err)
}

const historyUsage = "which history: an ID from list, or " + control.NewestHistory

// targetFlags registers the flags that choose a state. parse completes target.
func targetFlags(cmd *cobra.Command, target *restore.Target) (parse func() error) {
	f := cmd.Flags()
	f.String(control.FlagUntil, "", "leave out the writes from this time on, such as 2026-03-01T12:00:00Z, or 10m for ten minutes ago")
	f.BoolVar(&target.BeforeFlush, control.FlagBeforeFlush, false, "stop just before the last FLUSHALL or FLUSHDB")
	f.StringVar(&target.Backup, control.FlagBackup, "", "restore the backup of this name")
	f.StringVar(&target.History, control.FlagHistory, "", historyUsage)
	cmd.MarkFlagsMutuallyExclusive(control.FlagUntil, control.FlagBeforeFlush, control.FlagBackup)
	cmd.MarkFlagsMutuallyExclusive(control.FlagHistory, control.FlagBackup)
	return func() (err error) {
		// An empty value, as from an unset shell variable, must not mean the latest state.
		for flag, name := range map[string]string{control.FlagBackup: target.Backup, control.FlagHistory: target.History} {
			if err := archive.CheckName(name); err != nil && f.Changed(flag) {
				return fmt.Errorf("--%s: %w", flag, err)
			}
		}
		return parseTime(cmd, control.FlagUntil, &target.Until)
	}
}

// parseTime sets to if the flag was given.
func parseTime(cmd *cobra.Command, name string, to **time.Time) error {
	flag := cmd.Flag(name)
	if !flag.Changed {
		return nil
	}
	t, err := timestamp.ParseOrAgo(flag.Value.String(), time.Now())
	if err != nil {
		return fmt.Errorf("--%s: %w", name, err)
	}
	*to = &t
	return nil
}

func parsePosition(text string) (*control.Position, error) {
	id, digits, _ := strings.Cut(text, ":")
	offset, err := strconv.ParseInt(digits, 10, 64)
	if id == "" || err != nil || offset < 0 {
		return nil, errors.New("want a replication ID and an offset, with a colon between them")
	}
	return &control.Position{ID: id, Offset: offset}, nil
}

func keyFlags(cmd *cobra.Command, keys *restore.Keys) {
	cmd.Flags().StringArrayVar(&keys.Patterns, control.FlagMatch, nil, "a `pattern` of keys as for SCAN, such as 'user:*'; may be repeated")
	cmd.Flags().Func(control.FlagDB, "only the database with this `number`", func(text string) error {
		db, err := strconv.Atoi(text)
		if keys.DB = &db; err != nil || db < 0 {
			return errors.New("want a number from 0 on")
		}
		return nil
	})
}
