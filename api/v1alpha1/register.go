package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GroupVersion of every type in this package.
var GroupVersion = schema.GroupVersion{Group: "lockstep.dev", Version: "v1alpha1"}

// Kind is the kind of a LockstepCluster.
const Kind = "LockstepCluster"

// AddToScheme makes the types known to a scheme.
func AddToScheme(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(GroupVersion, &LockstepCluster{}, &LockstepClusterList{}, &LockstepBackup{}, &LockstepBackupList{},
		&LockstepShardSet{}, &LockstepShardSetList{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}
