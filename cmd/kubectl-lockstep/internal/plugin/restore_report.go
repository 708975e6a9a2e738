package plugin

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/human"
)

const (
	// countTimeout keeps a blocked port-forward from holding up the report of a restore that has succeeded.
	countTimeout = 20 * time.Second
	// lastingStall is longer than the operator goes on reporting the pod of an earlier attempt.
	lastingStall = 10 * time.Second
)

// restored is the outcome of a restore.
func (p *plugin) restored(ctx context.Context) outcome {
	advanced := time.Now()
	return func(c *v1alpha1.LockstepCluster) (string, error) {
		r := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionRecovered)
		failed := r != nil && r.Status == metav1.ConditionFalse
		switch stall := hopelessStall(c); {
		case failed && r.ObservedGeneration == c.Generation:
			return "", fmt.Errorf("%s: %s\n%s", r.Reason, r.Message, tryAgain(c))
		case settled(c):
			return p.describeRestore(ctx, c), nil
		case stall == nil, failed:
			advanced = time.Now()
		case time.Since(advanced) > lastingStall:
			return "", stall
		}
		return "", nil
	}
}

func (p *plugin) describeRestore(ctx context.Context, c *v1alpha1.LockstepCluster) string {
	what := "the data is restored"
	if r := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionRecovered); r != nil && r.Status == metav1.ConditionTrue {
		what = strings.TrimSuffix(r.Message, ".")
	} else if r := c.Status.Recovery; r != nil { // the condition can come a moment later
		what = strings.Join(append([]string{r.Message}, r.Warnings...), "\nWarning: ")
	}
	ctx, cancel := context.WithTimeout(ctx, countTimeout)
	defer cancel()
	var info strings.Builder
	err := p.withConsole(ctx, c, login{}, func(server *console.Console) error { return server.Run(&info, "INFO") })
	count := countKeys(info.String())
	if err != nil {
		count = fmt.Sprintf("Warning: the keys were not counted (%v); see kubectl lockstep status %s", err, c.Name)
	}
	return fmt.Sprintf("%s.\n%s.\n%sConnect to %s:%d with the password in Secret %s", what, count, unprotected(c.Spec, "lsc", c),
		desired.WriterHost(c), desired.ClientPort, appPassword(c).Name)
}

// unprotected is a line that warns of what a restored cluster or set lacks; empty if nothing. An archive holds data,
// and nothing of the spec that wrote it.
func unprotected(spec v1alpha1.LockstepClusterSpec, resource string, o metav1.Object) string {
	if spec.Backup != nil {
		return "" // so the spec is the source's, or the user's own
	}
	lacks := "no backup"
	if spec.TLS == nil {
		lacks += " and no TLS"
	}
	return fmt.Sprintf("Warning: %s has %s. A restore brings back only data, not settings such as these or users. To add them: kubectl edit %s -n %s %[1]s\n",
		o.GetName(), lacks, resource, o.GetNamespace())
}

// hopelessStall says why waiting is in vain; nil while it is not. A pod without a node may still get one. A person at a
// terminal hears of a pod that does not start at once, before Stalled turns true.
func hopelessStall(c *v1alpha1.LockstepCluster) error {
	stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
	if stalled != nil &&
		slices.Contains([]string{v1alpha1.ReasonPodsCanNotStart, v1alpha1.ReasonSpecInvalid, v1alpha1.ReasonHoldsData}, stalled.Reason) {
		return fmt.Errorf("%s: %s\nThe operator continues once that is corrected, for example with: kubectl edit lsc -n %s %s", stalled.Reason, stalled.Message, c.Namespace, c.Name)
	}
	return nil
}

// countKeys reads the INFO of a primary that has just loaded a restore.
func countKeys(info string) string {
	numbers, keys := map[string]int64{}, int64(0)
	for line := range strings.Lines(info) {
		var db, n int64
		if _, err := fmt.Sscanf(line, "db%d:keys=%d", &db, &n); err == nil {
			keys += n
		}
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		numbers[name], _ = strconv.ParseInt(value, 10, 64) // the others are texts
	}
	evicted, limit := numbers["evicted_keys"], numbers["maxmemory"]
	count := fmt.Sprintf("%d keys restored, %d evicted", keys+evicted, evicted)
	if evicted > 0 || limit > 0 && numbers["used_memory"]-numbers["mem_not_counted_for_evict"] > limit {
		count += fmt.Sprintf(".\nWarning: the data does not fit below maxmemory (%s): "+
			"restore again, with a higher memory limit in -f MANIFEST", human.Bytes(limit))
	}
	return count
}

func tryAgain(c *v1alpha1.LockstepCluster) string {
	return fmt.Sprintf("Correct the command and run it again, or give up: kubectl delete lsc -n %s %s", c.Namespace, c.Name)
}
