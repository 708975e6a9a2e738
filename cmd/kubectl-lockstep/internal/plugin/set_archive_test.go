package plugin

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// withArchives gives the set of withSet a backup and ends its move. A pod is refused, with its arguments as the reason.
func withArchives(t *testing.T) func(*plugin) {
	return func(p *plugin) {
		p.namespace = "prod"
		set, err := p.getSet(t.Context(), "big")
		shard, missing := get(t.Context(), p.client, p.key("big-0"))
		if err := errors.Join(err, missing); err != nil {
			t.Fatal(err)
		}
		shard.Spec.Backup, shard.Spec.Image = &v1alpha1.BackupSpec{Destination: "s3://bucket"}, "lockstep"
		set.Spec.Template, set.Spec.Shards, set.Status.Move, set.UID = shard.Spec, 2, nil, "set-uid"
		if err := errors.Join(p.client.Update(t.Context(), set), p.client.Update(t.Context(), shard)); err != nil {
			t.Fatal(err)
		}
		p.client = interceptor.NewClient(p.client.(client.WithWatch), interceptor.Funcs{
			Create: func(ctx context.Context, kube client.WithWatch, o client.Object, options ...client.CreateOption) error {
				if pod, isPod := o.(*corev1.Pod); isPod {
					return errors.New(strings.Join(pod.Spec.Containers[0].Args, " "))
				}
				return kube.Create(ctx, o, options...)
			},
		})
	}
}

func TestVerbsOnTheArchivesOfASet(t *testing.T) {
	for line, want := range map[string]string{
		"archives big": "list .* --from=s3://bucket --set=big\n",
		"archives gone --set gone --from s3://b --image i":           "--from=s3://b --set=gone\n",
		"search big --match k":                                       `--set=big --match=\$\S+ --archive=set-uid`,
		"restore-keys big --match k --backup b":                      "(?s)Into big-0.*--set=big .*--into=rediss://.*big-0-rw",
		"restore-keys demo --set big --match k --backup b --image i": `--set=big --match=\$\S+ --backup=b .*demo-rw`,
		"restore-keys big --match k --before-flush":                  "one shard only",
		"restore new --from big --dry-run":                           `(?s)kind: LockstepShardSet.*spec:\s+shards: 2.*clusterName: big\s+id: set-uid`,
		"restore new --from s3://b --shards 3 --dry-run":             "(?s)kind: LockstepShardSet.*shards: 3",
		"restore big --from big":                                     "never overwrites",
		"restore big --from demo":                                    "shard set big exists",
		"restore demo --from big":                                    "cluster demo exists",
		"restore big-1 --from big":                                   "never overwrites",
		"restore new --from big-0":                                   "its set big",
		"restore new --from demo --shards 2":                         "which a set can adopt",
		"backup big":                                                 "not current",
		"backup big-0":                                               "its set big",
	} {
		if _, out, errOut := invoke(t, "kubectl-lockstep "+line, withSet(t), withArchives(t)); !regexp.MustCompile(want).MatchString(out + errOut) {
			t.Errorf("%s: want %q in\n%s%s", line, want, out, errOut)
		}
	}
	if _, _, errOut := invoke(t, "kubectl-lockstep restore-keys big --match k --backup b", withSet(t)); !strings.Contains(errOut, "are moving") {
		t.Errorf("during a move: %s", errOut)
	}
}
