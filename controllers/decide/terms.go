package decide

// Words that recur in this package. docs/internals/code-map.md has the words of the whole project.
//
// Words with more than one meaning:
//
//   - Status. The cluster's status (input.status, "status.x" in comments) holds the operator's stored decisions. An instance's status
//     (View.Status, usually st) is a report that one server sends on its status stream. A status that stores, names, promises or is
//     written is the cluster's. A status that is sent, heard or "the last" is an instance's.
//   - Target. The switchover target is the instance that a person names in the switchover annotation. status.failover.target is the
//     instance that the running election prefers. The restore target restores the archive. The resync target is the replica for which a
//     person has asked for a new volume.
//   - Fence. An election fences an instance by telling the instance a newer epoch, after which the instance no longer renews the old
//     primary's lease. A user fences an instance by listing the instance in spec.fencedInstances, which stops its pod.
//   - Claim. As a noun, the PersistentVolumeClaim of an instance. Member.Claim is the state of that claim.
//   - Answer. An Answer tells a user that a switchover or a cutover is done or refused. An instance answers a request of the operator.
//     A person answers the question which data is right, usually with a switchover or a resync.
//   - Source. The field source is the dataSource. The source of a standby is the standby's origin.
//   - Promotion. An instance is promoted to primary. A standby cluster is promoted when it leaves its origin to take writes.
//
// Instances:
//
//   - A member is an instance as the operator observes it. A member is wanted if the spec asks for the instance, and is a voter if
//     status.voters lists the instance. The instance ID names a volume, and the boot ID names one process.
//   - Heard, or in touch: the operator has a current status of the instance. Up: heard, and not loading data. Linked: connected to the
//     current primary as its replica. Leaving: the pod is being deleted, or the server is shutting down.
//   - The committed primary is the one that the cluster's status names. The committed primary acts once it is heard in that role, and
//     the cluster's status has stored its history.
//   - An order is a request from the operator to an instance. The lease is the primary's permission to accept writes.
//
// Elections:
//
//   - The epoch is a number that rises with each election. A history is the replication stream under one replication ID, and the
//     lineage is the history that a new primary has to continue.
//   - The ballot has the rules of one election. A standing says how an instance's data relates to the lost primary's, or why the
//     instance is no candidate. The choice is the winner, and to commit is to store the choice in the cluster's status.
//   - The watermark is the highest offset that the operator has seen synced on a volume. A volume with less has been rolled back.
//   - An excluded replica has data that consistency checks have found wrong. A dispute is a difference that a person has to settle.
//
// Data from elsewhere:
//
//   - The archive, which messages call the backup, is the cluster's data in the object store. The archiver uploads that data.
//   - The seed, or restore job, is the init container that fills a data directory. A cluster heals when it restores its own archive
//     during an election. To set data aside is to save the data on the volume before a restore or a full resync replaces that data.
//   - The origin is the outside server from which a standby or a migrating cluster replicates. The cutover ends a migration.
//   - An outsider is an instance whose volume holds data from outside the cluster.
//   - A shard is a cluster that belongs to a LockstepShardSet, "the set". The ledger is the part of a shard's data that says which hash
//     slots the shard holds. floor.go explains the floor.
//
// In an instance's status, Window is the replication backlog, Log is the AOF, and Sync is the state of the write quorum. G10 and the
// like name guarantees in docs/internals/guarantees.md.
