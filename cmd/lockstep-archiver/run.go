package main

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/archiver"
	"github.com/lockstep-db/lockstep/internal/archive/bucket/cloud"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/uplink"
	"github.com/lockstep-db/lockstep/internal/serverflags"
)

type runFlags struct {
	sources             []string
	tls                 serverflags.TLS
	consent             uplink.Consent
	namespace           string
	to, archive, backup string
	store               cloud.Options
	interval            time.Duration
	schedule, retention string
	hasRetention        bool
	listen, httpListen  string
}

func newRunCommand() *cobra.Command {
	r := runFlags{store: cloud.Options{Create: true}}
	cmd := &cobra.Command{
		Use: control.CommandRun + " --source URL --to URL", Args: cobra.NoArgs,
		Short:   "Follow a server and archive its writes until SIGTERM",
		Example: "  lockstep-archiver run --source redis://replica:6379 --to s3://backups/shop",
		RunE: func(cmd *cobra.Command, _ []string) error {
			r.hasRetention = cmd.Flags().Changed(control.FlagRetention)
			return r.run(cmd.Context(), logger(cmd))
		},
	}
	f := cmd.Flags()
	f.StringArrayVar(&r.sources, "source", nil,
		"redis[s]://[USER[:PASSWORD]@]HOST[:PORT]; repeat it for fallbacks. The password may be in $"+serverflags.SourcePassword)
	r.tls.Register(cmd, "source")
	serverflags.RegisterConsent(cmd, &r.consent)
	f.StringVar(&r.namespace, control.FlagNamespace, os.Getenv(control.EnvNamespace), "record this as the source's namespace")
	f.StringVar(&r.to, control.FlagTo, "", "the location to write")
	f.StringVar(&r.archive, control.FlagArchive, "default", "the archive within the location; one for each data set")
	f.StringVar(&r.backup, control.FlagBackup, "", "take a backup of this name, unless the archive has one")
	f.StringVar(&r.store.CAFile, control.FlagStoreCA, "", "a private CA of the store, in PEM")
	f.StringVar(&r.store.Encryption, control.FlagEncryption, "", "S3's server-side encryption: AES256, aws:kms or aws:kms:dsse")
	f.StringVar(&r.store.EncryptionKey, control.FlagEncryptionKey, "", "a KMS key (S3, Google) or an encryption scope (Azure)")
	f.DurationVar(&r.interval, control.FlagInterval, control.DefaultInterval, "how long a write waits for its upload")
	f.StringVar(&r.schedule, control.FlagSchedule, control.DefaultSchedule, "when to take a base: a cron expression in UTC")
	f.StringVar(&r.retention, control.FlagRetention, "",
		"how far back restores reach, such as 7d; 0 keeps everything (default: what the archive was last given, or else 30d)")
	f.StringVar(&r.httpListen, control.FlagHTTPListen, "", "serve /healthz and /metrics at this address")
	f.StringVar(&r.listen, control.FlagListen, "", "take sources from the operator at this address")
	cobra.CheckErr(cmd.MarkFlagRequired(control.FlagTo))
	cmd.MarkFlagsOneRequired("source", control.FlagListen)
	cmd.MarkFlagsRequiredTogether(control.FlagListen, control.FlagTLSDir)
	return cmd
}

func (r *runFlags) run(ctx context.Context, log *slog.Logger) error {
	options, assignment, err := r.parse()
	if err != nil {
		return err
	}
	limitHeap()
	r.store.Log = log
	store, err := cloud.Open(ctx, r.to, r.store)
	if err != nil {
		return err
	}
	defer store.Close()
	options.Archive, options.Log = archive.Archive{Bucket: store, Name: r.archive}, log
	a := archiver.New(options)
	if err := a.Assign(assignment); err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	if r.listen != "" {
		config, err := instance.ServerTLS(r.tls.InstanceFiles(), func(err error) { log.Warn("keeping the old certificate", "error", err) })
		if err != nil {
			return err
		}
		group.Go(func() error { return serve(ctx, r.listen, config, a.API()) })
	}
	if r.httpListen != "" {
		group.Go(func() error { return serve(ctx, r.httpListen, nil, a.Health()) })
	}
	group.Go(func() error { return a.Run(ctx) })
	return group.Wait()
}

func serve(ctx context.Context, address string, config *tls.Config, handler http.Handler) error {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	if config != nil {
		listener = tls.NewListener(listener, config)
	}
	server := &http.Server{Handler: handler, ReadTimeout: 10 * time.Second, WriteTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute}
	defer context.AfterFunc(ctx, func() { server.Close() })()
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
