package plugin

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/top"
)

// statusVerb is one invocation of "status".
type statusVerb struct {
	topVerb
	watch bool
	// health asks the instances, from the first look on. It stays nil with --output, which prints only the resource.
	health *top.Watch
}

func (p *plugin) statusCommand() *cobra.Command {
	s := &statusVerb{topVerb: topVerb{plugin: p}}
	cmd := p.verb("status NAME", "Show instances, replication, backups and conditions; of a shard set, slots, memory and moves", s.run,
		"status demo", "-n prod status demo --watch", "status demo -o json")
	s.login.addUserFlags(cmd)
	cmd.Flags().BoolVarP(&s.watch, "watch", "w", false, "show it again whenever it changes")
	return p.withOutput(cmd)
}

// view is a cluster or a shard set at one moment.
type view struct {
	object   client.Object
	subject  top.Subject
	version  string // changes with the resources
	describe func(seen *top.Model) error
}

func (p *plugin) look(ctx context.Context, name string) (v view, err error) {
	err = p.onEither(func(_ context.Context, c *v1alpha1.LockstepCluster, _ []string) error {
		v = view{c, top.Subject{Cluster: c}, c.ResourceVersion, func(seen *top.Model) error { return describe(p.Out, c, seen) }}
		return nil
	}, func(ctx context.Context, set *v1alpha1.LockstepShardSet, _ []string) error {
		shards, err := p.shardsOf(ctx, set)
		v = view{set, top.Subject{Set: set, Shards: shards}, set.ResourceVersion, func(seen *top.Model) error {
			return describeSet(p.Out, set, seen)
		}}
		for _, shard := range shards {
			v.version += " " + shard.ResourceVersion
		}
		return err
	})(ctx, []string{name})
	v.subject.HealthOnly = true
	return v, err
}

// observe returns a view, and what the plugin sees itself, which is nil with --output.
func (s *statusVerb) observe(ctx context.Context, name string) (view, *top.Model, error) {
	v, err := s.look(ctx, name)
	if err != nil || s.output != "" {
		return v, nil, err
	}
	if s.health == nil {
		silenceClientGo()
		health, err := top.Begin(ctx, s, v.subject)
		if err != nil {
			return v, nil, err
		}
		s.health = &health
		return s.observe(ctx, name) // that has taken a second or more
	}
	seen := s.health.Model()
	// An outage or a dead operator changes no resource, and must show all the same.
	for _, finding := range seen.Findings {
		v.version += " " + finding.Cause
	}
	return v, seen, nil
}

func (s *statusVerb) run(ctx context.Context, args []string) error {
	const clearScreen = "\x1b[H\x1b[2J"
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	printer, shown := s.printer(), ""
	for {
		v, seen, err := s.observe(ctx, args[0])
		switch {
		case err != nil && s.watch:
			return unlessInterrupted(ctx, err)
		case err != nil, v.version == shown:
		case s.output != "":
			err = printer.PrintObj(v.object, s.Out)
		default:
			if s.watch && terminal(s.Out) != nil {
				fmt.Fprint(s.Out, clearScreen)
			} else if shown != "" {
				fmt.Fprintln(s.Out)
			}
			err = v.describe(seen)
		}
		shown = v.version
		if err != nil || !s.watch || !pause(ctx, 500*time.Millisecond) {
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
