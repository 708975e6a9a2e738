package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/restore"
	"github.com/lockstep-db/lockstep/internal/timestamp"
)

// readFlags are those of all subcommands that read an archive.
type readFlags struct {
	from, archive string
	store         bucket.Options
}

func (r *readFlags) register(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&r.from, control.FlagFrom, "", "the location to read")
	f.StringVar(&r.archive, control.FlagArchive, "", "which archive, if the location has several")
	f.StringVar(&r.store.CAFile, control.FlagStoreCA, "", "a private CA of the store, in PEM")
	cobra.CheckErr(cmd.MarkFlagRequired(control.FlagFrom))
}

func (r *readFlags) open(cmd *cobra.Command) (restore.Location, error) {
	b, err := bucket.Open(cmd.Context(), r.from, r.store)
	return restore.Location{Bucket: b, Archive: r.archive, Log: logger(cmd)}, err
}

// runAsJob makes cmd run job and report its result.
func runAsJob(cmd *cobra.Command, job func(args []string) (control.Result, error)) {
	path := cmd.Flags().String(control.FlagResultFile, "", "write the result to this file as JSON, also after a failure")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		result, failure := job(args)
		if failure != nil {
			result = control.Result{Outcome: restore.OutcomeOf(failure), Message: failure.Error()}
		} else {
			fmt.Fprintln(cmd.OutOrStdout(), result.Message)
		}
		if *path == "" {
			return failure
		}
		encoded, err := result.Encode()
		return errors.Join(failure, err, os.WriteFile(*path, encoded, 0o600))
	}
}

func newRestoreCommand() *cobra.Command {
	var (
		read   readFlags
		target restore.Target
		to     restore.Destination
	)
	cmd := &cobra.Command{
		Use: control.CommandRestore + " --from URL [--until TIME | --before-flush | --backup NAME] DIR", Args: cobra.ExactArgs(1),
		Short:   "Rebuild a data directory, by default with the latest state",
		Example: "  lockstep-archiver restore --from s3://backups/shop --before-flush data\n  lockstep-server --dir data --appendonly yes",
	}
	read.register(cmd)
	f := cmd.Flags()
	until := f.String(control.FlagUntil, "", "leave out the writes from this time on, such as 2026-03-01T12:00:00Z")
	f.BoolVar(&target.BeforeFlush, control.FlagBeforeFlush, false, "stop just before the last FLUSHALL or FLUSHDB")
	f.StringVar(&target.Backup, control.FlagBackup, "", "restore the backup of this name")
	f.BoolVar(&to.RDB, control.FlagRDB, false, "write DIR/dump.rdb instead of an AOF; needs a server's memory")
	f.StringVar(&to.Owner, control.FlagFor, "", "succeed without a change if DIR was restored for this owner before")
	f.BoolVar(&to.AllowEmpty, control.FlagAllowEmpty, false, "succeed without data if the location has no backup")
	cmd.MarkFlagsMutuallyExclusive(control.FlagUntil, control.FlagBeforeFlush, control.FlagBackup)
	runAsJob(cmd, func(args []string) (control.Result, error) {
		to.Dir = args[0]
		if result, done := to.Restored(); done {
			return result, nil
		}
		// An empty value, as from an unset shell variable, must not mean the latest state.
		if err := archive.CheckName(target.Backup); err != nil && f.Changed(control.FlagBackup) {
			return control.Result{}, fmt.Errorf("--backup: %w", err)
		}
		if f.Changed(control.FlagUntil) {
			t, err := timestamp.Parse(*until)
			if err != nil {
				return control.Result{}, fmt.Errorf("--until: %w", err)
			}
			target.Until = &t
		}
		location, err := read.open(cmd)
		if err != nil {
			return control.Result{}, err
		}
		defer location.Bucket.Close()
		return location.Restore(cmd.Context(), target, to)
	})
	return cmd
}

func newVerifyCommand() *cobra.Command {
	var read readFlags
	cmd := &cobra.Command{Use: control.CommandVerify + " --from URL", Args: cobra.NoArgs, Short: "Check every object, restore, and compare digests"}
	read.register(cmd)
	scratch := cmd.Flags().String(control.FlagScratch, "", "a directory with space for one restore (default $TMPDIR)")
	recent := cmd.Flags().Bool(control.FlagRecent, false, "download only the last two bases and the log behind them")
	runAsJob(cmd, func([]string) (control.Result, error) {
		location, err := read.open(cmd)
		if err != nil {
			return control.Result{}, err
		}
		defer location.Bucket.Close()
		return location.Verify(cmd.Context(), *scratch, *recent)
	})
	return cmd
}

func newListCommand() *cobra.Command {
	var read readFlags
	cmd := &cobra.Command{Use: control.CommandList + " --from URL", Args: cobra.NoArgs, Short: "Show the restorable ranges, the bases and the last flushes"}
	read.register(cmd)
	asJSON := cmd.Flags().Bool("json", false, "print JSON")
	cmd.RunE = func(*cobra.Command, []string) error {
		location, err := read.open(cmd)
		if err != nil {
			return err
		}
		defer location.Bucket.Close()
		listings, err := location.List(cmd.Context())
		if err == nil && *asJSON {
			return json.NewEncoder(cmd.OutOrStdout()).Encode(listings)
		}
		for _, l := range listings {
			printListing(cmd.OutOrStdout(), l)
		}
		return err
	}
	return cmd
}

func printListing(w io.Writer, l restore.Listing) {
	format := func(t time.Time) string { return archive.FormatTime(t.UnixMilli()) }
	fmt.Fprintf(w, "archive %s\n", l.Archive)
	for _, r := range l.Ranges {
		fmt.Fprintf(w, "  range   %s to %s\n", format(r.From), format(r.To))
	}
	for _, b := range l.Bases {
		fmt.Fprintf(w, "  base    %s  %d keys, %d bytes  %s\n", format(b.Time), b.Keys, b.Bytes, b.Name)
	}
	for _, f := range l.Flushes {
		fmt.Fprintf(w, "  flush   %s  %s\n", format(f.Time), f.Command)
	}
	for _, damage := range l.Damage {
		fmt.Fprintf(w, "  damage  %s\n", damage)
	}
}
