package main

import (
	"cmp"
	"errors"

	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/keyrestore"
	"github.com/lockstep-db/lockstep/internal/serverflags"
)

func newRestoreKeysCommand() *cobra.Command {
	var (
		read   readFlags
		secure serverflags.TLS
		job    keyrestore.Job
	)
	cmd := &cobra.Command{
		Use: control.CommandRestoreKeys + " --from URL --match PATTERN --until TIME --into URL", Args: cobra.NoArgs,
		Short:   "Bring keys back into a running server, as they were at a time",
		Example: "  lockstep-archiver restore-keys --from s3://backups/shop --match 'user:*' --until 2026-03-01T12:00:00Z --into redis://primary --dry-run",
	}
	read.registerOptional(cmd)
	read.registerSet(cmd)
	secure.Register(cmd, "target")
	keyFlags(cmd, &job.Keys)
	parseTarget := targetFlags(cmd, &job.Target)
	f := cmd.Flags()
	into := f.String(control.FlagInto, "", "the primary: redis[s]://[USER[:PASSWORD]@]HOST[:PORT]. The password may be in $"+control.EnvTargetPassword)
	setAside := f.String(control.FlagSetAside, "",
		"instead of an archive, take the data that the instance at this `HOST:PORT` has set aside")
	f.BoolVar(&job.Values, control.FlagValues, false, "show what the first 20 keys held; with --dry-run, before anything is replaced")
	f.Func(control.FlagAs, "restore the key under this `name`. For several keys, a * in it stands for each key's name, as in 'old:*'",
		func(name string) error {
			job.As = name
			if name == "" { // as from an unset shell variable; it must not mean the live key
				return errors.New("want a name")
			}
			return nil
		})
	f.BoolVar(&job.DryRun, control.FlagDryRun, false, "only count what would be done")
	f.BoolVar(&job.Replace, control.FlagReplace, false, "overwrite keys that exist")
	f.BoolVar(&job.ShiftTTLs, control.FlagShiftTTLs, false, "give keys and fields the TTL that they had left at that time")
	f.BoolVar(&job.AllowEviction, control.FlagAllowEviction, false, "also restore keys that do not fit below maxmemory, so that the server evicts others")
	f.StringVar(&job.Scratch, control.FlagScratch, "", "a directory with space for one restore (default $TMPDIR)")
	cobra.CheckErr(errors.Join(cmd.MarkFlagRequired(control.FlagMatch), cmd.MarkFlagRequired(control.FlagInto)))
	cmd.MarkFlagsOneRequired(control.FlagUntil, control.FlagBeforeFlush, control.FlagBackup, control.FlagHistory, control.FlagSetAside)
	cmd.MarkFlagsOneRequired(control.FlagFrom, control.FlagSetAside)
	archiveFlags := []string{control.FlagFrom, control.FlagUntil, control.FlagBeforeFlush, control.FlagBackup, control.FlagHistory}
	for _, ofArchives := range archiveFlags {
		cmd.MarkFlagsMutuallyExclusive(control.FlagSetAside, ofArchives)
	}
	runAsJob(cmd, func([]string) (_ control.Result, err error) {
		if job.Into, err = serverflags.Parse(control.FlagInto, *into, control.EnvTargetPassword); job.Into.TLS {
			job.TLS, err = secure.Config()
		}
		if err := cmp.Or(err, parseTarget()); err != nil {
			return control.Result{}, err
		}
		if cmd.Flags().Changed(control.FlagSetAside) {
			holder := job.Into
			holder.Address, job.SetAside = *setAside, &holder
			return job.Run(cmd.Context())
		}
		if job.From, err = read.open(cmd); err != nil {
			return control.Result{}, err
		}
		defer job.From.Bucket.Close()
		result, err := job.Run(cmd.Context())
		return result, read.withSetHint(cmd, err)
	})
	return cmd
}
