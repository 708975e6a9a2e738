package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Conditions about backups. The last two also use the archiver's outcomes as reasons.
const (
	// ConditionBackupCurrent: the archive has all but the last seconds of writes. Absent without spec.backup.
	ConditionBackupCurrent = "BackupCurrent"
	// ConditionBackupVerified: the last restore drill succeeded. Absent without drills.
	ConditionBackupVerified = "BackupVerified"
	// ConditionRecovered: the first instance has restored spec.bootstrap.recovery.archive.
	ConditionRecovered = "Recovered"
)

// Reasons of BackupCurrent, BackupVerified and Recovered.
const (
	ReasonArchiving           = "Archiving"
	ReasonOldSettings         = "OldSettings"
	ReasonArchiverUnavailable = "ArchiverUnavailable"
	ReasonArchiveBehind       = "ArchiveBehind"
	ReasonStoreFailing        = "StoreFailing"
	ReasonNoBase              = "NoBase"
	ReasonBackupSuspended     = "Suspended"
	ReasonInvalidSchedule     = "InvalidSchedule"
	ReasonDrillPending        = "DrillPending"
	ReasonRestoring           = "Restoring"
)

// ScheduleNever turns the restore drill off.
const ScheduleNever = "Never"

// StoreURL locates archives: s3://BUCKET/PREFIX?region=REGION&endpoint=URL,
// gs://BUCKET/PREFIX or azblob://CONTAINER/PREFIX?account=NAME.
//
// +kubebuilder:validation:MaxLength=1024
// +kubebuilder:validation:XValidation:rule="self.matches('^(s3|gs|azblob)://[A-Za-z0-9._-]+([/?][^ #]*)?$')",message="must be a URL such as s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or azblob://CONTAINER/PREFIX; keys belong in credentialsSecret"
type StoreURL string

// StoreAccess says how a pod is admitted to an object store.
type StoreAccess struct {
	// credentialsSecret is a Secret whose keys become environment variables:
	// AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, GOOGLE_CREDENTIALS, or
	// AZURE_STORAGE_ACCOUNT with AZURE_STORAGE_KEY. Leave it out for workload identity.
	// +optional
	CredentialsSecret *corev1.LocalObjectReference `json:"credentialsSecret,omitempty"`
	// serviceAccountName is an account of yours that has a workload identity.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ServiceAccountName string `json:"serviceAccountName,omitempty"`
	// podLabels go on the pods that reach the store, such as azure.workload.identity/use.
	// +kubebuilder:validation:MaxProperties=16
	// +optional
	PodLabels map[string]LabelValue `json:"podLabels,omitempty"`
	// caSecret is the key of a Secret with the store's private CA, in PEM form.
	// +optional
	CASecret *corev1.SecretKeySelector `json:"caSecret,omitempty"`
	// plaintext: Accepted allows an endpoint with http:// whose host is not the name of a Service.
	// +kubebuilder:validation:Enum=Accepted
	// +optional
	Plaintext Plaintext `json:"plaintext,omitempty"`
}

// BackupSpec configures continuous backup. No change of it replaces an instance.
//
// +kubebuilder:validation:XValidation:rule="has(self.plaintext) || !self.destination.contains('endpoint=') || self.destination.matches('[?&]endpoint=(https|http(://|%3A%2F%2F)([a-z][-a-z0-9]*|[-a-z0-9.]+[.]svc([.]cluster[.]local)?[.]?|127([.][0-9]+){3})((:|%3A)[0-9]+)?(/|%2F|&|$))') || oldSelf.hasValue() && oldSelf.value().destination == self.destination && !has(oldSelf.value().plaintext)",optionalOldSelf=true,message="the endpoint of destination has no TLS, and may be outside Kubernetes: use https:// or a Service's name (NAME.NAMESPACE.svc), or allow clear text with 'plaintext: Accepted' in backup"
type BackupSpec struct {
	// destination is the bucket and prefix, such as s3://backups/prod?region=eu-west-1.
	// The cluster's archive goes below DESTINATION/NAME, and outlives the cluster.
	Destination StoreURL `json:"destination"`

	StoreAccess `json:",inline"`

	// encryption asks the store to encrypt objects differently from the bucket's default.
	// +optional
	Encryption StoreEncryption `json:"encryption,omitzero"`
	// interval is how long a write waits for its upload. The default is 5s.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+(s|m))+$') && duration(self) >= duration('1s') && duration(self) <= duration('5m')",message="backup.interval must be a duration between 1s and 5m"
	// +optional
	Interval *metav1.Duration `json:"interval,omitempty"`
	// schedule of base backups: five cron fields in UTC, or "@every 6h". The default is @daily.
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="self.matches('^(@[a-z]+|@every [0-9hms]+|[^ ]+( +[^ ]+){4})$')",message="backup.schedule must be five cron fields such as '0 3 * * *', or @daily, or '@every 6h'"
	// +optional
	Schedule string `json:"schedule,omitempty"`
	// retention is how far back a restore can go, such as 7d or 36h; 0d keeps everything. The default is 30d.
	// +kubebuilder:validation:MaxLength=8
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9]{1,4}[dh]$')",message="backup.retention must be days or hours, such as 30d or 36h"
	// +optional
	Retention string `json:"retention,omitempty"`
	// drillSchedule says when a pod with an instance's resources restores the archive and compares digests; written
	// like schedule, or Never. The default is "0 4 * * *". The first drill follows the first base backup.
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="self.matches('^(Never|@[a-z]+|@every [0-9hms]+|[^ ]+( +[^ ]+){4})$')",message="backup.drillSchedule must be five cron fields such as '0 4 * * *', or @daily, or '@every 6h', or Never"
	// +optional
	DrillSchedule string `json:"drillSchedule,omitempty"`
	// resources of the archiver. If unset, it requests 50m and 128Mi, with a limit of 256Mi.
	// +kubebuilder:validation:XValidation:rule="!has(self.limits) || !('memory' in self.limits) || type(self.limits['memory']) == string && self.limits['memory'].matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.limits['memory'])) || quantity(string(self.limits['memory'])).compareTo(quantity('0')) == 0 || quantity(string(self.limits['memory'])).compareTo(quantity('16Mi')) >= 0 || oldSelf.hasValue() && has(oldSelf.value().limits) && 'memory' in oldSelf.value().limits && oldSelf.value().limits['memory'] == self.limits['memory']",optionalOldSelf=true,message="backup.resources.limits.memory must be at least 16Mi: write 512Mi, because 512m is half a byte and 512 is 512 bytes"
	// +kubebuilder:validation:XValidation:rule="!has(self.requests) || !('memory' in self.requests) || type(self.requests['memory']) == string && self.requests['memory'].matches('[eE][+-]?[0-9]{3}') || !isQuantity(string(self.requests['memory'])) || quantity(string(self.requests['memory'])).compareTo(quantity('0')) == 0 || quantity(string(self.requests['memory'])).compareTo(quantity('1M')) >= 0 || oldSelf.hasValue() && has(oldSelf.value().requests) && 'memory' in oldSelf.value().requests && oldSelf.value().requests['memory'] == self.requests['memory']",optionalOldSelf=true,message="backup.resources.requests.memory must be at least 1M: write 512Mi, because 512m is half a byte and 512 is 512 bytes"
	// +optional
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`
	// scratchClassName is a storage class from which the drill gets a volume for its restore. If unset, it requests
	// that space on its node's disk.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ScratchClassName string `json:"scratchClassName,omitempty"`
}

// StoreEncryption is server-side encryption.
type StoreEncryption struct {
	// algorithm is for S3: AES256, aws:kms or aws:kms:dsse.
	// +kubebuilder:validation:Enum=AES256;"aws:kms";"aws:kms:dsse"
	// +optional
	Algorithm string `json:"algorithm,omitempty"`
	// key names a KMS key (S3, Google) or an encryption scope (Azure).
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Key string `json:"key,omitempty"`
}

// ArchiveSource is an archive to restore. Nothing but the bucket has to be left of its cluster.
//
// +kubebuilder:validation:XValidation:rule="has(self.plaintext) || !self.source.contains('endpoint=') || self.source.matches('[?&]endpoint=(https|http(://|%3A%2F%2F)([a-z][-a-z0-9]*|[-a-z0-9.]+[.]svc([.]cluster[.]local)?[.]?|127([.][0-9]+){3})((:|%3A)[0-9]+)?(/|%2F|&|$))') || oldSelf.hasValue() && oldSelf.value().source == self.source && !has(oldSelf.value().plaintext)",optionalOldSelf=true,message="the endpoint of source has no TLS, and may be outside Kubernetes: use https:// or a Service's name (NAME.NAMESPACE.svc), or allow clear text with 'plaintext: Accepted' in bootstrap.recovery.archive (kubectl lockstep restore --accept-plaintext)"
type ArchiveSource struct {
	// source is what the cluster had as spec.backup.destination.
	Source StoreURL `json:"source"`

	StoreAccess `json:",inline"`

	// clusterName is the cluster that wrote the archive. The default is this cluster's name. In the template of a
	// shard set it names a set, and id is that set's UID.
	// +kubebuilder:validation:MaxLength=50
	// +kubebuilder:validation:Pattern=`^[a-z]([-a-z0-9]*[a-z0-9])?$`
	// +optional
	ClusterName string `json:"clusterName,omitempty"`
	// id chooses among the archives of several clusters of that name. Without it the last of a
	// line of restores is taken; among unrelated ones the restore fails, and lists them. An archive
	// that was written in another namespace is restored only if id names it.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	ID string `json:"id,omitempty"`
	// history chooses among the histories of one archive, by its ID or as "newest", for example
	// one that a failover has abandoned. "kubectl lockstep archives" lists them.
	// +kubebuilder:validation:Pattern=`^(newest|[0-9a-f]{1,40})$`
	// +optional
	History string `json:"history,omitempty"`
	// ifEmpty says what happens if the store answers and has no backup: Fail, which is the
	// default, or Create an empty cluster.
	// +kubebuilder:validation:Enum=Fail;Create
	// +optional
	IfEmpty EmptyArchivePolicy `json:"ifEmpty,omitempty"`
}

// EmptyArchivePolicy says what a recovery does without a backup.
type EmptyArchivePolicy string

// The values of ArchiveSource.IfEmpty.
const (
	IfEmptyFail   EmptyArchivePolicy = "Fail"
	IfEmptyCreate EmptyArchivePolicy = "Create"
)

// BackupStatus describes the cluster's archive. Its times are refreshed sparingly.
type BackupStatus struct {
	// location is the URL to give to lockstep-archiver --from.
	Location string `json:"location"`
	// archive is the ID of this cluster's archive in that location.
	Archive string `json:"archive"`
	// set is the UID of the LockstepShardSet that the newest base backup names.
	// +optional
	Set string `json:"set,omitempty"`
	// currentAsOf is the time before which every write can be restored.
	// +optional
	CurrentAsOf *metav1.Time `json:"currentAsOf,omitempty"`
	// lastWrite is the time of the last archived write.
	// +optional
	LastWrite *metav1.Time `json:"lastWrite,omitempty"`
	// lastBase is the time of the newest base backup.
	// +optional
	LastBase *metav1.Time `json:"lastBase,omitempty"`
	// ranges are the newest periods in which any time can be restored, oldest first.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Ranges []TimeRange `json:"ranges,omitempty"`
	// restoreBytes is the most disk space that a restore has needed since the last successful drill.
	// +optional
	RestoreBytes int64 `json:"restoreBytes,omitempty"`
	// sizeBase is the last status.size.awaitedBase whose base backup is complete.
	// +optional
	SizeBase string `json:"sizeBase,omitempty"`
	// warnings are what to know before a restore, such as an earlier archive of this name.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Warnings []string `json:"warnings,omitempty"`
	// lastDrill is when the last restore drill ended.
	// +optional
	LastDrill *metav1.Time `json:"lastDrill,omitempty"`
	// lastVerified is when the last successful one ended.
	// +optional
	LastVerified *metav1.Time `json:"lastVerified,omitempty"`
}

// TimeRange is a period.
type TimeRange struct {
	// from is its first moment.
	From metav1.Time `json:"from"`
	// to is its last moment.
	To metav1.Time `json:"to"`
}

// LockstepBackup asks for one named base backup now, in the archive of a cluster with
// spec.backup. Deleting it deletes nothing in the store: backups expire by retention.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:path=lockstepbackups,singular=lockstepbackup,shortName=lsb
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.spec.clusterName`
// +kubebuilder:printcolumn:name="Status",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Keys",type=integer,JSONPath=`.status.keys`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.message`,priority=1
type LockstepBackup struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec names the cluster.
	Spec LockstepBackupSpec `json:"spec"`
	// status is how far the backup is.
	// +optional
	Status LockstepBackupStatus `json:"status,omitzero"`
}

// LockstepBackupList is a list of backups.
//
// +kubebuilder:object:root=true
type LockstepBackupList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []LockstepBackup `json:"items"`
}

// LockstepBackupSpec says what to back up.
type LockstepBackupSpec struct {
	// clusterName is a LockstepCluster in the same namespace.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=50
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="clusterName cannot be changed: create another LockstepBackup"
	ClusterName string `json:"clusterName"`
}

// BackupPhase is how far a LockstepBackup is. Failures are retried, so none is final but Completed.
type BackupPhase string

// The phases of a LockstepBackup.
const (
	BackupPending   BackupPhase = "Pending"
	BackupRunning   BackupPhase = "Running"
	BackupCompleted BackupPhase = "Completed"
)

// LockstepBackupStatus is how far a backup is, and where to find it.
type LockstepBackupStatus struct {
	// phase is Pending, Running or Completed.
	// +optional
	Phase BackupPhase `json:"phase,omitempty"`
	// message says what the backup waits for.
	// +optional
	Message string `json:"message,omitempty"`
	// location is the URL to give to lockstep-archiver --from.
	// +optional
	Location string `json:"location,omitempty"`
	// archive is the ID of the archive in that location.
	// +optional
	Archive string `json:"archive,omitempty"`
	// replicationID is the history that offset counts in.
	// +optional
	ReplicationID string `json:"replicationID,omitempty"`
	// offset is the position of the backup; while it is Running, the least that it must reach.
	// +optional
	Offset int64 `json:"offset,omitempty"`
	// time is the moment whose data the backup holds.
	// +optional
	Time *metav1.Time `json:"time,omitempty"`
	// keys is the number of keys in it.
	// +optional
	Keys *int64 `json:"keys,omitempty"`
	// bytes is its size as an RDB file.
	// +optional
	Bytes int64 `json:"bytes,omitempty"`
}
