package v1alpha1

import corev1 "k8s.io/api/core/v1"

// BootstrapSpec says where the data of a new cluster comes from.
//
// +kubebuilder:validation:XValidation:rule="[has(self.replicaOf), has(self.snapshot), has(self.recovery), has(self.upload)].exists_one(given, given)",message="bootstrap needs one of replicaOf, snapshot and recovery, or upload; leave bootstrap out for a cluster that begins empty"
// +kubebuilder:validation:XValidation:rule="has(self.replicaOf) == has(oldSelf.replicaOf)",message="bootstrap.replicaOf cannot be exchanged with snapshot or recovery: create a second cluster from the other source; to stop replicating from the old server, remove bootstrap"
type BootstrapSpec struct {
	// replicaOf names a server from which the cluster migrates: a Redis, a Valkey or a Lockstep, in or outside
	// Kubernetes. The cluster follows it as one more replica, and accepts no writes, until "kubectl lockstep cutover
	// NAME". Remove bootstrap instead to leave the server as it is, and continue with the data that has arrived.
	// Either ends the migration for good.
	// +optional
	ReplicaOf *OriginSpec `json:"replicaOf,omitempty"`

	// discardHistory lets the server of replicaOf replace this cluster's data although it has lost writes or restarted
	// empty. It is the replication ID that the condition Stalled names, so it never applies to a later loss.
	// +kubebuilder:validation:Pattern=`^[0-9a-f]{40}$`
	// +optional
	DiscardHistory string `json:"discardHistory,omitempty"`

	// snapshot is a file with which the first instance begins, such as a dump.rdb of Redis or
	// Valkey. The others copy from it.
	// +optional
	Snapshot *SnapshotSpec `json:"snapshot,omitempty"`

	// recovery is the archive or a volume of another cluster, with whose data the first instance
	// begins: all of it, or what was there at an earlier time. The others copy from it.
	// +optional
	Recovery *RecoverySpec `json:"recovery,omitempty"`

	// upload makes the first instance wait for an RDB file, which "kubectl lockstep restore
	// NAME --from-file FILE" sends it. Write "upload: {}".
	// +optional
	Upload *UploadSpec `json:"upload,omitempty"`
}

// UploadSpec has no settings.
type UploadSpec struct{}

// RecoverySpec names an archive or the volume of an instance, and the time to go back to.
//
// +kubebuilder:validation:XValidation:rule="has(self.claimName) != has(self.archive)",message="bootstrap.recovery needs one of claimName and archive"
// +kubebuilder:validation:XValidation:rule="has(self.archive) || !has(self.backup) && !(has(self.beforeFlush) && self.beforeFlush)",message="bootstrap.recovery.backup and beforeFlush need an archive; with claimName, use until"
// +kubebuilder:validation:XValidation:rule="[has(self.until), has(self.backup), has(self.beforeFlush) && self.beforeFlush].filter(given, given).size() <= 1",message="bootstrap.recovery takes only one of until, backup and beforeFlush"
type RecoverySpec struct {
	// claimName is the volume claim, in the cluster's namespace, of an instance such as demo-1-data, or a copy of it.
	// It is mounted read-only, by the first instance alone, until its pod is replaced after the cluster has had its
	// first primary. The kubelet gives its files the pod's fsGroup.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ClaimName string `json:"claimName,omitempty"`
	// until leaves out what was written at this time and later, such as "2026-11-30T02:59:31.5Z". A time that cannot
	// be reached fails the recovery. If unset, everything is restored.
	//
	// It is a text because Kubernetes' own type for times loses the fraction of the second.
	// +kubebuilder:validation:Format=date-time
	// +optional
	Until string `json:"until,omitempty"`
	// archive is what a cluster with spec.backup has written.
	// +optional
	Archive *ArchiveSource `json:"archive,omitempty"`
	// backup is the name of a LockstepBackup in the archive. The resource need not exist any more.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Backup string `json:"backup,omitempty"`
	// beforeFlush goes back to the write before the archive's last FLUSHALL or FLUSHDB.
	// +optional
	BeforeFlush bool `json:"beforeFlush,omitempty"`
}

// SnapshotSpec names a snapshot file on a volume.
type SnapshotSpec struct {
	// claimName is the volume claim, in the cluster's namespace, that holds the file. It is mounted read-only, by the
	// first instance alone, until its pod is replaced after the cluster has had its first primary. The kubelet gives
	// its files the pod's fsGroup.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	ClaimName string `json:"claimName"`
	// path of the file on that volume.
	// +kubebuilder:default="dump.rdb"
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="size(self) > 0 && !self.startsWith('/') && !self.split('/').exists(part, part == '..')",message="bootstrap.snapshot.path is a path on the volume, such as backup/dump.rdb, without '..'"
	// +optional
	Path string `json:"path,omitempty"`
}

// OriginSpec is a server outside the cluster, and how to be admitted as its replica.
//
// +kubebuilder:validation:XValidation:rule="has(self.tls) || has(self.plaintext) || self.host.matches('^([a-z][-a-z0-9]*|[-a-z0-9.]+[.]svc([.]cluster[.]local)?[.]?|127([.][0-9]+){3})$') || oldSelf.hasValue() && oldSelf.value().host == self.host && !has(oldSelf.value().tls) && !has(oldSelf.value().plaintext)",optionalOldSelf=true,message="the link to host has no TLS, and may leave Kubernetes: set tls, use a Service's name (NAME.NAMESPACE.svc), or allow clear text with 'plaintext: Accepted' beside host"
type OriginSpec struct {
	// host name or IP address of the server.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Za-z0-9._:-]+$')",message="host must be a host name or an IP address, without a scheme or a port"
	Host string `json:"host"`
	// port of the server.
	// +kubebuilder:default=6379
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	// +optional
	Port int32 `json:"port,omitempty"`
	// username to log in with; the user default if unset.
	// +kubebuilder:validation:MaxLength=256
	// +optional
	Username string `json:"username,omitempty"`
	// passwordSecret is the key of a Secret in the cluster's namespace that holds the password. If unset, the
	// instances do not log in.
	// +optional
	PasswordSecret *corev1.SecretKeySelector `json:"passwordSecret,omitempty"`
	// tls encrypts the links to the server.
	// +optional
	TLS *OriginTLSSpec `json:"tls,omitempty"`
	// plaintext: Accepted allows links without tls to a host that is not the name of a Service.
	// +kubebuilder:validation:Enum=Accepted
	// +optional
	Plaintext Plaintext `json:"plaintext,omitempty"`
	// allowFull follows the server even if its maxmemory has no room for the replication backlog that it then creates,
	// so that it evicts keys or refuses writes.
	// +optional
	AllowFull bool `json:"allowFull,omitempty"`
}

// OriginTLSSpec says how to encrypt the links to a server outside the cluster.
type OriginTLSSpec struct {
	// caSecret is the key of a Secret that holds the certificates of the CAs to trust, in PEM form, such as ca.crt.
	CASecret corev1.SecretKeySelector `json:"caSecret"`
	// serverName that the server's certificate must have. The default is the host.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ServerName string `json:"serverName,omitempty"`
	// clientCertificateSecret is a Secret with tls.crt and tls.key, for a server that asks
	// its replicas for a certificate.
	// +optional
	ClientCertificateSecret *corev1.LocalObjectReference `json:"clientCertificateSecret,omitempty"`
}

// BootstrapPhase is how far a cluster is with moving in.
type BootstrapPhase string

const (
	// BootstrapFollowing: the cluster follows the server that it migrates from, and takes no writes.
	BootstrapFollowing BootstrapPhase = "Following"
	// BootstrapDone: it has left that server, and never goes back.
	BootstrapDone BootstrapPhase = "Done"
)

// BootstrapStatus is how far a cluster is with moving in.
type BootstrapStatus struct {
	// phase is Following or Done. Operator state.
	Phase BootstrapPhase `json:"phase"`
	// from is the server that the data comes from, as host:port.
	// +optional
	From string `json:"from,omitempty"`
	// link is the state of the primary's link to that server: connecting, handshake, syncing (a full resync is in
	// progress) or connected. Absent while it is not known, and when the phase is Done.
	// +optional
	Link string `json:"link,omitempty"`
	// lagBytes is how many bytes of that server's stream have not arrived here. Absent while it is not known. It is
	// not updated on every change.
	// +optional
	LagBytes *int64 `json:"lagBytes,omitempty"`
	// remark is what to know about that server after the cutover, or why the last cutover was
	// refused.
	// +optional
	Remark string `json:"remark,omitempty"`
}
