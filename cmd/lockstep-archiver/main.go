// Command lockstep-archiver backs a server up continuously to an object store, and
// restores it to any point in time. See docs/reference/archiver.md.
package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"runtime/debug"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/sealedlog"
	"github.com/lockstep-db/lockstep/internal/cmdline"
	"github.com/lockstep-db/lockstep/internal/trial/trialcommand"
)

func main() {
	cmdline.Conceal(cmdline.Passwords)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	context.AfterFunc(ctx, stop) // a second signal kills
	trimCredentials()
	trial := trialcommand.New()
	root := newCommand()
	root.AddCommand(trial)
	if key := os.Getenv(sealedlog.EnvKey); key != "" {
		sealed, err := sealedlog.Seal(os.Stdout, key)
		cobra.CheckErr(err)
		root.SetOut(sealed)
		root.SetErr(sealed) // errors and warnings name keys too
	}
	ran, err := root.ExecuteContextC(ctx)
	if ran == trial {
		os.Exit(trialcommand.ExitStatus(err, os.Stderr))
	}
	if err != nil {
		fmt.Fprintf(root.ErrOrStderr(), "%s: %v\n", control.Program, err)
		os.Exit(1)
	}
}

func newCommand() *cobra.Command {
	root := &cobra.Command{
		Use: control.Program,
		Long: `Continuous backup, point-in-time recovery, and a trial of Lockstep beside a running server.

A location is a directory or one of these URLs, with credentials in the environment:
  s3://BUCKET/PREFIX[?region=REGION&endpoint=URL]
  gs://BUCKET/PREFIX
  azblob://CONTAINER/PREFIX?account=NAME`,
		Version: instance.Version, SilenceUsage: true, SilenceErrors: true,
	}
	root.AddCommand(newRunCommand(), newListCommand(), newSearchCommand(), newPlanCommand(), newRestoreCommand(), newRestoreKeysCommand(), newVerifyCommand())
	return root
}

// trimCredentials removes the newline that echo leaves in a Secret, and that a store reports only as a wrong signature.
func trimCredentials() {
	for _, name := range []string{
		control.EnvS3AccessKeyID, control.EnvS3SecretAccessKey, control.EnvS3SessionToken,
		control.EnvAzureAccount, control.EnvAzureKey, control.EnvAzureSASToken,
	} {
		if value, set := os.LookupEnv(name); set {
			cobra.CheckErr(os.Setenv(name, strings.TrimSpace(value)))
		}
	}
}

func logger(cmd *cobra.Command) *slog.Logger {
	return slog.New(slog.NewTextHandler(cmd.ErrOrStderr(), nil))
}

// limitHeap makes the collector keep the process near the size of its fixed buffers.
func limitHeap() {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(72 << 20)
	}
}

// collectEarly trades CPU for memory, for a job that waits for the store within a small instance's memory limit.
func collectEarly() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(40)
	}
}
