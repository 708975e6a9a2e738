package desired

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// ArchivedSet is what a cluster's bases say of its set. The ID is empty while no set owns the cluster.
func ArchivedSet(c *v1alpha1.LockstepCluster) control.Set {
	if owner := metav1.GetControllerOfNoCopy(c); owner != nil && owner.Kind == v1alpha1.ShardSetKind {
		return control.Set{Name: owner.Name, ID: string(owner.UID)}
	}
	return control.Set{Name: c.ShardSet()}
}

// SetArgs turn a ReaderPod to the archives of all shards of a set. Its own location comes first, and so gives way.
func SetArgs(destination v1alpha1.StoreURL, set string) []string {
	return []string{control.Arg(control.FlagFrom, string(destination)), control.Arg(control.FlagSet, set)}
}

// PlanPod finds the archives that a set's template.bootstrap.recovery.archive names. It tries until it succeeds.
func PlanPod(set *v1alpha1.LockstepShardSet, in PodInputs) *corev1.Pod {
	c, r := AsCluster(set), set.Spec.Template.Bootstrap.Recovery
	c.Spec.Backup = cmp.Or(c.Spec.Backup, &v1alpha1.BackupSpec{})
	c.Spec.Backup.Destination, c.Spec.Backup.StoreAccess = r.Archive.Source, r.Archive.StoreAccess
	pod := ReaderPod(c, in, control.CommandPlan, SetArgs(r.Archive.Source, cmp.Or(r.Archive.ClusterName, set.Name)))
	pod.Name, pod.GenerateName = set.Name+"-restore-plan", ""
	pod.Spec.RestartPolicy, pod.Spec.ActiveDeadlineSeconds = corev1.RestartPolicyOnFailure, nil
	reader := &pod.Spec.Containers[0]
	addArg(reader, control.FlagArchive, r.Archive.ID)
	addArg(reader, control.FlagUntil, r.Until)
	addArg(reader, control.FlagBackup, r.Backup)
	addArg(reader, control.FlagResultFile, corev1.TerminationMessagePathDefault)
	addSwitch(reader, control.FlagAllowEmpty, r.Archive.IfEmpty == v1alpha1.IfEmptyCreate)
	GiveToSet(set, &pod.ObjectMeta)
	pod.Annotations[v1alpha1.AnnotationRevision] = hash(revision(pod) + string(set.UID))
	return pod
}

// RestoreShard has a new shard begin with the archive of source, as planned.
func RestoreShard(c *v1alpha1.LockstepCluster, from *v1alpha1.ArchiveSource, plan *v1alpha1.SetRecovery, source string) {
	metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationRestoredFrom, plan.ID)
	c.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{
		Archive: &v1alpha1.ArchiveSource{Source: from.Source, StoreAccess: *from.StoreAccess.DeepCopy(), ClusterName: source},
		Until:   plan.Until, Backup: control.ShardBackup(plan.Backup, source),
	}}
	c.Spec.CarryOverPlaintext()
	if plan.BesideVolumes {
		c.Spec.Bootstrap.Recovery.Archive.IfEmpty = v1alpha1.IfEmptyCreate // see ResumesLatest
	}
}
