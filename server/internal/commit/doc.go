// Package commit answers one question for the whole server: is this write safe?
//
// Its promise: no client learns of a write before lease, quorum and AOF allow it, and the AOF gets
// bytes and history changes in the order in which they happened. Nothing else releases a reply or
// changes a role.
//
// A Core belongs to one thread. It has no goroutine, file, socket or clock: time and timers come
// from the Host, and the disk is a queue behind the Log interface. So the server and the simulation
// run the same code. Events go in as method calls; at the end of each event-loop iteration, Ready
// says what may leave.
//
//	core.go        the Core, and what it needs of the server
//	ticket.go      positions that never go back
//	verdict.go     whether a ticket meets its terms
//	session.go     what a client waits for. ready.go: what may leave
//	lease.go, quorum.go   two of the terms
//	bound.go       quorum with a grace period. pacer.go: slowing writers down before it ends
//	lag.go         how far the replicas are behind. write_times.go: when writes were made
//	log.go         the AOF's states and its queue. log_progress.go: the third term
//	log_base.go    rewrites. log_claim.go: what the next process may expect of the AOF
//	slot.go        who makes the one snapshot
//	admission.go   backpressure and refusals
//	transition.go  the one function that changes a role
//	orders.go, fencing.go, handover.go   the operator's requests, which lead to it
//	invariants.go  what is checked in every iteration, in production too
//	status.go      what the operator is told
package commit
