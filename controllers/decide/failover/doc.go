// Package failover carries out the operator's decisions about a cluster's primary. Package decide chooses each step. This
// package collects the input for that choice, and takes the steps in the order that keeps at most one primary.
//
// Start at Driver.Settle. A failover has these steps, and another operator can continue after any of them:
//
//	confirm   ask a primary that package liveness judges lost, and its replicas, once more
//	elect     store the next epoch in the cluster's status, by compare-and-swap
//	fence     send the instances that epoch, so that they stop acknowledging to the old primary
//	commit    store the new primary, once the old primary has exited or its lease has expired
//	promote   tell the new primary, and point the writers' Service at it
//	complete  store its replication ID, after which the replicas are told to follow it
//
// Two leases are involved. A primary accepts writes only while it has a lease, which its replicas' acknowledgements or
// a grant from the operator renew. The lock is the Kubernetes Lease that makes one operator replica the leader.
//
// These rules keep at most one primary:
//
//   - A grant is recorded before it is sent, and an election waits out the last one. That prevents a primary that lives on the
//     operator's grants still writing beside its successor.
//   - An election waits one lease after the pod of a replica has gone. That prevents a lease that the last acknowledgement of a
//     forgotten replica still keeps.
//   - A leader grants only for 1 s after it sent its last renewal of the lock. That prevents a grant that the next leader has
//     not counted.
//   - A leader writes the status before its first grant, and after an election whose write had no answer. That prevents an
//     election that is stored late, while its primary gets leases again.
//   - A leader elects only on a version of the status that it read while it held the lock. That prevents a replaced leader's
//     election, stored while its successor still grants.
//   - An election ends only when the lock shows that no successor came before it was stored. That prevents a replaced leader
//     promoting while its successor's grant runs.
//   - Once the cluster has data, a pod learns the epoch only after it has reported what its volume holds. That prevents a
//     foreign volume that looks out of date, and is overwritten.
//
// Other words:
//
//   - The host is the code that runs a Driver, and does all I/O for the Driver.
//   - An instance is one server with its volume. An instance's status is the report that the server streams to the operator,
//     and also returns with each answer. The cluster's status is the status of the LockstepCluster in the API server.
//   - A request "names a status" by carrying the boot ID and the sequence number (StatusSeq) of an instance's status. The
//     server remembers when it made that status, and so can tell how old the operator's knowledge was.
//   - A view is an instance's newest status, with the state of the connection. A boot ID names one server process.
//   - The epoch is a number that each election raises. An instance refuses orders from an older epoch.
//   - An order is a request that changes an instance. Voters are the instances that count towards a majority.
//   - To fence an instance is to send it a newer epoch, which ends its role. spec.fencedInstances is unrelated.
//   - The terms are a primary's settings: the number of voters, the lease's duration, and how many replicas must hold a
//     write. A term of the lock, in contrast, is the time for which one operator leads.
//   - A claim is an instance's PersistentVolumeClaim. The writers' Service is the Service that leads clients to the primary.
//   - A handover is a planned change of primary: the primary stops writes, and lets a replica catch up.
//   - The origin is an external server from which a standby or a migrating cluster replicates. A cutover ends a migration.
//   - A finding is a consistency check's result that an instance's data is wrong or disputed.
//
// The files:
//
//	contact.go   what was heard of an instance; changes.go: which changes of an instance's status call for a reconcile
//	succession.go  whether what was heard may be from a process before the primary's
//	observe.go   the views of all instances and the verdicts of package liveness, as one decision sees them
//	evidence.go  what the leader can prove about instances that are down
//	lock.go      what the leader's lock says about the leases that other operators may have granted
//	patience.go  for how long a leader keeps the lock, and gives orders, without a renewal
//	grants.go    the leases that this operator has granted
//	driver.go    observe, decide, act, until no step is left; host.go: the I/O that the driver needs
//	steps.go     the steps of a change of primary; planned.go: handover and cutover
//	orders.go    whom replicas follow, who votes, who answers reads; deletion.go: when a pod or a volume may go
//	checks.go    consistency checks, as package consistency decides them
//
// The package has no goroutine, mutex, client or clock. Package controllers hosts it on sockets and the API server,
// and test/sim in a simulated world, so the simulation checks the code that ships. The host guards each value that
// it shares between goroutines.
package failover
