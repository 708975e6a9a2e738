package plugin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// lookAgain is how often the cluster is asked how far an action is.
const lookAgain = 200 * time.Millisecond

// lateAnswer is how long to wait for an outcome once the annotation is gone. The operator may have
// begun the cutover before somebody removed it, and gives that 11 seconds.
const lateAnswer = 15 * time.Second

var errNothingToCutOver = errors.New("this cluster replicates from no other server, so there is nothing to cut over: see spec.bootstrap.replicaOf")

type cutoverOptions struct{ writersStopped, skipReplicas, acceptDifferences bool }

func (p *plugin) cutoverCommand() *cobra.Command {
	var o cutoverOptions
	cmd := p.verb("cutover NAME", "End a migration: take over the writes of the old server", func(ctx context.Context, args []string) error {
		if err := cutOver(ctx, p.client, p.key(args[0]), o, p.progress()); err != nil || p.output == "" {
			return err
		}
		c, err := get(ctx, p.client, p.key(args[0]))
		if err != nil {
			return err
		}
		return p.printer().PrintObj(c, p.Out)
	}, "cutover demo")
	cmd.Flags().BoolVar(&o.writersStopped, "writers-stopped", false,
		"you have stopped all writers yourself, so the cutover need not block writes on the old server")
	cmd.Flags().BoolVar(&o.skipReplicas, "skip-replicas", false,
		"do not wait until all instances are ready, although the last writes may then be on the primary alone")
	cmd.Flags().BoolVar(&o.acceptDifferences, "accept-differences", false,
		"go on although the old server has settings or users that the cluster lacks")
	return p.withOutput(cmd)
}

func cutOver(ctx context.Context, c client.Client, key types.NamespacedName, o cutoverOptions, stdout io.Writer) error {
	cluster, err := awaitReplicas(ctx, c, key, o, stdout)
	if err != nil {
		return err
	}
	if cluster.Status.Bootstrap.Phase != v1alpha1.BootstrapDone {
		fmt.Fprintf(stdout, "Taking over the writes of %s. The operator continues if you interrupt this command.\n", cluster.Status.Bootstrap.From)
		if err := ask(ctx, c, cluster, o); err != nil {
			return err
		}
	} else if !hasPrimary(cluster) {
		fmt.Fprintf(stdout, "The cluster no longer replicates from %s. Waiting for a primary; kubectl lockstep status %s says why there is none.\n", cluster.Status.Bootstrap.From, cluster.Name)
	}
	if cluster, err = takenOver(ctx, c, key); err != nil {
		return err
	}
	return printWhereTo(stdout, cluster)
}

// awaitReplicas returns the cluster once a cutover may begin, and all instances are ready. The operator itself does not wait
// for those, so that a lost node cannot keep a cluster from leaving a failing source.
func awaitReplicas(
	ctx context.Context, c client.Client, key types.NamespacedName, o cutoverOptions, stdout io.Writer,
) (*v1alpha1.LockstepCluster, error) {
	for reported := int32(-1); ; {
		cluster, err := get(ctx, c, key)
		if err != nil {
			return nil, err
		}
		if err := mayCutOver(cluster, o); err != nil {
			return nil, err
		}
		_, underWay := cluster.Annotations[v1alpha1.AnnotationCutover]
		begun, ready := underWay || cluster.Status.Bootstrap.Phase == v1alpha1.BootstrapDone, cluster.Status.ReadyInstances
		if begun || o.skipReplicas || ready >= cluster.Spec.Instances {
			return cluster, nil
		}
		if ready != reported {
			reported = ready
			fmt.Fprintf(stdout, "Waiting for the replicas: %d of %d instances are ready. --skip-replicas does not wait.\n",
				ready, cluster.Spec.Instances)
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("the cutover has not begun, because not all instances are ready: see kubectl lockstep status %s",
				key.Name)
		case <-time.After(lookAgain):
		}
	}
}

// mayCutOver says why a cutover cannot begin now.
func mayCutOver(c *v1alpha1.LockstepCluster, o cutoverOptions) error {
	switch b := c.Status.Bootstrap; {
	case b == nil:
		return errNothingToCutOver
	case b.Phase == v1alpha1.BootstrapDone:
		return nil
	}
	ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionCutoverReady)
	switch {
	case ready == nil:
		return errors.New("the operator has not looked at the cluster yet; try again in a moment")
	case ready.Status == metav1.ConditionTrue, ready.Reason == v1alpha1.ReasonBehind:
		return nil // the operator waits until it has caught up
	case ready.Reason == v1alpha1.ReasonWritersGoOn && o.writersStopped,
		ready.Reason == v1alpha1.ReasonSettingsDiffer && o.acceptDifferences:
		return nil
	case ready.Reason == v1alpha1.ReasonSettingsDiffer:
		return errors.New(ready.Message)
	case ready.Reason == v1alpha1.ReasonWritersGoOn:
		return fmt.Errorf("%s; then use --writers-stopped", ready.Message)
	}
	return fmt.Errorf("the cluster is not ready for the cutover: %s; to wait until it is: kubectl wait --for=condition=%s lsc/%s", ready.Message, v1alpha1.ConditionCutoverReady, c.Name)
}

func ask(ctx context.Context, c client.Client, cluster *v1alpha1.LockstepCluster, o cutoverOptions) error {
	with := cluster.DeepCopy()
	mode := v1alpha1.CutoverStopWriters
	if o.acceptDifferences {
		metav1.SetMetaDataAnnotation(&with.ObjectMeta, v1alpha1.AnnotationAcceptDifferences, "true")
	}
	if o.writersStopped {
		mode = v1alpha1.CutoverWritersStopped
	}
	metav1.SetMetaDataAnnotation(&with.ObjectMeta, v1alpha1.AnnotationCutover, mode)
	if err := c.Patch(ctx, with, client.MergeFrom(cluster)); err != nil {
		return fmt.Errorf("ask for the cutover: %w", err)
	}
	return nil
}

// hasPrimary reports whether an instance has taken the role, and is not only chosen for it.
func hasPrimary(c *v1alpha1.LockstepCluster) bool {
	return c.Status.Primary != "" && c.Status.Failover == nil
}

// takenOver waits until the cluster takes the writes. The error says why it is not going to.
func takenOver(ctx context.Context, c client.Client, key types.NamespacedName) (*v1alpha1.LockstepCluster, error) {
	for lastAsked := time.Now(); ; {
		cluster, err := get(ctx, c, key)
		if err != nil {
			return nil, err
		}
		_, pending := cluster.Annotations[v1alpha1.AnnotationCutover]
		switch b := cluster.Status.Bootstrap; {
		case b == nil:
			return nil, errNothingToCutOver
		case pending:
			lastAsked = time.Now()
		case b.Phase == v1alpha1.BootstrapDone:
			if hasPrimary(cluster) {
				return cluster, nil
			}
		case b.Remark != "":
			return nil, fmt.Errorf("refused: %s", b.Remark)
		case time.Since(lastAsked) >= lateAnswer:
			return nil, fmt.Errorf("the annotation %s was removed without an answer, and the cluster still replicates from %s: see kubectl describe lsc %s, and run this command again", v1alpha1.AnnotationCutover, b.From, key.Name)
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("interrupted; the operator continues with the cutover, unless you remove the annotation %s", v1alpha1.AnnotationCutover)
		case <-time.After(lookAgain):
		}
	}
}

func printWhereTo(out io.Writer, c *v1alpha1.LockstepCluster) error {
	b, host := c.Status.Bootstrap, func(service string) string { return c.Name + "-" + service + "." + c.Namespace + ".svc:6379" }
	text := fmt.Sprintf("Done: %s accepts the writes now.\n", c.Status.Primary)
	if b.Remark != "" {
		text += fmt.Sprintf("%s: %s.\n", b.From, b.Remark)
	}
	text += fmt.Sprintf(`
Point your clients to
  %s  for reads and writes
  %s  for reads alone
with the password in Secret %s, and remove spec.bootstrap from the manifest when you like. For a rollback, see docs/moving-in.md.
`, host("rw"), host("ro"), appPassword(c).Name)
	_, err := io.WriteString(out, text)
	return err
}
