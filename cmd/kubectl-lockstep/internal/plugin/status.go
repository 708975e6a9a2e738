package plugin

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func (p *plugin) statusCommand() *cobra.Command {
	var watch bool
	cmd := p.verb("status NAME", "Show instances, replication, backups and conditions; of a shard set, slots, memory and moves", func(ctx context.Context, args []string) error {
		return p.status(ctx, args[0], watch)
	}, "status demo", "-n prod status demo --watch", "status demo -o json")
	cmd.Flags().BoolVarP(&watch, "watch", "w", false, "show it again whenever it changes")
	return p.withOutput(cmd)
}

// view is a cluster or a shard set at one moment.
type view struct {
	object   client.Object
	version  string // changes with what describe prints
	describe func() error
}

func (p *plugin) look(ctx context.Context, name string) (v view, err error) {
	now := time.Now()
	// A dead operator changes nothing, and must show all the same.
	version := func(c *v1alpha1.LockstepCluster) string { return fmt.Sprint(c.ResourceVersion, outdated(c, now) == "") }
	err = p.onEither(func(_ context.Context, c *v1alpha1.LockstepCluster, _ []string) error {
		v = view{c, version(c), func() error { return describe(p.Out, c, now) }}
		return nil
	}, func(ctx context.Context, set *v1alpha1.LockstepShardSet, _ []string) error {
		shards, err := p.shardsOf(ctx, set)
		v = view{set, set.ResourceVersion, func() error { return describeSet(p.Out, set, shards, now) }}
		for i := range shards {
			v.version += version(&shards[i])
		}
		return err
	})(ctx, []string{name})
	return v, err
}

func (p *plugin) status(ctx context.Context, name string, watch bool) error {
	const clearScreen = "\x1b[H\x1b[2J"
	printer, shown := p.printer(), ""
	for {
		v, err := p.look(ctx, name)
		switch {
		case err != nil && watch:
			return unlessInterrupted(ctx, err)
		case err != nil, v.version == shown:
		case p.output != "":
			err = printer.PrintObj(v.object, p.Out)
		default:
			if watch && terminal(p.Out) != nil {
				fmt.Fprint(p.Out, clearScreen)
			} else if shown != "" {
				fmt.Fprintln(p.Out)
			}
			err = v.describe()
		}
		if shown = v.version; err != nil || !watch || !pause(ctx, 500*time.Millisecond) {
			return err
		}
	}
}

// unlessInterrupted is for verbs whose ordinary end is Ctrl-C.
func unlessInterrupted(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}
