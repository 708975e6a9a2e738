package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/restore"
)

// runAsJob makes cmd run job and report its result.
func runAsJob(cmd *cobra.Command, job func(args []string) (control.Result, error)) {
	path := cmd.Flags().String(control.FlagResultFile, "", "write the result to this file as JSON, also after a failure")
	asJSON := cmd.Flags().Bool(control.FlagJSON, false, "print the result as JSON")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		result, failure := job(args)
		if failure != nil {
			result = control.Result{Outcome: restore.OutcomeOf(failure), Message: failure.Error(), Keys: result.Keys}
			result.MemoryBytes = restore.MemoryNeeded(failure)
		}
		if *asJSON {
			failure = errors.Join(failure, json.NewEncoder(cmd.OutOrStdout()).Encode(result))
		} else if failure == nil {
			for _, value := range result.Values {
				fmt.Fprintln(cmd.OutOrStdout(), value)
			}
			fmt.Fprintln(cmd.OutOrStdout(), result.Message)
			for _, warning := range result.Warnings {
				fmt.Fprintln(cmd.ErrOrStderr(), "warning:", warning)
			}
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
	parseTarget := targetFlags(cmd, &target)
	f.BoolVar(&to.RDB, control.FlagRDB, false, "write DIR/dump.rdb instead of an AOF; needs a server's memory")
	f.StringVar(&to.Owner, control.FlagFor, "", "succeed without a change if DIR was restored for this owner before")
	f.BoolVar(&to.AllowEmpty, control.FlagAllowEmpty, false, "succeed without data if the location has no backup")
	f.StringVar(&read.shardOf, control.FlagShardOf, "", "restore one shard of the set with this ID, with its ledger and the keys that it was hiding")
	f.BoolVar(&target.InPlace, control.FlagInPlace, false, "restore for the archive's own source, which continues the same history")
	staleOffset := f.Int64(control.FlagDisplace, 0, "with --in-place: DIR holds data up to this replication `offset`; if the archive has more, move that data to DIR/displaced-OFFSET and restore")
	f.Func(control.FlagAheadOf, "with --in-place: restore only an archive that has gone on from the data at this `ID:OFFSET`",
		func(text string) (err error) {
			target.AheadOf, err = parsePosition(text)
			return err
		})
	cmd.MarkFlagsMutuallyExclusive(control.FlagAheadOf, control.FlagUntil, control.FlagBeforeFlush, control.FlagBackup)
	cmd.MarkFlagsMutuallyExclusive(control.FlagAheadOf, control.FlagHistory)
	runAsJob(cmd, func(args []string) (control.Result, error) {
		to.Dir = args[0]
		if target.AheadOf != nil && !target.InPlace {
			return control.Result{}, errors.New("--ahead-of needs --in-place")
		}
		if f.Changed(control.FlagDisplace) {
			if !target.InPlace {
				return control.Result{}, errors.New("--displace needs --in-place")
			}
			to.Displace = staleOffset
		}
		if text := os.Getenv(control.EnvMaxMemory); text != "" {
			var err error
			if to.MaxMemory, err = strconv.ParseInt(text, 10, 64); err != nil || to.MaxMemory < 0 {
				return control.Result{}, fmt.Errorf("%s is %q: want a number of bytes", control.EnvMaxMemory, text)
			}
		}
		if result, done := to.Restored(); done {
			return result, nil
		}
		if err := parseTarget(); err != nil {
			return control.Result{}, err
		}
		location, err := read.open(cmd)
		if err != nil {
			return control.Result{}, err
		}
		defer location.Bucket.Close()
		collectEarly()
		result, err := location.Restore(cmd.Context(), target, to)
		return result, read.withSetHint(cmd, err)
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
		result, err := location.Verify(cmd.Context(), *scratch, *recent)
		return result, read.withSetHint(cmd, err)
	})
	return cmd
}

func newListCommand() *cobra.Command {
	var read readFlags
	cmd := &cobra.Command{Use: control.CommandList + " --from URL", Args: cobra.NoArgs, Short: "Show the restorable ranges, the histories, the bases and the last flushes"}
	read.register(cmd)
	read.registerSet(cmd)
	asJSON := cmd.Flags().Bool(control.FlagJSON, false, "print JSON")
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
			l.Print(cmd.OutOrStdout())
		}
		return read.withSetHint(cmd, err)
	}
	return cmd
}
