package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Each rule that reads a quantity first looks at the length of its exponent: the API server evaluates
// rules also for a value that the schema's pattern has refused. hack/narrow-crd writes that pattern.
//
// Rules with optionalOldSelf let a value stay that an earlier definition accepted. Older API servers
// would otherwise refuse every status of such a cluster, and with it every failover.

// LockstepCluster is a primary and its replicas: one data set, kept on several
// instances, of which the operator always knows which one may be written to.
//
// The name becomes part of the names of pods and services, hence its rules.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:subresource:scale:specpath=.spec.instances,statuspath=.status.instances,selectorpath=.status.selector
// +kubebuilder:resource:path=lockstepclusters,singular=lockstepcluster,shortName=lsc,categories=all
// +kubebuilder:printcolumn:name="Instances",type=integer,JSONPath=`.status.instances`
// +kubebuilder:printcolumn:name="Ready",type=integer,JSONPath=`.status.readyInstances`
// +kubebuilder:printcolumn:name="Primary",type=string,JSONPath=`.status.primary`
// +kubebuilder:printcolumn:name="Status",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Backup",type=string,JSONPath=`.status.conditions[?(@.type=="BackupCurrent")].reason`
// +kubebuilder:printcolumn:name="Memory",type=string,JSONPath=`.status.memory.usage`
// +kubebuilder:printcolumn:name="Copies",type=integer,JSONPath=`.status.copies`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Epoch",type=integer,JSONPath=`.status.epoch`,priority=1
// +kubebuilder:printcolumn:name="Lag",type=integer,JSONPath=`.status.lagBytes`,priority=1
// +kubebuilder:printcolumn:name="Window",type=string,JSONPath=`.status.window`,priority=1
// +kubebuilder:printcolumn:name="Version",type=string,JSONPath=`.status.version`,priority=1
// +kubebuilder:printcolumn:name="Disk-Window",type=string,JSONPath=`.status.diskWindow`,priority=1
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 50",message="metadata.name must have 50 characters or fewer: the names of pods and services are made from it"
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="metadata.name must begin with a letter and hold only lower case letters, digits and '-': the names of services are made from it"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.bootstrap) || !has(self.spec.bootstrap.recovery) || !has(self.spec.bootstrap.recovery.claimName) || !self.spec.bootstrap.recovery.claimName.matches('-[1-9]-data$') || self.spec.bootstrap.recovery.claimName.substring(0, size(self.spec.bootstrap.recovery.claimName) - 7) != self.metadata.name",message="bootstrap.recovery.claimName is a volume of this cluster itself, which is never overwritten: name a copy of it or give the new cluster another name; to continue with everything that is on its volumes, leave bootstrap out"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.bootstrap) || !has(self.spec.bootstrap.snapshot) || !self.spec.bootstrap.snapshot.claimName.matches('-[1-9]-data$') || self.spec.bootstrap.snapshot.claimName.substring(0, size(self.spec.bootstrap.snapshot.claimName) - 7) != self.metadata.name",message="bootstrap.snapshot.claimName is a volume of this cluster itself, which is never overwritten: name a copy of it or give the new cluster another name; to continue with everything that is on its volumes, leave bootstrap out"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.status) || !has(oldSelf.status.epoch) || (has(self.status) && has(self.status.epoch) && self.status.epoch >= oldSelf.status.epoch)",message="status.epoch only grows: with an older one, one epoch could get two primaries"
type LockstepCluster struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec is the desired state. "spec: {}" is a valid cluster of three instances. Most clusters set only instances,
	// autoscaling, storage, durability, backup and config.
	// +kubebuilder:default={}
	// +optional
	Spec LockstepClusterSpec `json:"spec,omitempty"`

	// Only the operator writes the status, and as a whole. So the API server need not keep who wrote which of its
	// fields: that list was as large as all the rest, and every step of a failover waited for its checks.
	// Without the default, Helm and Flux would take a cluster that the operator has not seen yet for a finished one.

	// status is what the operator has decided and seen. A field that is marked "Operator state" is one that
	// the operator has stored and relies on. The other fields only report what it has observed.
	// +structType=atomic
	// +kubebuilder:default={}
	// +optional
	Status LockstepClusterStatus `json:"status,omitzero"`
}

// LockstepClusterList is a list of clusters.
//
// +kubebuilder:object:root=true
type LockstepClusterList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []LockstepCluster `json:"items"`
}

// LockstepClusterSpec is what a user asks for.
//
// +kubebuilder:validation:XValidation:rule="!has(self.durability) || !has(self.durability.mode) || self.durability.mode != 'Quorum' || !has(self.instances) || self.instances >= 2",message="durability.mode Quorum needs at least 2 instances: a single one has no replica that could hold its writes; mode Auto suits any number"
// +kubebuilder:validation:XValidation:rule="!has(self.durability) || !has(self.durability.maxLoss) || !has(self.instances) || self.instances >= 2",message="durability.maxLoss needs at least 2 instances: a single one has no replica that could hold its writes"
// +kubebuilder:validation:XValidation:rule="!has(self.durability) || !has(self.durability.minSyncReplicas) || !has(self.instances) || self.durability.minSyncReplicas < self.instances",message="durability.minSyncReplicas must be less than instances: the primary is not one of its own replicas"
// +kubebuilder:validation:XValidation:rule="!has(self.bootstrap) || has(oldSelf.bootstrap)",message="bootstrap can be set only when the cluster is created: a cluster that has data must not be overwritten; create a second cluster for the migration"
// +kubebuilder:validation:XValidation:rule="!has(self.replication) || !has(self.replication.backlog) || !has(self.replication.backlog.disk) || !has(self.storage) || !self.storage.ephemeral",message="replication.backlog.disk has no meaning with storage.ephemeral, which has no AOF: leave one of them out"
// +kubebuilder:validation:XValidation:rule="!has(self.replication) || !has(self.replication.backlog) || !has(self.replication.backlog.disk) || type(self.replication.backlog.disk) == string && self.replication.backlog.disk.matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.replication.backlog.disk)) || !has(self.storage) || !has(self.storage.size) || type(self.storage.size) == string && self.storage.size.matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.storage.size)) || quantity(string(self.replication.backlog.disk)).compareTo(quantity(string(self.storage.size))) < 0",message="replication.backlog.disk must be smaller than storage.size: it is part of that volume, beside the data"
// +kubebuilder:validation:XValidation:rule="!has(self.durability) || !has(self.durability.fsync) || !has(self.storage) || !self.storage.ephemeral",message="durability.fsync has no meaning with storage.ephemeral, which has no AOF: leave one of them out"
// +kubebuilder:validation:XValidation:rule="!has(self.hibernated) || !self.hibernated || !has(self.storage) || !self.storage.ephemeral",message="hibernated cannot be used with storage.ephemeral: the data would be deleted with the pods"
// +kubebuilder:validation:XValidation:rule="!has(self.standby) || !has(self.bootstrap) || !has(self.bootstrap.replicaOf)",message="standby and bootstrap.replicaOf both name a server to follow: remove one of them"
// +kubebuilder:validation:XValidation:rule="!has(self.autoscaling) || !has(self.resources) || !has(self.resources.limits) || !('memory' in self.resources.limits) || type(self.resources.limits['memory']) == string && self.resources.limits['memory'].matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.resources.limits['memory'])) || type(self.autoscaling.maxMemoryLimit) == string && self.autoscaling.maxMemoryLimit.matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.autoscaling.maxMemoryLimit)) || quantity(string(self.resources.limits['memory'])).compareTo(quantity(string(self.autoscaling.maxMemoryLimit))) <= 0",message="resources.limits.memory must not be above autoscaling.maxMemoryLimit: memory starts at the first and grows up to the second"
// +kubebuilder:validation:XValidation:rule="!has(self.autoscaling) || !has(self.resources) || !has(self.resources.requests) || !('memory' in self.resources.requests) || type(self.resources.requests['memory']) == string && self.resources.requests['memory'].matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.resources.requests['memory'])) || type(self.autoscaling.maxMemoryLimit) == string && self.autoscaling.maxMemoryLimit.matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.autoscaling.maxMemoryLimit)) || quantity(string(self.resources.requests['memory'])).compareTo(quantity(string(self.autoscaling.maxMemoryLimit))) <= 0",message="resources.requests.memory must not be above autoscaling.maxMemoryLimit: memory starts at the first and grows up to the second"
// +kubebuilder:validation:XValidation:rule="!has(self.autoscaling) || !has(self.config) || !('maxmemory' in self.config)",message="config.maxmemory cannot be set beside autoscaling, which raises maxmemory as the data grows: remove one of them"
// +kubebuilder:validation:XValidation:rule="has(self.tls) || self.?services.?readWrite.?type.orValue('ClusterIP') == 'ClusterIP' || has(self.services.readWrite.plaintext) || oldSelf.hasValue() && !has(oldSelf.value().tls) && oldSelf.value().?services.?readWrite.?type.orValue('ClusterIP') == self.services.readWrite.type && !has(oldSelf.value().services.readWrite.plaintext)",optionalOldSelf=true,message="services.readWrite would serve clients outside Kubernetes without TLS: set 'tls: {}', or allow clear text with 'plaintext: Accepted' in services.readWrite"
// +kubebuilder:validation:XValidation:rule="has(self.tls) || self.?services.?readOnly.?type.orValue('ClusterIP') == 'ClusterIP' || has(self.services.readOnly.plaintext) || oldSelf.hasValue() && !has(oldSelf.value().tls) && oldSelf.value().?services.?readOnly.?type.orValue('ClusterIP') == self.services.readOnly.type && !has(oldSelf.value().services.readOnly.plaintext)",optionalOldSelf=true,message="services.readOnly would serve clients outside Kubernetes without TLS: set 'tls: {}', or allow clear text with 'plaintext: Accepted' in services.readOnly"
// +kubebuilder:validation:XValidation:rule="has(self.tls) || self.?services.?sentinel.?type.orValue('ClusterIP') == 'ClusterIP' || has(self.services.sentinel.plaintext) || oldSelf.hasValue() && !has(oldSelf.value().tls) && oldSelf.value().?services.?sentinel.?type.orValue('ClusterIP') == self.services.sentinel.type && !has(oldSelf.value().services.sentinel.plaintext)",optionalOldSelf=true,message="services.sentinel would serve clients outside Kubernetes without TLS: set 'tls: {}', or allow clear text with 'plaintext: Accepted' in services.sentinel"
type LockstepClusterSpec struct {
	// instances is the number of servers, the primary included. With 3 or more, the loss of one leaves a majority;
	// with 2, an isolated primary depends on the operator to keep accepting writes.
	// +kubebuilder:default=3
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 9",message="instances must be between 1 and 9: one primary feeds all replicas, so to serve more clients, spread the data over several clusters"
	// +optional
	Instances int32 `json:"instances,omitempty"`

	// image that the instances run. By default it is the operator's own, which
	// always matches the operator's version.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self == self.trim() && size(self) > 0",message="image must be an image reference such as ghcr.io/lockstep-db/lockstep:0.1.0, without spaces around it; leave the field out to run the operator's own image"
	// +optional
	Image string `json:"image,omitempty"`

	// imagePullPolicy for the image: IfNotPresent, Always or Never.
	// +kubebuilder:default=IfNotPresent
	// +kubebuilder:validation:Enum=Always;IfNotPresent;Never
	// +optional
	ImagePullPolicy corev1.PullPolicy `json:"imagePullPolicy,omitempty"`

	// imagePullSecrets are names of secrets in the cluster's namespace that hold
	// the credentials for the image's registry.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	ImagePullSecrets []corev1.LocalObjectReference `json:"imagePullSecrets,omitempty"`

	// resources of each instance. The operator derives the server's maxmemory from the memory limit, unless
	// config.maxmemory is set, so that a full server refuses writes instead of being OOM-killed. Running pods are
	// resized in place where Kubernetes can; a lower memory limit replaces them, and is not applied while the data
	// would not fit.
	// +kubebuilder:validation:XValidation:rule="!has(self.claims) || size(self.claims) == 0 || oldSelf.hasValue() && has(oldSelf.value().claims)",optionalOldSelf=true,message="resources.claims cannot be used: the pods have no resource claims that it could name; remove it"
	// +kubebuilder:validation:XValidation:rule="!has(self.limits) || !('memory' in self.limits) || type(self.limits['memory']) == string && self.limits['memory'].matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.limits['memory'])) || quantity(string(self.limits['memory'])).compareTo(quantity('0')) == 0 || quantity(string(self.limits['memory'])).compareTo(quantity('16Mi')) >= 0 || oldSelf.hasValue() && has(oldSelf.value().limits) && 'memory' in oldSelf.value().limits && oldSelf.value().limits['memory'] == self.limits['memory']",optionalOldSelf=true,message="resources.limits.memory must be at least 16Mi: write 512Mi, because 512m is half a byte and 512 is 512 bytes"
	// +kubebuilder:validation:XValidation:rule="!has(self.limits) || !has(self.requests) || !('memory' in self.limits) || !('memory' in self.requests) || type(self.limits['memory']) == string && self.limits['memory'].matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.limits['memory'])) || type(self.requests['memory']) == string && self.requests['memory'].matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.requests['memory'])) || quantity(string(self.requests['memory'])).compareTo(quantity(string(self.limits['memory']))) <= 0 || oldSelf.hasValue() && has(oldSelf.value().limits) && 'memory' in oldSelf.value().limits && oldSelf.value().limits['memory'] == self.limits['memory'] && has(oldSelf.value().requests) && 'memory' in oldSelf.value().requests && oldSelf.value().requests['memory'] == self.requests['memory']",optionalOldSelf=true,message="resources.requests.memory must not be above resources.limits.memory"
	// +kubebuilder:validation:XValidation:rule="!has(self.limits) || !has(self.requests) || !('cpu' in self.limits) || !('cpu' in self.requests) || type(self.limits['cpu']) == string && self.limits['cpu'].matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.limits['cpu'])) || type(self.requests['cpu']) == string && self.requests['cpu'].matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.requests['cpu'])) || quantity(string(self.requests['cpu'])).compareTo(quantity(string(self.limits['cpu']))) <= 0 || oldSelf.hasValue() && has(oldSelf.value().limits) && 'cpu' in oldSelf.value().limits && oldSelf.value().limits['cpu'] == self.limits['cpu'] && has(oldSelf.value().requests) && 'cpu' in oldSelf.value().requests && oldSelf.value().requests['cpu'] == self.requests['cpu']",optionalOldSelf=true,message="resources.requests.cpu must not be above resources.limits.cpu"
	// +kubebuilder:validation:XValidation:rule="!has(self.requests) || !('memory' in self.requests) || type(self.requests['memory']) == string && self.requests['memory'].matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.requests['memory'])) || quantity(string(self.requests['memory'])).compareTo(quantity('0')) == 0 || quantity(string(self.requests['memory'])).compareTo(quantity('1M')) >= 0 || oldSelf.hasValue() && has(oldSelf.value().requests) && 'memory' in oldSelf.value().requests && oldSelf.value().requests['memory'] == self.requests['memory']",optionalOldSelf=true,message="resources.requests.memory must be at least 1M: write 512Mi, because 512m is half a byte and 512 is 512 bytes"
	// +optional
	Resources corev1.ResourceRequirements `json:"resources,omitzero"`

	// autoscaling lets memory and volumes grow with the data, up to a ceiling. resources.limits.memory (512Mi if left
	// out) and storage.size are then minimums. Nothing shrinks automatically.
	// +optional
	Autoscaling *AutoscalingSpec `json:"autoscaling,omitempty"`

	// memoryPlan divides a memory limit above 512Mi. Dense gives the data 706Mi of 1Gi. Buffered gives it 567Mi, and
	// more to clients and lagging replicas. If unset, a cluster keeps status.memoryPlan, and a new one is Dense.
	// +optional
	MemoryPlan MemoryPlan `json:"memoryPlan,omitempty"`

	// bootstrap says where the data of a new cluster comes from. Without it the cluster
	// begins empty, or with what is on its volumes.
	// +optional
	Bootstrap *BootstrapSpec `json:"bootstrap,omitempty"`

	// backup archives every write to an object store, for recovery to any point in time.
	// +optional
	Backup *BackupSpec `json:"backup,omitempty"`

	// standby makes this cluster follow one elsewhere, and refuse writes until you promote it. Setting it on a running
	// cluster stops that cluster's writes. Removing it is a forced promotion.
	// +optional
	Standby *StandbySpec `json:"standby,omitempty"`

	// tls makes clients encrypt: "tls: {}" is enough. If unset, clients may choose between TLS and plain text. The links
	// between instances, shards and the archiver are always encrypted.
	// +optional
	TLS *TLSSpec `json:"tls,omitempty"`

	// storage is the size and the storage class of each instance's volume, or ephemeral for no volumes.
	// +kubebuilder:default={ephemeral: false}
	// +optional
	Storage StorageSpec `json:"storage,omitzero"`

	// durability says when a write is acknowledged: once the primary has it (mode Async), or once
	// replicas have it too (modes Auto and Quorum), so that a failover loses none. It also says when the AOF is synced.
	// +kubebuilder:default={}
	// +optional
	Durability DurabilitySpec `json:"durability,omitzero"`

	// replication between the instances.
	// +kubebuilder:default={}
	// +optional
	Replication ReplicationSpec `json:"replication,omitzero"`

	// consistencyChecks says how often the instances compare their data. By default they do so daily.
	// +optional
	ConsistencyChecks ConsistencyCheckSpec `json:"consistencyChecks,omitzero"`

	// failover says when another instance becomes the primary.
	// +kubebuilder:default={detectionTimeout: "1s", busyTimeout: "30s"}
	// +optional
	Failover FailoverSpec `json:"failover,omitzero"`

	// config holds server directives by their redis.conf names, such as
	// "timeout: 300". Quote "yes" and "no". Directives that the operator manages are
	// refused. Changes are applied without a restart where the server can; the condition
	// ConfigApplied names a mistake, and no pod is changed until it is corrected.
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule="self.all(k, k.matches('^[a-z][a-z0-9_-]{0,63}$'))",message="config: the names of directives are written in lower case letters, digits, '-' and '_', such as maxmemory-samples"
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k.startsWith('lockstep-'))",message="config: the lockstep-* directives are set by the operator; use the fields of spec instead"
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k in ['port','bind','bind-source-addr','protected-mode','unixsocket','unixsocketperm','cluster-enabled'])",message="config: port, bind, bind-source-addr, protected-mode, unixsocket, unixsocketperm and cluster-enabled are set by the operator: clients connect to port 6379 of the services NAME-rw and NAME-ro; see spec.services"
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k in ['dir','dbfilename','appenddirname','appendfilename','appendonly'])",message="config: dir, dbfilename and the append* directives are set by the operator; use spec.storage for the size and class of the volume, and spec.durability for what is synced to it"
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k == 'appendfsync')",message="config: set spec.durability.fsync instead of appendfsync"
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k in ['replicaof','slaveof','replica-read-only','slave-read-only','replica-announce-ip','replica-announce-port','slave-announce-ip','slave-announce-port','replica-priority','slave-priority','replica-announced'])",message="config: replicaof and the replica-* directives about roles and addresses are set by the operator: it assigns the roles; annotate the cluster with lockstep.dev/switchover-to=INSTANCE to move the primary"
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k == 'repl-backlog-size')",message="config: set spec.replication.backlog.memory instead of repl-backlog-size"
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k in ['requirepass','masterauth','masteruser','user','aclfile'])",message="config: requirepass, masterauth, masteruser, user and aclfile cannot be set: the password of your applications is in the Secret NAME-app; use spec.users for more users"
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k.startsWith('tls-'))",message="config: tls-* cannot be set: use spec.tls"
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k in ['include','daemonize','pidfile','logfile','supervised','loadmodule','enable-debug-command'] || k.startsWith('syslog-'))",message="config: include, daemonize, pidfile, logfile, supervised, syslog-*, loadmodule and enable-debug-command cannot be used in a container that the operator runs; logs go to the container's output"
	// +kubebuilder:validation:XValidation:rule="!('rename-command' in self)",message="config: rename-command cannot be set: take commands away in spec.users, with rules such as '~* &* +@all -flushall' for the user default"
	// +kubebuilder:validation:XValidation:rule="!('io-threads' in self)",message="config: io-threads is not available: the server executes commands and serves clients in one thread; remove it"
	// +kubebuilder:validation:XValidation:rule="self.all(k, !(k in ['replica-ignore-maxmemory','slave-ignore-maxmemory']) || oldSelf.hasValue() && k in oldSelf.value() && oldSelf.value()[k] == self[k])",optionalOldSelf=true,message="config: replica-ignore-maxmemory cannot be set: a replica that evicts keys on its own lacks them when it becomes the primary; remove it"
	// +kubebuilder:validation:XValidation:rule="self.all(k, !(k in ['aof-load-corrupt-tail-max-size','bitmap-default-roaring','hotkeys-top-k','maxclients-reserved','maxmemory-scripts','preload-file','priority-subnets','stream-stats','hash-seed','key-memory-histograms','log-timestamp-format','lua-enable-deprecated-api','lua-enable-insecure-api','mptcp','rdma-bind','rdma-port','repl-mptcp','socket-mark-id','watchdog-period']) || oldSelf.hasValue() && k in oldSelf.value() && oldSelf.value()[k] == self[k])",optionalOldSelf=true,message="config: aof-load-corrupt-tail-max-size, bitmap-default-roaring, hash-seed, hotkeys-top-k, key-memory-histograms, log-timestamp-format, lua-enable-deprecated-api, lua-enable-insecure-api, maxclients-reserved, maxmemory-scripts, mptcp, preload-file, priority-subnets, rdma-bind, rdma-port, repl-mptcp, socket-mark-id, stream-stats and watchdog-period ask for features that the server does not have; remove them"
	// +optional
	Config map[string]DirectiveValue `json:"config,omitempty"`

	// access says who may connect. Closed: everybody needs a password, and the Secret NAME-app holds one for your
	// applications. Open: everybody in the network may read and write everything. The default is Closed.
	// +kubebuilder:validation:Enum=Closed;Open
	// +optional
	Access AccessMode `json:"access,omitempty"`

	// passwordSecret is a Secret of your own with the password of the user default, and the key
	// in it. The operator waits for it, and never creates or changes it. Unless it is NAME-app
	// itself, NAME-app repeats the password, beside host, port and uri.
	// +kubebuilder:validation:XValidation:rule="has(self.name) && size(self.name) > 0 && size(self.key) > 0",message="passwordSecret needs the name of a Secret and the key in it"
	// +optional
	PasswordSecret *corev1.SecretKeySelector `json:"passwordSecret,omitempty"`

	// users besides the one of the Secret NAME-app.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=32
	// +optional
	Users []UserSpec `json:"users,omitempty"`

	// passwordOverlap is how long the old password works beside a new one. 0s revokes all old ones immediately, for
	// example after a leak.
	// +kubebuilder:default="1h"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')",message="passwordOverlap must be a duration such as 1h or 30m"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') || duration(self) <= duration('720h')",message="passwordOverlap must be 720h or less"
	// +optional
	PasswordOverlap *metav1.Duration `json:"passwordOverlap,omitempty"`

	// scheduling of the pods. Without it they are spread over the nodes.
	// +optional
	Scheduling SchedulingSpec `json:"scheduling,omitzero"`

	// podSecurityContext of the pods. If set, it replaces the default, which is user and group 65532 and nothing that
	// the "restricted" Pod Security Standard refuses. Where the platform chooses the user, as OpenShift does, set it
	// to {}.
	// +optional
	PodSecurityContext *corev1.PodSecurityContext `json:"podSecurityContext,omitempty"`

	// inheritedMetadata are labels and annotations of every object that the operator creates
	// for the cluster. A change is applied in place.
	// +optional
	InheritedMetadata Metadata `json:"inheritedMetadata,omitzero"`

	// podTemplate adds to the pods of the instances. Its metadata also goes on the archiver and the drill.
	// +optional
	PodTemplate PodTemplate `json:"podTemplate,omitzero"`

	// networkPolicy has the operator create a NetworkPolicy for connections to the instances and the archiver.
	// "networkPolicy: {}" admits clients of the same namespace.
	// +optional
	NetworkPolicy *NetworkPolicySpec `json:"networkPolicy,omitempty"`

	// fencedInstances are stopped, such as "demo-2": they have no pod, and their volumes stay
	// as they are. A primary switches over first. For majorities they count as lost instances.
	// +kubebuilder:validation:MaxItems=9
	// +kubebuilder:validation:items:MaxLength=63
	// +listType=set
	// +optional
	FencedInstances []string `json:"fencedInstances,omitempty"`

	// hibernated stops all instances and keeps their volumes, the Services and the Secrets.
	// +optional
	Hibernated bool `json:"hibernated,omitempty"`

	// paused keeps the operator from creating, changing and deleting pods, volume claims and Services. Failovers,
	// routing, certificates, passwords, backups and status updates continue.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// services that clients connect to.
	// +kubebuilder:default={}
	// +optional
	Services ServicesSpec `json:"services,omitzero"`

	// monitoring of the instances.
	// +kubebuilder:default={}
	// +optional
	Monitoring MonitoringSpec `json:"monitoring,omitzero"`
}

// DirectiveValue is what stands behind a directive's name in the configuration
// file: one line, several arguments separated by spaces.
//
// +kubebuilder:validation:XIntOrString
// +kubebuilder:validation:MaxLength=1024
type DirectiveValue string

// StorageSpec says where an instance keeps its snapshots and its state.
//
// +kubebuilder:validation:XValidation:rule="self.ephemeral == oldSelf.ephemeral",message="storage.ephemeral cannot be changed: create a second cluster and move the data there"
// +kubebuilder:validation:XValidation:rule="!self.ephemeral || !has(self.className)",message="storage.className has no meaning with storage.ephemeral: leave one of them out"
type StorageSpec struct {
	// size of each instance's volume. It holds a snapshot, the writes since then, which may take as much again, and
	// the next snapshot while it is written: so allow for three times the data. The condition StorageReady tells when
	// the next snapshot would not fit. It is a minimum: volumes grow to it if the storage class allows that, and never
	// shrink. With ephemeral storage it is the size of the largest snapshot: the pod gets space for three, of this
	// size or of its memory limit if that is larger. If unset, a new volume gets twice the memory limit, or three
	// times maxmemory if that is more, and replication.backlog.disk. That is at least 1Gi, and existing volumes grow
	// with the memory limit.
	// +kubebuilder:validation:XValidation:rule="(type(self) == int || !self.matches('[eE][+-]?[0-9]{3}')) && isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('64Mi')) >= 0",message="storage.size must be a quantity of at least 64Mi, such as 10Gi"
	// +optional
	Size resource.Quantity `json:"size,omitzero"`

	// className is the storage class of the volumes. Without it, the default class of the Kubernetes cluster is used.
	// If you change it, the replicas get new volumes one at a time, each by a full resync.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ClassName *string `json:"className,omitempty"`

	// ephemeral keeps the data in an emptyDir instead of a volume: an instance whose pod is deleted starts empty and
	// takes a full resync from the primary.
	// +kubebuilder:default=false
	// +optional
	Ephemeral bool `json:"ephemeral"`

	// whenDeleted says what happens to the volume claims when the cluster is
	// deleted. Retain: they stay, and a later cluster of the same name continues
	// with their data. Delete: they are deleted, and the data with them. Claims
	// that the operator has not made are never deleted.
	// +kubebuilder:default=Retain
	// +kubebuilder:validation:Enum=Retain;Delete
	// +optional
	WhenDeleted ClaimPolicy `json:"whenDeleted,omitempty"`
}

// ClaimPolicy says what happens to volume claims that are no longer needed.
type ClaimPolicy string

const (
	RetainClaims ClaimPolicy = "Retain"
	DeleteClaims ClaimPolicy = "Delete"
)

// DurabilityMode says what an acknowledged write promises.
type DurabilityMode string

const (
	// DurabilityAuto acknowledges a write when replicas have it too, or the primary's disk while no replica is in reach.
	DurabilityAuto DurabilityMode = "Auto"
	// DurabilityAsync acknowledges a write when the primary has it. A failover may lose
	// the last writes, and reports how much; maxLoss sets a limit.
	DurabilityAsync DurabilityMode = "Async"
	// DurabilityQuorum acknowledges a write when enough replicas have it, too, and shows it
	// to nobody before. No automatic failover loses one.
	DurabilityQuorum DurabilityMode = "Quorum"
)

// FsyncPolicy says when the disk must have a write.
type FsyncPolicy string

const (
	FsyncAlways      FsyncPolicy = "Always"
	FsyncEverySecond FsyncPolicy = "EverySecond"
	FsyncNo          FsyncPolicy = "No"
)

// DurabilitySpec says what an acknowledged write promises.
type DurabilitySpec struct {
	// mode of acknowledgement. Auto, the default: a write is acknowledged when it is on a majority of the instances, or synced to the
	// primary's volume while no replica is in reach, so that a failover loses none. With maxLoss, Auto means Async, and
	// with only minSyncReplicas it means Quorum. Async: a write is acknowledged when the primary has it, and a failover
	// reports how much may have been lost. Quorum: a write is acknowledged when minSyncReplicas replicas have it as
	// well, so writes stop without them, and a failover that could lose one waits for your consent.
	// +kubebuilder:default=Auto
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self in ['Auto', 'Async', 'Quorum']",message="durability.mode must be Auto, Async or Quorum"
	// +optional
	Mode DurabilityMode `json:"mode,omitempty"`

	// maxLoss limits how much an automatic failover loses in mode Async. With 5s, it loses at most five seconds of
	// acknowledged writes. While replicas keep up, no reply waits for them. When they lag by that much, writes wait,
	// and fail with NOREPLICAS if the replicas stay silent. A failover that could lose more waits for your consent. If
	// unset, there is no limit. It has no effect in mode Quorum.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')",message="durability.maxLoss must be a duration such as 5s or 1m"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') || (duration(self) >= duration('2s') && duration(self) <= duration('10m'))",message="durability.maxLoss must be between 2s and 10m; to lose no acknowledged write, set durability.mode to Quorum"
	// +optional
	MaxLoss *metav1.Duration `json:"maxLoss,omitempty"`

	// minSyncReplicas is how many replicas have to hold a write before it is acknowledged in mode Quorum, or within
	// maxLoss. The default is as many as make a majority of the instances together with the primary: 1 of 3, 2 of 5.
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 8",message="durability.minSyncReplicas must be between 1 and 8; for writes that wait for no replica, set durability.mode to Async"
	// +optional
	MinSyncReplicas *int32 `json:"minSyncReplicas,omitempty"`

	// fsync says when the disk must have a write. Each instance keeps an AOF of all writes on its volume, so that one
	// that was killed comes back with everything that it had. This field decides what a power loss costs. Always:
	// nothing, and each write waits for the disk. EverySecond, the default: the last second or two. No: what the
	// kernel had not written yet. Ephemeral storage has no AOF.
	// +kubebuilder:validation:Enum=Always;EverySecond;No
	// +optional
	Fsync FsyncPolicy `json:"fsync,omitempty"`
}

// NeedsReplicas reports whether writes stop without replicas: in mode Quorum, and with maxLoss.
func (d DurabilitySpec) NeedsReplicas() bool {
	return d.ResolvedMode() == DurabilityQuorum || (d.MaxLoss != nil && d.MaxLoss.Duration > 0)
}

// ReplicationSpec configures the stream between the instances.
type ReplicationSpec struct {
	// backlog is the part of the stream that is kept, so that a replica that was disconnected can resync partially.
	// +kubebuilder:default={}
	// +optional
	Backlog BacklogSpec `json:"backlog,omitzero"`

	// maxConcurrentFullResyncs is how many replicas may take a full resync at the same time. Each costs CPU and
	// network bandwidth on the instance that it copies from.
	// +kubebuilder:default=1
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 8",message="replication.maxConcurrentFullResyncs must be between 1 and 8"
	// +optional
	MaxConcurrentFullResyncs int32 `json:"maxConcurrentFullResyncs,omitempty"`

	// compression of replication links. Auto, which is the default, compresses between zones and to a standby. Always
	// and Never apply to all links; Never also refuses a standby's request for compression.
	// +kubebuilder:validation:Enum=Auto;Always;Never
	// +optional
	Compression Compression `json:"compression,omitempty"`
}

// Compression says which replication links are compressed.
type Compression string

// The values of spec.replication.compression.
const (
	CompressionAuto   Compression = "Auto"
	CompressionAlways Compression = "Always"
	CompressionNever  Compression = "Never"
)

// BacklogSpec is the size of the backlog window.
type BacklogSpec struct {
	// memory that each instance reserves for the newest part of the stream. The default is a sixteenth of the pod's
	// memory limit, at most 64Mi, or 8Mi where memoryPlan Dense has that on the volume. The backlog is capped at less
	// than half of the memory limit; the condition BacklogSufficient reports when that happens. With ephemeral
	// storage, the operator grows the backlog into unused memory unless this field is set.
	// +kubebuilder:validation:XValidation:rule="(type(self) == int || !self.matches('[eE][+-]?[0-9]{3}')) && isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('1Mi')) >= 0 && quantity(string(self)).compareTo(quantity('64Gi')) <= 0",message="replication.backlog.memory must be a quantity between 1Mi and 64Gi, such as 256Mi"
	// +optional
	Memory resource.Quantity `json:"memory,omitzero"`

	// disk is how much of the stream each instance keeps on its volume beyond that, for replicas that were
	// disconnected for long: they resync partially from there instead of taking a full resync. If unset, the operator
	// grows it to hold minWindow, as far as the volume allows.
	// +kubebuilder:validation:XValidation:rule="(type(self) == int || !self.matches('[eE][+-]?[0-9]{3}')) && isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('64Mi')) >= 0",message="replication.backlog.disk must be a quantity of at least 64Mi, such as 4Gi"
	// +optional
	Disk resource.Quantity `json:"disk,omitzero"`

	// minWindow is how long a replica should be able to stay disconnected and still resync partially. When the backlog
	// covers less at the current write rate, the condition BacklogSufficient says so and by how much.
	// +kubebuilder:default="60s"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')",message="replication.backlog.minWindow must be a duration such as 60s or 1h30m"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') || (duration(self) >= duration('1s') && duration(self) <= duration('24h'))",message="replication.backlog.minWindow must be between 1s and 24h"
	// +optional
	MinWindow metav1.Duration `json:"minWindow,omitzero"`
}

// FailoverSpec says when another instance becomes the primary.
//
// +kubebuilder:validation:XValidation:rule="[self.detectionTimeout, self.busyTimeout].exists(d, !d.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')) || duration(self.busyTimeout) >= duration(self.detectionTimeout)",message="failover.busyTimeout must not be shorter than failover.detectionTimeout: a busy primary is given more time than a silent one"
type FailoverSpec struct {
	// automatic lets the operator replace a lost primary. Without it the cluster
	// stays without a primary until the lost one is back, or until you name
	// another.
	// +kubebuilder:default=true
	// +optional
	Automatic *bool `json:"automatic,omitempty"`

	// detectionTimeout is how long a primary must be silent before the operator
	// suspects its loss. Shorter is faster, but if it is too short, the operator
	// mistakes a busy network for a loss.
	// +kubebuilder:default="1s"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')",message="failover.detectionTimeout must be a duration such as 500ms, 1s or 1m30s"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') || (duration(self) >= duration('500ms') && duration(self) <= duration('5m'))",message="failover.detectionTimeout must be between 500ms and 5m: a healthy instance reports to the operator every 500ms"
	// +optional
	DetectionTimeout metav1.Duration `json:"detectionTimeout,omitzero"`

	// leaseDuration is how long a primary accepts writes after it was last in touch with a majority of the instances,
	// or with the operator. An isolated primary accepts writes for at most this long, and a failover may have to wait
	// as long.
	// +kubebuilder:default="1.2s"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')",message="failover.leaseDuration must be a duration such as 2s or 500ms"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') || (duration(self) >= duration('500ms') && duration(self) <= duration('60s'))",message="failover.leaseDuration must be between 500ms and 60s"
	// +optional
	LeaseDuration metav1.Duration `json:"leaseDuration,omitzero"`

	// busyTimeout is how long one command may block a running primary before the operator fails over. Above 30s it
	// also affects the pods' probes, so such a change replaces the pods.
	// +kubebuilder:default="30s"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')",message="failover.busyTimeout must be a duration such as 30s or 2m"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$') || (duration(self) >= duration('1s') && duration(self) <= duration('1h'))",message="failover.busyTimeout must be between 1s and 1h"
	// +optional
	BusyTimeout metav1.Duration `json:"busyTimeout,omitzero"`
}

// SchedulingSpec says where pods may run.
type SchedulingSpec struct {
	// nodeSelector that every pod's node must match.
	// +optional
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`

	// affinity of the pods. If set, it replaces the default, which is to prefer nodes that hold no other instance of
	// the cluster.
	// +optional
	Affinity *corev1.Affinity `json:"affinity,omitempty"`

	// tolerations of the pods.
	// +listType=atomic
	// +optional
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`

	// drainTaints are the keys of further taints that announce a drain, so that the primary leaves such a node. Those of Cluster
	// Autoscaler, Karpenter, GKE and the AWS Node Termination Handler always count.
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=317
	// +optional
	DrainTaints []string `json:"drainTaints,omitempty"`

	// topologySpreadConstraints of the pods. If set, they replace the default, which is to spread over zones where
	// they exist. A constraint without a labelSelector counts the pods of this cluster.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +optional
	TopologySpreadConstraints []corev1.TopologySpreadConstraint `json:"topologySpreadConstraints,omitempty"`

	// priorityClassName of the pods.
	// +optional
	PriorityClassName string `json:"priorityClassName,omitempty"`
}

// ServicesSpec configures the services that clients connect to.
type ServicesSpec struct {
	// readWrite is the service NAME-rw, which routes to the primary.
	// +kubebuilder:default={}
	// +optional
	ReadWrite ServiceSpec `json:"readWrite,omitzero"`
	// readOnly is the service NAME-ro, which routes to the ready replicas, or to the primary while there is
	// none.
	// +kubebuilder:default={}
	// +optional
	ReadOnly ServiceSpec `json:"readOnly,omitzero"`
	// trafficDistribution of the services NAME-ro and NAME-r. With PreferClose, or PreferSameZone from
	// Kubernetes 1.34 on, readers stay in their zone while the service has an instance there.
	// +kubebuilder:validation:Enum=PreferClose;PreferSameZone
	// +optional
	TrafficDistribution *string `json:"trafficDistribution,omitempty"`
	// sentinel is the service NAME-sentinel, for clients that find the primary through Redis Sentinel. If unset, there
	// is none.
	// +optional
	Sentinel *SentinelSpec `json:"sentinel,omitempty"`
}

// ServiceSpec is what can be changed in a service.
//
// +kubebuilder:validation:XValidation:rule="has(self.type) && self.type == 'LoadBalancer' || !has(self.loadBalancerSourceRanges) && !has(self.loadBalancerClass)",message="loadBalancerSourceRanges and loadBalancerClass need type LoadBalancer"
// +kubebuilder:validation:XValidation:rule="has(self.type) && self.type != 'ClusterIP' || !has(self.nodePort) && !has(self.externalTrafficPolicy)",message="nodePort and externalTrafficPolicy need type NodePort or LoadBalancer"
type ServiceSpec struct {
	// type of the service: ClusterIP, NodePort or LoadBalancer.
	// +kubebuilder:default=ClusterIP
	// +kubebuilder:validation:Enum=ClusterIP;NodePort;LoadBalancer
	// +optional
	Type corev1.ServiceType `json:"type,omitempty"`
	// plaintext: Accepted allows the types NodePort and LoadBalancer without spec.tls. Data and passwords then leave
	// Kubernetes in clear text, unless clients choose TLS.
	// +kubebuilder:validation:Enum=Accepted
	// +optional
	Plaintext Plaintext `json:"plaintext,omitempty"`
	// annotations of the service, for load balancers and DNS.
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`
	// labels of the service.
	// +optional
	Labels map[string]string `json:"labels,omitempty"`
	// loadBalancerSourceRanges are the CIDRs from which a load balancer accepts clients.
	// +listType=atomic
	// +optional
	LoadBalancerSourceRanges []string `json:"loadBalancerSourceRanges,omitempty"`
	// loadBalancerClass chooses the implementation of the load balancer.
	// +optional
	LoadBalancerClass *string `json:"loadBalancerClass,omitempty"`
	// nodePort of the service. If unset, Kubernetes chooses one.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	// +optional
	NodePort int32 `json:"nodePort,omitempty"`
	// externalTrafficPolicy of the service. With Local, clients also wait for the load
	// balancer's health checks after a change of primary.
	// +kubebuilder:validation:Enum=Cluster;Local
	// +optional
	ExternalTrafficPolicy corev1.ServiceExternalTrafficPolicy `json:"externalTrafficPolicy,omitempty"`
}

// MonitoringSpec configures metrics.
type MonitoringSpec struct {
	// scrapeAnnotations marks the pods with prometheus.io/scrape, port and path,
	// which many Prometheus installations look for.
	// +kubebuilder:default=true
	// +optional
	ScrapeAnnotations *bool `json:"scrapeAnnotations,omitempty"`
	// podLabels are additional labels of the pods, for the selector of a
	// PodMonitor. The port is named "http", the path is /metrics.
	// +kubebuilder:validation:MaxProperties=16
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('lockstep.dev/') && !k.startsWith('app.kubernetes.io/'))",message="monitoring.podLabels cannot set labels of lockstep.dev/ or app.kubernetes.io/: the operator sets those"
	// +optional
	PodLabels map[string]LabelValue `json:"podLabels,omitempty"`
	// keyGroups are glob patterns, such as "sess:*". Every five minutes the replicas count keys and
	// memory for each. A key counts for the first that matches. The patterns become labels of metrics,
	// which need no authentication.
	// +kubebuilder:validation:MaxItems=64
	// +listType=set
	// +optional
	KeyGroups []KeyText `json:"keyGroups,omitempty"`
	// keys have their length and memory reported at each scrape, and streams also the lag of their
	// consumer groups. The names of these keys and groups become labels of metrics.
	// +kubebuilder:validation:MaxItems=100
	// +listType=map
	// +listMapKey=name
	// +listMapKey=database
	// +optional
	Keys []WatchedKey `json:"keys,omitempty"`
}

// LabelValue is the value of a label.
//
// +kubebuilder:validation:MaxLength=63
type LabelValue string
