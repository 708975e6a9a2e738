// Command kubectl-lockstep is the kubectl plugin for Lockstep clusters. "kubectl lockstep help" lists its verbs.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/plugin"
	"github.com/lockstep-db/lockstep/internal/cmdline"
)

func main() {
	cmdline.Conceal(cmdline.Passwords)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal kills
	os.Exit(plugin.Run(ctx, os.Args, genericiooptions.IOStreams{In: os.Stdin, Out: os.Stdout, ErrOut: os.Stderr}))
}
