// Package commit answers one question for the whole server: is this write safe?
//
// The package promises that no client learns of a write before lease, quorum and AOF allow it, and that the AOF
// gets bytes and history changes in the order in which they happened. No other package releases a reply or
// changes a role.
//
// A Core belongs to one thread, and has no goroutine, file, socket or clock: time and timers come from the Host,
// and the disk is a queue behind the Log interface. So the server and the simulation run the same code. Events go
// in as method calls; at the end of each event-loop iteration (a "turn" in exported names), Ready says which
// replies may leave.
//
// # Rules
//
//   - A write has a ticket, which never goes back. A full resync raises a floor, below which the verdict is "unknown". That
//     prevents WAIT confirming a write by an offset of another history.
//   - One function judges lease, quorum and AOF, and only Ready releases a reply, also during a slow script. That prevents a
//     path that forgets one of the terms.
//   - Before a term stops being tracked, the clients that still wait for it are disconnected. That prevents an OK that nobody
//     can vouch for.
//   - Replication reports a history change as it makes it, and it enters the same queue as the bytes. That prevents a heading
//     at the wrong offset.
//   - One function changes the role, with or without an operator. That prevents a forgotten step.
//
// # Terms
//
//   - The stream is the replication stream, which goes to the replicas and into the AOF. The node (link.Node)
//     keeps the stream and the links. A history is the stream under one replication ID. Heartbeats are the PINGs
//     that a primary adds to the stream.
//   - A Ticket is a position in the stream that never goes back, even at a full resync. A reply reveals a ticket if
//     the reply tells its client of the writes up to that position.
//   - "Log" in a name means the AOF. Its base is the snapshot with which the AOF begins, and the AOF is complete
//     if its files lead to the present data. Committed bytes may wait in shared memory, which survives the process
//     but not the pod, before they reach the file.
//   - The operator assigns roles by orders, each in an epoch. The ledger (role.Ledger) stores the newest epoch that
//     the instance has seen, and the role machine (role.Machine) decides which orders are valid. A standalone
//     server has neither. The acting primary is a primary that has not been fenced or given up its role.
//   - The epoch is a number that each election raises. An instance is fenced when a newer epoch has ended its role.
//   - The status is this instance's report to the operator, never the cluster's status. An order names the status on which
//     it was decided by boot ID and sequence number (role.Basis).
//   - A Claim is a note on the volume that tells the next process whether the AOF has all acknowledged writes. It has
//     nothing to do with a PersistentVolumeClaim.
//   - A time.Duration that stands for a moment, such as now or a deadline, is a reading of the Host's monotonic clock.
//   - A primary answers writes only under its lease, which the replicas' acknowledgements and the operator extend.
//     A generation is the time between two role changes of this process.
//   - A replica holds the bytes that it has acknowledged. In quorum mode a reply waits until enough replicas hold
//     its write. A loss bound (maxLoss) lets replies leave earlier, until the oldest unsafe write is as old as the
//     bound; the primary is then overdue. "Terms" in a name means the operator's lease and quorum settings.
//   - The origin is a server outside the cluster from which a standby or a migrating cluster replicates. The primary
//     of such a cluster is a Relay. A cutover ends the replication from the origin. A handover is the primary's side
//     of a switchover.
//
// # Files
//
//	core.go        the Core, and what it needs of the server
//	ticket.go      positions that never go back
//	verdict.go     whether a write meets a set of conditions
//	session.go     what a client waits for. ready.go: which replies may leave
//	lease.go, quorum.go   the first two conditions for a reply
//	alone.go       a primary that waits for its own disk, for want of replicas
//	bound.go       quorum with a grace period. pacer.go, surge.go: slowing writers down before the period ends
//	lag.go         how far the replicas are behind. write_times.go: when writes were made
//	log.go         the AOF's states and its queue. log_progress.go: the third condition for a reply
//	log_base.go    AOF rewrites. log_claim.go: what the next process may expect of the AOF
//	only_copy.go   when a reply waits for the AOF's file, because no other instance gets the write
//	slot.go        which snapshot may run
//	admission.go   backpressure and refusals. held_back.go: how long writers wait for replicas
//	transition.go  the one function that changes a role
//	orders.go, fencing.go, handover.go   the operator's requests, which lead to role changes
//	catch_up.go    slowing writers down before a handover. yield.go: the clients after a handover
//	invariants.go  what is checked in every iteration, in production too
//	status.go      what the operator is told
package commit
