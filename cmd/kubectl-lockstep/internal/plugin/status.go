package plugin

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func (p *plugin) statusCommand() *cobra.Command {
	var watch bool
	cmd := p.verb("status NAME", "Show instances, replication, backups and conditions", p.onCluster(func(ctx context.Context, c *v1alpha1.LockstepCluster, _ []string) error {
		return p.status(ctx, c, watch)
	}), "status demo", "-n prod status demo --watch", "status demo -o json")
	cmd.Flags().BoolVarP(&watch, "watch", "w", false, "show it again whenever it changes")
	return p.withOutput(cmd)
}

func (p *plugin) status(ctx context.Context, c *v1alpha1.LockstepCluster, watch bool) (err error) {
	const clearScreen = "\x1b[H\x1b[2J"
	printer, shown := p.printer(), ""
	for {
		// A dead operator changes nothing, and must show all the same.
		version := fmt.Sprint(c.ResourceVersion, outdated(c, time.Now()) == "")
		switch {
		case version == shown:
		case p.output != "":
			err = printer.PrintObj(c, p.Out)
		default:
			if watch && terminal(p.Out) != nil {
				fmt.Fprint(p.Out, clearScreen)
			} else if shown != "" {
				fmt.Fprintln(p.Out)
			}
			err = describe(p.Out, c, time.Now())
		}
		if shown = version; err != nil || !watch || !pause(ctx, 500*time.Millisecond) {
			return err
		}
		if c, err = get(ctx, p.client, p.key(c.Name)); err != nil {
			return unlessInterrupted(ctx, err)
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
