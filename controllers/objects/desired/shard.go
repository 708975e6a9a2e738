package desired

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// shardPlaceholder stands for a shard's name in spec.announce and in the annotations of services.
const shardPlaceholder = "{shard}"

// ApplyTemplate gives a shard the spec of its set. Its bootstrap and its fenced instances are its own.
func ApplyTemplate(set *v1alpha1.LockstepShardSet, c *v1alpha1.LockstepCluster) {
	c.Spec = templateFor(set, c)
	c.Spec.CarryOverPlaintext()
	if c.Spec.TLS != nil && c.Spec.TLS.CertificateSecret == nil {
		for _, name := range announcedNames(set, c.Name) {
			if !slices.Contains(c.Spec.TLS.DNSNames, name) {
				c.Spec.TLS.DNSNames = append(c.Spec.TLS.DNSNames, name)
			}
		}
	}
	metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationTemplate, TemplateHash(set))
	if restart := set.Annotations[v1alpha1.AnnotationRestart]; restart != "" {
		c.Annotations[v1alpha1.AnnotationRestart] = restart
	}
	inherit(&c.ObjectMeta, c.Spec.InheritedMetadata)
}

// announcedNames are those by which clients reach a shard, beyond the names of any cluster. The seed leads to every shard.
func announcedNames(set *v1alpha1.LockstepShardSet, shard string) []string {
	if host, _, announced := strings.Cut(set.Spec.Announce, ":"); announced {
		return []string{strings.ReplaceAll(host, shardPlaceholder, shard), strings.ReplaceAll(host, shardPlaceholder, set.Name)}
	}
	if set.Spec.ClusterDomain == "" {
		return nil
	}
	return []string{serviceHost(set, ReadWriteName(shard)), serviceHost(set, ReadWriteName(set.Name)), serviceHost(set, "*."+HeadlessName(shard))}
}

func serviceHost(set *v1alpha1.LockstepShardSet, service string) string {
	return strings.TrimSuffix(service+"."+set.Namespace+".svc."+set.Spec.ClusterDomain, ".")
}

func templateFor(set *v1alpha1.LockstepShardSet, c *v1alpha1.LockstepCluster) v1alpha1.LockstepClusterSpec {
	spec := *set.Spec.Template.DeepCopy()
	spec.Bootstrap, spec.FencedInstances = c.Spec.Bootstrap, c.Spec.FencedInstances
	for _, annotations := range []map[string]string{spec.Services.ReadWrite.Annotations, spec.Services.ReadOnly.Annotations} {
		for key, value := range annotations {
			annotations[key] = strings.ReplaceAll(value, shardPlaceholder, c.Name)
		}
	}
	return spec
}

// JoinSet gives a cluster what every shard has at all times: owner, label, finalizer, and the urgent fields.
func JoinSet(set *v1alpha1.LockstepShardSet, c *v1alpha1.LockstepCluster) {
	ownedBySet(set, &c.ObjectMeta)
	if !c.Protected() && c.DeletionTimestamp == nil {
		c.Finalizers = append(c.Finalizers, v1alpha1.FinalizerSlots)
	}
	// With this one, Kubernetes would delete the pods of a deleted shard as fast as they come back.
	c.Finalizers = slices.DeleteFunc(c.Finalizers, func(f string) bool { return f == metav1.FinalizerDeleteDependents })
	copyUrgent(&c.Spec, set.Spec.Template.DeepCopy())
	if c.Spec.PasswordSecret == nil {
		c.Spec.PasswordSecret = &corev1.SecretKeySelector{Key: corev1.BasicAuthPasswordKey}
		c.Spec.PasswordSecret.Name = AppSecretName(set.Name)
	}
}

// copyUrgent copies the fields that reach all shards at once. A client needs the same user everywhere, and a revoked
// one must not stay because some shard holds an update up. A hibernated shard would do that for ever, and the set may
// be deleted right after a change of whenDeleted.
func copyUrgent(to, from *v1alpha1.LockstepClusterSpec) {
	to.Access, to.Users, to.PasswordSecret, to.PasswordOverlap = from.Access, from.Users, from.PasswordSecret, from.PasswordOverlap
	to.Hibernated, to.Paused, to.Storage.WhenDeleted = from.Hibernated, from.Paused, from.Storage.WhenDeleted
}

// TemplateHash names what reaches one shard after the other.
func TemplateHash(set *v1alpha1.LockstepShardSet) string {
	spec := set.Spec.Template
	spec.Bootstrap = nil
	copyUrgent(&spec, &v1alpha1.LockstepClusterSpec{})
	// At most one of the two is set. Together they keep the hash of sets that have no clusterDomain.
	return Digest([]any{&spec, set.Spec.Announce + set.Spec.ClusterDomain, set.Annotations[v1alpha1.AnnotationRestart]})
}

// Digest names the JSON form of a value, in ten hex digits.
func Digest(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(fmt.Sprintf("encode %T: %v", value, err)) // objects and requests consist of strings and numbers
	}
	return hash(string(text))
}

// DiffersFromTemplate returns the fields of a cluster's spec that the set would change.
func DiffersFromTemplate(set *v1alpha1.LockstepShardSet, c *v1alpha1.LockstepCluster) (fields []string) {
	have, want := reflect.ValueOf(c.Spec), reflect.ValueOf(templateFor(set, c))
	for i := range have.NumField() {
		if !equality.Semantic.DeepEqual(have.Field(i).Interface(), want.Field(i).Interface()) {
			name, _, _ := strings.Cut(have.Type().Field(i).Tag.Get("json"), ",")
			fields = append(fields, name)
		}
	}
	return fields
}

// ShardAddress is the host:port at which clients reach a shard's primary.
func ShardAddress(set *v1alpha1.LockstepShardSet, shard string) string {
	if set.Spec.Announce != "" {
		return strings.ReplaceAll(set.Spec.Announce, shardPlaceholder, shard)
	}
	return fmt.Sprintf("%s:%d", serviceHost(set, ReadWriteName(shard)), ClientPort)
}

// ReplicaAddresses has the host:port of each replica by its name; nil when clients cannot reach pods.
func ReplicaAddresses(set *v1alpha1.LockstepShardSet, shard string, replicas []string) map[string]string {
	if set.Spec.Announce != "" {
		return nil
	}
	addresses := map[string]string{}
	for _, name := range replicas {
		addresses[name] = fmt.Sprintf("%s:%d", serviceHost(set, name+"."+HeadlessName(shard)), ClientPort)
	}
	return addresses
}

// labelShard puts the set's label on a pod or a claim of a shard. A plain cluster takes it off a claim only once it is
// ready, which it never is with a shard's data: the next set of that name has to find those volumes.
func labelShard(c *v1alpha1.LockstepCluster, object *metav1.ObjectMeta) {
	if set := c.ShardSet(); set != "" && c.SlotFloor() != 0 {
		metav1.SetMetaDataLabel(object, v1alpha1.LabelShardSet, set)
	} else if meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady) {
		delete(object.Labels, v1alpha1.LabelShardSet)
	}
}
