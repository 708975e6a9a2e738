package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
)

func (p *plugin) verifyCommand() *cobra.Command {
	var l login
	cmd := p.verb("verify NAME", "Check now that all instances have the same data, and name keys that differ", p.onEither(
		func(ctx context.Context, c *v1alpha1.LockstepCluster, _ []string) error {
			return p.verify(ctx, l, c.Name, []*v1alpha1.LockstepCluster{c})
		},
		func(ctx context.Context, set *v1alpha1.LockstepShardSet, _ []string) error {
			shards, err := p.shardsWithSlots(ctx, set)
			if err != nil {
				return err
			}
			return p.verify(ctx, l, set.Name, shards)
		}), "verify demo", "verify demo --timeout 10m --login admin")
	cmd.Flags().DurationVar(&p.timeout, "timeout", 0, "stop waiting after this long, such as 5m; the operator continues")
	l.addUserFlags(cmd)
	return cmd
}

func (p *plugin) shardsWithSlots(ctx context.Context, set *v1alpha1.LockstepShardSet) (shards []*v1alpha1.LockstepCluster, _ error) {
	for _, shard := range set.Status.Shards {
		if shard.Slots == "" {
			continue
		}
		c, err := get(ctx, p.client, p.key(shard.Name))
		if err != nil {
			return nil, err
		}
		shards = append(shards, c)
	}
	if len(shards) == 0 {
		return nil, fmt.Errorf("no shard of %s has slots yet: see kubectl lockstep status %[1]s", set.Name)
	}
	return shards, nil
}

// verify asks each cluster for a check, and fails unless all instances of each have the same data.
func (p *plugin) verify(ctx context.Context, l login, name string, clusters []*v1alpha1.LockstepCluster) error {
	for _, c := range clusters {
		if err := awake(c); err != nil {
			return err
		}
		if c.Status.Primary == "" {
			return fmt.Errorf("%s has no primary, so nothing can be compared: see kubectl lockstep status %[1]s", c.Name)
		}
	}
	now := time.Now().UTC().Format(time.RFC3339Nano)
	for _, c := range clusters {
		if err := p.edit(ctx, c, annotate(c, v1alpha1.AnnotationVerify, now)); err != nil {
			return err
		}
	}
	var failures []error
	err := p.poll(ctx, func() (lines []string, _ bool, _ error) {
		var open []*v1alpha1.LockstepCluster
		for _, c := range clusters {
			c, err := get(ctx, p.client, p.key(c.Name))
			if err != nil {
				return nil, false, err
			}
			if step, answered := checkStep(c); answered {
				failures = append(failures, p.reportCheck(ctx, c, l)) // at once: a repair makes the replica forget the keys
			} else {
				lines, open = append(lines, c.Name+": "+step), append(open, c)
			}
		}
		clusters = open
		return lines, len(open) == 0, nil
	})
	if err := errors.Join(append(failures, err)...); err != nil {
		return err
	}
	p.say("Done: no instance of %s differs.", name)
	return nil
}

// checkStep says how far the operator is with the request. A later request of somebody else answers this one, too.
func checkStep(c *v1alpha1.LockstepCluster) (step string, answered bool) {
	checks := c.Status.Consistency
	if checks == nil || checks.Request == nil || checks.Request.Value != c.Annotations[v1alpha1.AnnotationVerify] {
		if !hasPrimary(c) {
			return "waiting for a primary", false
		}
		return "waiting for the operator", false
	}
	switch request, run := checks.Request, checks.Running; {
	case request.Phase == v1alpha1.RequestDone, request.Phase == v1alpha1.RequestFailed:
		return "", true
	case request.Phase == v1alpha1.RequestWaiting || run == nil:
		return cmp.Or(request.Message, "waiting for an earlier check to end"), false
	case len(withResult(checks.Last, v1alpha1.ResultUnconfirmed)) > 0:
		return fmt.Sprintf("the data differed once; a second check has hashed %d%% of the keys", run.Percent), false
	default:
		return fmt.Sprintf("%d%% of the keys are hashed", run.Percent), false
	}
}

func withResult(check *v1alpha1.CheckReport, result v1alpha1.CheckResult) (names []string) {
	if check == nil {
		return nil
	}
	for _, one := range check.Instances {
		if one.Result == result {
			names = append(names, one.Name)
		}
	}
	return names
}

// reportCheck prints the answer to a request, and returns an error unless every instance was compared and agreed.
func (p *plugin) reportCheck(ctx context.Context, c *v1alpha1.LockstepCluster, l login) error {
	request, last := c.Status.Consistency.Request, c.Status.Consistency.Last
	if request.Phase == v1alpha1.RequestFailed || last == nil {
		if once := withResult(last, v1alpha1.ResultUnconfirmed); len(once) > 0 {
			return fmt.Errorf("the data of %s has differed once, and no second check has confirmed that: %s", strings.Join(once, ", "), request.Message)
		}
		return fmt.Errorf("nothing was compared in %s: %s", c.Name, request.Message)
	}
	p.say("%s: compared %d keys at offset %d", c.Name, last.Keys, last.Offset)
	for _, one := range last.Instances {
		p.say("  %s", strings.TrimSpace(fmt.Sprintf("%s: %s  %s", one.Name, resultInWords(last, one), one.Message)))
	}
	different := append(withResult(last, v1alpha1.ResultDifferent), withResult(last, v1alpha1.ResultUnconfirmed)...)
	if len(different) > 0 {
		p.nameKeys(ctx, c, l, append(slices.Clone(different), last.Primary))
		p.sayOutlook(ctx, c.Name)
		return fmt.Errorf("the data of %s differs from that of the primary %s", strings.Join(different, ", "), last.Primary)
	}
	if missed := withResult(last, v1alpha1.ResultNotCompared); len(missed) > 0 {
		return fmt.Errorf("%s could not be compared: see kubectl lockstep status %s", strings.Join(missed, ", "), c.Name)
	}
	return nil
}

func resultInWords(check *v1alpha1.CheckReport, one v1alpha1.CheckedInstance) string {
	if one.Name == check.Primary {
		return "primary"
	}
	return map[v1alpha1.CheckResult]string{
		v1alpha1.ResultSame: "same", v1alpha1.ResultDifferent: "DIFFERENT",
		v1alpha1.ResultUnconfirmed: "DIFFERENT, not confirmed", v1alpha1.ResultNotCompared: "not compared",
	}[one.Result]
}

// nameKeys prints the keys that these instances have noted. A key that is missing on one side is known only to the other.
func (p *plugin) nameKeys(ctx context.Context, c *v1alpha1.LockstepCluster, l login, instances []string) {
	var keys []string
	for _, l.instance = range instances {
		err := p.withConsole(ctx, c, l, func(server *console.Console) error {
			found, err := server.FoundKeys(c.Status.Consistency.Last.ID)
			keys = append(keys, found...)
			return err
		})
		if errors.As(err, new(console.Refusal)) {
			err = fmt.Errorf("%w; give --login with a user who may run REPLCHECK", err)
		}
		if err != nil {
			fmt.Fprintf(p.ErrOut, "%s does not name its keys: %v\n", l.instance, err)
		}
	}
	if len(keys) == 0 {
		p.say("No key could be named. The difference may be in the functions, or in more keys than a check can tell apart.")
		return
	}
	slices.Sort(keys)
	p.say("Some of the keys that differ:\n  %s", strings.Join(slices.Compact(keys), "\n  "))
}

// sayOutlook prints what the operator does about a difference, or what the user can do. The operator writes that
// condition a moment after the result.
func (p *plugin) sayOutlook(ctx context.Context, name string) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for {
		if c, err := get(ctx, p.client, p.key(name)); err == nil {
			if is := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReplicasConsistent); is != nil && is.Status == metav1.ConditionFalse {
				p.say("%s", is.Message)
				return
			}
		}
		if !pause(ctx, lookAgain) {
			p.say("To see what comes next: kubectl lockstep status -n %s %s", p.namespace, name)
			return
		}
	}
}
