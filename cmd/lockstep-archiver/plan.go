package main

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/restore"
)

func (r *readFlags) registerSet(cmd *cobra.Command) {
	cmd.Flags().Func(control.FlagSet, "read all shards of the set with this `name`; --from is then its destination, and --archive its ID", func(name string) error {
		r.set = name
		return archive.CheckName(name)
	})
}

func newPlanCommand() *cobra.Command {
	var (
		read   readFlags
		target restore.Target
	)
	cmd := &cobra.Command{
		Use: control.CommandPlan + " --from URL --set NAME [--until TIME | --backup NAME]", Args: cobra.NoArgs,
		Short:   "Find the shards from which a set is restored, and check that they have every slot",
		Example: "  lockstep-archiver plan --from s3://backups/prod --set big --until 2026-03-01T12:00:00Z",
	}
	read.register(cmd)
	read.registerSet(cmd)
	parseTarget := targetFlags(cmd, &target)
	f := cmd.Flags()
	allowEmpty := f.Bool(control.FlagAllowEmpty, false, "succeed without a plan if the location has no backup of the set")
	cobra.CheckErr(errors.Join(cmd.MarkFlagRequired(control.FlagSet), f.MarkHidden(control.FlagBeforeFlush), f.MarkHidden(control.FlagHistory)))
	runAsJob(cmd, func([]string) (control.Result, error) {
		if err := parseTarget(); err != nil {
			return control.Result{}, err
		}
		location, err := read.open(cmd)
		if err != nil {
			return control.Result{}, err
		}
		defer location.Bucket.Close()
		result, err := location.Plan(cmd.Context(), target)
		if *allowEmpty && restore.OutcomeOf(err) == control.NoBackup {
			return control.Result{Outcome: control.Empty, Message: err.Error() + ", so there is nothing to restore"}, nil
		}
		return result, err
	})
	return cmd
}
