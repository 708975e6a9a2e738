// Package trialcommand is the command line of a trial: its flags, its signals and its exit status.
package trialcommand

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9/logging"
	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/serverflags"
	"github.com/lockstep-db/lockstep/internal/trial"
)

const help = `Find out whether Lockstep would have had the same data as a running Redis or Valkey.

The trial takes a snapshot of the source, records its replication stream, and takes a second snapshot.
Then Lockstep's code applies the stream to the first snapshot, and each key is compared with the second.
Clients go on writing. Ctrl-C while the trial follows the source ends the recording early.

It never writes to the source. The source forks for each of the two snapshots, so prefer a replica.
The source's user needs these permissions, and no access to keys:
  ACL SETUSER trial on >PASSWORD ` + trial.Permissions + `

The exit status is 0 for the same data, 1 for a difference or for something that Lockstep cannot take,
and 2 if the trial is incomplete.`

type flags struct {
	options           trial.Options
	source, manifest  string
	tls               serverflags.TLS
	asJSON, anonymous bool
}

// New returns the command. Pass its error to ExitStatus.
func New() *cobra.Command {
	var t flags
	cmd := &cobra.Command{
		Use: "trial --source URL [--for DURATION]", Long: help, SilenceUsage: true, SilenceErrors: true,
		Short:   "Compare Lockstep with a running Redis or Valkey, on its data and its writes",
		Example: "  " + serverflags.SourcePassword + "=… lockstep-archiver trial --source redis://replica:6379 --for 1h",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 { // cobra.NoArgs would quote the argument, which may hold a password
				return errors.New("the trial takes no arguments: name the server with --source URL")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return t.run(cmd) },
	}
	f := cmd.Flags()
	f.StringVar(&t.source, "source", "", "redis[s]://[USER[:PASSWORD]@]HOST[:PORT]. The password may be in $"+serverflags.SourcePassword)
	t.tls.Register(cmd, "source")
	f.DurationVar(&t.options.For, "for", 10*time.Minute, "how long to follow the source's writes")
	serverflags.RegisterConsent(cmd, &t.options.Consent)
	f.StringVar(&t.options.Scratch, control.FlagScratch, "", "a directory with space for two snapshots and the stream (default $TMPDIR)")
	f.BoolVar(&t.options.Keep, "keep", false, "leave the recording in the scratch directory, as an archive that restore can load")
	f.StringVar(&t.manifest, "manifest", "",
		"write the Secret and the LockstepCluster that migrate the source to this new file, which only you can read")
	f.BoolVar(&t.anonymous, "anonymous", false, "leave the names of keys, libraries, hosts and users out of the report")
	f.BoolVar(&t.asJSON, control.FlagJSON, false, "print the report as JSON")
	cobra.CheckErr(errors.Join(cmd.MarkFlagRequired("source"), f.MarkHidden(control.FlagTLSDir)))
	return cmd
}

func (t *flags) run(cmd *cobra.Command) (err error) {
	o := t.options
	if o.For < 0 {
		return fmt.Errorf("--for is %v: want a duration such as 10m or 1h", o.For)
	}
	if o.Source, err = serverflags.Parse("source", serverflags.WithoutDatabase(t.source), serverflags.SourcePassword); err != nil {
		return err
	}
	if o.TLS, err = t.tls.Config(); err != nil {
		return err
	}
	if err := t.probeManifest(); err != nil {
		return err
	}
	logging.Disable() // the report says why a connection has failed
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(garbagePercent)
	}
	signal.Ignore(syscall.SIGPIPE) // Ctrl-C also ends a pipe's reader, and then the progress cannot be written
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt)
	defer signal.Stop(interrupts)
	// The caller's context ends at the first Ctrl-C, after which a trial still has work to do.
	ctx, stop := signal.NotifyContext(context.WithoutCancel(cmd.Context()), syscall.SIGTERM)
	defer stop()
	o.Interrupts, o.Progress = interrupts, cmd.ErrOrStderr()

	report := trial.Run(ctx, o)
	var unwritten error
	if t.manifest != "" && report.Verdict == trial.Same {
		unwritten = createPrivate(t.manifest, trial.Manifest(report, o))
	}
	if t.anonymous {
		report = report.Anonymous()
	}
	if t.asJSON {
		err = json.NewEncoder(cmd.OutOrStdout()).Encode(report)
	} else {
		_, err = fmt.Fprint(cmd.OutOrStdout(), "\n", report)
	}
	if err != nil || report.Verdict == trial.Same {
		return errors.Join(err, unwritten)
	}
	return reported(report.Verdict)
}

// probeManifest finds out before the trial, which may take hours, whether the manifest can be written.
func (t *flags) probeManifest() error {
	if t.manifest == "" {
		return nil
	}
	if err := createPrivate(t.manifest, nil); err != nil {
		return err
	}
	return os.Remove(t.manifest)
}

// createPrivate refuses a file that exists: others may be able to read it, and it may have the user's edits.
func createPrivate(path string, content []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fmt.Errorf("--manifest: %w; name a new file in a directory that you can write", err)
	}
	_, err = file.Write(content)
	if err := errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("--manifest: %w", errors.Join(err, os.Remove(path)))
	}
	return nil
}

// garbagePercent keeps the process near the size of one data set, also if that consists of collections in Go's heap.
const garbagePercent = 10

// reported is the error of a trial whose report says all.
type reported trial.Verdict

func (r reported) Error() string { return string(r) }

// ExitStatus takes the command's error, and prints it unless the report has. A mistake in the flags counts as an incomplete
// trial, so that status 1 always means a finding.
func ExitStatus(err error, stderr io.Writer) int {
	verdict, isReported := errors.AsType[reported](err)
	switch {
	case err == nil:
		return 0
	case !isReported:
		fmt.Fprintf(stderr, "%s: %v\n", control.Program, err)
	case trial.Verdict(verdict) == trial.Different:
		return 1
	}
	return 2
}
