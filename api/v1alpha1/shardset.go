package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// LockstepShardSet spreads one keyspace over several LockstepClusters, its shards. Clients see a Redis Cluster.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:subresource:scale:specpath=.spec.shards,statuspath=.status.currentShards,selectorpath=.status.selector
// +kubebuilder:resource:path=lockstepshardsets,singular=lockstepshardset,shortName=lss,categories=all
// +kubebuilder:printcolumn:name="Desired",type=integer,JSONPath=`.spec.shards`
// +kubebuilder:printcolumn:name="Shards",type=integer,JSONPath=`.status.currentShards`
// +kubebuilder:printcolumn:name="Ready",type=integer,JSONPath=`.status.readyShards`
// +kubebuilder:printcolumn:name="Status",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Moving",type=string,JSONPath=`.status.move.slots`
// +kubebuilder:printcolumn:name="Backup",type=string,JSONPath=`.status.conditions[?(@.type=="BackupCurrent")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 44",message="metadata.name must have 44 characters or fewer: the names of shards are made from it"
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="metadata.name must begin with a letter and hold only lower case letters, digits and '-': the names of services are made from it"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.adopt) || self.spec.adopt != self.metadata.name",message="the set needs a different name from the cluster that it adopts: both have a Service NAME-rw and a Secret NAME-app"
type LockstepShardSet struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec is the desired state.
	Spec LockstepShardSetSpec `json:"spec"`

	// status is what the operator has decided and seen. A field that is marked "Operator state" is one that
	// the operator has stored and relies on. The other fields only report what it has observed.
	// +structType=atomic
	// +kubebuilder:default={}
	// +optional
	Status LockstepShardSetStatus `json:"status,omitzero"`
}

// LockstepShardSetList is a list of shard sets.
//
// +kubebuilder:object:root=true
type LockstepShardSetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []LockstepShardSet `json:"items"`
}

// LockstepShardSetSpec is what a user asks of a shard set.
//
// +kubebuilder:validation:XValidation:rule="self.crossSlot == 'Refuse' || self.shards == 1",message="a second shard needs crossSlot Refuse: set that once lockstep_shard_cross_slot_commands_total has stopped growing"
// +kubebuilder:validation:XValidation:rule="!has(self.adopt) || has(oldSelf.adopt) && self.adopt == oldSelf.adopt",message="adopt can be set only when the set is created: create another set"
// +kubebuilder:validation:XValidation:rule="!has(self.adopt) || !has(self.template.bootstrap)",message="adopt and template.bootstrap both say where the data comes from: remove one of them"
// +kubebuilder:validation:XValidation:rule="!has(self.announce) || !has(self.clusterDomain)",message="announce and clusterDomain both say which names clients are given: remove one of them"
// +kubebuilder:validation:XValidation:rule="!has(self.announceDelay) || has(self.announce)",message="announceDelay has no meaning without announce: remove it"
// +kubebuilder:validation:XValidation:rule="!has(self.template.standby)",message="template.standby cannot be used: the standbys of two shards could each miss the slots that move between them; use template.backup"
// +kubebuilder:validation:XValidation:rule="!has(self.template.fencedInstances)",message="template.fencedInstances cannot be used: an instance belongs to one shard, so set the field on that LockstepCluster"
// +kubebuilder:validation:XValidation:rule="!has(self.template.monitoring.keys) || self.template.monitoring.keys.all(k, k.database == 0)",message="template.monitoring.keys can name only database 0: a shard has no other"
// +kubebuilder:validation:XValidation:rule="!has(self.template.services.sentinel)",message="template.services.sentinel cannot be used: Sentinel's clients do not follow slots; use a cluster client"
// +kubebuilder:validation:XValidation:rule="!has(self.template.services.readWrite.nodePort) && !has(self.template.services.readOnly.nodePort)",message="template.services cannot have a nodePort: each shard has Services of its own, and they cannot share one"
// +kubebuilder:validation:XValidation:rule="!has(self.template.bootstrap) || has(self.template.bootstrap.recovery) && has(self.template.bootstrap.recovery.archive)",message="template.bootstrap takes only recovery.archive: every shard would get all keys; bootstrap a LockstepCluster and adopt it, or use lockstep-copy"
// +kubebuilder:validation:XValidation:rule="!self.template.?bootstrap.?recovery.?beforeFlush.orValue(false) && !self.template.?bootstrap.?recovery.?archive.?history.hasValue()",message="template.bootstrap.recovery takes neither beforeFlush nor archive.history: each shard has its own flushes and histories; use until, with a time from kubectl lockstep search"
type LockstepShardSetSpec struct {
	// shards is the number of shards that serve slots. A change moves slots while clients continue.
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 256",message="shards must be between 1 and 256; to stop all pods, set template.hibernated"
	Shards int32 `json:"shards"`

	// template is the spec of each shard, as in a LockstepCluster. A change reaches one shard after the other, but
	// users, passwords, hibernated and paused reach all shards simultaneously. In the annotations of services, {shard}
	// stands for the shard's name.
	// +kubebuilder:default={}
	// +optional
	Template LockstepClusterSpec `json:"template,omitzero"`

	// adopt is a running LockstepCluster of this namespace that becomes the first shard, with its
	// data, pods, passwords and CA. Its spec must equal the template, and its annotation lockstep.dev/adopt-by
	// must name this set. An adoption cannot be undone.
	// +kubebuilder:validation:MaxLength=50
	// +kubebuilder:validation:Pattern=`^[a-z]([-a-z0-9]*[a-z0-9])?$`
	// +optional
	Adopt string `json:"adopt,omitempty"`

	// crossSlot says what happens to commands with keys of several slots. Refuse answers CROSSSLOT.
	// Count, for a set of one shard, runs them and counts them in a metric.
	// +kubebuilder:default=Refuse
	// +kubebuilder:validation:Enum=Refuse;Count
	// +optional
	CrossSlot CrossSlotPolicy `json:"crossSlot,omitempty"`

	// announce is the address at which all clients reach a shard's Service NAME-rw, such as
	// "{shard}.db.example.com:6379". Replicas are not announced then. The default is that Service's name.
	// +kubebuilder:validation:MaxLength=200
	// +kubebuilder:validation:XValidation:rule="self.matches('^([a-z0-9][-a-z0-9.]*)?[{]shard[}]([-a-z0-9.]*[a-z0-9])?:[1-9][0-9]{0,4}$') && int(self.split(':')[1]) <= 65535",message="announce must be a host name with {shard} in it, and a port, such as {shard}.db.example.com:6379"
	// +optional
	Announce string `json:"announce,omitempty"`

	// announceDelay is how long a new shard waits for its first slots after its announced address was provisioned, so
	// that load balancers and DNS are ready. The default is 5m for a Service of type LoadBalancer, and otherwise 0s.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+(s|m|h))+$') && duration(self) <= duration('24h')",message="announceDelay must be a duration between 0s and 24h"
	// +optional
	AnnounceDelay *metav1.Duration `json:"announceDelay,omitempty"`

	// clusterDomain is the DNS domain of this Kubernetes, usually "cluster.local". Clients are then redirected to
	// fully qualified names. If unset, the names end in ".svc", and need the pod's search path.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	// +optional
	ClusterDomain string `json:"clusterDomain,omitempty"`

	// redirectPeriod is how long an emptied shard redirects clients before it is deleted. The default is 5m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+(s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('168h')",message="redirectPeriod must be a duration between 1s and 168h"
	// +optional
	RedirectPeriod *metav1.Duration `json:"redirectPeriod,omitempty"`

	// paused keeps the operator from beginning moves and deleting shards. A move that is in progress is finished.
	// +optional
	Paused bool `json:"paused,omitempty"`
}

// CrossSlotPolicy says what happens to commands with keys of several slots.
type CrossSlotPolicy string

// The values of spec.crossSlot.
const (
	CrossSlotRefuse CrossSlotPolicy = "Refuse"
	CrossSlotCount  CrossSlotPolicy = "Count"
)
